/**
 * Names a command in the log as `ENTRY.COMMAND`. The commands of an entry count from 1, and a transaction or a script is one command.
 *
 * @module
 */

export interface LogPlace {
  /** Index of the entry. */
  readonly index: number;
  /** Absent for the whole entry. */
  readonly command?: number | undefined;
}

/** A place, or a Unix time. */
export type Moment = LogPlace | { readonly timeMs: number };

export const placeText = ({ index, command }: LogPlace): string =>
  command === undefined ? String(index) : `${index}.${command}`;

/** The part of a log from `first` to `last`, both included. */
export interface LogSpan {
  readonly first: LogPlace;
  readonly last: LogPlace;
}

export const isInSpan = ({ first, last }: LogSpan, index: number, command: number): boolean =>
  (index > first.index || (index === first.index && command >= (first.command ?? 0))) &&
  (index < last.index || (index === last.index && command <= (last.command ?? command)));
