/**
 * A client caches a key with CLIENT TRACKING, and another client changes it. The first must get an invalidation or lose its connection, also
 * while it always has other reads in flight.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import { type Operation, stepOf } from '../../history/history.ts';
import { catchUp, type Listener, openListener } from '../listener.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { endedBefore, endNs, type ProbeCalls, type Scene } from '../scene.ts';

const ROUNDS = 3;
const BUSY_GAP_MS = 2;
const MAX_IN_FLIGHT = 64;

/** With RESP2, the listener receives the invalidations of a second connection. */
async function openTracker(probe: Probe, { client, isResp3 }: Listener): Promise<ProbeClient | null> {
  const mode = probe.chance(0.2) ? ['BCAST', 'PREFIX', probe.key('value')] : [];
  const tracking = ['CLIENT', 'TRACKING', 'ON', ...mode];
  if (isResp3) return (await client.prepare(tracking)) ? client : null;
  const tracker = await probe.open(client.node);
  tracker.dedicate();
  const id = await client.call(null, ['CLIENT', 'ID']);
  const isReady =
    (await client.prepare(['SUBSCRIBE', '__redis__:invalidate'])) &&
    (await tracker.prepare([...tracking, 'REDIRECT', String(id.output)]));
  return isReady ? tracker : null;
}

async function keepBusy(
  probe: Probe,
  tracker: ProbeClient,
  name: string,
  isOver: () => boolean,
): Promise<void> {
  while (!isOver() && !tracker.isClosed) {
    if (tracker.inFlight < MAX_IN_FLIGHT) void tracker.prepare(['GET', probe.key(name)]);
    await probe.site.sleep(BUSY_GAP_MS);
  }
}

/** Another client at the same node caches the key too. Its reads in flight make its invalidations late. */
async function cacheBeside(probe: Probe, node: number, isOver: () => boolean): Promise<void> {
  const client = await probe.open(node);
  client.dedicate();
  if (!(await client.prepare(['HELLO', 3]))) return;
  client.listen(() => {});
  if (await client.prepare(['CLIENT', 'TRACKING', 'ON'])) await keepBusy(probe, client, 'value', isOver);
}

async function play(probe: Probe): Promise<void> {
  const key = probe.key('value');
  const writer = await probe.open();
  if (probe.chance(0.7) && !(await writer.prepare(['SET', key, 'first']))) return;
  const listener = await openListener(probe);
  let isOver = false;
  const hasNeighbour = probe.site.store.hasResp3 && probe.chance(0.3);
  const neighbour = hasNeighbour ? cacheBeside(probe, listener.client.node, () => isOver) : null;
  await cacheAndChange(probe, listener, writer);
  isOver = true;
  await neighbour;
}

async function cacheAndChange(probe: Probe, listener: Listener, writer: ProbeClient): Promise<void> {
  const key = probe.key('value');
  let invalidatedNs = 0;
  listener.client.listen(words => {
    // Nil in place of the keys invalidates the whole cache.
    if (!words.includes(key) && words.at(-1) !== '') return;
    invalidatedNs = probe.nowNs();
    listener.client.note('invalidation');
  });
  const tracker = await openTracker(probe, listener);
  for (let round = 0; tracker !== null && round < ROUNDS && !probe.site.isStopping(); round++) {
    const value = `v${round}`;
    const reading = tracker.call('get', ['GET', key]);
    if (probe.chance(0.7)) await reading.then(() => probe.dawdle(probe.random.pick([1, 1, 300])));
    let isOver = probe.chance(0.7);
    const busy = keepBusy(probe, tracker, 'other', () => isOver);
    const [read, write] = await Promise.all([reading, change(probe, writer, round, value)]);
    const isSettled = (): boolean =>
      !isOutdated(read, write) || invalidatedNs > cachedNs(read, listener.isResp3);
    await catchUp(probe, listener, isSettled);
    isOver = true;
    if (!isSettled() && listener.isResp3) tracker.close();
    if (!isSettled()) await tracker.call('connected', ['PING']);
    await busy;
    if (!isSettled() || write.ok !== true) return;
  }
}

/** The call's value is that of the key afterwards. */
function change(probe: Probe, writer: ProbeClient, round: number, value: string): Promise<Operation> {
  const key = probe.key('value');
  if (round === 1) return writer.call('change', ['DEL', key], null);
  const words = [probe.random.pick(['SET', 'MSET', 'GETSET']), key, value];
  return probe.chance(0.3) ? writer.transact('change', [words], value) : writer.call('change', words, value);
}

const isOutdated = (read: Operation, write: Operation): boolean =>
  read.ok === true && write.ok === true && read.output !== write.value;

/** On one connection, an invalidation ahead of the reply would leave the old value in the cache. Two connections have no order. */
const cachedNs = (read: Operation, isSameConnection: boolean): number =>
  isSameConnection ? endNs(read) : read.callNs;

function check(calls: ProbeCalls, findings: Findings): void {
  const invalidations = calls.sent('invalidation');
  for (const [round, read] of calls.sent('get').entries()) {
    const write = calls.sent('change')[round];
    if (write === undefined || !isOutdated(read, write)) continue;
    if (invalidations.some(({ client, callNs }) => callNs > cachedNs(read, client === read.client))) {
      // An invalidation ahead of the change is harmless, but a store could send it after every read.
      const nextNs = calls.sent('get')[round + 1]?.callNs ?? Number.POSITIVE_INFINITY;
      if (invalidations.some(({ callNs }) => callNs > write.callNs && callNs < nextNs))
        findings.count('invalidation');
      continue;
    }
    const signs = calls.answered('caught-up', 'connected').filter(sign => endedBefore(write, sign));
    const isCertain =
      signs.some(sign => stepOf(sign) === 'caught-up') && signs.some(({ client }) => client === read.client);
    if (isCertain)
      findings.accuse('invalidation', 'A cached key changed, and its connected client got no invalidation.', [
        read,
        write,
        ...signs,
      ]);
  }
}

export const CACHE: Scene = { play, check };
