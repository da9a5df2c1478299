/**
 * The lines of the events panel: reports of the cluster, and the commands of this terminal with their replies.
 *
 * @module
 */

import { count } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import { maskLogin } from '../../src/base/text/secrets.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import type { WriteFate } from '../../src/cluster/common/actions/write-fate.ts';
import { commandText, eventOf, eventText, lossText } from '../../src/cluster/common/events/event-text.ts';
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import { detailOf } from '../../src/cluster/old-data/old-texts.ts';
import type { EventDetail, LossDetail } from '../../src/contract/status/event-detail.ts';
import type { ClusterEvent, ClusterEventKind, ClusterStatus } from '../../src/contract/status/status.ts';
import type { EntryPosition } from '../../src/store/raft/types/decision.ts';
import { textFilter } from './text-filter.ts';

/** Maximum distance of a line that still counts new losses. The user no longer looks at lines further up. */
const NEAR_LINES = 10;
const NEAR_MS = 60_000;

/** The nodes of one side lose the same nodes, and nodes of different sides lose each other. */
const isSamePartition = (line: LossDetail, loss: LossDetail): boolean =>
  loss.cut === undefined ||
  `${line.cut}` === `${loss.cut}` ||
  (loss.cut.includes(line.from) && (line.cut ?? [line.to]).includes(loss.from));

/**
 * Combines messages that are lost for the same reason in one line with a counter, because a faulty link reports them continuously.
 * The line keeps the time, the node and the link of its first loss.
 *
 * Adds a loss to the last line with the same reason. @returns false if there is no such line nearby
 */
function countLoss(lines: EventLine[], { atMs }: ClusterEvent, loss: LossDetail): boolean {
  const hasSameCause = (other: LossDetail): boolean =>
    other.reason === loss.reason &&
    (loss.reason !== 'filter' || other.message === loss.message) &&
    isSamePartition(other, loss);
  const at = lines.findLastIndex(({ detail }) => detail?.code === 'message-lost' && hasSameCause(detail));
  const line = lines[at];
  if (line?.detail?.code !== 'message-lost') return false;
  if (lines.length - at > NEAR_LINES || atMs - line.atMs > NEAR_MS) return false;
  const laterLosses = (line.laterLosses ?? 0) + 1 + loss.others;
  const text = oneLine(lossText(line.detail, 1 + line.detail.others + laterLosses));
  lines[at] = { ...line, text, laterLosses };
  return true;
}

interface Campaign {
  readonly term: number;
  /** Nodes that are known to have voted for the candidate, the candidate first. */
  readonly supporters: readonly number[];
}

/**
 * Combines the votes for one candidate in one term in a single line of the events, which grows with each vote.
 *
 * Returns null if the event is not a vote.
 */
function campaignOf(node: number | null, detail: EventDetail | null): Campaign | null {
  return detail?.code === 'vote' && node !== null
    ? { term: detail.term, supporters: [node, detail.voter] }
    : null;
}

/** Returns null if the two belong to different candidates or terms. */
function joined(one: Campaign | undefined, other: Campaign): Campaign | null {
  if (one?.term !== other.term || one.supporters[0] !== other.supporters[0]) return null;
  return { term: one.term, supporters: [...new Set([...one.supporters, ...other.supporters])] };
}

/** Formats the votes: `6 of 10 votes in term 5: n4 n0 n3 n5 n7 n9`. */
function campaignText({ term, supporters }: Campaign, { nodes }: ClusterStatus): string {
  const [candidate = 0] = supporters;
  const voters =
    nodes[candidate]?.raft?.voters.length || nodes.filter(({ state }) => state !== 'removed').length;
  return `${supporters.length} of ${voters} votes in term ${term}: ${supporters.map(node => `n${node}`).join(' ')}`;
}

/** Adds the first start of a node to the line of the nodes that started before it. @returns false if the events have other lines */
function countStart(lines: EventLine[], { node }: ClusterEvent): boolean {
  const [line] = lines;
  if (lines.length !== 1 || line?.detail?.code !== 'started' || line.node === node) return false;
  const laterStarts = (line.laterStarts ?? 0) + 1;
  lines[0] = { ...line, laterStarts, text: `started, and ${count(laterStarts, 'other node')}` };
  return true;
}

