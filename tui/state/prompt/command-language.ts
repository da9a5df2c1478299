/**
 * The interface between the prompt and the command language: completion and hints. The language itself is implemented
 * elsewhere.
 *
 * @module
 */

interface Completion {
  /** Start of the word that is being completed. */
  readonly start: number;
  /** Possible words, the best match first. */
  readonly words: readonly string[];
}

interface Hint {
  /** Usage such as `edit FROM TO P`, or a description of the mistake. */
  readonly usage: string;
  readonly summary: string;
  readonly isError: boolean;
}

export interface CommandLanguage {
  /** @param messages message types of an external program; absent for raftkv nodes. `keys` are names of stored keys */
  complete(
    line: string,
    cursor: number,
    nodes: number,
    messages?: readonly string[],
    keys?: readonly string[],
  ): Completion;
  /** Returns null if there is no hint for this line. */
  hint(line: string, nodes: number, messages?: readonly string[]): Hint | null;
  /** All commands for the help, by group. */
  readonly commands: readonly CommandHelp[];
}

interface CommandHelp {
  readonly group: string;
  readonly usage: string;
  readonly summary: string;
}
