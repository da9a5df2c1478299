/**
 * The texts of the header. Alarms take precedence over figures.
 *
 * @module
 */

import { clockTime, compact, duration, milliseconds } from '../../src/base/display/format.ts';
import { isSafetyRule } from '../../src/contract/raft-rules.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { justElected } from '../../src/explain/texts/voting.ts';
import { type WriteBlock, writeBlockOf } from '../../src/explain/texts/write-block.ts';
import { leadersTerm, reportsRaft, standsStill } from '../../src/explain/view/status-facts.ts';
import { hasCheckLine } from '../layout/screen-layout.ts';
import { inverse, type Row, type Span, span, type View } from '../pictures/rows.ts';
import { type Cursor, isRecorded } from '../state/cursor.ts';
import { isOverview } from '../state/overview.ts';
import { runningMsSince } from '../state/picture.ts';
import type { State } from '../state/state.ts';

/** Formats a latency. 0 means that there was no write in the last second. */
function latency(ms: number): string {
  if (ms === 0) return '-';
  return ms < 1000 ? `${milliseconds(ms)} ms` : milliseconds(ms);
}

function blockOf({ status, waitingSinceMs }: State): WriteBlock | null {
  if (status === null || !reportsRaft(status)) return null;
  return writeBlockOf(status, waitingSinceMs === null ? 0 : status.atMs - waitingSinceMs);
}

/** Shows the number of running nodes, and why they cannot write. */
function upPart(status: ClusterStatus, block: WriteBlock | null): Row {
  const up = status.nodes.filter(node => node.state === 'up').length;
  const total = status.nodes.filter(node => node.state !== 'removed').length;
  const running = span(`${up}/${total} up`, up < total ? 'warning' : 'plain');
  const because = (reason: string): Row => [running, span(`, ${reason}`, 'warning')];
  switch (block?.kind) {
    case undefined:
      return [running];
    case 'no-leader':
      // The header may still name a leader that has lost its majority.
      return status.leader === null ? [running] : because('leader unreachable');
    case 'no-quorum':
      return [inverse(` NO QUORUM: ${block.reachable} reachable, ${status.quorum} needed `, 'bad')];
    case 'entries-blocked':
      return because('commits blocked');
    case 'filtered':
      return because('messages filtered');
    case 'disks':
      return because('disks cannot store');
    case 'memory':
      return because('memory full');
    case 'stalled':
      return because(`no commit for ${duration(block.forMs)}`);
  }
}

/** Describes the result of the live check so far. */
function verdict({ state, theme }: View): Row {
  const { check } = state;
  if (check === null) return [];
  if (check.problem !== '') return [span(`check ended: ${check.problem}`, 'bad')];
  if (check.verdict === 'not-linearizable') return [inverse(' NOT LINEARIZABLE ', 'bad')];
  // The count is that of the present.
  if (hasCheckLine(state) || state.cursor !== null) return [];
  if (check.windows === 0) return [span('checking', 'dim')];
  const undecided = check.undecided === 0 ? '' : `, ${check.undecided} undecided`;
  return [span(`${theme.glyphs.ok} ${compact(check.checked)} ops linearizable${undecided}`, 'good')];
}

function inferredPart(view: View, status: ClusterStatus): Row {
  const leader = leaderPart(view, status, duration(runningMsSince(view.state, view.state.leaderSinceMs)));
  return [span(`term ${leadersTerm(status)} `), ...leader, span(' (inferred)', 'dim')];
}

/** Returns the parts for nodes that report no Raft state. */
const programParts = (view: View, status: ClusterStatus): readonly Row[] => [
  status.leaderSource === 'inferred' ? inferredPart(view, status) : [],
  [span(view.state.facts.store)],
  upPart(status, null),
  verdict(view),
  [span(`${compact(status.messagesPerSecond)} messages/s`)],
  [span(`dropped ${compact(status.droppedPerSecond)}/s`, status.droppedPerSecond > 0 ? 'warning' : 'plain')],
  [span(`seed ${status.seed}`, 'dim')],
];

function leaderPart({ theme }: View, status: ClusterStatus, since: string): Row {
  if (status.leader !== null) return [span(`${theme.glyphs.leader} n${status.leader}`, 'leader')];
  const winner = justElected(status);
  return winner === null
    ? [inverse(` NO LEADER ${since} `, 'bad')]
    : [span(`n${winner} just elected`, 'leader')];
}

