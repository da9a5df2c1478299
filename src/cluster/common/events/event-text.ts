/**
 * The kind and the text of each event and notice. No code reads these texts, so they can be reworded freely.
 *
 * @module
 */

import { count, grouped } from '../../../base/text/count.ts';
import { shorten } from '../../../base/text/shorten.ts';
import type {
  ClusterEventKind,
  CommandDetail,
  DetailOf,
  EventCode,
  EventDetail,
  LoggedEvent,
  LossDetail,
  Notice,
} from '../../../contract/status/event-detail.ts';
import { healthText } from '../../../contract/status/node-health.ts';
import { deletionText, sizeText, stepDownText } from '../reasons/reason-text.ts';

type Row<Detail> = readonly [
  kind: ClusterEventKind | ((detail: Detail) => ClusterEventKind),
  text: (detail: Detail) => string,
];

/** Longer commands are shortened in the event log. */
export const MAX_COMMAND_CHARACTERS = 200;

const shortened = (text: string): string => shorten(text, MAX_COMMAND_CHARACTERS, MAX_COMMAND_CHARACTERS - 1);

/** Returns the line of a command and why it failed, without its source. */
export const commandText = ({ isTry, line, failure }: CommandDetail): string =>
  shortened(`${isTry ? 'try ' : ''}${line}${failure === null ? '' : ` — ${failure}`}`);

/** Says what the names of a line have stood for: `isolate $old ($old = 2)`. */
export function withNumbers(line: string, numbers: Readonly<Record<string, number>> = {}): string {
  const named = Object.entries(numbers).map(([name, value]) => `$${name} = ${value}`);
  return named.length === 0 ? line : `${line} (${named.join(', ')})`;
}

/** Like `commandText`, for a page that may hide the `let` of a name. */
export const explainedCommandText = (detail: CommandDetail): string =>
  commandText({ ...detail, line: withNumbers(detail.line, detail.numbers) });

const majorityOf = (voters: number): string => `${Math.floor(voters / 2) + 1} of ${voters}`;

const majorityChange = (before: number | undefined, voters: number): string =>
  before === undefined ? '' : `: the majority ${majorityOf(before)} becomes ${majorityOf(voters)}`;

const listed = (label: string, nodes: readonly number[]): string =>
  nodes.length === 0 ? '' : `, ${label} ${nodes.join(' ')}`;

const message = (detail: { readonly message: string }): string => detail.message;

function lossCause({ message: kind, to, reason, cut = [to] }: LossDetail): string {
  switch (reason) {
    case 'filter':
      return `loses its ${kind} to n${to} in a filter`;
    case 'overflow':
      return `loses messages to n${to}, because their link is full`;
    case 'mailbox-full':
      return `loses messages to n${to}, which does not keep up`;
    default:
      return `loses messages to ${cut.map(node => `n${node}`).join(' ')}`;
  }
}

/** @param losses number of messages that all links have lost, including this one */
export const lossText = (detail: LossDetail, losses: number): string =>
  losses === 1 ? lossCause(detail) : `${lossCause(detail)}; ${grouped(losses)} lost in the cluster`;

const REPAIR_ADVICE = '. Stop the cluster: raftkv repair checks whether an entry of the log is the cause';

