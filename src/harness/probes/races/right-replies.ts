/**
 * What Redis replies to the lines of each drill, and of each race in turn. `tests/harness/right-replies.test.ts` compares these replies with
 * Redis 7, Redis 8 and Valkey, and prints the row that a new race needs.
 *
 * @module
 */
import { DRILL_TABLE } from './drill-table.ts';
import { RACES_IN_TURN } from './race-replies.ts';

/** Lines of a table that one client sends to fresh keys, and the reply that each must get. */
export interface Run {
  readonly lines: readonly string[];
  readonly replies: readonly string[];
}

export const runText = ({ lines, replies }: Run): string =>
  lines.map((line, at) => `${line} → ${replies[at]}`).join('; ');

function runsIn(table: string): readonly Run[] {
  return table
    .trim()
    .split(/\r?\n/)
    .map(row => {
      const steps = row.split('; ').map(step => step.split(' → '));
      return { lines: steps.map(([line = '']) => line), replies: steps.map(([, reply = '']) => reply) };
    });
}

export const DRILLS = runsIn(DRILL_TABLE);

const IN_TURN = new Map(runsIn(RACES_IN_TURN).map(run => [run.lines.join('; '), run]));

/** A race that the table lacks has no right replies. */
export const runInTurn = (lines: readonly string[]): Run =>
  IN_TURN.get(lines.join('; ')) ?? { lines, replies: [] };