/** Each rule is a part of its own, so that a narrow header names as many as fit. */
function ruleParts({ rules }: ClusterStatus): readonly Row[] {
  if (rules === undefined) return [];
  const { off, everOff } = rules;
  if (off.length === 0) return everOff.some(isSafetyRule) ? [[span('a rule was off', 'warning')]] : [];
  const label = off.length === 1 ? 'OFF' : `${off.length} OFF`;
  return off
    .toReversed()
    .map((name, at) => [inverse(at === 0 ? ` ${label}: ${name} ` : ` ${name} `, 'warning')]);
}

function raftParts(view: View, status: ClusterStatus): readonly Row[] {
  const { state } = view;
  const since = duration(runningMsSince(state, state.leaderSinceMs));
  const leader = leaderPart(view, status, since);
  const block = blockOf(state);
  const term = [span(`term ${leadersTerm(status)}`)];
  const live = (text: string, style?: Span['style']): Row =>
    !isRecorded(state) && state.tour === null ? [span(text, style)] : [];
  const perSecond = compact(status.writesPerSecond + status.readsPerSecond);
  const rate = state.isResting ? live('resting', 'dim') : live(`${perSecond} op/s`);
  const figures = [
    [span(`commit ${compact(status.commit)}`)],
    rate,
    live(`p99 ${latency(status.latencyMsP99)}`),
    [span(state.facts.store, 'dim')],
    live(`dropped ${compact(status.droppedPerSecond)}/s`),
    [span(`quorum ${status.quorum}`, 'dim')],
    status.leader === null ? [] : [span(`leader for ${since}`, 'dim')],
    live(`seed ${status.seed}`, 'dim'),
  ];
  const up = upPart(status, block);
  const readOnly = state.facts.isReadOnly ? [span('read only', 'accent')] : [];
  const usual = [...(block?.kind === 'no-quorum' ? [leader, up, term] : [term, leader, up]), readOnly];
  const rules = ruleParts(status);
  const isWrong = state.check?.verdict === 'not-linearizable';
  return [
    ...rules,
    ...(rules.length > 0 && isWrong ? [verdict(view), ...usual] : [...usual, verdict(view)]),
    block === null && !standsStill(status) ? [span('writable', 'good')] : [],
    status.nodes.some(node => node.timerLagMs !== undefined) ? [span('CPU starved', 'warning')] : [],
    ...(isOverview(state) ? [rate, [span(state.facts.store, 'dim')]] : figures),
  ];
}

/** Returns the parts of the header, the most important first. */
export const headerParts = (view: View, status: ClusterStatus): readonly Row[] =>
  (reportsRaft(status) ? raftParts(view, status) : programParts(view, status)).filter(
    part => part.length > 0,
  );

/** From this width, the header has room for the time of day at the cursor. */
const CLOCK_COLUMNS = 100;

/** Says where the cursor is and whether it plays: `PAST 5s ago, paused`, or in a trace `PAST 12.340 of 25.400 s, playing ×2`. */
function pastText(
  { status, present, columns }: State,
  { atMs, endMs, isLive, isPlaying, speed }: Cursor,
): string {
  const seconds = (ms: number): string => (ms / 1000).toFixed(3);
  const ago = `${duration((present?.status?.atMs ?? 0) - (status?.atMs ?? 0))} ago`;
  const live = columns < CLOCK_COLUMNS ? ago : `${clockTime(atMs)}, ${ago}`;
  const pace = speed === 1 ? '' : ` ×${speed < 1 ? `1/${1 / speed}` : speed}`;
  return ` PAST ${isLive === true ? live : `${seconds(atMs)} of ${seconds(endMs)} s`}, ${isPlaying ? 'playing' : 'paused'}${pace} `;
}

function runningMode({ state, theme }: View): Span {
  const { status } = state;
  if (status !== null && standsStill(status)) return inverse(' TIME STANDS STILL ', 'accent');
  const speed = status?.speed ?? 1;
  if (speed !== 1) return inverse(` SLOW: ${speed} of real time `, 'accent');
  return blockOf(state) === null ? span(`${theme.glyphs.live} LIVE `, 'good') : inverse(' NO WRITES ', 'bad');
}

/** Returns the text at the right end of the header. */
export function headerMode(view: View): Span {
  const { cursor, phase, mode } = view.state;
  if (cursor !== null) return inverse(pastText(view.state, cursor), 'accent');
  if (mode.kind === 'offer') return span('not connected ', 'dim');
  switch (phase.kind) {
    case 'starting':
      return span('starting ', 'warning');
    case 'silent':
      return inverse(` NO ANSWER for ${duration(1000 * phase.seconds)} `, 'bad');
    case 'stopping':
      return span('stopping ', 'warning');
    case 'failed':
      return inverse(' FAILED ', 'bad');
    case 'running':
      return runningMode(view);
  }
}
