/**
 * Explains one log entry: its content, whether it is committed and why, which nodes have it, and which entries
 * contradict it.
 *
 * @module
 */

import { clockTime, count, grouped, nodeNames } from '../../src/base/display/format.ts';
import { storedText } from '../../src/base/display/text.ts';
import { RULES } from '../../src/cluster/common/reasons/reason-text.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { Explanation } from '../../src/explain/texts/explanation.ts';
import { votesByLog } from '../../src/explain/texts/voting.ts';
import { distanceOf, termAt } from '../../src/explain/view/log-terms.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';
import type { EntryKnowledge } from '../state/entry-content.ts';
import { type Standing, standingOf } from './entry-standing.ts';

/** Formats an argument. Long arguments arrive cut off, with an ellipsis at the end. */
const argumentText = (arg: string): string =>
  arg.endsWith('…') ? `${storedText(arg.slice(0, -1))}…` : storedText(arg);

function commandText(words: readonly string[]): string {
  const [name = '', ...args] = words;
  const quoted = args.map(arg => (/^[\w:.+@/-]+$/.test(arg) ? arg : `"${argumentText(arg)}"`));
  return [name.toUpperCase(), ...quoted].join(' ');
}

/** Formats a command. If it calls a script by its SHA-1, the beginning of the script is shown too. */
function commandLines(
  words: readonly string[],
  scripts: Readonly<Record<string, string>>,
): readonly string[] {
  const script = words[0] === 'evalsha' ? scripts[words[1] ?? ''] : undefined;
  const line = `  ${commandText(words)}`;
  return script === undefined ? [line] : [line, `    the script: ${storedText(script)}`];
}

const OPERATIONS: Readonly<Record<string, string>> = {
  'add-voter': 'becomes a voter',
  'add-learner': 'becomes a learner, which receives the log but does not vote',
  remove: 'is removed',
  update: 'is updated',
};

/**
 * Explains an empty entry. A leader begins its term with an empty entry. It also appends one for a roll call, and instead
 * of a membership change that is not allowed at the moment.
 */
function emptyText({ node, index, term }: Standing): string {
  const before = termAt(node, index - 1);
  if (before === null && index > 1)
    return 'It is empty. A leader begins its term with such an entry. When the entry is committed, all earlier entries are committed, too.';
  return before === term
    ? 'It is empty. A leader appends such an entry to see which nodes work before a removal or a handover. It also replaces a membership change that came too early.'
    : `It is empty. The leader of term ${term} began with this entry. When the entry is committed, all earlier entries are committed, too.`;
}

function contentLines(knowledge: EntryKnowledge, standing: Standing): readonly string[] {
  if (knowledge.kind === 'asking') return ['reading its commands …'];
  if (knowledge.kind === 'unknown') return [`Its commands cannot be read: ${knowledge.why}.`];
  if (knowledge.content.term !== standing.term)
    return [`Its commands cannot be read: n${knowledge.by} now has another entry at this index.`];
  const {
    type,
    bytes,
    origin,
    timeMs,
    commands,
    more = 0,
    isPart,
    operations,
    scripts = {},
  } = knowledge.content;
  if (type !== 'normal') {
    const changes = (operations ?? []).map(({ kind, node }) => `n${node} ${OPERATIONS[kind] ?? kind}`);
    return [
      changes.length === 0
        ? 'It completes a membership change.'
        : `It changes the membership: ${changes.join(', ')}.`,
    ];
  }
  if (bytes === 0) return [emptyText(standing)];
  if (commands === undefined) return [`It contains ${grouped(bytes)} bytes.`];
  if (isPart)
    return [
      'It contains part of a large batch of commands. The node executes them when it has the last part.',
    ];
  if (commands.length === 0)
    return ['It only advances the time of the store, so that keys expire on all nodes at the same moment.'];
  const head = `It contains ${count(commands.length + more, 'command')} from clients of n${origin ?? '?'}${timeMs ? `, received at ${clockTime(timeMs)}` : ''}:`;
  const rest = more > 0 ? [`  … and ${grouped(more)} more`] : [];
  return [head, ...commands.flatMap(words => commandLines(words, scripts)), ...rest];
}

