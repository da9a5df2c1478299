/**
 * Explains the selected item: what it is, and the reason for its state.
 *
 * @module
 */

import { count } from '../../src/base/display/format.ts';
import { storedText } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { explainMessage } from '../../src/explain/texts/explain-message.ts';
import { explainNode } from '../../src/explain/texts/explain-node.ts';
import { type Explanation, paceLines } from '../../src/explain/texts/explanation.ts';
import { reachableVoters } from '../../src/explain/texts/quorum-effect.ts';
import { isRecorded, leaderOf, votingOf } from '../../src/explain/texts/voting.ts';
import type { EntryKnowledge } from '../state/entry-content.ts';
import { isSameClient, selectedClient } from '../state/lists/clients.ts';
import { markedKey } from '../state/lists/key-list.ts';
import { selectedMessage } from '../state/lists/message-list.ts';
import { entryCursor, selectedEvent } from '../state/lists/selection.ts';
import type { State, Subject } from '../state/state.ts';
import { explainClient } from './explain-client.ts';
import { entryHolders, explainEntry } from './explain-entry.ts';
import { explainEvent } from './explain-event.ts';
import { explainLink } from './explain-link.ts';

function explainQuorum(status: ClusterStatus): Explanation {
  const reachable = reachableVoters(status);
  const { quorum, voters } = votingOf(status);
  const leader = leaderOf(status);
  const lines = [
    leader === undefined
      ? 'There is no leader, so no write can commit.'
      : `n${leader.node} leads in term ${leader.raft?.term}.`,
  ];
  if (isRecorded(status)) return { title: 'Cluster', lines };
  lines.push(
    `A leader can reach ${reachable} of ${count(voters.length, 'voter')}, including itself. ${quorum} ${quorum === 1 ? 'is' : 'are'} needed.`,
    reachable >= quorum
      ? 'That is enough to elect a leader and commit writes.'
      : 'No leader can be elected and no write can commit until you heal links or revive nodes.',
    ...paceLines(status),
  );
  return { title: 'Cluster', lines };
}

function explainLogEntry(
  { at, knowledge: read }: Extract<Subject, { kind: 'entry' }>,
  { cursor }: State,
  status: ClusterStatus,
): Explanation | null {
  const node = status.nodes[at.node];
  if (node === undefined) return null;
  const knowledge: EntryKnowledge =
    cursor === null || cursor.isLive === true
      ? entryHolders(at, status).length > 0
        ? (read ?? { kind: 'asking' })
        : { kind: 'unknown', why: 'no running node has it' }
      : { kind: 'unknown', why: 'a recording does not contain the commands' };
  const title = `Entry ${at.index}, in the log of n${at.node}`;
  return explainEntry(at, status, knowledge) ?? { title, lines: [absenceText(node, at.index)] };
}

/** Explains why an entry is unknown. */
function absenceText({ node, raft }: NodeStatus, index: number): string {
  if (raft === null) return `n${node} has not reported.`;
  if (index > raft.lastIndex) return `n${node} does not have it: its log ends at entry ${raft.lastIndex}.`;
  if (index < raft.firstIndex)
    return `n${node} has deleted it from its log. The entry was committed, and its effect is in the snapshot at entry ${raft.snapshotIndex}.`;
  return `n${node} does not report it: it reports only the end of its log, or nothing about its log.`;
}

/** Returns the selection of the focused panel, or null if the panel is empty. */
export function selectedSubject(state: State): Subject | null {
  const { focus, link, node } = state;
  switch (focus) {
    case 'links':
      return { kind: 'link', link };
    case 'messages': {
      const message = selectedMessage(state);
      return message === null ? null : { kind: 'message', sequence: message.sequence };
    }
    case 'clients': {
      const client = selectedClient(state);
      return client === null ? null : { kind: 'client', client };
    }
    case 'load':
      return { kind: 'cluster' };
    case 'events': {
      const event = selectedEvent(state);
      return event === null ? null : { kind: 'event', id: event.id };
    }
    case 'log': {
      const at = entryCursor(state);
      return at === null ? { kind: 'node', node } : { kind: 'entry', at };
    }
    case 'store': {
      const key = markedKey(state)?.key;
      return key === undefined ? null : { kind: 'key', key };
    }
    case 'nodes':
    case 'roles':
    case 'session':
      return { kind: 'node', node };
  }
}

const READING = ['reading …'];

/** Returns null if the state does not have the subject. */
export function explain(subject: Subject, state: State): Explanation | null {
  const { status, messages, clients, events } = state;
  if (status === null) return null;
  switch (subject.kind) {
    case 'cluster':
      return explainQuorum(status);
    case 'node': {
      const node = status.nodes[subject.node];
      return node === undefined ? null : explainNode(node, status);
    }
    case 'link': {
      const link = status.links[subject.link.from * status.nodes.length + subject.link.to];
      return link === undefined ? null : explainLink(link, status);
    }
    case 'message': {
      const message = messages?.messages.find(({ sequence }) => sequence === subject.sequence);
      return message === undefined || messages === null ? null : explainMessage(message, messages, status);
    }
    case 'client': {
      const client = clients?.clients.find(one => isSameClient(one, subject.client));
      return client === undefined || clients === null ? null : explainClient(client, clients);
    }
    case 'event': {
      const line = events.lines.find(({ id }) => id === subject.id);
      if (line === undefined) return null;
      const { title, lines } = explainEvent(line, status);
      return { title, lines: subject.details === undefined ? lines : [...lines, '', ...subject.details] };
    }
    case 'entry':
      return explainLogEntry(subject, state, status);
    case 'key':
      return { title: `Key ${storedText(subject.key)}`, lines: subject.details ?? READING };
    case 'call':
      return { title: `Call ${subject.id}`, lines: subject.details ?? READING };
  }
}