/** Every node reports each membership change, and only the first report gets a line. @returns false if this report is the first */
function countMembers(lines: EventLine[], { node, text }: ClusterEvent): boolean {
  const at = lines.findLastIndex(line => line.detail?.code === 'voters' && line.text === text);
  const line = lines[at];
  if (line === undefined || line.node === node || line.laterReporters?.includes(node)) return false;
  lines[at] = { ...line, laterReporters: [...(line.laterReporters ?? []), node] };
  return true;
}

/** `fate`: a typed write without a reply was committed or replaced. */
export type EventLineKind = ClusterEventKind | 'you' | 'step' | 'fate';

/** `unknown`: the command has got no certain reply, so it may still take effect. */
export type CommandOutcome = 'done' | 'failed' | 'unknown';

export function outcomeOf(result: CommandResult): CommandOutcome {
  if (result.kind === 'invalid') return 'failed';
  if (result.kind === 'failed')
    return result.code === 'unknown' || result.isUnanswered ? 'unknown' : 'failed';
  // `try` succeeds also if its write has got no reply.
  return result.hasFailed && result.fate?.outcome.kind === 'unknown' ? 'unknown' : 'done';
}

/** Names for kinds whose internal name would be misleading. For example, the first start of a node is also reported as `restart`. */
const KIND_NAMES: Partial<Record<EventLineKind, string>> = { you: 'command', restart: 'start' };

export const kindName = (kind: EventLineKind): string => KIND_NAMES[kind] ?? kind;

interface Reply {
  readonly lines: readonly string[];
  readonly elapsedMs: number;
  /** Index of the log entry that the command wrote, or after which it read; null: none. */
  readonly index: number | null;
}

export interface EventLine {
  readonly id: number;
  readonly atMs: number;
  readonly kind: EventLineKind;
  readonly node: number | null;
  /** Text with all unsafe characters escaped, and without the password of a login. */
  readonly text: string;
  /** What an event of the cluster reports, if that is known. */
  readonly detail?: EventDetail;
  /** Result of a command of this terminal; null while it runs, and for reports. */
  readonly outcome: CommandOutcome | null;
  /** Reply to a command of this terminal, in one line. */
  readonly answer: string;
  /** The reply to a command of this terminal with all its lines. */
  readonly reply?: Reply;
  /** Set for a command of this terminal that may write keys. */
  readonly isWrite?: true;
  /** For a write of this terminal: what the nodes know about it. */
  readonly fate?: WriteFate;
  /** What the line has said before its newest reply or fate arrived. */
  readonly earlier?: { readonly line: EventLine; readonly untilMs: number };
  /** For the line of a fate: the time at which the write was sent. */
  readonly sentAtMs?: number;
  /** For a lost message: the number of later losses for the same reason, on any link. */
  readonly laterLosses?: number;
  /** For the first start of a cluster: the number of nodes that started after this one. */
  readonly laterStarts?: number;
  /** For a membership change: the other nodes that have reported it. */
  readonly laterReporters?: readonly (number | null)[];
  /** For votes: the candidate, the term and the voters. */
  readonly campaign?: Campaign;
  /** For a command of this terminal: the line as the cluster reports it, until this report has arrived. */
  readonly echo?: string;
}

export interface EventLines {
  readonly lines: readonly EventLine[];
  readonly nextId: number;
  /** Sequence number of the newest cluster event that was added. */
  readonly seen: number;
  /** Start time of the server whose events `seen` counts; absent before the first event. */
  readonly startedAtMs?: number;
  /** The newest step of a followed command or election that has a line. */
  readonly lastStep?: { readonly record: number; readonly number: number };
}

/** Maximum number of lines. Older lines are dropped. */
export const MAX_EVENT_LINES = 1000;

/** Maximum number of lines that are kept of one reply. Further lines are dropped. */
const MAX_REPLY_LINES = 2000;
/** More of a line than this never fits into the events or below the panels. */
const MAX_KEPT_LENGTH = 4000;

