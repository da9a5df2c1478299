/**
 * Formats the steps of a script and the circumstances of its failure.
 *
 * @module
 */

import { tableLines } from '../../../base/display/table.ts';
import { bugText } from '../../../base/text/bug-text.ts';
import { plainCount } from '../../../base/text/count.ts';
import { excerpt } from '../../../base/text/found.ts';
import { activeFaultsOf, linesOf } from '../../../contract/faults/active-faults.ts';
import { isPassable } from '../../../contract/link-faults.ts';
import { brokenRulesText } from '../../../contract/raft-rules.ts';
import type { ClusterStatus, NodeStatus } from '../../../contract/status/status.ts';
import { replyHeading } from '../open-calls.ts';
import { roleOf } from '../status-text.ts';
import type { BlindCheck } from './blind-checks.ts';
import type { IdleFault } from './idle-faults.ts';
import type { LoggedFault, ScriptNote, ScriptOutcome } from './run-on-cluster.ts';
import type { ScriptStep } from './run-script.ts';
import type { ScriptReply } from './script-clients.ts';
import { skippedText } from './skipped-lines.ts';

/** A value may have megabytes. A longer line or answer is marked as cut. */
const MAX_CHARACTERS = 400;
const MAX_ANSWER_LINES = 60;
/** With these limits, a failure fits on one screen. */
const MAX_FAULTS = 12;
const MAX_EVENTS = 6;

const shown = (line: string): string => (line === '' ? '' : excerpt(line, MAX_CHARACTERS));
const seconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;
const placeText = (atMs: number, line: number): string =>
  `${seconds(atMs).padStart(10)}  line ${String(line).padStart(3)}`;
const withAnswer = (command: string, answer: string): string =>
  answer === '' ? shown(command) : `${shown(command)} — ${answer}`;

export const indented = (lines: readonly string[]): readonly string[] => lines.map(line => `  ${line}`);

function answerLines(text: string): readonly string[] {
  const lines = text.split('\n');
  const cut = lines.length - MAX_ANSWER_LINES;
  return [
    ...lines.slice(0, MAX_ANSWER_LINES).map(shown),
    ...(cut > 0 ? [`… (${plainCount(cut, 'more line')}; --json has all)`] : []),
  ];
}

export function stepText({ line, atMs, command, result }: ScriptStep): string {
  // The verdict follows with the answer of a step that failed.
  if (result.kind !== 'done') return `✗ ${placeText(atMs, line)}  ${shown(command)}`;
  return answeredText(`✓ ${placeText(atMs, line)}`, command, result.text);
}

export const replyText = (reply: ScriptReply): string =>
  answeredText(`← ${placeText(reply.atMs, reply.line)}`, replyHeading(reply), reply.text);

function answeredText(place: string, command: string, answer: string): string {
  const [first = '', ...rest] = answerLines(answer);
  return [`${place}  ${withAnswer(command, first)}`, ...indented(indented(rest))].join('\n');
}

export const failureLines = ({ line, command, result }: ScriptStep): readonly string[] => [
  `line ${line}: ${shown(command)}`,
  ...answerLines(result.text),
];

const MISSED: Readonly<Record<IdleFault['missed'], string>> = {
  node: 'never hit a node',
  message: 'never hit a message',
  client: 'never hit a client',
  write: 'never hit a write',
  failed: 'failed, and so never hit anything',
};

const BLIND: Readonly<Record<BlindCheck['because'], string>> = {
  'no-leader':
    'the cluster had no leader at this check, so no call has seen what survived: remove the faults, and add `expect no acknowledged write lost`',
  'workload-stopped':
    'the workload had stopped before the last fault, so no call has seen what survived: add `expect no acknowledged write lost`',
};

