/**
 * Quotes words for ssh and systemd, whatever characters the words contain.
 *
 * @module
 */
import { InvalidValue } from '../../base/text/invalid-value.ts';

/** Quotes a path as an option of ssh, which expands `%` and `~` and splits at spaces. @throws RangeError for a double quote */
export const sshPath = (path: string): string => {
  if (path.includes('"')) throw new InvalidValue(`a path for ssh must not hold a double quote: ${path}`);
  return `"${path.replaceAll('%', '%%')}"`;
};

/** Quotes one word of a list in a systemd unit. */
export const systemdItem = (text: string): string => {
  const escaped = text.replace(/[\\"]/g, '\\$&').replaceAll('%', '%%');
  return /^[\w@+=:,./%$-]+$/.test(escaped) ? escaped : `"${escaped}"`;
};

/** Quotes one word of a command line in a systemd unit, where variables are expanded too. */
export const systemdWord = (text: string): string => systemdItem(text).replaceAll('$', '$$$$');

/** Escapes a path for a systemd setting that takes a single path without quotes. Only `%` has a special meaning there. */
export const systemdPath = (text: string): string => text.replaceAll('%', '%%');
