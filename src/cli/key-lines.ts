/**
 * Lists keys in the output of a command. A long list is cut.
 *
 * @module
 */
import type { DatabaseKey } from '../cluster/data/affected-keys.ts';
import { textOfArgument, wordOf } from '../cluster/data/stored-entry.ts';

/** Maximum number of items in a list. */
export const LISTED = 20;

export const keyText = ({ database, key }: DatabaseKey): string =>
  `${database === 0 ? '' : `db ${database}  `}${wordOf(key)}`;

export const keyJson = ({ database, key }: DatabaseKey) => ({ database, key: textOfArgument(key) });

/** Returns the last line of a list of `total` items, if that list is cut. */
export const restLines = (total: number): readonly string[] =>
  total > LISTED ? [`  … and ${total - LISTED} more; --json lists all`] : [];

export const keyLines = (keys: readonly DatabaseKey[], total = keys.length): readonly string[] => [
  ...keys.slice(0, LISTED).map(key => `  ${keyText(key)}`),
  ...restLines(total),
];
