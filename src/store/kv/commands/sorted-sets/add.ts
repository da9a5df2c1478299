/**
 * ZADD and ZINCRBY.
 *
 * @module
 */
import { violated } from '../../assert.ts';
import type { Context } from '../../execution/command.ts';
import { parseDouble } from '../../numbers/double.ts';
import { NOT_A_FLOAT, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { error, NIL, type Reply } from '../../replies/reply.ts';
import { SortedSetValue } from '../../values/sorted-set-value.ts';

const XX_WITH_NX = error('ERR XX and NX options at the same time are not compatible');
const GT_WITH_OTHERS = error('ERR GT, LT, and/or NX options at the same time are not compatible');
const INCR_OF_SEVERAL = error('ERR INCR option supports a single increment-element pair');
const NOT_A_SCORE = error('ERR resulting score is not a number (NaN)');

interface AddOptions {
  nx: boolean;
  xx: boolean;
  gt: boolean;
  lt: boolean;
  /** Whether the reply also counts changed members. */
  ch: boolean;
  incr: boolean;
}

const WITHOUT_OPTIONS: Readonly<AddOptions> = {
  nx: false,
  xx: false,
  gt: false,
  lt: false,
  ch: false,
  incr: false,
};
const OPTION_WORDS: ReadonlyMap<string, keyof AddOptions> = new Map([
  ['NX', 'nx'],
  ['XX', 'xx'],
  ['GT', 'gt'],
  ['LT', 'lt'],
  ['CH', 'ch'],
  ['INCR', 'incr'],
]);

export function zadd(context: Context, args: readonly string[]): Reply {
  let options = WITHOUT_OPTIONS;
  let first = 1;
  for (; first < args.length; first++) {
    const word = args[first] ?? '';
    const mayBeOption = word.length <= 4 && word.charCodeAt(0) >= FIRST_LETTER;
    const option = mayBeOption ? OPTION_WORDS.get(word.toUpperCase()) : undefined;
    if (option === undefined) break;
    options = { ...options, [option]: true };
  }
  const { nx, xx, gt, lt, incr } = options;
  const words = args.length - first;
  if (words === 0 || words % 2 !== 0) return SYNTAX_ERROR;
  if (nx && xx) return XX_WITH_NX;
  if ((gt && nx) || (lt && nx) || (gt && lt)) return GT_WITH_OTHERS;
  if (incr && words > 2) return INCR_OF_SEVERAL;
  return addPairs(context, args, first, options);
}

export function zincrby(context: Context, args: readonly string[]): Reply {
  return addPairs(context, args, 1, { ...WITHOUT_OPTIONS, incr: true });
}

/** Character code of `A`. Every finite score begins with a character before it. */
const FIRST_LETTER = 65;

/** @param first position of the first score in `args` */
function addPairs(
  context: Context,
  args: readonly string[],
  first: number,
  options: Readonly<AddOptions>,
): Reply {
  const scores: number[] = [];
  for (let at = first; at < args.length; at += 2) {
    const score = parseDouble(args[at] ?? '');
    if (score === null) return NOT_A_FLOAT;
    scores.push(score);
  }
  const key = args[0] ?? '';
  const { store } = context;
  const entry = store.getForWrite(key);
  const set = entry?.value ?? new SortedSetValue();
  if (typeof set === 'string' || set.type !== 'zset') return WRONG_TYPE;
  let added = 0;
  let changed = 0;
  let reply: Reply = NIL;
  for (let i = 0; i < scores.length; i++) {
    const score = scores[i] ?? violated('each member has a score');
    const member = args[first + 2 * i + 1] ?? '';
    const current = set.scoreOf(member);
    const next = nextScore(current, score, options);
    if (next === null) continue;
    if (Number.isNaN(next)) return NOT_A_SCORE;
    if (options.incr) reply = { kind: 'double', value: next };
    if (next === current) continue;
    if (added + changed === 0 && entry !== undefined) store.beforeChange(entry);
    set.set(member, next);
    if (current === undefined) added++;
    else changed++;
  }
  if (added + changed > 0) {
    if (entry === undefined) store.create(key, set);
    else store.afterChange(entry);
  }
  if (options.incr) return reply;
  return options.ch ? added + changed : added;
}

/** Returns the new score, or null if the options forbid adding or changing the member. */
function nextScore(current: number | undefined, score: number, options: Readonly<AddOptions>): number | null {
  if (current === undefined) return options.xx ? null : score;
  if (options.nx) return null;
  const next = options.incr ? current + score : score;
  if ((options.lt && next >= current) || (options.gt && next <= current)) return null;
  return next;
}
