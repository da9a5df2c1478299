/**
 * The faults for one run of a program, as lines of the command language.
 *
 * @module
 */
import { printDuration } from '../../src/cluster/chaos/language/argument-reader.ts';

interface TimedLine {
  /** Time since the start of the program; null: before the program starts. */
  readonly atMs: number | null;
  readonly line: string;
}

interface PlannedFault {
  /** Several lines if they only make sense together, such as a pause and its end. */
  readonly lines: readonly TimedLine[];
}

export type FaultSchedule = readonly PlannedFault[];

/** Returns the schedule of faults that are set before the program starts, and wait for their calls. A fault may have several lines. */
export const scheduleOf = (faults: readonly (string | readonly string[])[]): FaultSchedule =>
  faults.map(lines => ({ lines: [lines].flat().map(line => ({ atMs: null, line })) }));

const startOf = ({ atMs }: TimedLine): number => atMs ?? -1;

/** Returns the lines in the order in which they run. */
export const linesOf = (schedule: FaultSchedule): readonly string[] =>
  schedule
    .flatMap(({ lines }) => lines)
    .sort((a, b) => startOf(a) - startOf(b))
    .map(({ atMs, line }) => (atMs === null ? line : `at ${printDuration(atMs)} ${line}`));

export interface ScriptHeader {
  readonly nodes: number;
  readonly seed: number;
  /** Comment at the top of the file. */
  readonly comment: string;
}

/** Returns a script that repeats the schedule. */
export function scriptOf(schedule: FaultSchedule, { nodes, seed, comment }: ScriptHeader): string {
  const top = comment.split('\n').map(text => `# ${text}`.trimEnd());
  return [...top, `nodes ${nodes}`, `seed ${seed}`, ...linesOf(schedule), ''].join('\n');
}
