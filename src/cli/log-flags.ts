/**
 * Reads the options that name a place or a time in the log.
 *
 * @module
 */
import { InvalidArgumentError } from 'commander';
import { InvalidOperation } from '../base/console/cli-error.ts';
import { lastUnitMs, localTime, parseTime, repetitionOf } from '../base/text/local-time.ts';
import type { LogPlace, Moment } from '../cluster/data/log-place.ts';

const PLACE = /^0*([1-9]\d{0,14})(?:\.([1-9]\d{0,8}))?$/;

/** Reads `ENTRY` or `ENTRY.COMMAND`. @throws InvalidArgumentError */
export function placeOf(text: string): LogPlace {
  const [, index, command] = PLACE.exec(text) ?? [];
  if (index === undefined)
    throw new InvalidArgumentError('expected ENTRY.COMMAND, such as 4953.7: raftkv inspect --log prints it');
  return { index: Number(index), ...(command !== undefined && { command: Number(command) }) };
}

/** Reads a place or a time. @throws InvalidArgumentError */
export function momentOf(text: string): Moment {
  if (PLACE.test(text)) return placeOf(text);
  const timeMs = parseTime(text, Date.now());
  if (timeMs === null) {
    throw new InvalidArgumentError(
      'expected an entry such as 4953 or 4953.7, or a time such as 10m, 14:05, 14:05:30 or 2027-01-31T14:05',
    );
  }
  const againMs = repetitionOf(text, timeMs);
  if (againMs !== null && againMs <= Date.now())
    throw new InvalidArgumentError(
      `the clocks were set back: name ${localTime(timeMs)} or ${localTime(againMs)}`,
    );
  return { timeMs };
}

/** Like `momentOf`, but refuses the future. */
export function pastMomentOf(text: string): Moment {
  const moment = momentOf(text);
  if ('timeMs' in moment && moment.timeMs > Date.now())
    throw new InvalidArgumentError(`it is only ${localTime(Date.now())}`);
  return moment;
}

/** Like `momentOf`, for the end of a period: `14:05` includes that minute. */
export function endMomentOf(text: string): Moment {
  const moment = momentOf(text);
  return 'timeMs' in moment ? { timeMs: moment.timeMs + lastUnitMs(text) - 1 } : moment;
}

export interface PeriodFlags {
  readonly since?: Moment | undefined;
  readonly until?: Moment | undefined;
}

/** A time of day means its last occurrence, so an `--until` that has not come yet would mean yesterday. @throws InvalidOperation */
export function mustBeInOrder({ since, until }: PeriodFlags): void {
  if (since === undefined || until === undefined) return;
  if ('timeMs' in since && 'timeMs' in until && until.timeMs < since.timeMs)
    throw new InvalidOperation(
      `--until ${localTime(until.timeMs)} is before --since ${localTime(since.timeMs)}`,
    );
  if ('index' in since && 'index' in until && until.index < since.index)
    throw new InvalidOperation('--until is before --since');
}
