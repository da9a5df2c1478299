/**
 * Tells the calls of the program under test from those with which its tests prepare and check data. Only the former get faults.
 *
 * @module
 */
import type { RecordedCall } from '../../../src/contract/calls/recorded-call.ts';
import type { ProgramCall } from './calls.ts';

/** Returns the lines of the program that have led to the call, the innermost first. */
export const stackOf = ({ source, callers = [] }: RecordedCall): readonly string[] =>
  source === undefined ? [] : [source, ...callers];

/** Whether a test or a fixture has made the call itself. */
export const isOfTest = ({ isFixture, source, testLine }: RecordedCall): boolean =>
  isFixture === true || (testLine !== undefined && testLine === source);

export type IsOwnCall = (call: Pick<ProgramCall, 'event'>) => boolean;

/** Returns the test for calls that get faults. If the tests make all calls themselves, their bodies are the program. */
export function ownCallTest(calls: readonly ProgramCall[]): IsOwnCall {
  const isOwn: IsOwnCall = ({ event }) => !isOfTest(event);
  return calls.some(isOwn) ? isOwn : ({ event }) => event.isFixture !== true;
}

const fileOf = ({ event }: ProgramCall): string | undefined => event.source?.replace(/:\d+$/, '');

/** A test that reads with one line and writes with the next shows nothing about the program, unless the test is the program. */
export function isOneOperation(read: ProgramCall, write: ProgramCall): boolean {
  const lines = new Set([read, write].flatMap(({ event }) => event.testLine ?? []));
  return fileOf(read) === fileOf(write) && (lines.size < 2 || lines.has(write.event.source ?? ''));
}