/** Describes the part of the log, from this entry to the end, that contradicts the leader's log. */
function foreignPart({ node, leader, index }: Standing, status: ClusterStatus): readonly [string, string] {
  const last = node.raft?.lastIndex ?? index;
  const length = leader === undefined ? 0 : (distanceOf(node, status)?.wrong ?? 0);
  const first = length === 0 ? index : last - length + 1;
  return length <= 1
    ? [
        `Entry ${index} of n${node.node} was never on a majority in its own term, so it was never acknowledged`,
        'it',
      ]
    : [
        `Entries ${first} to ${last} of n${node.node} were never on a majority in their own term, so they were never acknowledged`,
        'them',
      ];
}

function leadersEntry({ leader, index }: Standing): string {
  if (leader === undefined) return '';
  const term = termAt(leader, index);
  return term === null
    ? ` The leader n${leader.node} has no entry at this index yet.`
    : ` The leader n${leader.node} has an entry of term ${term} at this index.`;
}

/** Only a cluster with a rule turned off gets into this state. */
const brokenText = (standing: Standing): string =>
  `It contradicts the leader's log.${leadersEntry(standing)} But n${standing.node.node} has committed an entry that the leader lacks, and no leader can replace a committed entry.`;

function replacedText(standing: Standing, status: ClusterStatus): string {
  const { node, leader } = standing;
  const [never, them] = foreignPart(standing, status);
  const who = leader === undefined ? 'The next leader' : `n${leader.node}`;
  return `It contradicts the committed log: another entry is committed at this index.${leadersEntry(standing)} ${never}. ${who} replaces ${them} when it reaches n${node.node}.`;
}

/** Explains an entry that contradicts the leader's log while nothing is committed at this index. */
function foreignText(standing: Standing, status: ClusterStatus): string {
  const { node, leader, quorum, voters } = standing;
  const [never, them] = foreignPart(standing, status);
  const mayWin =
    node.raft !== null && voters.includes(node.node) && votesByLog(status, node.raft) >= quorum
      ? ` But n${node.node} could still be elected: a majority has no log that is more up to date. Then its entries stay, and those of the leader are replaced.`
      : '';
  return `It contradicts the leader's log, and no entry is committed at this index yet.${leadersEntry(standing)} ${never}. As long as n${leader?.node} leads, it replaces ${them} when it reaches n${node.node}.${mayWin}`;
}

/** Describes whether a node without the entry could become the next leader. */
function rivalText({ rivals, voters, joint }: Standing, status: ClusterStatus): string {
  if (rivals.length > 0) {
    const its = rivals.length === 1 ? 'its own' : 'theirs';
    return `${nodeNames(rivals)} could still be elected, because a majority has no log that is more up to date than ${its}, and would replace the entry`;
  }
  const isKnown = !joint && voters.every(voter => status.nodes[voter]?.raft != null);
  return isKnown
    ? 'no node without the entry can be elected, because the nodes that have it would not vote for such a candidate'
    : 'the next elected leader decides whether the entry stays';
}

/** Explains an entry that is not on a majority of the voters. */
function minorityText({ quorum, voters, holders, leader, term, index }: Standing): string {
  const on = holders.filter(holder => voters.includes(holder));
  if (on.length === 0) return 'It is not committed: no voter has it, and only voters can become the leader.';
  const head = `It is not committed: it is in the ${on.length === 1 ? 'log' : 'logs'} of ${nodeNames(on)}, but ${quorum} voters are needed.`;
  if (leader === undefined)
    return `${head} There is no leader that could send it to others. If the next leader has the entry, the entry stays. Otherwise it is replaced.`;
  const isOlder = leader.raft !== null && term < leader.raft.term && termAt(leader, index) === term;
  return `${head} The leader n${leader.node} sends it to the others${isOlder ? ', and commits it with the first entry of its own term' : ''}.`;
}

