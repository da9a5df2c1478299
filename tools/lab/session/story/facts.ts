/**
 * Reads from a session what stories and exercises wait for.
 *
 * @module
 */
import type { Machine } from '../../../../src/sim/machine/machine.ts';
import type { Facts } from '../../essay/story.ts';
import type { CallLog } from '../logs/call-log.ts';
import { type FlightLog, isQuiet, type LoggedFlight } from '../logs/flight-log.ts';
import type { LiveChecker } from '../verdict/live-checker.ts';

export interface FactSources {
  readonly isRuleOn: boolean;
  readonly machine: Machine;
  readonly flights: FlightLog;
  readonly calls: CallLog;
  readonly checker: LiveChecker;
  readonly happened: ReadonlySet<string>;
}

/** A message counts for this long after its arrival, because its receiver may not have reacted yet. */
const REACTION_MS = 0.5;

/** A heartbeat that confirms a read is no routine. */
const isRoutine = ({ kind, fields }: LoggedFlight): boolean =>
  isQuiet(kind) && !(Number(fields.readSequence) > 0);

export function factsOf({ isRuleOn, machine, flights, calls, checker, happened }: FactSources): Facts {
  const sinceMs = machine.time.now() - REACTION_MS;
  return {
    isRuleOn,
    nodes: machine.group.nodes.flatMap(({ index, driver }) => {
      if (driver === null) return [];
      const { role, term, lastIndex, lastTerm, commit, voters } = driver.status().raft;
      return { node: index, role, term, last: lastIndex, lastTerm, commit, voters: voters.length };
    }),
    messages: flights.kept.filter(flight => flight.arrivesMs > sinceMs && !isRoutine(flight)),
    isAnswered: calls.calls.at(-1)?.end !== null,
    acknowledgedWrites: calls.calls.filter(
      ({ words, end }) => end?.result.kind === 'done' && words[0]?.toUpperCase() !== 'GET',
    ).length,
    isMisled: checker.blame !== null,
    broken: machine.violation?.kind ?? null,
    happened,
  };
}
