/**
 * Finds the timeout of a blocking command, for programs that do not load the store.
 *
 * @module
 */
import { BLOCKING_COMMANDS, COMMANDS_WITHOUT_FIRST_KEY, STREAM_COMMANDS } from './command-names.ts';

/** Returns how long the command may wait for data; 0: it does not wait. The node rejects an invalid timeout at once. */
export function blockingMsOf([word = '', ...args]: readonly string[]): number {
  const name = word.toLowerCase();
  if (!BLOCKING_COMMANDS.includes(name)) return 0;
  const inMs = (text: string | undefined, unitMs: number): number =>
    Number(text) > 0 ? Number(text) * unitMs : Number.POSITIVE_INFINITY;
  if (!STREAM_COMMANDS.includes(name))
    return inMs(args.at(COMMANDS_WITHOUT_FIRST_KEY.includes(name) ? 0 : -1), 1_000);
  const option = args.findIndex(each => /^block$/i.test(each));
  return option === -1 ? 0 : inMs(args[option + 1], 1);
}
