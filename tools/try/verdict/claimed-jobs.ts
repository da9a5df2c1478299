/**
 * Recognises how a job queue recovers a job whose worker has lost it: the job stays in the store under a lock, and a periodic check
 * puts it back.
 *
 * Example:
 *
 * ```text
 *  0 s  one script moves job 7 from `wait` to `active`, and sets `job:7:lock` for 30 s. The reply is lost, so no worker runs the job.
 * 60 s  the check finds job 7 without a lock. One script moves the job back to `wait`, and adds 1 to the field `stalled` of `job:7`.
 * ```
 *
 * - If the run is stopped at 20 s, the program seems to hang. `lockedJobIn` returns `job:7:lock`, due at 60 s, so the hang proves nothing.
 * - If the run finishes, `job:7` differs from the runs without faults. Such a difference is a *fact* (`outcome.ts`). The write that moved
 *   the job back also changed `job:7`, which makes that key a *note* of the queue, so `withoutAttempts` drops the facts about the key.
 * - Another queue keeps job 7 in a sorted set, with its deadline as the score, and polls that key. `polledDeadlineIn` returns the key.
 *
 * @module
 */
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { isMove, type KeyChange, movesIn, nameOf, pairsOf, typeOf } from './findings/change.ts';
import { isSoon } from './findings/designs/lease.ts';
import { isExecuted, isLost, operationsIn, type ProgramOperation } from './findings/operation.ts';
import { effectsOf } from './findings/operation-effects.ts';
import { settleUnknown } from './findings/unknown-outcomes.ts';
import { type Fact, keyOf } from './outcome.ts';

/** One check marks the job, and the next one puts it back. Queues check about as often as a lock lasts. */
const LOCKS_TO_RECOVER = 2;

/** Returns the changes of the chosen writes, in the order of their execution. */
function changesOf(events: readonly RecordedEvent[], isChosen: (write: ProgramOperation) => boolean) {
  const operations = operationsIn(settleUnknown(events));
  return [...effectsOf(operations, operations.filter(isChosen))];
}

const isNoteOn = (job: string, { key, after }: KeyChange): boolean =>
  typeOf(after) === 'stream' || (key.includes(job) && ['hash', 'string'].includes(typeOf(after) ?? ''));

/**
 * Drops the facts about what a queue notes when it puts a job back, such as the number of attempts in the job's own key, or an event.
 * The lists of the queue still count, and so does all that the job itself has written.
 */
export function withoutAttempts(facts: readonly Fact[], events: readonly RecordedEvent[]): readonly Fact[] {
  if (facts.every(fact => keyOf(fact) === null)) return facts;
  const left = new Set<string>();
  const notes = new Set<string | null>();
  for (const [, { changes }] of changesOf(events, isExecuted)) {
    const moves = movesIn(changes);
    for (const { element, to } of moves) {
      if (!left.has(JSON.stringify([element, nameOf(to)]))) continue;
      for (const change of changes) if (isNoteOn(element, change)) notes.add(nameOf(change));
    }
    for (const { element, from } of moves) left.add(JSON.stringify([element, nameOf(from)]));
  }
  return facts.filter(fact => !notes.has(keyOf(fact)));
}

/** Returns the last job that a write has claimed and locked, without a reply to its worker. `dueAtMs`: when a queue puts it back. */
export function lockedJobIn(events: readonly RecordedEvent[]) {
  return changesOf(events, isLost)
    .filter(([, { changes }]) => isMove(changes))
    .flatMap(([{ call }, { changes }]) =>
      changes.flatMap(({ key: lock, before, expiresInMs: lockMs }) =>
        before === null && lockMs !== null
          ? [{ lock, lockMs, dueAtMs: call.atMs + LOCKS_TO_RECOVER * lockMs }]
          : [],
      ),
    )
    .at(-1);
}

/** A program that has read a key this often since a write polls it. */
const MIN_POLLS = 3;

/** Returns a sorted set that the program still polls, and in which it has left a job that is due after the end of the run. */
export function polledDeadlineIn(events: readonly RecordedEvent[], endMs: number): string | undefined {
  const lasts = new Map<string, readonly [ProgramOperation, KeyChange]>();
  for (const [write, { changes }] of changesOf(events, isExecuted))
    for (const change of changes) lasts.set(nameOf(change), [write, change]);
  const operations = operationsIn(events);
  const isPolled = ([{ call: write }, change]: readonly [ProgramOperation, KeyChange]): boolean =>
    operations.filter(({ call, keys }) => call.atMs > write.atMs && keys.includes(nameOf(change))).length >=
    MIN_POLLS;
  const isDueLater = ({ after }: KeyChange): boolean =>
    typeOf(after) === 'zset' && [...pairsOf(after).values()].some(score => isSoon(Number(score), endMs));
  return [...lasts.values()].find(
    last => last[0].call.isFixture !== true && isDueLater(last[1]) && isPolled(last),
  )?.[1].key;
}
