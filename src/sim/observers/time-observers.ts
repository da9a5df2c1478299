/**
 * Clients that observe time: how long a lock lasts, what the clocks show, and how much work a start would repeat.
 *
 * @module
 */
import { isArrayReply, OK } from '../../store/kv/replies/reply.js';
import { trueUnixMs } from '../nodes/simulated-clock.js';
import type { ObservedCluster } from './observed-cluster.js';

const LOCKS = 8;
const LOCK_MS = 1000;
/** Half of the TTL, less the tolerance of a clock. */
const LASTS_MS = 250;
/** The nodes accept clock readings whose round trip takes up to this time. */
const ACCURACY_MS = 1000;
/** Records that wait behind the long script get a new stamp. */
const LONG_STEPS = 6_000_000;
/** Steps of the scripts that run in turn. */
const SCRIPT_STEPS = [600_000, 600_000, LONG_STEPS, 600_000, 600_000, 600_000];
/** The long script starts with a key of 1 ms. A later script that finds this key runs at a time before that work, and so would its TTLs. */
const SET_MARK = "redis.call('set', 'mark', 1, 'px', 1)";
const FIND_MARK = "return redis.call('incrby', 'found', redis.call('exists', 'mark'))";
/** Work since its last snapshot that a node may have, including the work while it writes the next one. */
const REPEATED_STEPS_MAX = 16_000_000;

/** A granted lock lasts for at least half of its TTL. */
export function observeLocks(cluster: ObservedCluster): void {
  const grantedMs = new Map<string, number>();
  let count = 0;
  cluster.every(50, node => {
    const key = `lock${count++ % LOCKS}`;
    cluster.send(node, ['set', key, 'held', 'nx', 'px', String(LOCK_MS)], reply => {
      if (reply !== OK) return;
      const lastedMs = Math.round(cluster.nowMs - (grantedMs.get(key) ?? -LOCK_MS));
      grantedMs.set(key, cluster.nowMs);
      if (lastedMs < LASTS_MS)
        cluster.fail('lock-too-short', `two clients got a lock of ${LOCK_MS} ms within ${lastedMs} ms`);
    });
  });
}

/** `TIME`, `TIME` in a script and the ids of streams show Unix time. */
export function observeClocks(cluster: ObservedCluster): void {
  cluster.every(200, node => {
    const askedMs = trueUnixMs(cluster.nowMs);
    const check = (what: string, shownMs: number): void => {
      const wrongMs = Math.round(Math.max(askedMs - shownMs, shownMs - trueUnixMs(cluster.nowMs)));
      if (wrongMs > ACCURACY_MS) cluster.fail('log-time', `${what} at n${node.index} is ${wrongMs} ms off`);
    };
    check('TIME', node.driver?.unixMs ?? askedMs);
    cluster.send(node, ['eval', "redis.call('del', 'none') return redis.call('time')", '0'], reply => {
      if (isArrayReply(reply)) check('TIME in a script', 1000 * Number(reply[0]) + Number(reply[1]) / 1000);
    });
    cluster.send(node, ['xadd', 'times', 'maxlen', '1', '*', 'f', 'v'], id =>
      check('the id of a stream', Number.parseInt(String(id), 10)),
    );
  });
}

/** Runs long scripts. The commands after them run at a later time. Snapshots keep up with their work, unless a disk is in trouble. */
export function observeLongWork(cluster: ObservedCluster): void {
  const ended: { readonly index: number; readonly steps: number }[] = [];
  const isChecked = !cluster.plans('disk-full', 'slow-disk', 'disk-error');
  let sent = 0;
  cluster.every(800, node => {
    const steps = SCRIPT_STEPS[sent++ % SCRIPT_STEPS.length] ?? 0;
    const script = `${steps === LONG_STEPS ? SET_MARK : ''} for i = 1, ${steps} do end`;
    const replied = (): void => {
      const { applied = 0, snapshotIndex = 0 } = node.driver?.status().raft ?? {};
      ended.push({ index: applied, steps });
      const repeated = ended
        .filter(({ index }) => index > snapshotIndex && index <= applied)
        .reduce((sum, each) => sum + each.steps, 0);
      if (isChecked && repeated > REPEATED_STEPS_MAX && node.driver?.phase === 'serving')
        cluster.fail('slow-start', `a start of n${node.index} would repeat ${repeated} steps`);
    };
    cluster.send(node, ['eval', script, '0'], replied, sent % 4 === 1 ? [FIND_MARK, '0'] : undefined);
    // The second batch is large enough to enter the log in parts.
    for (const padding of ['', 'x'.repeat(400)]) {
      cluster.send(node, ['eval', FIND_MARK, '0', padding], found => {
        if (typeof found === 'number' && found > 0)
          cluster.fail(
            'lock-too-short',
            `a command ran at a time before the ${LONG_STEPS} steps ahead of it`,
          );
      });
    }
  });
}
