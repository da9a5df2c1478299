/**
 * Union, intersection and difference of sorted sets. Sets can take part too: each of their members has the score 1.
 *
 * @module
 */

import type { Begin, Context, PausingReply } from '../../execution/command.ts';
import { type Combination, differenceWork, intersectionWork, unionWork } from '../../execution/costs.ts';
import { finish } from '../../execution/steps.ts';
import { keeping } from '../../execution/stored-result.ts';
import { parseDouble } from '../../numbers/double.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { sortInSteps } from '../../sorting.ts';
import { OrderedMap } from '../../values/ordered-map.ts';
import { SortedSetValue } from '../../values/sorted-set-value.ts';
import { type Members as Source, scoreIn, subtrahendOf, visitAll } from './subtrahend.ts';

const WEIGHT_NOT_A_FLOAT = error('ERR weight value is not a float');
const NEGATIVE_LIMIT = error("ERR LIMIT can't be negative");

type Aggregate = 'SUM' | 'MIN' | 'MAX';

interface Input {
  readonly source: Source;
  readonly weight: number;
}

/** Receives the scores of the result: a map, or the sorted set to be stored. */
interface Scores {
  readonly size: number;
  get(member: string): number | undefined;
  set(member: string, score: number): unknown;
}

type Combining = Generator<undefined, void>;
type Operation = 'union' | 'inter' | 'diff';

/** Properties that depend on the command name. */
interface Form {
  readonly name: string;
  readonly operation: Operation;
  readonly result: 'members' | 'stored' | 'count';
}

interface Request {
  readonly inputs: readonly Input[];
  readonly aggregate: Aggregate;
  readonly withScores: boolean;
  /** Maximum count (LIMIT of ZINTERCARD). */
  readonly limit: number;
}

const EMPTY = new SortedSetValue();

/** Combines two scores. The sum of opposite infinities is 0, as in Redis. */
function combined(a: number, b: number, aggregate: Aggregate): number {
  if (aggregate === 'SUM') return orZero(a + b);
  const isTaken = aggregate === 'MIN' ? b < a : b > a;
  return isTaken ? b : a;
}

const orZero = (score: number): number => (Number.isNaN(score) ? 0 : score);

/** Sorts the inputs from smallest to largest, as in Redis, because rounding makes sums depend on their order. */
const bySize = (inputs: readonly Input[]): Input[] =>
  [...inputs].sort((a, b) => a.source.size - b.source.size);

function* union({ inputs, aggregate }: Request, scores: Scores): Combining {
  for (const { source, weight } of bySize(inputs)) {
    yield* visitAll(source, (member, score) => {
      const weighted = orZero(score * weight);
      const before = scores.get(member);
      scores.set(member, before === undefined ? weighted : combined(before, weighted, aggregate));
    });
  }
}

function* intersection({ inputs, aggregate, limit }: Request, scores: Scores): Combining {
  const [smallest, ...others] = bySize(inputs);
  if (smallest === undefined) return;
  yield* visitAll(smallest.source, (member, score) => {
    if (scores.size >= limit) return;
    let result = orZero(score * smallest.weight);
    for (const { source, weight } of others) {
      const there = scoreIn(source, member);
      if (there === undefined) return;
      result = combined(result, there * weight, aggregate);
    }
    scores.set(member, result);
  });
}

function* difference({ inputs: [first, ...others] }: Request, scores: Scores): Combining {
  if (first === undefined) return;
  const sources = others.map(({ source }) => source);
  const isTaken = yield* subtrahendOf(sources, first.source.size);
  yield* visitAll(first.source, (member, score) => {
    if (!isTaken(member)) scores.set(member, score);
  });
}

const OPERATIONS = { union, inter: intersection, diff: difference } as const;

/** @param args arguments, beginning with the number of keys */
function parseRequest(context: Context, args: readonly string[], form: Form): Request | ErrorReply {
  const keyCount = parsePosition(args[0] ?? '');
  if (keyCount === null) return NOT_AN_INTEGER;
  if (keyCount < 1) return error(`ERR at least 1 input key is needed for '${form.name}' command`);
  if (keyCount > args.length - 1) return SYNTAX_ERROR;
  const sources: Source[] = [];
  for (const key of args.slice(1, keyCount + 1)) {
    const value = context.store.get(key)?.value ?? EMPTY;
    if (typeof value === 'string' || (value.type !== 'zset' && value.type !== 'set')) return WRONG_TYPE;
    sources.push(value);
  }
  return parseOptions(sources, args.slice(keyCount + 1), form);
}

