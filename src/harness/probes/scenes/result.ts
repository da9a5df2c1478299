/**
 * "Subscribe, then read", as Celery waits for a result. A worker stores and publishes the result in one transaction. A waiter that finds no value
 * must get the message.
 *
 * That holds only if SUBSCRIBE has arrived before the read. So the waiter awaits the confirmation, unless the network bounds the time of arrival.
 *
 * @module
 */
import type { Findings } from '../../guarantees/findings.ts';
import type { Operation } from '../../history/history.ts';
import { catchUp, openListener } from '../listener.ts';
import type { Probe } from '../probe.ts';
import { endNs, type ProbeCalls, type Scene } from '../scene.ts';

async function play(probe: Probe): Promise<void> {
  const { arrivalMs } = probe.site.store;
  const key = probe.key('result');
  const listener = await openListener(probe);
  const { client } = listener;
  const [reader, worker] = await Promise.all([probe.open(client.node), probe.open()]);
  // The race lasts for about one write.
  const trial = await reader.call(null, ['INCR', probe.key('fence')]);
  if (trial.ok !== true || !(await client.prepare(['PING']))) return;
  const writeMs = (endNs(trial) - trial.callNs) / 1e6;
  let hasMessage = false;
  client.listen(words => {
    if (words.at(-2) !== key) return;
    hasMessage = true;
    client.note('message', words.at(-1));
  });
  const isHasty = arrivalMs !== null && probe.chance(0.7);
  // A node that has just started begins a subscription late. Its first linearizable read ends that phase.
  if (isHasty && !(await reader.prepare(['GET', key]))) return;
  const isRenewed = !isHasty && probe.chance(0.5) && (await client.prepare(['SUBSCRIBE', key]));
  const work = async (): Promise<Operation> => {
    await probe.dawdle(isHasty ? writeMs / 2 : 4 * writeMs + 4);
    return worker.transact('store', [
      ['SET', key, 'done'],
      ['PUBLISH', key, 'done'],
    ]);
  };
  const wait = async (): Promise<Operation> => {
    if (isHasty) await probe.dawdle(writeMs / 2);
    // The end of an old subscription must not end the new one.
    if (isRenewed) void client.prepare(['UNSUBSCRIBE', key]);
    const confirmation = client.call('subscribe', ['SUBSCRIBE', key]);
    await (isHasty ? probe.site.sleep(arrivalMs) : confirmation);
    const [read] = await Promise.all([reader.call('get', ['GET', key]), confirmation]);
    return read;
  };
  const [stored, read] = await Promise.all([work(), wait()]);
  if (stored.ok === true && read.output === null) await catchUp(probe, listener, () => hasMessage);
}

function check(calls: ProbeCalls, findings: Findings): void {
  const isOwed =
    calls.answered('subscribe', 'store').length === 2 && calls.answered('get')[0]?.output === null;
  if (!isOwed) return;
  if (calls.sent('message').length > 0) findings.count('subscribe-then-read');
  else if (calls.answered('caught-up').length > 0)
    findings.accuse('subscribe-then-read', 'A waiter got neither the value nor the message.', calls.all);
}

export const RESULT: Scene = { play, check };
