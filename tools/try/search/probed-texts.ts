/**
 * Finds the texts that a call replaces or reads, with dry runs on made-up values. A text is a string, the value of a field, the score of a member
 * or an item of a list.
 *
 * @module
 */
import { itemsOf, wholeReply } from '../../../src/contract/calls/recorded-reply.ts';
import { isCommandWith } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { type DryRun, dryRun } from '../../../src/store/kv/dry-run.ts';
import { type Command, keysByUse, keysOf } from '../../../src/store/kv/execution/command.ts';
import { HashValue } from '../../../src/store/kv/values/hash-value.ts';
import { SortedSetValue } from '../../../src/store/kv/values/sorted-set-value.ts';
import type { Value } from '../../../src/store/kv/values/value-types.ts';
import { memoized } from './grouping.ts';

export interface TextPlace {
  readonly key: string;
  /** The field, member or index. Null for a string. */
  readonly field: string | null;
}

const SETTING = { database: 0, nowMs: 1, aheadMs: 0, valueLimit: 1024 * 1024 };
/** Numbers, so that a counter accepts them. They are far apart, so that a comparison has two results. */
const [LOW, HIGH] = ['-4000000000000001', '4000000000000002'];

const FIRST_NUMBER = 10 ** 15;

/** Returns a value of the type that the command works on. */
function madeUp(
  { family }: Command,
  fields: readonly string[],
  textOf: (field: string | null) => string,
): Value {
  if (family !== 'hash' && family !== 'sorted-set') return textOf(null);
  const value = family === 'hash' ? new HashValue() : new SortedSetValue();
  for (const field of fields) {
    if (value instanceof HashValue) value.set(field, textOf(field));
    else value.set(field, Number(textOf(field)));
  }
  return value;
}

function textAt(value: Value | undefined, field: string | null): string | undefined {
  if (typeof value !== 'object') return field === null ? value : undefined;
  if (value.type === 'zset') return value.scoreOf(field ?? '')?.toString();
  return value.type === 'hash' ? value.get(field ?? '') : undefined;
}

const runOn = (command: Command, args: readonly string[], valueAt: (key: string) => Value): DryRun =>
  dryRun(
    command,
    args,
    keysOf(command, args).map(key => ({ database: 0, key, value: valueAt(key) })),
    SETTING,
  );

/** Returns the texts that the call stores, whatever was there before. */
export function replacedTexts([name = '', ...args]: readonly string[]): readonly (TextPlace & {
  readonly text: string;
})[] {
  if (isCommandWith(name, 'replaces-element')) {
    // A dry run would need a list as long as the index.
    const [key = '', field = '', text] = args;
    return text === undefined ? [] : [{ key, field, text }];
  }
  const command = commandNamed(name);
  if (command?.access !== 'write' || !['string', 'hash', 'sorted-set'].includes(command.family)) return [];
  if (keysByUse(command, args).sources !== undefined) return [];
  const keys = keysOf(command, args);
  const words = [...new Set(args)];
  const [low, high] = [LOW, HIGH].map(
    text => runOn(command, args, () => madeUp(command, words, () => text)).keys,
  );
  return keys.flatMap((key, at) =>
    (command.family === 'string' ? [null] : words).flatMap(field => {
      const text = textAt(low?.[at]?.value, field);
      return text !== undefined && text === textAt(high?.[at]?.value, field) ? { key, field, text } : [];
    }),
  );
}

/** The list's length is unknown, so an index from the tail matches only a read of that one item. */
function listItemAt(
  { key, field }: TextPlace,
  [list, from, to = from]: readonly string[],
): number | undefined {
  if (key !== list || field === null) return undefined;
  if (field === from && field === to) return 0;
  const [index, start, stop] = [Number(field), Number(from), Number(to)];
  return start >= 0 && index >= start && (stop < 0 || index <= stop) ? index - start : undefined;
}

/** A field that no call names. Only a read of all fields returns it. */
const OTHER_FIELD = '\0';

/**
 * Returns which item of a call's reply is a text. `after-field`: the item that follows the field. Undefined if the call does not read the text.
 */
export const itemsReadBy = memoized(
  ([name = '', ...args]: readonly string[]): ((place: TextPlace) => number | 'after-field' | undefined) => {
    const command = commandNamed(name);
    if (command === undefined || !isCommandWith(name, 'reads-string', 'reads-values')) return () => undefined;
    if (command.family === 'list') return place => listItemAt(place, args);
    const idOf = (key: string, field: string | null): string => JSON.stringify([key, field]);
    const ids: string[] = [];
    const { reply } = runOn(command, args, key =>
      madeUp(command, [OTHER_FIELD, ...args], field => String(FIRST_NUMBER + ids.push(idOf(key, field)) - 1)),
    );
    const items = itemsOf(wholeReply(reply));
    const places = new Map(items.map((item, at) => [ids[Number(item) - FIRST_NUMBER], at]));
    const hasAllFields = items.includes(OTHER_FIELD);
    return ({ key, field }) =>
      hasAllFields && field !== null ? 'after-field' : places.get(idOf(key, field));
  },
);