export function noteText(note: ScriptNote): string {
  switch (note.kind) {
    case 'bug':
      return bugText(note.bug);
    case 'hanging-node':
      return `the thread of node ${note.node} hangs, and no fault explains that`;
    case 'idle-fault':
      return `line ${note.line}: the fault \`${shown(note.command)}\` ${MISSED[note.missed]}`;
    case 'unchecked-history':
      return `line ${note.line}: no line checked the history of the workload from here on: add \`expect linearizable\``;
    case 'blind-check':
      return `line ${note.line}: ${BLIND[note.because]}`;
    case 'stale-reads':
      return `line ${note.line}: with \`stale\`, each client reads the copy of its own node, which may be old`;
    case 'late': {
      const others =
        note.laterLines === 0 ? '' : `; ${plainCount(note.laterLines, 'later line')} ran late too`;
      return `line ${note.line}: ran ${seconds(note.lateMs)} late, because \`at\` waits for the lines before it and for the machine${others}`;
    }
    case 'few-faults':
      return `line ${note.line}: \`random\` drew only ${note.drawn} of ${plainCount(note.planned, 'planned fault')}: the others found no target, or their time had passed`;
    case 'unchecked-reply':
      return `line ${note.line}: no line checked how this call ended: add \`expect ${replyHeading({ client: note.client || null })} …\` before the next command of its client`;
    case 'early-check':
      return `line ${note.line}: the message of the line before may still be on its way: add \`for 1s\``;
    case 'unchecked-calls':
      return `line ${note.line}: the check left out ${plainCount(note.calls, 'call')} of the script, for lack of a model: use \`expect reply\``;
    case 'tried-expectation':
      return `line ${note.line}: this expectation did not hold, and \`try\` let the script continue`;
    case 'no-reads':
      return `line ${note.line}: no read of the workload was answered, so the check could not find a stale value`;
    case 'few-calls':
      return `line ${note.line}: the check saw only ${plainCount(note.calls, 'acknowledged call')}: let the workload run longer`;
    case 'ignored-nodes':
    case 'ignored-config':
    case 'unreached':
      return skippedText(note);
    case 'ambiguous':
      return `line ${note.line}: ${note.remark}`;
  }
}

function faultLines(faults: readonly LoggedFault[]): readonly string[] {
  if (faults.length === 0) return ['faults so far: none'];
  const cut = faults.length > MAX_FAULTS ? ` (the last ${MAX_FAULTS} of ${faults.length})` : '';
  const lines = faults.slice(-MAX_FAULTS).map(({ atMs, line, command, answer, untilMs }) => {
    const said = untilMs === undefined ? shown(answer) : `random, until ${seconds(untilMs)}`;
    return `${placeText(atMs, line)}  ${withAnswer(command, said)}`;
  });
  return [`faults so far${cut}:`, ...lines];
}

/** Returns the newest events of the nodes. The commands of the script are left out. */
export const lastEventsOf = ({ status, statusAtMs }: ScriptOutcome) =>
  status.events
    .filter(({ detail }) => detail?.code !== 'command' && detail?.code !== 'random-fault')
    .slice(-MAX_EVENTS)
    .map(({ atMs, node, text }) => ({ atMs: statusAtMs - (status.atMs - atMs), node, text }));

function nodeRow(member: NodeStatus, status: ClusterStatus): readonly string[] {
  const { node, state, raft } = member;
  const live = state === 'up' ? raft : null;
  const cutOff = status.links.flatMap(({ from, to, faults }) =>
    from === node && to !== node && !isPassable(faults) ? [to] : [],
  );
  const cells = [
    node,
    state,
    roleOf(member, status),
    live?.leader,
    (raft ?? member.inferred)?.term,
    raft?.lastIndex,
    raft?.commit,
    raft?.applied,
  ];
  return [...cells.map(cell => String(cell ?? '-')), cutOff.join(',') || '-'];
}

function clusterLines(status: ClusterStatus): readonly string[] {
  const { nodes, leader, quorum } = status;
  const members = nodes.filter(({ state }) => state !== 'removed');
  const up = members.filter(({ state }) => state === 'up');
  const headings = ['node', 'state', 'role', 'leader', 'term', 'log', 'commit', 'applied', 'cannot reach'];
  const notInTable = [...activeFaultsOf(status).values()].filter(
    ({ name, value }) => name !== 'kill' && name !== 'pause' && !(name === 'edit' && value === '1'),
  );
  return [
    `nodes: ${leader === null ? 'no leader' : `leader ${leader}`}${status.leaderSource === 'inferred' ? ' (inferred)' : ''}, ${up.length} of ${members.length} up, ${quorum} needed for a majority`,
    ...indented(tableLines([headings, ...nodes.map(node => nodeRow(node, status))])),
    ...(notInTable.length === 0
      ? []
      : [`still active: ${shown(linesOf(notInTable, nodes.length).join('; '))}`]),
    ...(status.rules === undefined ? [] : [brokenRulesText(status.rules)]),
  ];
}

/** Returns the faults so far, the last events and the table of nodes. */
export function circumstanceLines(outcome: ScriptOutcome): readonly string[] {
  const events = lastEventsOf(outcome)
    .filter(({ atMs }) => atMs > 0)
    .map(
      ({ atMs, node, text }) =>
        `${seconds(atMs).padStart(10)}  ${node === null ? '' : `node ${node}: `}${shown(text)}`,
    );
  return [
    ...faultLines(outcome.faults),
    ...(events.length === 0 ? [] : ['last events:', ...events]),
    ...clusterLines(outcome.status),
  ];
}
