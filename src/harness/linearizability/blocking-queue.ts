/**
 * Models a queue with priorities and blocking pops: `enqueue` adds a job `NAME=PRIORITY`, `dequeue` removes the oldest job of the lowest priority,
 * and `queued` reads all jobs in that order.
 *
 * A store may hold a job for a blocked client, and return it to its place if that client is gone or slow. So each such `dequeue` excuses one
 * missing job in the calls that it overlaps. A history without such calls is checked exactly.
 *
 * @module
 */
import type { Operation } from '../history/history.ts';
import { derived } from './derived.ts';
import { type Effect, ModelError } from './effect.ts';
import type { Interner } from './interner.ts';
import { ANY, ILLEGAL } from './problem.ts';

export const QUEUE_OPERATIONS: readonly string[] = ['enqueue', 'dequeue', 'queued'];

/** A store takes no job back from a call that is faster than this. */
const SLOW_NS = 500e6;
const FOR_EVER = Number.POSITIVE_INFINITY;

/** The time in which a call may hold one job without returning it. */
interface Hold {
  readonly fromNs: number;
  readonly toNs: number;
}

type Jobs = readonly string[];

const priorityOf = (job: string): number => Number(job.slice(job.lastIndexOf('=') + 1) || Number.NaN);
const jobsIn = (state: string | null): Jobs => (state === null ? [] : (JSON.parse(state) as Jobs));
const stateOf = (jobs: Jobs): string | null => (jobs.length === 0 ? null : JSON.stringify(jobs));

function jobsOf({ op, key }: Operation, words: unknown): Jobs {
  const isValid = Array.isArray(words) && words.every(word => !Number.isNaN(priorityOf(String(word))));
  if (!isValid) throw new ModelError(`${op} of key ${key} needs a list of NAME=PRIORITY`);
  return words.map(String);
}

function holdOf(operation: Operation): Hold | null {
  const { op, ok, callNs, returnNs, output } = operation;
  if (op !== 'dequeue') return null;
  if (ok !== true || returnNs === null) return { fromNs: callNs, toNs: FOR_EVER };
  if (returnNs - callNs < SLOW_NS) return null;
  // After an empty reply, the job may return at any later time.
  return { fromNs: callNs, toNs: jobsOf(operation, output ?? []).length === 0 ? FOR_EVER : returnNs };
}

/** Whether `seen` is `jobs` without at most `excused` of them. */
function isSeenAs(jobs: Jobs, seen: Jobs, excused: number): boolean {
  let found = 0;
  for (const job of jobs) if (job === seen[found]) found++;
  return found === seen.length && jobs.length - found <= excused;
}

/** Returns a function that converts the operations of one key to effects. @throws ModelError */
export function queueEffects(
  history: readonly Operation[],
  values: Interner,
): (operation: Operation) => Effect {
  const holds = history.flatMap(operation => holdOf(operation) ?? []);
  const reading = (isPossible: (jobs: Jobs) => boolean): Effect => ({
    pure: true,
    needs: ANY,
    produces: ANY,
    signature: '',
    step: state => (isPossible(jobsIn(values.value(state))) ? state : ILLEGAL),
  });
  const changing = (change: (jobs: Jobs) => Jobs | undefined): Effect => {
    const step = derived(state => {
      const jobs = change(jobsIn(state));
      return jobs === undefined ? undefined : stateOf(jobs);
    }, values);
    return { pure: false, needs: ANY, produces: ANY, signature: '', step };
  };
  return operation => {
    const { op, key, ok, callNs, returnNs, value, output } = operation;
    if (!QUEUE_OPERATIONS.includes(op))
      throw new ModelError(`key ${key} is a queue, and has no operation ${op}`);
    if (op === 'enqueue') {
      const added = jobsOf(operation, value);
      return changing(jobs => [...jobs, ...added].sort((one, other) => priorityOf(one) - priorityOf(other)));
    }
    // The job of a call without a reply stays in the model, and the call excuses it.
    if (ok !== true) return reading(() => true);
    const replied = jobsOf(operation, output ?? []);
    const excused = holds.filter(
      ({ fromNs, toNs }) => fromNs <= (returnNs ?? FOR_EVER) && callNs <= toNs,
    ).length;
    if (op === 'queued') return reading(jobs => isSeenAs(jobs, replied, excused));
    const [job] = replied;
    // A node without a majority ends a wait with an empty reply, whatever the queue holds.
    if (job === undefined) return reading(jobs => holdOf(operation) !== null || jobs.length <= excused);
    return changing(jobs => {
      const place = jobs.indexOf(job);
      return place >= 0 && place <= excused ? jobs.toSpliced(place, 1) : undefined;
    });
  };
}
