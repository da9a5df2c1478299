/**
 * Models a sorted set: `zadd` adds members with their scores, `zpopmin` removes the member with the lowest score, `zrange` reads all members in
 * order.
 *
 * The state is JSON text, `["a=1","b=2"]`, in the order of the set. An empty set is a missing key, as in Redis.
 *
 * @module
 */
import type { Operation } from '../history/history.ts';
import { derived } from './derived.ts';
import { type Effect, ModelError, seeing } from './effect.ts';
import type { Interner } from './interner.ts';
import { ANY } from './problem.ts';

const ENTRY = /^(.*)=([^=]+)$/s;

/** Splits an entry at its last `=`, because the member itself may contain `=`. */
function partsOf(entry: string): readonly [string, number] {
  const [, member = '', score = ''] = ENTRY.exec(entry) ?? [];
  return [member, /^[+-]?inf$/.test(score) ? Number(score.replace('inf', 'Infinity')) : Number(score || NaN)];
}

/** Returns the arguments or output of an operation as entries in the form `MEMBER=SCORE`. */
function entriesOf({ op, key }: Operation, words: unknown): readonly string[] {
  if (!Array.isArray(words)) throw new ModelError(`${op} of key ${key} needs a list of MEMBER=SCORE`);
  return words.map(word => {
    const [member, score] = partsOf(String(word));
    if (Number.isNaN(score)) {
      throw new ModelError(`${op} of key ${key}: expected MEMBER=SCORE, found ${word}`);
    }
    return `${member}=${score}`;
  });
}

const entriesIn = (state: string | null): readonly string[] =>
  state === null ? [] : (JSON.parse(state) as readonly string[]);
const stateOf = (entries: readonly string[]): string | null =>
  entries.length === 0 ? null : JSON.stringify(entries);

/** Compares by score, then by the bytes of the member. */
function inOrder(a: string, b: string): number {
  const [[member, score], [other, otherScore]] = [partsOf(a), partsOf(b)];
  return score === otherScore ? Buffer.compare(Buffer.from(member), Buffer.from(other)) : score - otherScore;
}

/** Returns the new set, or undefined if the operation cannot have had its output with this set. */
type Change = (entries: readonly string[]) => readonly string[] | undefined;

/** Returns the effect of an operation that changes the set. */
const changing = (signature: string, change: Change, values: Interner): Effect => ({
  pure: false,
  needs: ANY,
  produces: ANY,
  signature,
  step: derived(state => {
    const entries = change(entriesIn(state));
    return entries === undefined ? undefined : stateOf(entries);
  }, values),
});

const holding = (entries: readonly string[], values: Interner): Effect => seeing(values.id(stateOf(entries)));

/** The output of `zadd` is the number of new members. */
export function zadd(operation: Operation, values: Interner): Effect {
  const given = new Map(entriesOf(operation, operation.value).map(entry => [partsOf(entry)[0], entry]));
  const output = operation.ok === true ? operation.output : undefined;
  const change: Change = entries => {
    const others = entries.filter(entry => !given.has(partsOf(entry)[0]));
    const added = others.length + given.size - entries.length;
    return typeof output === 'number' && added !== output
      ? undefined
      : [...others, ...given.values()].sort(inOrder);
  };
  return changing(`zadd ${output ?? ''} ${JSON.stringify([...given.values()])}`, change, values);
}

/** The output of `zpopmin` is the removed member, or nothing if the set was empty. */
export function zpopmin(operation: Operation, values: Interner): Effect {
  const { ok, output } = operation;
  if (ok !== true || output === undefined) return changing('zpopmin', entries => entries.slice(1), values);
  const replied = entriesOf(operation, output ?? []);
  if (replied.length === 0) return holding([], values);
  const change: Change = ([min, ...others]) =>
    replied.length === 1 && min === replied[0] ? others : undefined;
  return changing(`zpopmin ${replied[0]}`, change, values);
}

export const zrange = (operation: Operation, values: Interner): Effect =>
  holding(operation.ok === true ? entriesOf(operation, operation.output ?? []) : [], values);
