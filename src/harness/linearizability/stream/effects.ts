/**
 * Models a stream with consumer groups: the effect of each operation, and what its output proves about the stream.
 *
 * Every group starts before the first entry. A deleted entry stays pending until a client acknowledges or claims it, but it is not returned any more,
 * as in Redis.
 *
 * @module
 */
import type { Operation } from '../../history/history.ts';
import { derived } from '../derived.ts';
import { type Effect, ModelError } from '../effect.ts';
import type { Interner } from '../interner.ts';
import { ANY } from '../problem.ts';
import { entriesGiven, PENDING_WORDS, repliedEntries, START, StreamEntries, wordsOf } from './entries.ts';

/** Entries are numbers from `StreamEntries`. */
type Pending = [entry: number, consumer: string, deliveries: number];
/** `given` is the number of present entries that the group has delivered. These are always the first ones. */
type Group = [name: string, given: number, pending: Pending[]];

interface Stream {
  /** The place of the last added entry that has a known place. */
  last: number;
  entries: number[];
  /** Groups sorted by name. Groups that never delivered an entry are left out. */
  groups: Group[];
}

const streamIn = (value: string | null): Stream => {
  const [last, entries, groups] = value === null ? [START, [], []] : JSON.parse(value);
  return { last, entries, groups };
};

const storedOf = ({ last, entries, groups }: Stream): string | null => {
  const used = groups.filter(([, given, pending]) => given > 0 || pending.length > 0);
  used.sort(([a], [b]) => (a < b ? -1 : 1));
  return last === START && entries.length + used.length === 0 ? null : JSON.stringify([last, entries, used]);
};

function groupOf(stream: Stream, name: string): Group {
  const known = stream.groups.find(([other]) => other === name);
  if (known !== undefined) return known;
  const group: Group = [name, 0, []];
  stream.groups.push(group);
  return group;
}

function remove(stream: Stream, entry: number): boolean {
  const at = stream.entries.indexOf(entry);
  if (at === -1) return false;
  stream.entries.splice(at, 1);
  for (const group of stream.groups) if (at < group[1]) group[1] -= 1;
  return true;
}

/** Changes the stream and returns the expected output: entries, or a count. */
type Run = (stream: Stream) => readonly (number | string)[] | number;

function countOf({ op, key }: Operation, word: unknown): number {
  const count = Number(word);
  if (Number.isSafeInteger(count) && count >= 0) return count;
  throw new ModelError(`${op} of key ${key}: expected a count, found ${word}`);
}

/** The effect of each operation, as Redis documents it. */
const RUNS: Readonly<Record<string, (operation: Operation, entries: readonly number[]) => Run>> = {
  xrange: () => stream => stream.entries,

  xreadgroup: operation => {
    const [name = '', consumer = '', from, limit] = wordsOf(operation, operation.value);
    if (from === '0' && limit === undefined) {
      return stream => {
        const own = groupOf(stream, name)[2].filter(
          ([entry, owner]) => owner === consumer && stream.entries.includes(entry),
        );
        for (const pending of own) pending[2] += 1;
        return own.map(([entry]) => entry);
      };
    }
    if (from !== '>') {
      throw new ModelError(
        `xreadgroup of key ${operation.key}: expected [group, consumer, ">", count] or [group, consumer, "0"]`,
      );
    }
    const count = limit === undefined ? Number.POSITIVE_INFINITY : countOf(operation, limit);
    return stream => {
      const group = groupOf(stream, name);
      const given = stream.entries.slice(group[1], group[1] + count);
      group[1] += given.length;
      group[2].push(...given.map((entry): Pending => [entry, consumer, 1]));
      return given;
    };
  },

  xack: (operation, entries) => {
    const [name = ''] = wordsOf(operation, operation.value);
    return stream => {
      const group = groupOf(stream, name);
      const before = group[2].length;
      group[2] = group[2].filter(([entry]) => !entries.includes(entry));
      return before - group[2].length;
    };
  },

  xpending: operation => {
    const name = String(operation.value);
    return stream =>
      groupOf(stream, name)[2]
        .filter(([entry]) => stream.entries.includes(entry))
        .flat();
  },

  xclaim: (operation, entries) => {
    const [name = '', consumer = ''] = wordsOf(operation, operation.value);
    return stream => {
      const group = groupOf(stream, name);
      const present = (entry: number): boolean => stream.entries.includes(entry);
      group[2] = group[2].filter(([entry]) => present(entry) || !entries.includes(entry));
      return entries.filter(entry => {
        const pending = group[2].find(([other]) => other === entry);
        if (pending === undefined) return false;
        pending[1] = consumer;
        pending[2] += 1;
        return true;
      });
    };
  },

  xautoclaim: operation => {
    const [name = '', consumer = '', limit] = wordsOf(operation, operation.value);
    const count = countOf(operation, limit);
    return stream => {
      const group = groupOf(stream, name);
      const looked = group[2].slice(0, count);
      const claimed = looked.filter(([entry]) => stream.entries.includes(entry));
      for (const pending of claimed) {
        pending[1] = consumer;
        pending[2] += 1;
      }
      group[2] = [...claimed, ...group[2].slice(count)];
      return claimed.map(([entry]) => entry);
    };
  },

  xdel: (_, entries) => stream => entries.filter(entry => remove(stream, entry)).length,

  xtrim: operation => {
    const length = countOf(operation, operation.value);
    return stream => {
      const gone = stream.entries.slice(0, Math.max(0, stream.entries.length - length));
      for (const entry of gone) remove(stream, entry);
      return gone.length;
    };
  },
};

