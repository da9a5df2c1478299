/**
 * The conditions that `wait until` and `expect` can check.
 *
 * @module
 */
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { NotLogged } from '../execution/resolve-nodes.ts';
import type { Caller } from '../execution/session-clients.ts';
import { AVAILABILITY } from './availability.ts';
import type { ConditionRow } from './condition-row.ts';
import { FATE } from './fate.ts';
import { HISTORY } from './history.ts';
import { LATENCY } from './latency.ts';
import { COMPARISON } from './measures.ts';
import { type Observation, undecided } from './observation.ts';
import { LOG, VOTE } from './raft-state.ts';
import { CONVERGED, HASHES } from './replicas.ts';
import { REPLIES } from './replies.ts';
import { LEADER, NODE } from './roles.ts';
import { THROUGHPUT } from './throughput.ts';
import { VALUE } from './value.ts';

/** The parser asks the rows in this order. `REPLIES` takes any `$NAME`, so it follows the rows that compare a name with their number. */
const ROWS = [
  LEADER,
  NODE,
  CONVERGED,
  HASHES,
  AVAILABILITY,
  VALUE,
  LOG,
  VOTE,
  LATENCY,
  THROUGHPUT,
  FATE,
  COMPARISON,
  REPLIES,
  HISTORY,
] as const;

export type Condition = Parameters<(typeof ROWS)[number]['print']>[0];

export const CONDITIONS: readonly ConditionRow<Condition>[] = ROWS;

const POLLED = CONDITIONS.filter(({ reads }) => reads !== 'history');

const BY_KIND = Object.fromEntries(CONDITIONS.flatMap(row => row.kinds.map(kind => [kind, row]))) as Readonly<
  Record<Condition['kind'], ConditionRow<Condition>>
>;

export const conditionRowOf = ({ kind }: Condition): ConditionRow<Condition> => BY_KIND[kind];

/** The forms that replace `CONDITION`. */
export const CONDITION_FORMS: readonly string[] = POLLED.flatMap(({ forms }) => forms);

function expectedCondition(): string {
  const byFirstWord = Map.groupBy(CONDITION_FORMS, form => form.split(' ', 1).join());
  const beginnings = [...byFirstWord.values()].map(([form = '']) => form.replace(/ [^a-z].*/, ''));
  return `a condition: ${beginnings.join(', ')} or $NAME`;
}

/** After these words, `<` and `=` are parts of the user's keys and values. */
const BEFORE_VALUES = /^(?:value|is|are|contains?|lacks?)$/i;

export function readCondition(reader: ArgumentReader): Condition {
  reader.splitOperator(word => BEFORE_VALUES.test(word));
  for (const row of POLLED) {
    const condition = row.parse(reader);
    if (condition !== null) return condition;
  }
  return reader.failHere(expectedCondition());
}

/** Reads a condition, including those that only `expect` supports. */
export const readExpectation = (reader: ArgumentReader): Condition =>
  HISTORY.parse(reader) ?? readCondition(reader);

export const printCondition = (condition: Condition): string => conditionRowOf(condition).print(condition);

/** Returns whether the condition judges the whole history. Such a condition is checked once instead of polled. */
export const isOfHistory = (condition: Condition): boolean => conditionRowOf(condition).reads === 'history';

export const isOfAbsence = (condition: Condition): boolean =>
  conditionRowOf(condition).isOfAbsence?.(condition) ?? false;

/** Checks a condition once. */
export async function checkCondition(
  condition: Condition,
  context: ExecutionContext,
  caller: Caller,
): Promise<Observation> {
  const row = conditionRowOf(condition);
  // Such a condition may be about the time before the first election, so its line must not wait for that election.
  if (context.control.status().leaderSource === 'unknown' && row.needsRoles?.(condition) === true)
    return { ...undecided(new NotLogged('an election').message), isEarly: true };
  return row.check(condition, context, caller);
}
