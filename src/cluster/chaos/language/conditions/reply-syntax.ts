/**
 * The syntax of the conditions on what clients have received: a reply, the messages of a subscriber, and a value that `let` has stored.
 *
 * @module
 */

import type { ArgumentReader } from '../argument-reader.ts';
import { OPERATORS, type Operator } from '../operator.ts';
import { words } from '../quote.ts';
import { nameIn, printWord, readWord, type Word } from '../word.ts';

const CALL_STATES = ['pending', 'unknown', 'refused', 'error'] as const;

export type ValueTest =
  /** A list counts as its items at all depths. A null item is nil. */
  | { readonly kind: 'is' | 'contains'; readonly items: readonly (Word | null)[]; readonly negated: boolean }
  | { readonly kind: 'compare'; readonly operator: Operator; readonly operand: Word };

export interface StateTest {
  readonly kind: 'state';
  readonly state: (typeof CALL_STATES)[number];
  /** The first word of the error, in capitals. Null: any error. */
  readonly code: string | null;
  readonly negated: boolean;
}

export type ReplyCondition =
  /** A null client means the newest call of any client. */
  | { readonly kind: 'reply'; readonly client: string | null; readonly test: ValueTest | StateTest }
  | { readonly kind: 'messages'; readonly client: string; readonly test: ValueTest }
  | { readonly kind: 'variable'; readonly name: string; readonly test: ValueTest };

const DURATION = /^[\d.]+(?:ms|s|m|min)$/i;
const NIL_WORDS = ['nil', '(nil)', 'missing'];
const KEYWORDS: ReadonlySet<string> = new Set([
  ...CALL_STATES,
  ...NIL_WORDS,
  'empty',
  'not',
  'within',
  'for',
]);

/** Returns null if the next word begins no such condition. */
export function readReplyCondition(reader: ArgumentReader): ReplyCondition | null {
  if (reader.keyword('reply'))
    return { kind: 'reply', client: readOwner(reader), test: readStateTest(reader) ?? readValueTest(reader) };
  if (reader.keyword('messages'))
    return {
      kind: 'messages',
      client: readOwner(reader) ?? reader.failHere('of'),
      test: readValueTest(reader),
    };
  const token = reader.peek();
  const name = token === undefined ? null : nameIn(token);
  if (name === null) return null;
  reader.knownName(name, reader.next('a name').start);
  return { kind: 'variable', name, test: readValueTest(reader) };
}

/** Reads an optional `of CLIENT`. */
export function readOwner(reader: ArgumentReader): string | null {
  if (!reader.keyword('of')) return null;
  if (reader.context.clients?.has(reader.peekText() ?? '') === false)
    reader.failHere('a client that an earlier line has named with `as`');
  return reader.clientName();
}

export const isAtLimit = (reader: ArgumentReader): boolean =>
  reader.atEnd || reader.peekIs('within') || reader.peekIs('for');

function readStateTest(reader: ArgumentReader): StateTest | null {
  const word = reader.peekText(reader.peekText(1) === 'not' ? 2 : 1);
  const state = CALL_STATES.find(one => one === word);
  if (state === undefined || !reader.keyword('is')) return null;
  const negated = reader.keyword('not');
  reader.expectKeyword(state);
  if (state !== 'error' || isAtLimit(reader)) return { kind: 'state', state, code: null, negated };
  const code = /^-?([a-z]\w*)$/i.exec(reader.peekText() ?? '')?.[1]?.toUpperCase();
  if (code === undefined) reader.failHere('the first word of an error, such as WRONGTYPE');
  reader.next('a word');
  return { kind: 'state', state, code, negated };
}

function readValueTest(reader: ArgumentReader): ValueTest {
  const verb = reader.choice(
    ['is', 'are', 'contains', 'contain', 'lacks', 'lack', ...OPERATORS],
    'is, contains, lacks, or one of >= <= = != > <',
  );
  switch (verb) {
    case 'is':
    case 'are': {
      const negated = reader.exactKeyword('not');
      return { kind: 'is', items: reader.exactKeyword('empty') ? [] : readItems(reader), negated };
    }
    case 'contains':
    case 'contain':
      return { kind: 'contains', items: readItems(reader), negated: false };
    case 'lacks':
    case 'lack':
      return { kind: 'contains', items: [readItem(reader)], negated: true };
    default: {
      const text = reader.peekText() ?? '';
      if (!isNumber(text) && !text.startsWith('$'))
        reader.failHere('a number or a $name; `is` compares texts');
      return { kind: 'compare', operator: verb, operand: readWord(reader, 'a number') };
    }
  }
}

export const isNumber = (text: string): boolean => /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text);

function readItems(reader: ArgumentReader): readonly (Word | null)[] {
  const items = [readItem(reader)];
  while (!isAtLimit(reader)) {
    // As one more item, a time without its `within` would make every negated condition hold.
    if (DURATION.test(reader.peekText() ?? ''))
      reader.failHere('within or for before a time, or quotes around a value');
    items.push(readItem(reader));
  }
  return items;
}

function readItem(reader: ArgumentReader): Word | null {
  if (isAtLimit(reader)) reader.failHere('a value');
  return NIL_WORDS.some(word => reader.exactKeyword(word)) ? null : readWord(reader, 'a value');
}

export const printReplyOf = (client: string | null): string =>
  client === null ? 'reply' : `reply of ${client}`;

export function printReplyCondition(condition: ReplyCondition): string {
  switch (condition.kind) {
    case 'reply':
      return words(printReplyOf(condition.client), printTest(condition.test, SINGULAR));
    case 'messages':
      return words('messages of', condition.client, printTest(condition.test, PLURAL));
    case 'variable':
      return words(`$${condition.name}`, printTest(condition.test, SINGULAR));
  }
}

const SINGULAR = { is: 'is', contains: 'contains', lacks: 'lacks' };
const PLURAL = { is: 'are', contains: 'contain', lacks: 'lack' };

function printTest(test: ValueTest | StateTest, verbs: typeof SINGULAR): string {
  switch (test.kind) {
    case 'compare':
      return words(test.operator, printWord(test.operand));
    case 'state':
      return words('is', test.negated ? 'not' : '', test.state, test.code ?? '');
    case 'is':
      return words(verbs.is, test.negated ? 'not' : '', printItems(test.items));
    case 'contains':
      return words(test.negated ? verbs.lacks : verbs.contains, printItems(test.items));
  }
}

/** Prints items as a condition would name them. */
export const printItems = (items: readonly (Word | null)[]): string =>
  items.length === 0 ? 'empty' : items.map(printItem).join(' ');

function printItem(item: Word | null): string {
  if (item === null) return 'nil';
  return typeof item === 'string' && (KEYWORDS.has(item.toLowerCase()) || DURATION.test(item))
    ? `"${item}"`
    : printWord(item);
}
