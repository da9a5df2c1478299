/**
 * Finds clients that reconnect, or repeat a rejected call, again and again without a delay.
 *
 * @module
 */

import { plainCount } from '../../../../../src/base/text/count.ts';
import { EVENT_MS } from '../../../../../src/contract/calls/client-fault.ts';
import { actorOf } from '../../../../../src/contract/calls/recorded-call.ts';
import { errorCodeOf } from '../../../../../src/contract/calls/recorded-reply.ts';
import { groupBy } from '../../../search/grouping.ts';
import type { Ruling } from '../../rules.ts';
import { retryProfileOf } from '../client-library.ts';
import { commandText } from '../describe.ts';
import { type ProgramOperation, waits } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

const WINDOW_MS = 1_000;
/** Maximum number of attempts per connection within the window. With increasing delays from 50 ms on, there are six attempts. */
const MAX_ATTEMPTS = 10;
/** A client that pauses for 5 ms cannot repeat a call this often in this time. */
const BURST = { calls: 50, ms: 250 } as const;
/** A loop that lasts for half of the fault `loading` counts as endless. */
const ENDLESS_MS = (EVENT_MS.loading ?? 0) / 2;
/** A busy machine slows a loop down, but a client that waits for this time never sends its next call earlier. */
const SHORTEST_PAUSE_MS = 5;
const MIN_SLOW_ATTEMPTS = 30;
const REMEDY =
  'Wait after an error, and double the pause each time, so that the loop does not overload a store that restarts';

/** Finds the endless loop of a worker that was too slow for a burst. A short random pause looks the same, so this is a risk. */
function slowLoop(record: ProgramRecord, attempts: readonly ProgramOperation[]): readonly Ruling[] {
  const [first] = attempts;
  if (first === undefined || !waits(first) || attempts.length < MIN_SLOW_ATTEMPTS) return [];
  const lastedMs = (attempts.at(-1)?.call.atMs ?? 0) - first.call.atMs;
  const pausesMs = attempts.slice(1).map(({ call }, at) => call.atMs - (attempts[at]?.call.toldAtMs ?? 0));
  if (lastedMs < ENDLESS_MS || pausesMs.every(pauseMs => pauseMs >= SHORTEST_PAUSE_MS)) return [];
  const harm = `the client got ${errorCodeOf(first.call.reply)} and sent the call ${attempts.length} times, at times without a pause`;
  const text = `${commandText(first)} was rejected ${record.momentOf(first.call)}${record.faultOf(first.call)}: ${harm}`;
  const doubt = 'the client may make random pauses, or the machine was too busy to show that it makes none';
  return [
    record.ruling('tolerable-state', { kind: 'retry-storm', text, harm, doubt, remedy: REMEDY }, [first]),
  ];
}

/**
 * Finds a call that was rejected and sent again without a pause. The job fails if a worker repeats its blocking call endlessly.
 * Any other loop is an observation.
 */
export function retryStorms(record: ProgramRecord): readonly Ruling[] {
  const rejected = record.operations.filter(({ call }) => call.outcome === 'refused' && call.fault !== null);
  // A client may send many equal calls together. A retry waits for its error.
  const attemptsIn = (calls: typeof rejected) =>
    calls.filter(({ call }, at) => call.atMs >= (calls[at - 1]?.call.toldAtMs ?? 0));
  const groups = groupBy(rejected, ({ call, identity }) => `${actorOf(call)} ${identity}`);
  return [...groups.values()].map(attemptsIn).flatMap(attempts => {
    const first = attempts.find(
      ({ call }, at) =>
        (attempts[at + BURST.calls]?.call.atMs ?? Number.POSITIVE_INFINITY) < call.atMs + BURST.ms,
    );
    if (first === undefined) return slowLoop(record, attempts);
    const harm = `the client got ${errorCodeOf(first.call.reply)} and sent the call ${attempts.length} times without a pause`;
    const text = `${commandText(first)} was rejected ${record.momentOf(first.call)}${record.faultOf(first.call)}: ${harm}`;
    const lastedMs = (attempts.at(-1)?.call.atMs ?? 0) - first.call.atMs;
    const rule = waits(first) && lastedMs >= ENDLESS_MS ? 'never-recovered' : 'harmless';
    return record.ruling(rule, { kind: 'retry-storm', text, harm, remedy: REMEDY }, [first]);
  });
}

/**
 * Finds the first storm. All connections are counted together, because a client identifies itself only after it has
 * connected.
 */
export function reconnectStorm(record: ProgramRecord): readonly Ruling[] {
  // Some programs open a connection for each command, as PHP pages do.
  const useful = new Set(
    record.operations.flatMap(({ call, isAnswered }) => (isAnswered ? [call.connection] : [])),
  );
  // A pool connects as often as it has connections, so the largest number of simultaneous connections counts.
  let [open, max] = [0, 1];
  for (const { kind } of record.connections) {
    open = Math.max(0, open + (kind === 'opened' ? 1 : -1));
    max = Math.max(max, open);
  }
  const failed = record.connections.filter(each => each.kind === 'opened' && !useful.has(each.connection));
  for (const [at, first] of failed.entries()) {
    const { length } = failed.slice(at).filter(({ atMs }) => atMs < first.atMs + WINDOW_MS);
    if (length <= MAX_ATTEMPTS * max) continue;
    const text = `The program connected ${length} times within a second for ${plainCount(max, 'connection')}, beginning ${record.momentOf(first)}`;
    const remedy = `Increase the delay between attempts, with a random part, so that a restarted store is not overloaded: ${retryProfileOf(record.libraryOf(first)).reconnects}`;
    const finding = { kind: 'reconnect-storm', text, remedy, atMs: record.since(first), calls: [] } as const;
    return [{ rule: 'harmless', finding }];
  }
  return [];
}
