/**
 * Creates the lines that remain on the normal screen after the program has ended.
 *
 * @module
 */

import { count, duration } from '../../src/base/display/format.js';
import { printable } from '../../src/base/display/text.js';
import type { ClusterStatus } from '../../src/contract/status/status.js';
import { activeFaults } from '../../src/explain/view/faults.js';
import type { State } from '../state/state.js';

/** An attached cluster keeps its faults after this program. */
function remainingFaults(status: ClusterStatus): readonly string[] {
  const stopped = status.nodes.filter(
    ({ state }) => state === 'down' || state === 'faulty' || state === 'paused',
  );
  const faults = [...stopped.map(({ node, state }) => `n${node} ${state}`), ...activeFaults(status)];
  if (faults.length === 0) return ['  no fault remains'];
  return [
    `  faults that remain: ${printable(faults.join('; '))}`,
    '  `raftkv chaos` ends them, for example with `revive all`, `resume all` or `heal`',
  ];
}

export function summaryOf(state: State, ranMs: number): readonly string[] {
  const { facts, phase, status, events } = state;
  if (phase.kind === 'failed') return [`raftkv-tui: ${phase.reason}`];
  if (status === null) return ['raftkv-tui: stopped before the cluster was up'];
  const commands = events.lines.filter(line => line.kind === 'you');
  const failed = commands.filter(line => line.outcome === 'failed').length;
  const crashes = status.nodes.reduce((sum, node) => sum + node.restarts, 0);
  const leader = status.leader === null ? 'no leader' : `leader n${status.leader}`;
  const entries = count(status.commit, 'entry', 'entries');
  return [
    `raftkv: ${count(status.nodes.length, 'node')} for ${duration(ranMs)}, ${facts.store}, seed ${status.seed}`,
    `  term ${status.term}, ${leader}, ${entries} committed, ${count(crashes, 'restart')} of nodes`,
    `  ${count(commands.length, 'command')} from here, ${failed} failed`,
    ...(facts.isAttached ? remainingFaults(status) : []),
  ];
}
