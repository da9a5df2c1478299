/**
 * The error that the parser throws for invalid lines.
 *
 * @module
 */

import { found as shortened, withoutPossibleSecret } from '../../../base/text/found.ts';
import { hideSecrets } from '../../../base/text/secrets.ts';

/** Thrown if a line cannot be parsed. Line and column start at 1. `line` is 0 for a line that is not part of a file. */
export class CommandSyntaxError extends Error {
  override readonly name = 'CommandSyntaxError';
  readonly code = 'bad-command';
  readonly line: number;
  readonly column: number;
  /** The expected input, such as `a node 0–4`. */
  readonly expected: string;
  /** The actual input, such as `9` or `the end of the line`. */
  readonly found: string;

  constructor(column: number, expected: string, found: string, line = 0) {
    const place = line === 0 ? `column ${column}` : `line ${line}, column ${column}`;
    const shown = shortened(hideSecrets(withoutPossibleSecret(found)));
    super(`${place}: expected ${expected}, found ${shown}`);
    this.line = line;
    this.column = column;
    this.expected = expected;
    this.found = shown;
  }

  /** Returns the same error with its line number in a file. */
  atLine(line: number): CommandSyntaxError {
    return new CommandSyntaxError(this.column, this.expected, this.found, line);
  }
}
