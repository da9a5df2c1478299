/**
 * Parses the values in `config.txt`. Unusual spellings are accepted if they have only one possible meaning.
 *
 * @module
 */

import { withDecimalPoint } from '../text/decimal-comma.ts';

/** Returns the parsed value, or describes the expected one. */
export type Reader<T> = (text: string) => T | Expected;

export class Expected {
  readonly what: string;
  constructor(what: string) {
    this.what = what;
  }
}

/** Spreadsheets write whole numbers with `.0`. A value such as `27.000` is rejected, because it may mean 27 or 27000. */
export const integer =
  (min: number, max: number, what: string): Reader<number> =>
  text => {
    const value = Number(text);
    const fits = /^\d+(\.0{1,2})?$/.test(text) && value >= min && value <= max;
    return fits ? value : new Expected(`${what} ${min}–${max}`);
  };

export const port = integer(1, 65_535, 'a port');

const TIME = /^(\d+\.?\d*|\.\d+)(e[+-]?\d+)?\s*(s|ms|sec|seconds?|milliseconds?)?$/i;

/**
 * Parses a time in seconds, such as `0.05` or `50ms`, and returns whole milliseconds, because timers are not more precise. The upper limit detects
 * milliseconds without a unit, which the Raft paper and many programs use.
 */
export const seconds =
  (max: number): Reader<number> =>
  text => {
    const [, number = '', exponent = '', unit = 's'] = TIME.exec(withDecimalPoint(text)) ?? [];
    const isMilliseconds = /^m/i.test(unit);
    const value = Math.round(Number(`${number}${exponent}`) * (isMilliseconds ? 1 : 1000));
    // `1.500ms` is rejected: timers here do not measure microseconds, so the point probably separates thousands.
    if (isMilliseconds && /^\d+\.\d{3}$/.test(number))
      return new Expected('a time without a thousands separator');
    if (number !== '' && value >= 1 && value <= max * 1000) return value;
    const isLong = number !== '' && !isMilliseconds && value > max * 1000;
    return new Expected(
      `a time in seconds 0.001–${max}${isLong ? ` (milliseconds are written ${number}ms)` : ''}`,
    );
  };

/** Parses a list of hosts: `a, b`, `a b` or the older form `['a', "b"]`. */
export const servers: Reader<readonly string[]> = text => {
  // In some formats a semicolon begins a comment, and its words would count as hosts.
  if (/\s;\s/.test(text)) return new Expected('a comma between hosts, and # before a comment');
  const list = /^\[(.*)\]$/.exec(text)?.[1] ?? text;
  const names = list.split(/[\s,;"']+/).filter(name => name !== '');
  const withPort = names.find(name => /^[^:]+:\d+$/.test(name));
  if (withPort !== undefined) return new Expected('hosts without ports (port_start sets the ports)');
  const wrong = names.find(name => !/^[\w.:-]+$/.test(name));
  if (wrong !== undefined) return new Expected('host names or addresses');
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) return new Expected('each server once');
  return names.length === 0 ? ['localhost'] : names;
};

/** Parses one of several words, ignoring case. */
export const choice =
  <T extends string>(...words: readonly T[]): Reader<T> =>
  text => {
    const wanted = text.toLowerCase().replaceAll('_', '-');
    const last = words.at(-1) ?? '';
    return words.find(word => word === wanted) ?? new Expected(`${words.slice(0, -1).join(', ')} or ${last}`);
  };

export const portOrNone: Reader<number | null> = text => (text.toLowerCase() === 'none' ? null : port(text));

export const file: Reader<string> = text => (text === '' ? new Expected('the name of a file') : text);

export const host: Reader<string> = text =>
  /^[\w.:-]+$/.test(text) ? text : new Expected('a host name or address');

/** Removes enclosing quotes. */
export const unquoted = (text: string): string => /^(["'])(.*)\1$/.exec(text)?.[2] ?? text;
