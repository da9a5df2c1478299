/**
 * ZPOPMIN, ZPOPMAX and ZMPOP: remove members with the lowest or highest scores.
 *
 * @module
 */

import type { Begin, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { firstStep } from '../../execution/steps.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { type Pausing, resultOf, STEP_ELEMENTS } from '../../pausing.ts';
import { NOT_POSITIVE, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, error, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import { changeHeld, type Held, held, replaceHeld } from '../collection-access.ts';
import { keepRanks } from './keep-ranks.ts';

const NO_KEY_COUNT = error('ERR numkeys should be greater than 0');
const NO_COUNT = error('ERR count should be greater than 0');

export type ScoreEnd = 'min' | 'max';

/** Adds the reply items of one member. */
type AddReply = (items: Reply[], member: string, score: Reply) => void;

const flat: AddReply = (items, member, score) => items.push(member, score);
const paired: AddReply = (items, member, score) => items.push([member, score]);

/**
 * Removes up to `count` members, a small number, without pauses.
 *
 * @returns alternating members and scores
 */
export function popMembers(
  context: Context,
  set: Held<'zset'>,
  end: ScoreEnd,
  count: number,
): readonly Reply[] {
  return resultOf(pop(context, set, { end, count }, flat));
}

function* pop(
  context: Context,
  set: Held<'zset'>,
  { end, count }: Pick<PopRequest, 'end' | 'count'>,
  addReply: AddReply,
): Pausing<readonly Reply[]> {
  const { value, entry } = set;
  const { size } = value;
  const taken = Math.min(count, size);
  const isMin = end === 'min';
  const items: Reply[] = [];
  const members: string[] = [];
  for (let done = 0; done < taken; done += STEP_ELEMENTS) {
    if (done > 0) yield;
    const next = Math.min(taken, done + STEP_ELEMENTS);
    const [from, to] = isMin ? [done, next] : [size - next, size - done];
    const see = (member: string, score: number): void => {
      members.push(member);
      addReply(items, member, { kind: 'double', value: score });
    };
    value.visit(from, to, see, !isMin);
  }
  if (taken > STEP_ELEMENTS) {
    const kept = isMin ? { start: taken, end: size } : { start: 0, end: size - taken };
    replaceHeld(context.store, entry.key, yield* keepRanks(value, [kept]));
  } else {
    changeHeld(context, set, zset => {
      for (const member of members) zset.delete(member);
    });
  }
  return items;
}

export function popAt(end: ScoreEnd): Begin {
  return (context, args) => {
    if (args.length > 2) return SYNTAX_ERROR;
    const isCounted = args.length === 2;
    const count = isCounted ? parsePosition(args[1] ?? '') : 1;
    if (count === null || count < 0) return NOT_POSITIVE;
    const set = held(context, args[0] ?? '', 'zset');
    if (set === WRONG) return WRONG_TYPE;
    if (set === undefined || count === 0) return EMPTY_ARRAY;
    return isCounted ? firstStep(popPairs(context, set, end, count)) : popMembers(context, set, end, count);
  };
}

function* popPairs(context: Context, set: Held<'zset'>, end: ScoreEnd, count: number): PausingReply {
  return { kind: 'pairs', items: yield* pop(context, set, { end, count }, flat) };
}

export interface PopRequest {
  readonly keys: readonly string[];
  readonly end: ScoreEnd;
  readonly count: number;
}

/** Parses arguments such as `2 a b MIN COUNT 10`. */
function parsePopRequest(args: readonly string[]): PopRequest | Extract<Reply, { kind: 'error' }> {
  const keyCount = parsePosition(args[0] ?? '');
  if (keyCount === null || keyCount < 1) return NO_KEY_COUNT;
  const [where, option, countText, ...rest] = args.slice(keyCount + 1);
  const end = where?.toUpperCase();
  if (end !== 'MIN' && end !== 'MAX') return SYNTAX_ERROR;
  let count: number | null = 1;
  if (option !== undefined) {
    if (option.toUpperCase() !== 'COUNT' || countText === undefined) return SYNTAX_ERROR;
    count = parsePosition(countText);
    if (count === null || count < 1) return NO_COUNT;
    if (rest.length > 0) return SYNTAX_ERROR;
  }
  return { keys: args.slice(1, keyCount + 1), end: end === 'MIN' ? 'min' : 'max', count };
}

/** Pops from the first key that has members. */
export function zmpop(context: Context, args: readonly string[]): Reply | PausingReply {
  const request = parsePopRequest(args);
  if ('kind' in request) return request;
  for (const key of request.keys) {
    const set = held(context, key, 'zset');
    if (set === WRONG) return WRONG_TYPE;
    if (set !== undefined) return firstStep(popNamed(context, set, request));
  }
  return NULL_ARRAY;
}

function* popNamed(context: Context, set: Held<'zset'>, request: PopRequest): PausingReply {
  return [set.entry.key, yield* pop(context, set, request, paired)];
}
