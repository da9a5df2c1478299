/**
 * The subcommands that change nothing, although their command goes through the log.
 *
 * @module
 */

export const READING_SUBCOMMANDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['script', ['exists', 'help']],
  ['function', ['list', 'stats', 'dump', 'help']],
]);