function parseOptions(
  sources: readonly Source[],
  options: readonly string[],
  { operation, result }: Form,
): Request | ErrorReply {
  let weights: readonly number[] = sources.map(() => 1);
  let aggregate: Aggregate = 'SUM';
  let withScores = false;
  let limit = 0;
  const isWeighted = operation !== 'diff' && result !== 'count';
  for (let at = 0; at < options.length; at++) {
    const word = (options[at] ?? '').toUpperCase();
    const left = options.length - at - 1;
    if (word === 'WEIGHTS' && isWeighted && left >= sources.length) {
      const parsed = options.slice(at + 1, at + 1 + sources.length).map(parseDouble);
      if (parsed.includes(null)) return WEIGHT_NOT_A_FLOAT;
      weights = parsed.map(weight => weight ?? 1);
      at += sources.length;
    } else if (word === 'AGGREGATE' && isWeighted && left >= 1) {
      const chosen = (options[++at] ?? '').toUpperCase();
      if (chosen !== 'SUM' && chosen !== 'MIN' && chosen !== 'MAX') return SYNTAX_ERROR;
      aggregate = chosen;
    } else if (word === 'WITHSCORES' && result === 'members') withScores = true;
    else if (word === 'LIMIT' && result === 'count' && left >= 1) {
      const parsed = parsePosition(options[++at] ?? '');
      if (parsed === null || parsed < 0) return NEGATIVE_LIMIT;
      limit = parsed;
    } else return SYNTAX_ERROR;
  }
  const inputs = sources.map((source, at) => ({ source, weight: weights[at] ?? 1 }));
  return { inputs, aggregate, withScores, limit: limit === 0 ? Number.POSITIVE_INFINITY : limit };
}

/**
 * If the result is mostly one input, returns a copy of this input, which shares unchanged data with it, and the inputs that remain to be combined.
 * Returns null if there is no such input.
 */
function sharing(
  { inputs }: Request,
  operation: Operation,
): { result: SortedSetValue; rest: Input[] } | null {
  const isUnion = operation === 'union';
  if (inputs.length > 1 && !isUnion) return null;
  const [largest, ...others] = bySize(inputs).reverse();
  if (largest?.source.type !== 'zset' || largest.weight !== 1) return null;
  return { result: largest.source.copy(), rest: others.reverse() };
}

/** Compares members by their order in a sorted set. */
const inOrder = ([a, scoreA]: readonly [string, number], [b, scoreB]: readonly [string, number]): number =>
  scoreA === scoreB ? (a < b ? -1 : 1) : scoreA < scoreB ? -1 : 1;

const scoresOf = (set: SortedSetValue): Scores => ({
  get size() {
    return set.size;
  },
  get: member => set.scoreOf(member),
  set: (member, score) => set.set(member, score),
});

function* make(request: Request, operation: Operation): Pausing<SortedSetValue> {
  const shared = sharing(request, operation);
  const result = shared?.result ?? new SortedSetValue();
  const scores = scoresOf(result);
  if (shared === null) yield* OPERATIONS[operation](request, scores);
  else if (shared.rest.length < 2) yield* union({ ...request, inputs: shared.rest }, scores);
  else {
    // The largest input must be added last, because rounding makes sums depend on their order.
    const rest = new SortedSetValue();
    yield* union({ ...request, inputs: shared.rest }, scoresOf(rest));
    yield* union({ ...request, inputs: [{ source: rest, weight: 1 }] }, scores);
  }
  return result;
}

function* answer(request: Request, { operation, result }: Form): PausingReply {
  const scores = new OrderedMap<number>();
  yield* OPERATIONS[operation](request, scores);
  if (result === 'count') return scores.size;
  const found: [string, number][] = [];
  for (const each of scores.entries()) if (found.push(each) % STEP_ELEMENTS === 0) yield;
  const items: Reply[] = [];
  for (const [at, [member, value]] of (yield* sortInSteps(found, inOrder)).entries()) {
    items.push(member);
    if (request.withScores) items.push({ kind: 'double', value });
    if ((at + 1) % STEP_ELEMENTS === 0) yield;
  }
  return request.withScores ? { kind: 'pairs', items } : items;
}

const WORK: Readonly<Record<Operation, Combination>> = {
  union: unionWork,
  inter: intersectionWork,
  diff: differenceWork,
};

const isLong = ({ inputs }: Request, operation: Operation): boolean =>
  WORK[operation](inputs.map(({ source }) => source)) > LONG_ELEMENTS;

export function combineWith(form: Form): Begin {
  return (context, args) => {
    const request = parseRequest(context, args, form);
    if ('kind' in request) return request;
    return isLong(request, form.operation) ? answer(copied(request), form) : finish(answer(request, form));
  };
}

export const keepCombined = (name: string, operation: Operation) =>
  keeping((context, [target = '', ...args]) => {
    const request = parseRequest(context, args, { name, operation, result: 'stored' });
    if ('kind' in request) return request;
    const isSlow = isLong(request, operation);
    return { target, steps: make(isSlow ? copied(request) : request, operation), isLong: isSlow };
  });

/** Copies the inputs, which may change before the last step. */
function copied(request: Request): Request {
  // Copy each source once, even if the command names it many times.
  const sources = new Set(request.inputs.map(({ source }) => source));
  const copies = new Map([...sources].map(source => [source, source.copy()]));
  return {
    ...request,
    inputs: request.inputs.map(({ source, weight }) => ({ source: copies.get(source) ?? source, weight })),
  };
}
