/**
 * Judges a run in which a second request has met the fault `noscript`. A test does not expect its copies, so only the record counts.
 *
 * @module
 */

import { startsSecondRequest } from '../../../src/contract/calls/client-fault.ts';
import { actorOf, type RecordedCall } from '../../../src/contract/calls/recorded-call.ts';
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import { scriptTextIn } from '../../../src/store/kv/command-facts.ts';
import { FailedRun } from './failed-calls.ts';
import { commandText } from './findings/describe.ts';
import { hashOf } from './findings/operation.ts';
import { RELOAD_SCRIPT } from './recovery.ts';
import type { Ruling } from './rules.ts';
import type { ObservedRun } from './run.ts';

export const testsScriptReload = ({ injections }: ObservedRun): boolean =>
  injections.some(startsSecondRequest) &&
  injections.some(({ effect }) => effect.kind === 'cause' && effect.event === 'noscript');

const sendsScript = ({ args }: RecordedCall): boolean => scriptTextIn(args) !== undefined;

/** A program may pass one NOSCRIPT on, and load the script with its next use. So a later request must have got NOSCRIPT too. */
export function ruleOnScriptReload(run: ObservedRun, baselines: readonly ObservedRun[]): Ruling | null {
  const { requests, record, broken } = new FailedRun(run, baselines);
  const refused = requests.filter(
    ({ call }) => errorCodeOf(call.reply) === 'NOSCRIPT' && !broken.has(call.connection),
  );
  const [first] = refused;
  // A program that does the same work with plain commands after NOSCRIPT needs no script.
  const failedWith = run.hookReport?.failedWith;
  if (first === undefined || failedWith == null || failedWith.id !== first.call.origin?.id) return null;
  const isReloaded = run.events
    .slice(run.events.indexOf(first.call))
    .some(event => event.kind === 'call' && sendsScript(event));
  const again = refused.find(
    ({ call }) =>
      hashOf(call) === hashOf(first.call) &&
      actorOf(call) !== actorOf(first.call) &&
      call.atMs >= (first.call.toldAtMs ?? Number.POSITIVE_INFINITY),
  );
  if (isReloaded || again === undefined) return null;
  const text = `${commandText(first)} got NOSCRIPT after a reconnect, and so did the next request: the program never loaded the script again`;
  const finding = record.finding({ kind: 'never-reloaded', text, remedy: RELOAD_SCRIPT }, [first, again]);
  return { rule: 'never-recovered', finding };
}
