/**
 * Finds the errors that end a process although the program handles those of its calls. A test runner may survive them.
 *
 * @module
 */
import { printableLine } from '../../../src/base/text/printable.ts';
import type { Ruling } from './rules.ts';
import { firedFaultsIn, type ObservedRun } from './run.ts';

export const crashesIn = (run: ObservedRun): readonly Ruling[] => [
  ...missingListener(run),
  ...floatingPromises(run),
];

function floatingPromises(run: ObservedRun): readonly Ruling[] {
  const { floating = [], closedEarly } = run.hookReport ?? {};
  const canFailCall = firedFaultsIn(run).some(
    ({ effect }) => effect.kind !== 'hold' && effect.kind !== 'delay',
  );
  // The call has then failed because its client was closed, and not because of the fault.
  if (!canFailCall || closedEarly !== undefined) return [];
  return floating.map(({ call, source, mayBeOfTest }): Ruling => {
    const finding = {
      kind: 'process-died',
      text: `A call failed, and nothing handles the rejection of the promise at ${source}, so Node.js ends the process: ${printableLine(call.error ?? '')}`,
      harm: 'a call failed, and the unhandled rejection ends the process',
      remedy: 'Await the promise, or give it a .catch()',
      atMs: 0,
      calls: [],
      aim: { names: [], keys: [], source },
    } as const;
    if (!mayBeOfTest) return { rule: 'process-died', finding };
    return { rule: 'harmless', finding: { ...finding, excuse: 'a promise that a test may have dropped' } };
  });
}

/** Returns a finding if a client has emitted `error` without a listener, or to one that throws. */
function missingListener({ hookReport }: ObservedRun): readonly Ruling[] {
  const crashes = hookReport?.uncaught.filter(({ isErrorEvent }) => isErrorEvent) ?? [];
  const crash = crashes.find(({ isClientOfTest }) => isClientOfTest !== true) ?? crashes[0];
  if (crash === undefined) return [];
  const { client, text, isRethrown = false, isClientOfTest = false } = crash;
  const problem = isRethrown ? "has an 'error' listener that throws" : "has no 'error' listener";
  const finding = {
    kind: 'process-died',
    text: `The client${client === null ? '' : ` made at ${client}`} ${problem}, so a broken connection ends its process: ${text}`,
    harm: `the client ${problem}`,
    remedy: isRethrown
      ? 'Log the error instead: nothing can catch it there, and the client reconnects by itself'
      : "Add client.on('error', …) where the client is made, also after duplicate()",
    atMs: 0,
    calls: [],
    aim: { names: [], keys: [], ...(client === null ? {} : { source: client }) },
  } as const;
  if (!isClientOfTest) return [{ rule: 'process-died', finding }];
  return [{ rule: 'harmless', finding: { ...finding, excuse: 'a client that a test has made' } }];
}

/** Whether an `error` event without a listener was thrown. Any other failure of such a run may follow from it. */
export const hasCrashed = ({ hookReport }: ObservedRun): boolean =>
  hookReport?.uncaught.some(({ isErrorEvent, isHeldBack }) => isErrorEvent && isHeldBack !== true) === true;
