/**
 * SORT and SORT_RO: return the elements of a list, set or sorted set in another order, optionally with values from other keys.
 *
 * @module
 */

import type { Begin, Command, PausingReply } from '../execution/command.ts';
import { SORTING } from '../execution/costs.ts';
import { RESULT_TOO_LARGE } from '../execution/entry-budget.ts';
import { ONE_KEY, type WordAt } from '../execution/key-places.ts';
import { finish, firstStep, inSteps } from '../execution/steps.ts';
import { keepMade, type Made } from '../execution/stored-result.ts';
import { REDIS_8_LEVEL } from '../level.ts';
import { parseDouble, parseLooseDouble } from '../numbers/double.ts';
import { parsePosition } from '../numbers/integer.ts';
import { LONG_ELEMENTS, type Pausing, SEEN_IN_A_STEP, STEP_ELEMENTS } from '../pausing.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../replies/error-replies.ts';
import { type ErrorReply, error, NIL } from '../replies/reply.ts';
import { arrangeInSteps, orderInSteps, orderNumbers } from '../sorting.ts';
import type { Store } from '../store/store.ts';
import { ListValue } from '../values/list-value.ts';
import type { CollectionValue, Value } from '../values/value-types.ts';
import { visitInSteps } from './sorted-sets/keep-ranks.ts';

const NOT_NUMBERS = error("ERR One or more scores can't be converted into double");

interface SortOptions {
  readonly isDescending: boolean;
  readonly isAlpha: boolean;
  readonly offset: number;
  /** Maximum number of elements; negative: no limit. */
  readonly limit: number;
  readonly by: string | null;
  readonly gets: readonly string[];
  readonly storeAt: string | null;
}

/** Number of words that follow each option. */
const VALUES_OF_OPTION: Readonly<Record<string, number>> = {
  ASC: 0,
  DESC: 0,
  ALPHA: 0,
  LIMIT: 2,
  BY: 1,
  GET: 1,
  STORE: 1,
};

function parseOptions(words: readonly string[], mayStore: boolean): SortOptions | ErrorReply {
  const options = { isDescending: false, isAlpha: false, offset: 0, limit: -1 };
  const gets: string[] = [];
  let by: string | null = null;
  let storeAt: string | null = null;
  for (let at = 0; at < words.length; at++) {
    const option = (words[at] ?? '').toUpperCase();
    const values = VALUES_OF_OPTION[option];
    if (values === undefined || at + values >= words.length) return SYNTAX_ERROR;
    const [first = '', second = ''] = words.slice(at + 1, at + 3);
    if (option === 'ASC' || option === 'DESC') options.isDescending = option === 'DESC';
    else if (option === 'ALPHA') options.isAlpha = true;
    else if (option === 'BY') by = first;
    else if (option === 'GET') gets.push(first);
    else if (option === 'STORE' && mayStore) storeAt = first;
    else if (option === 'LIMIT') {
      const [offset, limit] = [parsePosition(first), parsePosition(second)];
      if (offset === null || limit === null) return NOT_AN_INTEGER;
      [options.offset, options.limit] = [Math.max(0, offset), limit];
    } else return SYNTAX_ERROR;
    at += values;
  }
  return { ...options, by, gets, storeAt };
}

type ReadKey = (key: string) => Value | undefined;

/**
 * Looks up the value that `pattern` names for an element. The star is replaced by the element, `->` precedes a hash field, and `#` is the element
 * itself.
 */
function lookUp(read: ReadKey, pattern: string, element: string): string | null {
  if (pattern === '#') return element;
  const star = pattern.indexOf('*');
  if (star < 0) return null;
  const arrow = pattern.indexOf('->', star + 1);
  const hasField = arrow >= 0 && arrow + 2 < pattern.length;
  const key = pattern.slice(0, star) + element + pattern.slice(star + 1, hasField ? arrow : undefined);
  const found = read(key);
  if (found === undefined) return null;
  if (!hasField) return typeof found === 'string' ? found : null;
  const isHash = typeof found !== 'string' && found.type === 'hash';
  return isHash ? (found.get(pattern.slice(arrow + 2)) ?? null) : null;
}

/** Memory of a result besides its text. */
const RESULT_BYTES = 48;

/** Looks up values for one command until they exceed a size. Each element may name a long value, once for each pattern. */
class LookUps {
  readonly #read: ReadKey;
  #bytesLeft: number;

  constructor(read: ReadKey, maxBytes: number) {
    this.#read = read;
    this.#bytesLeft = maxBytes;
  }

  get isExhausted(): boolean {
    return this.#bytesLeft < 0;
  }

