/**
 * Replaces characters in texts of any length.
 *
 * @module
 */
import type { Machine } from './machine.ts';

const PIECE_LENGTH = 64 * 1024;

/**
 * Like `text.replace`, and charges for what the text grows. It works piece by piece, because `replace` keeps all its matches in memory at once.
 * The result must not depend on where the text is cut.
 */
export function replaceCharged(
  machine: Machine,
  text: string,
  pattern: RegExp,
  by: (match: string) => string,
): string {
  let result = '';
  for (let at = 0; at < text.length; at += PIECE_LENGTH) {
    const piece = text.slice(at, at + PIECE_LENGTH);
    let matches = 0;
    const replaced = piece.replace(pattern, match => {
      matches++;
      return by(match);
    });
    machine.chargeSteps(machine.isRevised ? matches : matches >>> 2);
    machine.chargeBytes(replaced.length - piece.length);
    result += replaced;
  }
  return result;
}