/** Returns the beginning of a line of a reply. Only the window of the reply has all of it. */
export const keptText = (text: string): string =>
  text.length > MAX_KEPT_LENGTH ? `${text.slice(0, MAX_KEPT_LENGTH)}…` : text;

export const NO_EVENTS: EventLines = { lines: [], nextId: 1, seen: 0 };

function keep(lines: readonly EventLine[]): readonly EventLine[] {
  return lines.length > MAX_EVENT_LINES ? lines.slice(-MAX_EVENT_LINES) : lines;
}

function oneLine(text: string): string {
  const [first = '', ...more] = text.split('\n');
  return printable(keptText(first)) + (more.length > 0 ? ` (+${count(more.length, 'line')})` : '');
}

const SOURCE_NAMES: Readonly<Record<string, string>> = {
  script: 'a script or test',
  gateway: 'a client',
  api: 'a program',
};

/** Says who has run a command. Losses are worded here, so that old traces read the same. */
function textOf(text: string, detail: EventDetail | null): string {
  if (detail?.code === 'message-lost') return lossText(detail, 1 + detail.others);
  // A replay has worded its commands itself.
  if (detail?.code !== 'command' || text !== eventText(detail)) return text;
  return `${SOURCE_NAMES[detail.source] ?? detail.source}: ${commandText({ ...detail, isTry: false })}`;
}

const MAX_NAMED_WRITES = 3;

/** Names the writes of this terminal in deleted entries, as in ` (set x lost)`. Events show no commands of other clients. */
export function deletedWritesText(
  lines: readonly EventLine[],
  first: EntryPosition,
  last: EntryPosition,
): string {
  const isDeleted = ({ index, term }: EntryPosition): boolean =>
    index >= first.index && index <= last.index && term >= first.term && term <= last.term;
  const writes = lines.filter(
    ({ kind, fate }) =>
      kind === 'you' &&
      // A snapshot also replaces entries whose writes it has.
      !(fate?.outcome.kind === 'committed' && isDeleted(fate.outcome.entry)) &&
      fate?.copies.some(({ entry }) => isDeleted(entry)),
  );
  const named = writes.slice(0, MAX_NAMED_WRITES).map(({ text }) => text.replace(/^(?:via \S+|n\d+>) /, ''));
  return writes.length === 0 ? '' : ` (${named.join(', ')}${writes.length > named.length ? ', …' : ''})`;
}

function lineOf(event: Omit<ClusterEvent, 'sequence'>, id: number): EventLine {
  const detail = detailOf(event);
  return {
    id,
    atMs: (detail !== null && 'startedAtMs' in detail ? detail.startedAtMs : undefined) ?? event.atMs,
    kind: event.kind,
    node: event.node,
    text: oneLine(textOf(event.text, detail)),
    ...(detail === null ? {} : { detail }),
    outcome: null,
    answer: '',
  };
}

/**
 * Whether the event only repeats a command of this terminal, which already has a line with its reply. A remote cluster does not know
 * which client is this terminal, so its report is matched with a command that was sent.
 */
function takeEcho(lines: EventLine[], detail: EventDetail | null): boolean {
  if (detail?.code !== 'command') return false;
  if (detail.source === 'tui') return true;
  // Only the cluster knows whether `$name` is a variable, or text that it prints in quotes.
  const bare = (text: string): string => text.replace(/"(\$\w+)"/g, '$1');
  const isEcho = ({ echo }: EventLine): boolean => echo !== undefined && bare(echo) === bare(detail.line);
  const at = detail.source === 'gateway' ? lines.findIndex(isEcho) : -1;
  const line = lines[at];
  if (line === undefined) return false;
  const { echo: _echo, ...heard } = line;
  lines[at] = heard;
  return true;
}

/** A report that seems to be later than this comes from another clock, and keeps its place at the end. */
const MAX_LATE_MS = 30_000;

/** Inserts a report before the commands that were sent after it happened, because a status arrives later than its events. */
function insertByTime(lines: EventLine[], line: EventLine): void {
  // A command also precedes the effects that have the same millisecond.
  const isCause = line.detail !== undefined && 'startedAtMs' in line.detail;
  const isEarlier = ({ atMs, node }: EventLine): boolean =>
    atMs === line.atMs ? !isCause || node === null : atMs < line.atMs || atMs > line.atMs + MAX_LATE_MS;
  lines.splice(lines.findLastIndex(isEarlier) + 1, 0, line);
}