  find(pattern: string, element: string): string | null {
    if (this.isExhausted) return null;
    const found = lookUp(this.#read, pattern, element);
    this.#bytesLeft -= RESULT_BYTES + pattern.length + (found?.length ?? 0);
    return found;
  }
}

type Sortable = Extract<CollectionValue, { type: 'list' | 'set' | 'zset' }>;

/** Returns undefined if the key is missing, or null if its value has no elements to sort. */
function sortableAt(store: Store, key: string): Sortable | null | undefined {
  const value = store.get(key)?.value;
  if (value === undefined) return undefined;
  const isSortable =
    typeof value !== 'string' && (value.type === 'list' || value.type === 'set' || value.type === 'zset');
  return isSortable ? value : null;
}

/** Returns the elements as they are at the start. */
function* elementsOf(value: Sortable): Pausing<string[]> {
  const texts: string[] = [];
  if (value.type === 'zset') {
    const { size } = value;
    yield* visitInSteps(value.copy(), { start: 0, end: size }, member => texts.push(member));
  } else for (const text of value.frozenTexts()) if (texts.push(text) % SEEN_IN_A_STEP === 0) yield;
  return texts;
}

const compareTexts = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

type Weights = (text: string) => string | null;

function* sortedByText(
  texts: readonly string[],
  isDescending: boolean,
  weightOf: Weights,
): Pausing<string[]> {
  const weights: (string | null)[] = [];
  for (const text of texts) if (weights.push(weightOf(text)) % STEP_ELEMENTS === 0) yield;
  const sign = isDescending ? -1 : 1;
  const order = yield* orderInSteps(texts.length, (one, other) => {
    const [a = null, b = null] = [weights[one], weights[other]];
    // An element without a weight comes first.
    return sign * (a === null || b === null ? Number(a !== null) - Number(b !== null) : compareTexts(a, b));
  });
  return yield* arrangeInSteps(texts, order);
}

/** Returns null if any weight is not a number. */
function* sortedByNumber(
  texts: readonly string[],
  isDescending: boolean,
  weightOf: Weights,
  numberOf: (text: string) => number | null,
): Pausing<string[] | null> {
  const weights = new Float64Array(texts.length);
  for (let at = 0; at < texts.length; at++) {
    const weight = numberOf(weightOf(texts[at] ?? '') ?? '0');
    if (weight === null) return null;
    weights[at] = weight + 0;
    if ((at + 1) % STEP_ELEMENTS === 0) yield;
  }
  const order = yield* orderNumbers(weights);
  yield* orderEqualOnes(order, texts, weights);
  return yield* arrangeInSteps(texts, isDescending ? order.reverse() : order);
}

/** Sorts elements with equal weights by their texts. They are already neighbours in `order`. */
function* orderEqualOnes(order: Uint32Array, texts: readonly string[], weights: Float64Array): Pausing<void> {
  let start = 0;
  for (let end = 1; end <= order.length; end++) {
    if (end % SEEN_IN_A_STEP === 0) yield;
    if (end < order.length && weights[order[end] as number] === weights[order[start] as number]) continue;
    const first = start;
    start = end;
    if (end - first === 1) continue;
    const equal = order.slice(first, end);
    const textOf = (at: number) => texts[equal[at] as number] ?? '';
    const byText = yield* orderInSteps(equal.length, (one, other) =>
      compareTexts(textOf(one), textOf(other)),
    );
    for (let at = 0; at < equal.length; at++) order[first + at] = equal[byText[at] as number] as number;
  }
}

/** Reads a weight as Redis 7.0 does: it may be empty, or begin with blanks. */
function looseNumberOf(text: string): number | null {
  const value = parseLooseDouble(text);
  const isTooLarge = value !== null && !Number.isFinite(value) && !/inf/i.test(text);
  return isTooLarge ? null : value;
}

/** Returns null if any weight is not a number. */
function* arrange(
  lookUps: LookUps,
  texts: readonly string[],
  { by, isDescending, isAlpha, level }: Sorting,
  areOrdered: boolean,
): Pausing<readonly string[] | null> {
  if (by === null || by.includes('*')) {
    const weightOf = (text: string) => (by === null ? text : lookUps.find(by, text));
    if (isAlpha) return yield* sortedByText(texts, isDescending, weightOf);
    return yield* sortedByNumber(
      texts,
      isDescending,
      weightOf,
      level < REDIS_8_LEVEL ? looseNumberOf : parseDouble,
    );
  }
  // Any other pattern means "do not sort". A set has no order of its own, so its members are sorted as texts, which gives the same order on every
  // replica.
  if (!areOrdered) return yield* sortedByText(texts, isDescending, text => text);
  return isDescending ? texts.toReversed() : texts;
}

function sortWith(mayStore: boolean): Begin {
  return (context, [key = '', ...words]) => {
    const { store } = context;
    const options = parseOptions(words, mayStore);
    if ('kind' in options) return options;
    const value = sortableAt(store, key);
    if (value === null) return WRONG_TYPE;
    const steps = answer(store, value, {
      ...options,
      maxBytes: context.maxResultBytes,
      level: context.level,
      lookedUp: context.databases.shared.observer?.lookedUp,
    });
    return (value?.size ?? 0) > LONG_ELEMENTS ? firstStep(steps) : finish(steps);
  };
}

interface Sorting extends SortOptions {
  /** Limit on the size of the values that patterns look up. */
  readonly maxBytes: number;
  readonly level: number;
  readonly lookedUp: ((key: string) => void) | undefined;
}

function* answer(store: Store, value: Sortable | undefined, options: Sorting): PausingReply {
  if (options.storeAt !== null) return yield* keepMade(store, options.storeAt, listOf(store, value, options));
  const found = yield* find(store, value, options);
  return 'kind' in found ? found : found.map(text => text ?? NIL);
}

function* listOf(store: Store, value: Sortable | undefined, options: Sorting): Pausing<Made> {
  const found = yield* find(store, value, options);
  if ('kind' in found) return found;
  const list = new ListValue();
  for (const text of found) {
    list.pushTail(text ?? '');
    if (list.size % STEP_ELEMENTS === 0) yield;
  }
  return list;
}

type Found = readonly (string | null)[];

function* find(store: Store, value: Sortable | undefined, options: Sorting): Pausing<Found | ErrorReply> {
  const moment = store.moment(options.by === null && options.gets.length === 0 ? [] : undefined);
  const read: ReadKey = key => {
    options.lookedUp?.(key);
    return moment.valueOf(key);
  };
  try {
    return yield* choose(new LookUps(read, options.maxBytes), value, options);
  } finally {
    moment.end();
  }
}

/** Sorts the elements, selects those of LIMIT and looks up the values of GET. */
function* choose(
  lookUps: LookUps,
  value: Sortable | undefined,
  options: Sorting,
): Pausing<Found | ErrorReply> {
  const texts = value === undefined ? [] : yield* elementsOf(value);
  const arranged = yield* arrange(lookUps, texts, options, value?.type !== 'set');
  if (lookUps.isExhausted) return RESULT_TOO_LARGE;
  if (arranged === null) return NOT_NUMBERS;
  const { offset, limit, gets } = options;
  const chosen = arranged.slice(offset, limit < 0 ? undefined : offset + limit);
  if (gets.length === 0) return chosen;
  const found: (string | null)[] = [];
  for (const text of chosen) {
    for (const pattern of gets) {
      if (found.push(lookUps.find(pattern, text)) % STEP_ELEMENTS === 0) yield;
      if (lookUps.isExhausted) return RESULT_TOO_LARGE;
    }
  }
  return found;
}

/** Returns the position of the key after the last STORE that is an option, not the value of another option. */
function placeOfTarget(wordAt: WordAt, count: number): readonly number[] {
  let found: readonly number[] = [];
  for (let place = 2; place < count - 1; place++) {
    const option = (wordAt(place) ?? '').toUpperCase();
    if (option === 'STORE') found = [place + 1];
    place += VALUES_OF_OPTION[option] ?? 0;
  }
  return found;
}

/** Whether the command reads keys whose names depend on the elements. */
export function looksUpKeys(words: readonly string[]): boolean {
  const options = parseOptions(words, true);
  return !('kind' in options) && hasPatterns(options);
}

const hasPatterns = ({ by, gets }: SortOptions): boolean =>
  [by ?? '', ...gets].some(pattern => pattern.includes('*'));

export const SORT_COMMANDS: readonly Command[] = [
  {
    name: 'sort',
    traits: ['looks-up-keys'],
    opcode: 280,
    arity: -2,
    cost: SORTING,
    keyFlags: 'RO access|OW update',
    events: ['sortstore'],
    access: 'write',
    family: 'generic',
    keys: { ...ONE_KEY, others: placeOfTarget, specification: '1 0,1,0 | RO access @ ? ? | OW update @ ? ?' },
    reading: 'sort_ro',
    summary: 'Returns or stores the sorted elements of a list, set or sorted set',
    difference: 'ALPHA compares bytes, whatever the locale.',
    ...inSteps(sortWith(true)),
  },
  {
    name: 'sort_ro',
    traits: ['looks-up-keys'],
    opcode: 281,
    arity: -2,
    cost: SORTING,
    access: 'read',
    family: 'generic',
    keys: { ...ONE_KEY, specification: '1 0,1,0 | ? ?' },
    summary: 'Returns the sorted elements of a list, set or sorted set',
    difference: 'As SORT.',
    ...inSteps(sortWith(false)),
  },
];
