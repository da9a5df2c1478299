/**
 * Intersection, union and difference of sets.
 *
 * @module
 */

import type { Begin, Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG, type WrongType } from '../../execution/context.ts';
import {
  BY_ARGUMENTS,
  type Combination,
  DIFFERENCE,
  differenceWork,
  INTERSECTION,
  intersectionWork,
  UNION,
  unionWork,
} from '../../execution/costs.ts';
import { ALL_KEYS, COUNTED_KEYS, ONE_KEY, TWO_KEYS } from '../../execution/key-places.ts';
import { finish, gather, inSteps } from '../../execution/steps.ts';
import { keeping } from '../../execution/stored-result.ts';
import { SMOVE_EVENTS } from '../../key-event-names.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { CHANGED_IN_A_STEP, LONG_ELEMENTS } from '../../pausing.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { inAnswerOrder, SetValue } from '../../values/set-value.ts';
import { TextMap } from '../../values/text-map.ts';
import { changeHeld, held } from '../collection-access.ts';
import { answerWords } from '../many-words.ts';
import { subtrahendOf } from '../sorted-sets/subtrahend.ts';

/** Yields members. `undefined` is a pause. */
type Found = Generator<string | undefined, void>;
type Operation = (sets: readonly SetValue[]) => Found;

const EMPTY_SET = new SetValue();

function* pausing(members: Iterable<string>): Found {
  let seen = 0;
  for (const member of members) {
    yield member;
    if (++seen % CHANGED_IN_A_STEP === 0) yield;
  }
}

/** Returns the members in the order of the smallest set. */
function* intersection(sets: readonly SetValue[]): Found {
  const [smallest = EMPTY_SET, ...others] = [...sets].sort((a, b) => a.size - b.size);
  for (const member of pausing(smallest.values()))
    if (member === undefined || others.every(set => set.has(member))) yield member;
}

function* union(sets: readonly SetValue[]): Found {
  const seen = new TextMap<true>();
  for (const set of sets) {
    for (const member of pausing(set.values())) {
      if (member === undefined || seen.add(member, true)) yield member;
    }
  }
}

function* difference([first = EMPTY_SET, ...others]: readonly SetValue[]): Found {
  const isTaken = yield* subtrahendOf(others, first.size);
  for (const member of pausing(first.values())) if (member === undefined || !isTaken(member)) yield member;
}

/** Runs `steps` on the sets. A long operation works on copies, because the sets may change before its last step. */
function overTime(
  sets: readonly SetValue[],
  work: Combination,
  steps: (sets: readonly SetValue[]) => PausingReply,
): Reply | PausingReply {
  return work(sets) > LONG_ELEMENTS ? steps(copiesOf(sets)) : finish(steps(sets));
}

/** Returns the sets at `keys`. A missing key is an empty set. */
function setsAt(context: Context, keys: readonly string[]): readonly SetValue[] | WrongType {
  const sets: SetValue[] = [];
  for (const key of keys) {
    const set = context.set(key);
    if (set === WRONG) return WRONG;
    sets.push(set ?? EMPTY_SET);
  }
  return sets;
}

function answering(operation: Operation, work: Combination): Begin {
  return (context, keys) => {
    const sets = setsAt(context, keys);
    if (sets === WRONG) return WRONG_TYPE;
    return overTime(sets, work, those =>
      gather(operation(those), items => ({ kind: 'set', items: inAnswerOrder(items) })),
    );
  };
}

/** Builds a set with the members that an operation returns, in the same order. Members of the first set are shared with it where possible. */
type StoredResult = Generator<undefined, SetValue>;

function* setOf(members: Found): StoredResult {
  const set = new SetValue();
  for (const member of members) {
    if (member === undefined) yield;
    else set.add(member);
  }
  return set;
}

function* makeUnion([first = EMPTY_SET, ...others]: readonly SetValue[]): StoredResult {
  const result = first.copy();
  for (const set of others) {
    for (const member of pausing(set.values())) {
      if (member === undefined) yield;
      else result.add(member);
    }
  }
  return result;
}

function* makeIntersection(sets: readonly SetValue[]): StoredResult {
  const [first = EMPTY_SET] = sets;
  return sets.every(set => set === first) ? first.copy() : yield* setOf(intersection(sets));
}

function* makeDifference(sets: readonly SetValue[]): StoredResult {
  const [first = EMPTY_SET, ...others] = sets;
  const maxRemoved = others.reduce((sum, set) => sum + set.size, 0);
  if (2 * maxRemoved > first.size) return yield* setOf(difference(sets));
  const result = first.copy();
  for (const set of others) {
    for (const member of pausing(set.values())) {
      if (member === undefined) yield;
      else result.delete(member);
    }
  }
  return result;
}

/** Copies each set once, even if the command names it twice. */
function copiesOf(sets: readonly SetValue[]): readonly SetValue[] {
  const copies = new Map([...new Set(sets)].map(set => [set, set.copy()]));
  return sets.map(set => copies.get(set) ?? set);
}

const storing = (make: (sets: readonly SetValue[]) => StoredResult, work: Combination) =>
  keeping((context, [target = '', ...keys]) => {
    const sets = setsAt(context, keys);
    if (sets === WRONG) return WRONG_TYPE;
    const isSlow = work(sets) > LONG_ELEMENTS;
    return { target, steps: make(isSlow ? copiesOf(sets) : sets), isLong: isSlow };
  });