const ROWS: { readonly [Code in EventCode]: Row<DetailOf<Code>> } = {
  campaign: [
    'election',
    ({ term, isTransfer }) => `campaigns in term ${term}${isTransfer ? ', as the leader asked' : ''}`,
  ],
  vote: ['vote', ({ voter, term }) => `gets the vote of n${voter} in term ${term}`],
  leader: ['leader', ({ term }) => `leads in term ${term}`],
  'step-down': [
    'step-down',
    ({ term, reason }) =>
      `no longer leads (term ${term})${reason === undefined ? '' : `: ${stepDownText(reason)}`}`,
  ],
  voters: [
    'membership',
    ({ voters, outgoing, learners, formerCount }) =>
      `voters ${voters.join(' ')}${listed('before', outgoing)}${listed('learners', learners)}${majorityChange(formerCount, voters.length)}`,
  ],
  'two-leaders': ['alarm', ({ term, other }) => `is a second leader in term ${term}, beside n${other}`],
  'two-votes': [
    'alarm',
    ({ term, candidates: [one, other] }) => `has voted twice in term ${term}, for n${one} and n${other}`,
  ],
  'vote-forgotten': [
    'alarm',
    ({ term, candidate }) => `has restarted without its vote for n${candidate} in term ${term}`,
  ],
  'leader-lacks-commit': [
    'alarm',
    ({ term, index, other }) => `leads in term ${term} without entry ${index}, which n${other} has committed`,
  ],
  'old-entry-committed': [
    'alarm',
    ({ term, index }) =>
      `has committed entry ${index} of an earlier term, without an entry of its own term ${term}`,
  ],
  'commits-differ': [
    'alarm',
    ({ index, term, other, otherTerm }) =>
      `has committed entry ${index} of term ${term}, and n${other} another entry ${index}, of term ${otherTerm}`,
  ],
  'data-damaged': [
    'alarm',
    ({ index }) =>
      `its data in memory does not match its hash at entry ${index}: restart the node, and check the machine's memory`,
  ],
  'state-differs': [
    'alarm',
    ({ index, nodes }) => `the applied state near index ${index} differs on node ${nodes.join(', ')}`,
  ],

  'snapshot-made': ['snapshot', ({ index }) => `made a snapshot at index ${index}`],
  'snapshot-sent': ['snapshot', ({ index, to }) => `sends a snapshot at index ${index} to n${to}`],
  'snapshot-withheld': [
    'alarm',
    ({ to }) =>
      `sends no snapshot to n${to}, because the nodes have different data and no majority shows which is right: stop the node that you distrust, and rebuild it`,
  ],
  'snapshot-installed': [
    'snapshot',
    ({ index, bytes }) => `has installed a snapshot of ${sizeText(bytes)} at index ${index}`,
  ],
  'entries-deleted': ['repair', deletion => `deletes ${deletionText(deletion)}`],
  'caught-up': ['repair', ({ entries }) => `has caught up by ${count(entries, 'entry', 'entries')}`],
  'snapshot-not-made': ['fault', ({ error }) => `could not make a snapshot: ${error}`],
  'snapshot-not-installed': ['fault', ({ error }) => `could not take a snapshot: ${error}`],
  'snapshot-damaged': ['alarm', ({ error }) => error],
  'disk-full': ['fault', ({ cause }) => `${cause ?? 'disk full'}: read-only`],
  'disk-free': ['fault', () => 'the disk has space again'],
  'disk-slow': [
    'fault',
    ({ lagMs }) => `its disk trails the majority by ${lagMs} ms: it hands leadership over`,
  ],
  'disk-transfer': ['fault', ({ to }) => `its disk takes no writes: leadership goes to node ${to}`],

  started: ['restart', () => 'started'],
  killed: ['fault', () => 'killed'],
  paused: ['fault', () => 'paused'],
  resumed: ['fault', () => 'resumed'],
  stopped: ['membership', () => 'stopped'],
  removed: ['membership', () => 'removed'],
  left: ['membership', () => 'is no member any more'],
  crashed: ['crash', ({ error }) => (error === null ? 'crashed' : `crashed: ${error}`)],
  faulty: [
    'alarm',
    ({ error, mayBeEntry }) => `left down as faulty: ${error}${mayBeEntry ? REPAIR_ADVICE : ''}`,
  ],
  rebuilding: [
    'alarm',
    ({ node, keepsFiles }) =>
      `node ${node} is being rebuilt from its peers, and has no vote yet${keepsFiles ? `. Its old files stay in the data directory as node-${node}.damaged-…` : ''}`,
  ],
  rebuilt: ['membership', () => 'has caught up, and votes again'],
  health: ['alarm', healthText],
  'clients-dismissed': [
    'fault',
    ({ count }) => `no longer leads and takes no writes, so it closes its client connections (${count})`,
  ],
  'pops-stored': [
    'alarm',
    ({ count }) =>
      `no majority answered before the stop, so it has stored its unresolved pops (${count}). Their elements return when this node runs with a majority again`,
  ],
  bug: ['alarm', message],
  'pops-rejected': ['alarm', message],
  recovery: ['restart', detail => `recovery: ${detail.message}`],
  starved: [
    'fault',
    ({ lagMs }) =>
      `starved of CPU, timers are up to ${lagMs} ms late: free the machine, or raise the heartbeat and election timeouts`,
  ],
  'leader-starved': [
    'fault',
    ({ waitMs }) =>
      `its host is starved of CPU, timers are typically ${waitMs} ms late: it hands leadership over`,
  ],
  'trace-lost': ['fault', detail => `runs without a trace: ${detail.message}`],
  'cores-sleep': ['fault', detail => `idle cores sleep: ${detail.message}`],
  'data-limit': ['alarm', message],
  'gateway-closed': ['alarm', ({ error }) => `its gateway cannot open: ${error}`],
  'gateway-problem': ['alarm', message],
  'node-output': ['alarm', message],
  'protocol-violation': ['alarm', message],
  'rule-broken': ['alarm', message],

  command: [({ kind }) => kind, detail => shortened(`${detail.source}: ${commandText(detail)}`)],
  'random-fault': ['fault', detail => `random: ${detail.message}`],
  'client-fault': ['fault', message],
  'message-lost': ['fault', detail => lossText(detail, 1 + detail.others)],
  'record-full': ['alarm', () => 'the record of calls is full: later ones are left out'],
  'events-missed': [
    'alarm',
    ({ count }) => (count === 1 ? '1 event is missing here' : `${count} events were too many to show`),
  ],

  'host-linked': ['membership', ({ host, self }) => `host ${host} is linked to ${self}`],
  'host-unreached': ['alarm', ({ host, self }) => `host ${host} is not reached from ${self}`],
  'hosts-changed': ['membership', ({ hosts, self }) => `${self} knows the hosts ${hosts.join(', ')}`],
  'host-removed': ['membership', message],
  'no-direct-link': [
    'fault',
    detail =>
      `${detail.message}, so messages take the slower link between the hosts: see direct_port in the config`,
  ],
  'host-problem': ['alarm', message],
  'members-not-replaced': ['alarm', ({ error }) => `lost members not replaced yet: ${error}`],
  'control-port': ['fault', message],
  'etcd-started': [
    'membership',
    ({ version, members, directory }) => `etcd ${version}, ${members} members in ${directory}`,
  ],
  'directory-empty': ['alarm', ({ directory }) => `${directory} is empty: starting a new cluster`],
  'name-unreachable': ['alarm', message],
  'file-permissions': ['alarm', message],
  'users-file': ['alarm', message],
  'target-problem': ['alarm', message],

  caption: ['command', ({ caption }) => `# ${caption}`],
  expectation: [
    ({ isMet }) => (isMet ? 'command' : 'alarm'),
    ({ isMet, line, seen }) => `${isMet ? '✓' : '✗'} ${line}: ${seen}`,
  ],
  'message-dropped': ['fault', ({ message: kind, to }) => `loses its ${kind} to n${to}`],
  'unrequested-reply': ['kv', message],

  'log-loaded': ['restart', ({ term, index }) => `started in term ${term}, log up to ${index}`],
  'log-truncated': ['fault', ({ index }) => `deletes entries from ${index} on: they are not the leader’s`],
  'log-compacted': ['snapshot', ({ index }) => `saves its data up to entry ${index} in a snapshot`],
  'log-replaced': ['snapshot', ({ index }) => `takes over a snapshot at ${index}`],
  'tour-caption': ['command', message],
  verdict: ['alarm', message],
};

export function eventOf(node: number | null, detail: EventDetail): Required<LoggedEvent> {
  const [kind, text] = ROWS[detail.code] as Row<EventDetail>;
  return { kind: typeof kind === 'string' ? kind : kind(detail), node, text: text(detail), detail };
}

export const eventText = (detail: EventDetail): string => eventOf(null, detail).text;

export const noticeOf = (node: number | null, detail: EventDetail): Notice => ({
  code: detail.code,
  node,
  text: `${node === null ? '' : `node ${node}: `}${eventText(detail)}`,
});
