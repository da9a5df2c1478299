import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { listOf, type Scene } from '../scene.ts';

const WAIT_SECONDS = 5;
const LOOKS = 10;
const LOOK_GAP_MS = 10;
/** raftkv returns an element within 2 s. A probe makes writes for much longer before it calls the element lost. */
const RETURN_LOOKS = { raftkv: 60, gateway: 60, other: 10 } as const;
const RETURN_GAP_MS = 100;

interface Waiter {
  readonly client: ProbeClient;
  /** Another connection to the same node. */
  readonly neighbour: ProbeClient;
  /** Resolves with the client's line of CLIENT LIST, or with null if that is unknown. */
  readonly look: () => Promise<string | null>;
  /** Resolves with whether the store comes to list the client as blocked. */
  readonly isBlocked: () => Promise<boolean>;
}

const BLOCKED = / flags=\w*b/;
/** A store that has answered this many calls, over two seconds, has had its chance to notice a closed connection. */
const LEAVE_LOOKS = 40;
const LEAVE_GAP_MS = 50;

async function block(probe: Probe, key: string): Promise<Waiter> {
  const client = await probe.open();
  const neighbour = await probe.open(client.node);
  const id = await client.call(null, ['CLIENT', 'ID']);
  const look = async (): Promise<string | null> => {
    if (id.ok !== true || !probe.knowsNodes) return null;
    const { ok, output } = await neighbour.call(null, ['CLIENT', 'LIST', 'ID', String(id.output)]);
    return ok === true ? String(output) : null;
  };
  const isBlocked = async (): Promise<boolean> => {
    for (let looks = 0; looks < LOOKS; looks++) {
      await probe.dawdle(LOOK_GAP_MS * (1 + looks));
      const line = await look();
      if (line === null) return false;
      if (BLOCKED.test(line)) return true;
    }
    return false;
  };
  void client.call('pop', [probe.random.pick(['BLPOP', 'BRPOP']), key, WAIT_SECONDS]);
  return { client, neighbour, look, isBlocked };
}

/** A client has left before the push. The element must be in the list, or return to it. */
export const LEAVER: Scene = {
  async play(probe) {
    const key = probe.key('list');
    const { client, neighbour, isBlocked, look } = await block(probe, key);
    if (!(await isBlocked())) return;
    client.close();
    for (let looks = 0; looks < LEAVE_LOOKS; looks++) {
      const line = await look();
      if (line === null) return;
      if (line === '') break;
      await probe.site.sleep(LEAVE_GAP_MS);
    }
    if ((await neighbour.call('push', ['RPUSH', key, 'job'])).ok !== true) return;
    for (let left = RETURN_LOOKS[probe.site.store.kind]; left > 0; left--) {
      const { ok, output } = await neighbour.call(null, ['LLEN', key]);
      if (ok !== true) return;
      if (output !== 0) break;
      if (!(await neighbour.prepare(['INCR', probe.key('fence')]))) return;
      await probe.site.sleep(RETURN_GAP_MS);
    }
    await neighbour.call('llen', ['LLEN', key]);
  },
  check(calls, findings) {
    const [length] = calls.answered('llen');
    if (length === undefined) return;
    if (length.output !== 0) findings.count('blocked-return');
    else if (calls.trustsClocks)
      findings.accuse(
        'blocked-return',
        'A client that had left before the push took the element with it.',
        calls.all,
      );
  },
};

/** A client leaves while its element is pushed and its list is deleted. The list must stay deleted. */
export const DELETED: Scene = {
  async play(probe) {
    const key = probe.key('list');
    const { client, neighbour, isBlocked } = await block(probe, key);
    await isBlocked();
    const writes = [neighbour.call('push', ['RPUSH', key, 'job']), neighbour.call('del', ['DEL', key])];
    if (probe.chance(0.5)) await probe.dawdle(2);
    client.close();
    await Promise.all(writes);
    await probe.dawdle(300);
    await neighbour.call('llen', ['LLEN', key]);
  },
  check(calls, findings) {
    const [, del, length] = calls.answered('push', 'del', 'llen');
    if (length === undefined) return;
    if (length.output !== 0)
      findings.accuse('blocked-delivery', 'An element returned to a list that was deleted.', calls.all);
    // Only an element that the store has taken for the client could have returned.
    else if (del?.output === 0) findings.count('blocked-delivery');
  },
};

/** `XREAD … $` returns no entry that was acknowledged before the call, even at a node that lags. */
export const TAIL: Scene = {
  async play(probe) {
    const key = probe.key('stream');
    const [writer, reader] = await Promise.all([probe.open(), probe.open()]);
    const hasOtherDatabase = probe.site.store.mayStrain && probe.chance(0.3);
    for (const client of hasOtherDatabase ? [writer, reader] : []) {
      client.dedicate();
      if (!(await client.prepare(['SELECT', 1]))) return;
    }
    if ((await writer.call('xadd', ['XADD', key, '*', 'age', 'old'])).ok !== true) return;
    // A long wait can outlast a fault of the reader's node. A new entry ends it otherwise.
    const blockMs = probe.random.pick([20, 1_000 * WAIT_SECONDS]);
    const read = reader.call('xread', ['XREAD', 'BLOCK', blockMs, 'STREAMS', key, '$']);
    await probe.site.sleep(RETURN_GAP_MS);
    await Promise.all([read, writer.call('xadd', ['XADD', key, '*', 'age', 'new'])]);
    await reader.call('xread-all', ['XREAD', 'BLOCK', 1_000 * WAIT_SECONDS, 'STREAMS', key, 0]);
    if (hasOtherDatabase) await writer.prepare(['DEL', key]);
  },
  check(calls, findings) {
    if (calls.answered('xread').some(({ output }) => listOf(output).includes('old')))
      findings.accuse('no-stale-reads', 'XREAD with $ returned an entry from before its call.', calls.all);
    if (calls.answered('xread-all').some(({ output }) => !listOf(output).includes('old')))
      findings.accuse('no-stale-reads', 'XREAD missed an entry from before its call.', calls.all);
  },
};
