/**
 * Draws the line with the result of the live check so far, and a hint for testing the cluster harder.
 *
 * @module
 */

import { count, grouped } from '../../../src/base/display/format.js';
import type { ClusterStatus } from '../../../src/cluster/status/status.js';
import { effectOfLosing, reachableVoters } from '../../../src/explain/texts/quorum-effect.js';
import { standsStill } from '../../../src/explain/view/status-facts.js';
import type { State } from '../../state/state.js';
import { inverse, type Row, rowWidth, type Span, span } from '../rows.js';
import type { View } from '../view.js';

/**
 * Minimum height of a screen with this line. On smaller screens the panels need every row, and the header shows the
 * result in short form.
 */
const MIN_SCREEN_ROWS = 20;
/** Cells before the line, within the welcome text. */
const MARGIN = 3;

/** Returns the number of rows for this line; 0 if it is not shown. */
export function proofHeight({ check, tour, replay, script, rows }: State): number {
  const isProving = check?.isApart === true && check.problem === '';
  return isProving &&
    tour === null &&
    replay === null &&
    script?.state !== 'running' &&
    rows >= MIN_SCREEN_ROWS
    ? 1
    : 0;
}

const pressing = (parts: readonly Span[], press: string): readonly Span[] =>
  parts.map(part => ({ ...part, on: { press } }));

/** Names the command that brings the quorum back, or at least a part of it. */
function repair(status: ClusterStatus): readonly Span[] {
  const has = (...states: readonly string[]): boolean =>
    status.nodes.some(({ state }) => states.includes(state));
  const command = (line: string, does: string) => pressing([span(`:${line}`, 'key'), span(` ${does}`)], ':');
  if (has('down', 'faulty')) return command('revive all', 'brings the nodes back');
  if (has('paused')) return command('resume all', 'continues the nodes');
  if (has('starting')) return [span('nodes are starting …', 'dim')];
  return pressing([span('H', 'key'), span(' heals all links')], 'H');
}

/** Suggests the next step: kill the leader if the remaining nodes still have a quorum, otherwise revive the dead nodes. */
function invitation({ status, leadersKilled }: State): readonly Span[] {
  if (status === null) return [];
  if (reachableVoters(status) < status.quorum) return repair(status);
  if (standsStill(status)) return pressing([span('P', 'key'), span(' lets time go on')], 'P');
  if (status.leader === null) return [span('waiting for a leader …', 'dim')];
  const isLast = effectOfLosing(status, [status.leader]).losesQuorum;
  const isAnyDown = status.nodes.some(({ state }) => state === 'down');
  if (isLast && isAnyDown) return repair(status);
  const text = leadersKilled === 0 ? ' to kill the leader. Is any write lost?' : ' kills the next one';
  return pressing(
    [span(leadersKilled === 0 ? 'Press ' : '', 'bold'), span('K', 'key'), span(text, 'bold')],
    'K',
  );
}

export function proofRow({ state, glyphs }: View): Row {
  const { check, leadersKilled } = state;
  if (check === null) return [];
  if (check.verdict === 'not-linearizable') {
    return [
      inverse(` WRONG REPLY after ${count(check.checked, 'operation')} `, 'bad'),
      span(' '),
      span(check.proof[0] ?? ''),
    ];
  }
  const killed = leadersKilled === 0 ? '' : `${count(leadersKilled, 'leader')} killed, `;
  const next = invitation(state);
  const rowWith = (kills: string): Row => {
    const reported =
      check.checked === 0
        ? span(`${kills}nothing checked yet`, 'dim')
        : span(`${glyphs.ok} ${kills}${grouped(check.checked)} operations, 0 lost`, 'good');
    return leadersKilled === 0 ? [...next, span('   '), reported] : [reported, span('   '), ...next];
  };
  // The hint matters more than the number of kills.
  return rowWidth(rowWith(killed)) + MARGIN <= state.columns ? rowWith(killed) : rowWith('');
}
