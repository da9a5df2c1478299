/**
 * Shortens a command for the cell of a log entry.
 *
 * @module
 */

/** Returns a text such as `price=5` or `sold+1`. */
export function shortText([name = '', key = '', value = '']: readonly string[]): string {
  switch (name.toLowerCase()) {
    case 'set':
      return `${key}=${value}`;
    case 'incr':
      return `${key}+1`;
    case 'append':
      return `${key}+${value}`;
    case 'raft.session':
      return 'session';
    default:
      return `${name.toUpperCase()} ${key}`;
  }
}
