/**
 * Commands that handle each of their arguments in the same way. With thousands of arguments, they run in steps.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import type { Context, PausingReply } from '../execution/command.ts';
import { LONG_ELEMENTS, type Pausing, STEP_ELEMENTS } from '../pausing.ts';
import type { Reply } from '../replies/reply.ts';
import type { Value } from '../values/value-types.ts';

/** Number of keys, or of keys and values, that one step changes. A step takes a few milliseconds, even if clients are notified of each key. */
export let WORDS_CHANGED_IN_A_STEP = 2 * STEP_ELEMENTS;

shrinkable(size => {
  WORDS_CHANGED_IN_A_STEP = size(WORDS_CHANGED_IN_A_STEP, 4);
});

/**
 * Replies to each word.
 *
 * @param freeze returns a variant of `answer` that later changes of the store do not affect
 */
export function answerWords(
  words: readonly string[],
  answer: (word: string) => Reply,
  freeze: () => (word: string) => Reply,
): Reply | PausingReply {
  return words.length > LONG_ELEMENTS ? answerInSteps(words, freeze()) : words.map(answer);
}

function* answerInSteps(words: readonly string[], answer: (word: string) => Reply): PausingReply {
  const replies: Reply[] = [];
  for (const word of words) if (replies.push(answer(word)) % STEP_ELEMENTS === 0) yield;
  return replies;
}

/** Replies to a very large number of keys, all as they are at the start. `answer` receives undefined for a missing key. */
export function* answerKeys(
  { store }: Context,
  keys: readonly string[],
  answer: (value: Value | undefined) => Reply,
): PausingReply {
  const moment = store.moment(keys);
  try {
    return yield* answerInSteps(keys, key => answer(moment.valueOf(key)));
  } finally {
    moment.end();
  }
}

/** Calls `change` for `WORDS_CHANGED_IN_A_STEP` words at a time. No client sees a partial result. */
export function* changeInSteps(
  context: Context,
  words: readonly string[],
  change: (words: readonly string[]) => void,
): Pausing<void> {
  for (let at = 0; at < words.length; at += WORDS_CHANGED_IN_A_STEP) {
    if (at > 0) yield* context.pauseHalfDone();
    change(words.slice(at, at + WORDS_CHANGED_IN_A_STEP));
  }
}
