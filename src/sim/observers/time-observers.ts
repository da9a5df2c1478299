/**
 * Clients that observe time: how long a lock lasts, what the clocks show, and how much work a start would repeat.
 *
 * @module
 */

import { trueUnixMs } from '../event-queue.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';
import { pick } from '../random.ts';
import type { ObservedCluster } from './observed-cluster.ts';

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
const READ_TIME = `local time, deadline = redis.call('time'), redis.call('pexpiretime', 'time-read')
if deadline < 0 then return {} end
local now = time[1] * 1000000 + time[2] - deadline * 1000`;
/** Returns its own reading, and that of the script before it. */
const NOTE_TIME = `redis.call('set', 'time-read', '', 'nx', 'px', 1e10)
${READ_TIME}
return {now, tonumber(redis.call('set', 'time-read', now, 'keepttl', 'get'))}`;
/** Work since its last snapshot that a node may have, including the work while it writes the next one. */
const REPEATED_STEPS_MAX = 16_000_000;

/** A granted lock lasts for at least half of its TTL. */
export function observeLocks(cluster: ObservedCluster): void {
  const grantedMs = new Map<string, number>();
  let count = 0;
  cluster.every(50, async node => {
    const key = `lock${count++ % LOCKS}`;
    if ((await cluster.send(node, ['SET', key, 'held', 'NX', 'PX', String(LOCK_MS)])) !== 'OK') return;
    const lastedMs = Math.round(cluster.nowMs - (grantedMs.get(key) ?? -LOCK_MS));
    grantedMs.set(key, cluster.nowMs);
    if (lastedMs < LASTS_MS)
      cluster.machine.fail('lock-too-short', `two clients got a lock of ${LOCK_MS} ms within ${lastedMs} ms`);
  });
}

/** `TIME`, `TIME` in a script and the ids of streams show Unix time. */
export function observeClocks(cluster: ObservedCluster): void {
  cluster.every(200, async node => {
    const askedMs = trueUnixMs(cluster.nowMs);
    const check = (what: string, shownMs: number): void => {
      const wrongMs = Math.round(Math.max(askedMs - shownMs, shownMs - trueUnixMs(cluster.nowMs)));
      if (wrongMs > ACCURACY_MS)
        cluster.machine.fail('log-time', `${what} at n${node.index} is ${wrongMs} ms off`);
    };
    check('TIME', node.driver?.unixMs ?? askedMs);
    const time = await cluster.send(node, [
      'EVAL',
      "redis.call('del', 'none') return redis.call('time')",
      '0',
    ]);
    if (Array.isArray(time)) check('TIME in a script', 1000 * Number(time[0]) + Number(time[1]) / 1000);
    const id = await cluster.send(node, ['XADD', 'times', 'MAXLEN', '1', '*', 'f', 'v']);
    if (typeof id === 'string') check('the id of a stream', Number.parseInt(id, 10));
  });
}

/**
 * TIME rises from script to script, and no reading is earlier than one that has ended before, while the leader stays. The readings are measured
 * against the deadline of a key, because both move when the cluster follows a changed clock.
 */
export function observeTimeOrder(cluster: ObservedCluster): void {
  const { machine } = cluster;
  let highest = { term: 0, micros: Number.NEGATIVE_INFINITY };
  const leaderTerm = (): number =>
    Math.max(0, ...machine.group.nodes.map(({ driver }) => (driver?.role === 'leader' ? driver.term : 0)));
  const read = async (node: SimulatedNode, command: 'EVAL' | 'EVAL_RO'): Promise<void> => {
    const [term, before] = [leaderTerm(), highest];
    const reply = await cluster.send(node, [
      command,
      command === 'EVAL' ? NOTE_TIME : `${READ_TIME} return {now}`,
      '0',
    ]);
    const [micros, logged] = Array.isArray(reply) ? reply : [];
    if (typeof micros !== 'number') return;
    if (typeof logged === 'number' && micros <= logged)
      machine.fail('log-time', `TIME in a script is ${logged - micros} µs behind that of an earlier script`);
    if (term === 0 || term !== leaderTerm()) return;
    if (term === before.term && micros < before.micros)
      machine.fail('log-time', `TIME at n${node.index} went back by ${before.micros - micros} µs`);
    if (term > highest.term || micros > highest.micros) highest = { term, micros };
  };
  // Two scripts share an entry, and each reading follows the last at once.
  cluster.every(300, async node => {
    await Promise.all([read(node, 'EVAL'), read(node, 'EVAL')]);
    await read(pick(cluster.random, machine.group.nodes), 'EVAL_RO');
    await read(pick(cluster.random, machine.group.nodes), 'EVAL_RO');
  });
}

/** Runs long scripts. The commands after them run at a later time. Snapshots keep up with their work, unless a disk is in trouble. */
export function observeLongWork(cluster: ObservedCluster): void {
  const ended: { readonly index: number; readonly steps: number }[] = [];
  const isChecked = !cluster.plans('disk-full', 'slow-disk', 'disk-error');
  let sent = 0;
  const work = async (node: SimulatedNode): Promise<void> => {
    const steps = SCRIPT_STEPS[sent++ % SCRIPT_STEPS.length] ?? 0;
    const script = `${steps === LONG_STEPS ? SET_MARK : ''} for i = 1, ${steps} do end`;
    if ((await cluster.send(node, ['EVAL', script, '0'])) === undefined) return;
    const { applied = 0, snapshotIndex = 0 } = node.driver?.status().raft ?? {};
    ended.push({ index: applied, steps });
    const repeated = ended
      .filter(({ index }) => index > snapshotIndex && index <= applied)
      .reduce((sum, each) => sum + each.steps, 0);
    if (isChecked && repeated > REPEATED_STEPS_MAX && node.driver?.phase === 'serving')
      cluster.machine.fail('slow-start', `a start of n${node.index} would repeat ${repeated} steps`);
  };
  const findMark = async (node: SimulatedNode, afterMs: number, padding = ''): Promise<void> => {
    await cluster.machine.time.sleep(afterMs);
    const found = await cluster.send(node, ['EVAL', FIND_MARK, '0', padding]);
    if (typeof found === 'number' && found > 0)
      cluster.machine.fail(
        'lock-too-short',
        `a command ran at a time before the ${LONG_STEPS} steps ahead of it`,
      );
  };
  // The first search shares the batch of the script, or follows it at once. The second is large enough to enter the log in parts.
  cluster.every(800, node =>
    Promise.all([work(node), findMark(node, sent % 4 === 1 ? 0 : 0.3), findMark(node, 0.6, 'x'.repeat(400))]),
  );
}
