/**
 * A client takes a lock with a short TTL. The store must not grant the lock after it has expired, for example during a stall.
 *
 * A reply may also be late because the test itself was slow. So a second client sends TIME to the same node while the first one waits. If
 * the node answers with a time after the lock's deadline, and grants the lock later still, it has granted an expired lock.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import type { Probe } from '../probe.ts';
import { endNs, listOf, type ProbeCalls, type Scene } from '../scene.ts';

/** A correct store grants a lock only while half of its TTL is left. That half is the tolerance for the delivery of the reply. */
const TTL_MS = 1_000;
const POLL_MS = 50;

async function play(probe: Probe): Promise<void> {
  const lock = probe.key('lock');
  const holder = await probe.open();
  const observer = await probe.open(holder.node);
  const taken = holder.transact('take', [
    ['SET', lock, 1, 'NX', 'PX', TTL_MS],
    ['PEXPIRETIME', lock],
  ]);
  const isWaiting = (): Promise<boolean> =>
    Promise.race([taken.then(() => false), probe.site.sleep(POLL_MS).then(() => true)]);
  while (await isWaiting()) await observer.call('time', ['TIME']);
}

function check(calls: ProbeCalls, findings: Findings): void {
  const [taken] = calls.answered('take');
  if (taken === undefined || !calls.trustsClocks) return;
  const [reply, deadlineMs] = listOf(taken.output);
  // Use the second to last reply of TIME. The last one may have left the node after the lock's reply, and only arrived earlier.
  const time = calls
    .answered('time')
    .filter(each => endNs(each) < endNs(taken))
    .at(-2);
  if (reply !== 'OK' || time === undefined) return;
  const [seconds, microseconds] = listOf(time.output);
  if (Number(seconds) * 1000 + Number(microseconds) / 1000 > Number(deadlineMs))
    findings.accuse('locks', 'A client got a lock that had already expired.', [taken, time]);
}

export const SHORT_LOCK: Scene = { play, check };