/** Begins to count the events anew if the server has restarted, and adds a line that says so. */
function afterRestart(events: EventLines, { startedAtMs }: ClusterStatus): EventLines {
  if (events.startedAtMs === undefined || events.startedAtMs === startedAtMs) return events;
  const lines = [...events.lines];
  insertByTime(lines, {
    id: events.nextId,
    atMs: startedAtMs,
    kind: 'alarm',
    node: null,
    text: 'the server has restarted',
    outcome: null,
    answer: '',
  });
  return { lines, nextId: events.nextId + 1, seen: 0, startedAtMs };
}

/**
 * Adds the events that are newer than those already added. If events were missed, a line says how many.
 *
 * @param isTour leaves out the commands of the sender `api`, with which a scene prepares its cluster
 */
export function addClusterEvents(before: EventLines, status: ClusterStatus, isTour = false): EventLines {
  const events = afterRestart(before, status);
  const fresh = status.events.filter(event => event.sequence > events.seen);
  const [oldest] = fresh;
  const newest = fresh.at(-1);
  if (oldest === undefined || newest === undefined) return events;
  let { nextId } = events;
  const lines = [...events.lines];
  const missed = events.seen > 0 ? oldest.sequence - events.seen - 1 : 0;
  if (missed > 0) {
    const report = eventOf(null, { code: 'events-missed', count: missed });
    insertByTime(lines, lineOf({ atMs: oldest.atMs, ...report }, nextId++));
  }
  for (const event of fresh) {
    const detail = detailOf(event);
    if (isTour && detail?.code === 'command' && detail.source === 'api') continue;
    if (takeEcho(lines, detail) || (detail?.code === 'message-lost' && countLoss(lines, event, detail)))
      continue;
    if (detail?.code === 'started' && countStart(lines, event)) continue;
    if (detail?.code === 'voters' && countMembers(lines, event)) continue;
    const vote = campaignOf(event.node, detail);
    const writes =
      detail?.code === 'entries-deleted' ? deletedWritesText(lines, detail.first, detail.last) : '';
    if (vote === null) insertByTime(lines, lineOf({ ...event, text: event.text + writes }, nextId++));
    else if (!countVote(lines, vote, status)) {
      insertByTime(lines, { ...lineOf(event, nextId++), text: campaignText(vote, status), campaign: vote });
    }
  }
  return { ...events, lines: keep(lines), nextId, seen: newest.sequence, startedAtMs: status.startedAtMs };
}

/** Adds a vote to the line of its candidate. @returns false if the candidate has no line for this term yet */
function countVote(lines: EventLine[], vote: Campaign, status: ClusterStatus): boolean {
  const at = lines.findLastIndex(({ campaign }) => joined(campaign, vote) !== null);
  const line = lines[at];
  const campaign = joined(line?.campaign, vote);
  if (line === undefined || campaign === null) return false;
  lines[at] = { ...line, text: campaignText(campaign, status), campaign };
  return true;
}

/** Maximum length of a shown command. Commands may contain long values. */
const MAX_LINE_SHOWN = 300;

/** Returns the beginning of a command with all unsafe characters escaped. */
export function shownLine(line: string): string {
  return printable(maskLogin(line).slice(0, MAX_LINE_SHOWN)) + (line.length > MAX_LINE_SHOWN ? '…' : '');
}

/** Adds the line of a command that was just sent. Its id is the `nextId` of the given events. */
export function addCommand(
  events: EventLines,
  line: string,
  atMs: number,
  marks: Pick<EventLine, 'echo' | 'isWrite'> = {},
): EventLines {
  const added: EventLine = {
    id: events.nextId,
    atMs,
    kind: 'you',
    node: null,
    text: shownLine(line),
    ...marks,
    outcome: null,
    answer: '',
  };
  return { ...events, lines: keep([...events.lines, added]), nextId: events.nextId + 1 };
}

