/**
 * A command that was too large to keep. It still takes its place in the pipeline, so that its error reaches the right caller.
 *
 * @module
 */

/** The limit that a command has exceeded. */
export type Excess =
  | { readonly limit: 'argument'; readonly bytes: number }
  | { readonly limit: 'arguments'; readonly count: number; readonly maxCount: number }
  | { readonly limit: 'command'; readonly maxBytes: number };

const excesses = new WeakMap<readonly string[], Excess>();

/** Returns the words that stand for the command. They name no command, so only the path of unknown commands needs `excessOf`. */
export function skippedCommand(excess: Excess): string[] {
  const words = ['(too large)'];
  excesses.set(words, excess);
  return words;
}

export const excessOf = (words: readonly string[]): Excess | undefined => excesses.get(words);
