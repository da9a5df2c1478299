/**
 * Turns the faults of a failed run into lines that repeat it, also on a busy machine. The search holds a call briefly, and lets the other
 * clients run until they are quiet. A replay names the calls that actually went first, and waits long for them.
 *
 * @module
 */
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { globMatcher } from '../../../src/store/kv/glob.ts';
import { type CallAddress, callsIn, conflicts, type ProgramCall, sharesKey } from './calls.ts';
import { DELAY_MS } from './plan-faults.ts';
import { heldAddress, keyPatternOf, narrowAddress, overtakersOf } from './plan-orders.ts';
import { faultLine, lineOf } from './planned-fault.ts';
import { conflictsOf, racedCallIn } from './race.ts';

const LONG_WAIT_MS = 10_000;
/** A call that came this soon after the held one may have been late only because the machine was busy. */
const LONGEST_LAG_MS = 1_000;

/**
 * Returns the lines of each fault.
 *
 * @param faults the faults of the run, as the search has set them
 */
export function replayFaults(
  faults: readonly ClientFault[],
  events: readonly RecordedEvent[],
): readonly (readonly string[])[] {
  const calls = callsIn(events);
  const raced = racedCallIn(calls, faults);
  return faults.map(fault => {
    const { id, effect } = fault;
    const lineWith = (changed: ClientFault['effect']): string => lineOf({ ...fault, effect: changed });
    if (effect.kind === 'delay')
      return [lineWith({ ...effect, delayMs: Math.max(effect.delayMs, DELAY_MS) })];
    const held = calls.find(({ event }) => event.held?.fault === id && event.held.isOvertaken);
    if (effect.kind !== 'hold') return [lineWith(effect)];
    const rival =
      raced?.event.held?.fault === id && !raced.event.held.isOvertaken && conflictsOf(raced, calls).at(-1);
    // Another call than the awaited one went first.
    if (rival && effect.until !== null && rival.event.connection !== raced.event.connection)
      return [holdLine(heldAddress(raced, calls), heldAddress(rival, calls))];
    const patient = lineWith({ ...effect, withinMs: LONG_WAIT_MS });
    if (effect.until === null) return [lineWith(effect)];
    if (held === undefined) return [!effect.inClient && cameEarly(fault, calls) ? patient : lineWith(effect)];
    // A hook lets the other requests finish, whatever the load is.
    if (effect.inClient === true) return [patient];
    const overtakers = overtakersOf(held, { events, calls }).filter(({ event }) => event.held === undefined);
    const last = effect.untilPlace === undefined ? lastNewCommand(overtakers) : undefined;
    const until = last === undefined ? effect.until : { name: last.main.name, key: keyPatternOf(last) };
    const hold = lineWith({ ...effect, until, withinMs: LONG_WAIT_MS });
    if (faults.length > 1) return [hold];
    return [...startLines(held, overtakers, calls), hold, ...endLines(held, overtakers, calls)];
  });
}

const holdLine = (held: CallAddress, { pattern: until, place: untilPlace }: CallAddress): string =>
  faultLine({ kind: 'hold', until, untilPlace, withinMs: LONG_WAIT_MS }, held);

/** Whether the call that a hold waits for came right before the held call, so that the order occurred by itself. */
function cameEarly({ id, effect }: ClientFault, calls: readonly ProgramCall[]): boolean {
  const at = calls.findIndex(({ event }) => event.held?.fault === id);
  if (effect.kind !== 'hold' || effect.until === null || at === -1) return false;
  const { name, key } = effect.until;
  const isKey = globMatcher(key ?? '*');
  const earlier = calls.slice(0, at);
  const own = earlier.findLastIndex(({ event }) => event.connection === calls[at]?.event.connection);
  return (
    own !== -1 &&
    earlier.slice(own + 1).some(({ main }) => main.name === name && (key === null || main.keys.some(isKey)))
  );
}

/** Returns the last call whose command and key none of the earlier ones has, so that `until` cannot mistake it for another. */
function lastNewCommand(calls: readonly ProgramCall[]): ProgramCall | undefined {
  const seen = new Set<string>();
  let last: ProgramCall | undefined;
  for (const call of calls) {
    if (!seen.has(`${call.main.name} ${keyPatternOf(call)}`)) last = call;
    for (const { name } of call.commands) seen.add(`${name} ${keyPatternOf(call)}`);
  }
  return last;
}

/** The other client must not start too early: before the call that the held one follows. Returns the line that makes it wait, if any. */
function startLines(
  held: ProgramCall,
  overtakers: readonly ProgramCall[],
  calls: readonly ProgramCall[],
): readonly string[] {
  const previous = calls
    .slice(0, calls.indexOf(held))
    .findLast(({ event }) => event.connection === held.event.connection);
  if (previous === undefined) return [];
  const rival = overtakers.find(call => conflicts(call, previous));
  // Clients that run the same code may swap their roles.
  if (rival === undefined || [held, previous].some(({ main }) => main.name === rival.main.name)) return [];
  return waitLines(rival, previous, calls);
}

/** The other client must not get too far: its next call came after the held one. Returns the line that makes it wait, if any. */
function endLines(
  held: ProgramCall,
  overtakers: readonly ProgramCall[],
  calls: readonly ProgramCall[],
): readonly string[] {
  const next = calls
    .slice(calls.indexOf(held))
    .find(({ event }) => event.connection === overtakers.at(-1)?.event.connection);
  if (next === undefined || next.event.atMs - held.event.atMs > LONGEST_LAG_MS) return [];
  return conflicts(next, held) ? waitLines(next, held, calls) : [];
}

function waitLines(
  call: ProgramCall,
  awaited: ProgramCall,
  calls: readonly ProgramCall[],
): readonly string[] {
  if (isRepeated(call, calls) || isRepeated(awaited, calls)) return [];
  return [holdLine(narrowAddress(call, calls), narrowAddress(awaited, calls))];
}

/** Whether a client has sent the same words more than once, up to this call. It may poll, so that the number of the call is different in the next run. */
function isRepeated(call: ProgramCall, calls: readonly ProgramCall[]): boolean {
  const sent = calls
    .slice(0, calls.indexOf(call) + 1)
    .filter(other => other.main.name === call.main.name && sharesKey(other, call))
    .map(({ event: { connection, args } }) => JSON.stringify([connection, args]));
  return new Set(sent).size < sent.length;
}