function parseLimit(options: readonly string[]): number | ErrorReply {
  let limit = 0;
  for (let at = 0; at < options.length; at += 2) {
    const text = options[at + 1];
    if (options[at]?.toUpperCase() !== 'LIMIT' || text === undefined) return SYNTAX_ERROR;
    const value = parsePosition(text);
    if (value === null || value < 0) return error("ERR LIMIT can't be negative");
    limit = value;
  }
  return limit === 0 ? Number.POSITIVE_INFINITY : limit;
}

function* countOf(members: Found, limit: number): PausingReply {
  let count = 0;
  for (const member of members) {
    if (member === undefined) yield;
    else if (++count >= limit) break;
  }
  return count;
}

function sintercard(context: Context, args: readonly string[]): Reply | PausingReply {
  const keyCount = parsePosition(args[0] ?? '');
  if (keyCount === null || keyCount < 1) return error('ERR numkeys should be greater than 0');
  if (keyCount > args.length - 1) return error("ERR Number of keys can't be greater than number of args");
  const limit = parseLimit(args.slice(1 + keyCount));
  if (typeof limit !== 'number') return limit;
  const sets = setsAt(context, args.slice(1, 1 + keyCount));
  if (sets === WRONG) return WRONG_TYPE;
  return overTime(sets, intersectionWork, those => countOf(intersection(those), limit));
}

function smove(context: Context, args: readonly string[]): Reply {
  const [from = '', to = '', member = ''] = args;
  const source = held(context, from, 'set');
  if (source === undefined) return 0;
  const target = held(context, to, 'set');
  if (source === WRONG || target === WRONG) return WRONG_TYPE;
  if (!source.value.has(member)) return 0;
  if (from === to) return 1;
  changeHeld(context, source, set => set.delete(member));
  if (target === undefined) {
    const set = new SetValue();
    set.add(member);
    context.store.put(to, set);
  } else if (!target.value.has(member)) changeHeld(context, target, set => set.add(member));
  return 1;
}

function smismember(context: Context, [key = '', ...members]: readonly string[]): Reply | PausingReply {
  const set = context.set(key);
  if (set === WRONG) return WRONG_TYPE;
  const isIn = (source: SetValue | undefined) => (member: string) => (source?.has(member) === true ? 1 : 0);
  return answerWords(members, isIn(set), () => isIn(set?.copy()));
}

const reads = { access: 'read', family: 'set' } as const;
const writes = { access: 'write', family: 'set' } as const;

export const SET_ALGEBRA_COMMANDS: readonly Command[] = [
  {
    ...reads,
    name: 'sinter',
    opcode: 383,
    arity: -2,
    cost: INTERSECTION,
    keys: ALL_KEYS,
    summary: 'Returns the intersection of sets',
    ...inSteps(answering(intersection, intersectionWork)),
  },
  {
    ...reads,
    name: 'sunion',
    opcode: 384,
    arity: -2,
    cost: UNION,
    keys: ALL_KEYS,
    summary: 'Returns the union of sets',
    ...inSteps(answering(union, unionWork)),
  },
  {
    ...reads,
    name: 'sdiff',
    opcode: 385,
    arity: -2,
    cost: DIFFERENCE,
    keys: ALL_KEYS,
    summary: 'Returns the members of the first set that are in no other set',
    ...inSteps(answering(difference, differenceWork)),
  },
  {
    ...writes,
    name: 'sinterstore',
    opcode: 386,
    arity: -3,
    cost: INTERSECTION,
    keyFlags: 'RW update|RO access',
    keys: ALL_KEYS,
    summary: 'Stores the intersection of sets',
    ...storing(makeIntersection, intersectionWork),
  },
  {
    ...writes,
    name: 'sunionstore',
    opcode: 387,
    arity: -3,
    cost: UNION,
    keyFlags: 'OW update|RO access',
    keys: ALL_KEYS,
    summary: 'Stores the union of sets',
    ...storing(makeUnion, unionWork),
  },
  {
    ...writes,
    name: 'sdiffstore',
    opcode: 388,
    arity: -3,
    cost: DIFFERENCE,
    keyFlags: 'OW update|RO access',
    keys: ALL_KEYS,
    summary: 'Stores the members of the first set that are in no other set',
    ...storing(makeDifference, differenceWork),
  },
  {
    ...reads,
    name: 'sintercard',
    opcode: 389,
    arity: -3,
    cost: INTERSECTION,
    keys: COUNTED_KEYS,
    summary: 'Returns the size of the intersection of sets',
    ...inSteps(sintercard),
  },
  {
    ...writes,
    name: 'smove',
    traits: ['seeks-element'],
    opcode: 390,
    arity: 4,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW access delete|RW insert',
    growth: 'incidental',
    events: SMOVE_EVENTS,
    keys: TWO_KEYS,
    summary: 'Moves a member from a set to another',
    execute: smove,
  },
  {
    ...reads,
    name: 'smismember',
    opcode: 391,
    arity: -3,
    cost: BY_ARGUMENTS,
    keys: ONE_KEY,
    summary: 'Returns for each given member whether it is in the set',
    ...inSteps(smismember),
  },
];