function majorityText(standing: Standing, status: ClusterStatus): string {
  const { leader, term, index, quorum, voters, holders } = standing;
  const on = `on a majority (${nodeNames(holders.filter(holder => voters.includes(holder)))})`;
  const rivals = rivalText(standing, status);
  if (leader?.raft == null) {
    return `It is ${on}, but no node knows that it is committed, and there is no leader to commit it. With the current logs, ${rivals}.`;
  }
  if (term < leader.raft.term) {
    return `It is not committed, although it is ${on}. It belongs to the older term ${term}. ${RULES.ownTerm} This is figure 8 of the paper. When an entry of term ${leader.raft.term} is on a majority, this one is committed, too. Until then, ${rivals}.`;
  }
  const { progress } = leader.raft;
  const acknowledged = progress.filter(({ node, match }) => voters.includes(node) && match >= index).length;
  // A recording does not contain the acknowledgements that a leader has received.
  const report =
    progress.length === 0 ? '' : `; according to its last report, ${acknowledged} of ${quorum} have`;
  return `It is ${on}, and belongs to the term of the leader n${leader.node}. The leader commits it when a majority has acknowledged it${report}.`;
}

function committedLines({ node, index, holders }: Standing, status: ClusterStatus): readonly string[] {
  const lines = [
    `It is committed: an entry of a leader's own term, this one or a later one, is on the disks of a majority. That also commits all earlier entries. Every later leader has the entry, so it stays as long as a majority keeps its disks. It is on ${nodeNames(holders)}.`,
  ];
  const known = status.nodes
    .filter(({ state, raft }) => state !== 'removed' && (raft?.commit ?? 0) >= index)
    .map(other => other.node);
  if ((node.raft?.commit ?? 0) < index) {
    lines.push(
      `n${node.node} does not know that yet; ${nodeNames(known)} do${known.length === 1 ? 'es' : ''}.`,
    );
  } else if ((node.raft?.applied ?? 0) < index) {
    lines.push(`n${node.node} has not applied it to its store yet.`);
  }
  return lines;
}

function standingLines(standing: Standing, status: ClusterStatus): readonly string[] {
  const { fate, isForeign, voters, quorum, holders, node } = standing;
  const isKept =
    standing.index <= (node.raft?.commit ?? 0) || distanceOf(node, status)?.isRepairable === false;
  if (isForeign && isKept) return [brokenText(standing)];
  switch (fate) {
    case 'committed':
      return committedLines(standing, status);
    case 'replaced':
      return [replacedText(standing, status)];
    case 'unknown':
      return [
        'It is unknown whether this entry was committed: the other nodes report only the ends of their logs.',
      ];
    case 'open':
      if (isForeign) return [foreignText(standing, status)];
      return holders.filter(holder => voters.includes(holder)).length < quorum
        ? [minorityText(standing)]
        : [majorityText(standing, status)];
  }
}

/** Returns null if the node does not report such an entry. */
export function explainEntry(
  at: EntryAt,
  status: ClusterStatus,
  knowledge: EntryKnowledge,
): Explanation | null {
  const standing = standingOf(at, status);
  if (standing === null) return null;
  const { term, index, node } = standing;
  const title = `Entry ${index} of term ${term}, in the log of n${node.node}`;
  return { title, lines: [...contentLines(knowledge, standing), '', ...standingLines(standing, status)] };
}

/**
 * Returns the nodes that can be asked for the content, the selected node first. Entries with the same index and term
 * have the same content on every node.
 */
export function entryHolders({ node: at, index }: EntryAt, status: ClusterStatus): readonly number[] {
  const node = status.nodes[at];
  const term = node === undefined ? null : termAt(node, index);
  if (term === null) return [];
  const holders = status.nodes.filter(other => other.state === 'up' && termAt(other, index) === term);
  return holders.map(other => other.node).sort((a, b) => Number(b === at) - Number(a === at));
}
