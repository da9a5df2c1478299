/**
 * Creates the lines that remain on the normal screen after the program has ended.
 *
 * @module
 */

import { count, duration } from '../../src/base/display/format.ts';
import { printable, wrap } from '../../src/base/display/text.ts';
import { brokenRulesText } from '../../src/contract/raft-rules.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { activeFaults } from '../../src/explain/view/faults.ts';
import { leadersTerm } from '../../src/explain/view/status-facts.ts';
import type { State } from '../state/state.ts';

/** An attached cluster keeps its faults after this program. */
function remainingFaults(status: ClusterStatus, columns: number): readonly string[] {
  const stopped = status.nodes.filter(
    ({ state }) => state === 'down' || state === 'faulty' || state === 'paused',
  );
  const faults = [...stopped.map(({ node, state }) => `n${node} ${state}`), ...activeFaults(status)];
  if (faults.length === 0) return ['  no fault remains'];
  return [
    `faults that remain: ${printable(faults.join('; '))}`,
    'end them with `raftkv chaos`: revive all, resume all, heal, clients heal,',
    'disk NODE ok, clock NODE 0s',
  ].flatMap(line => wrap(line, columns - 2).map(part => `  ${part}`));
}

function scriptFailure({ script }: State): readonly string[] {
  const failed = script?.steps.find(({ state }) => state === 'failed');
  if (script === null || failed === undefined) return [];
  return [printable(`  ${script.name} did not pass line ${failed.line}`)];
}

export function summaryOf(state: State, ranMs: number): readonly string[] {
  const { facts, phase, status, events } = state;
  if (phase.kind === 'failed') return [`raftkv-tui: ${phase.reason}`];
  if (status === null) return ['raftkv-tui: stopped before the cluster was up'];
  const commands = events.lines.filter(line => line.kind === 'you');
  const failed = commands.filter(line => line.outcome === 'failed').length;
  const unanswered = commands.filter(line => line.outcome === 'unknown').length;
  const crashes = status.nodes.reduce((sum, node) => sum + node.restarts, 0);
  const leader = status.leader === null ? 'no leader' : `leader n${status.leader}`;
  const entries = count(status.commit, 'entry', 'entries');
  return [
    `raftkv: ${count(status.nodes.length, 'node')} for ${duration(ranMs)}, ${facts.store}, seed ${status.seed}`,
    `  term ${leadersTerm(status)}, ${leader}, ${entries} committed, ${count(crashes, 'restart')} of nodes`,
    `  ${count(commands.length, 'command')} from here, ${failed} failed${unanswered === 0 ? '' : `, ${unanswered} without a certain reply`}`,
    ...(facts.isAttached ? remainingFaults(status, state.columns) : []),
    ...(status.rules === undefined ? [] : [`  ${brokenRulesText(status.rules)}`]),
    ...scriptFailure(state),
  ];
}