export const STREAM_OPERATIONS: readonly string[] = ['xadd', ...Object.keys(RUNS)];

/** Operations that can change the stream even if they return nothing: they remove pending entries that no longer exist. */
const CLAIMS: ReadonlySet<string> = new Set(['xclaim', 'xautoclaim']);

/** Returns the output in the form that `Run` returns, or undefined if the output is unknown. */
function repliedOf(operation: Operation, entries: StreamEntries): ReturnType<Run> | undefined {
  const { op, ok, output } = operation;
  if (ok !== true || output === undefined) return undefined;
  if (typeof output === 'number') return output;
  const found = repliedEntries(operation).map(entry => entries.find(operation, entry));
  if (op !== 'xpending') return found;
  const words = wordsOf(operation, output ?? []);
  if (words.length % PENDING_WORDS !== 0) {
    throw new ModelError(
      `xpending of key ${operation.key} must return entry, consumer and deliveries of each entry`,
    );
  }
  return found.flatMap((entry, at) => {
    const [consumer = '', deliveries] = words.slice(at * PENDING_WORDS + 1);
    return [entry, consumer, countOf(operation, deliveries)];
  });
}

const isNothing = (replied: ReturnType<Run> | undefined): boolean =>
  replied === 0 || (Array.isArray(replied) && replied.length === 0);

/** Returns a function that converts the operations on a stream to effects. @throws ModelError */
export function streamEffects(
  history: readonly Operation[],
  values: Interner,
): (operation: Operation) => Effect {
  const entries = new StreamEntries(history);
  return operation => {
    const { op, key } = operation;
    if (op === 'xadd') return addition(entries.added(operation), values);
    const run = Object.hasOwn(RUNS, op) ? RUNS[op] : undefined;
    if (run === undefined) throw new ModelError(`${op} of key ${key}: it holds a stream`);
    const given = entriesGiven(operation).map(entry => entries.find(operation, entry));
    const runs = run(operation, given);
    const replied = repliedOf(operation, entries);
    const expected = replied === undefined ? undefined : JSON.stringify(replied);
    const isRead = op === 'xrange' || op === 'xpending';
    const step = derived(value => {
      const stream = streamIn(value);
      const answer = JSON.stringify(runs(stream));
      return expected === undefined || answer === expected ? storedOf(stream) : undefined;
    }, values);
    return {
      pure: isRead || (isNothing(replied) && !CLAIMS.has(op)),
      needs: ANY,
      produces: ANY,
      signature: JSON.stringify([op, operation.value, expected]),
      step,
    };
  };
}

function addition(
  { number, place, repliedNs }: ReturnType<StreamEntries['added']>,
  values: Interner,
): Effect {
  const step = derived(value => {
    const stream = streamIn(value);
    if (place !== null) {
      if (stream.last >= place.at || stream.last < place.after) return undefined;
      stream.last = place.at;
    }
    stream.entries.push(number);
    return storedOf(stream);
  }, values);
  return { pure: false, needs: ANY, produces: ANY, signature: '', step, repliedNs };
}