export function answerCommand(
  events: EventLines,
  id: number,
  outcome: CommandOutcome,
  answer: string,
  reply?: Reply,
): EventLines {
  const kept =
    reply === undefined
      ? {}
      : { reply: { ...reply, lines: reply.lines.slice(0, MAX_REPLY_LINES).map(keptText) } };
  const lines = events.lines.map(line =>
    line.id === id ? { ...line, outcome, answer: oneLine(answer), ...kept } : line,
  );
  return { ...events, lines };
}

/** Sets the fate of a line's write, or removes it. */
export function withFate(events: EventLines, id: number, fate: WriteFate | undefined): EventLines {
  const lines = events.lines.map(line => {
    if (line.id !== id) return line;
    const { fate: _before, ...rest } = line;
    return fate === undefined ? rest : { ...rest, fate };
  });
  return { ...events, lines };
}

/** Repeats the line of a write at the end, because the events of an election have usually pushed it out of view. */
export function addFateLine(
  events: EventLines,
  { echo: _echo, isWrite: _isWrite, ...write }: EventLine,
  atMs: number,
): EventLines {
  const added: EventLine = { ...write, id: events.nextId, atMs, sentAtMs: write.atMs, kind: 'fate' };
  return { ...events, lines: keep([...events.lines, added]), nextId: events.nextId + 1 };
}

/** Returns the outcome of a command in one word. For a write without a reply, that is its fate. */
export const outcomeWord = ({ outcome, fate }: EventLine): string =>
  outcome === 'unknown' && fate !== undefined ? fate.outcome.kind : (outcome ?? '');

export const removeLine = (events: EventLines, id: number): EventLines => ({
  ...events,
  lines: events.lines.filter(line => line.id !== id),
});

/** Adds a line for each step of a followed command or election that has none yet. */
export function addSteps(events: EventLines, { id, step, earlierSteps }: Followed, atMs: number): EventLines {
  const shownSteps = events.lastStep?.record === id ? events.lastStep.number : 0;
  if (step.number <= shownSteps) return events;
  const added = [...earlierSteps, step.text].slice(shownSteps).map(
    (text, at): EventLine => ({
      id: events.nextId + at,
      atMs: Math.max(atMs, events.lines.at(-1)?.atMs ?? 0),
      kind: 'step',
      node: null,
      text: oneLine(text),
      outcome: null,
      answer: '',
    }),
  );
  return {
    ...events,
    lines: keep([...events.lines, ...added]),
    nextId: events.nextId + added.length,
    lastStep: { record: id, number: step.number },
  };
}

export const EVENT_FILTERS = ['all', 'elections', 'faults', 'commands', 'trouble'] as const;
type EventFilter = (typeof EVENT_FILTERS)[number];

const FILTER_KINDS: Readonly<Record<Exclude<EventFilter, 'all'>, readonly EventLineKind[]>> = {
  elections: ['election', 'leader', 'step-down', 'vote', 'membership'],
  faults: ['crash', 'restart', 'fault', 'snapshot', 'repair'],
  commands: ['you', 'step', 'fate', 'command', 'kv'],
  trouble: ['crash', 'alarm', 'step-down'],
};

export interface EventQuery {
  readonly filter: EventFilter;
  /** Filter text in the syntax of `/`. */
  readonly text: string;
  /** Node whose lines are shown; null: all nodes. */
  readonly node: number | null;
}

function lineText(line: EventLine): string {
  return `${line.node === null ? '' : `n${line.node} `}${kindName(line.kind)} ${line.text} ${line.answer} ${line.fate?.outcome.kind ?? ''}`;
}

export function selectLines(lines: readonly EventLine[], query: EventQuery): readonly EventLine[] {
  if (query.filter === 'all' && query.text === '' && query.node === null) return lines;
  const keeps = textFilter(query.text);
  return lines.filter(line => {
    if (query.filter !== 'all') {
      const isWanted = FILTER_KINDS[query.filter].includes(line.kind);
      const isTrouble = line.outcome === 'failed' || line.outcome === 'unknown';
      if (!isWanted && !(query.filter === 'trouble' && isTrouble)) return false;
    }
    return (query.node === null || line.node === query.node) && keeps(lineText(line));
  });
}
