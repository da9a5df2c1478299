/**
 * The lines below the panels: the calls of clients from their start to their reply, and the reply to the last command.
 *
 * @module
 */
import { textWidth } from '../../src/base/display/clusters.ts';
import { fit, printable, wrap } from '../../src/base/display/text.ts';
import { replyHeading } from '../../src/cluster/chaos/open-calls.ts';
import { type ClientLine, clientLines } from '../../src/explain/texts/client-lines.ts';
import { isLookingBack } from '../state/cursor.ts';
import { type Job, shownJobs } from '../state/jobs.ts';
import type { State, Toast } from '../state/state.ts';
import { captionLines } from './caption-lines.ts';
import { FRAME_HEIGHT } from './frame-size.ts';

export interface ReplyLine extends Omit<Toast, 'kind'> {
  readonly kind: Toast['kind'] | 'waiting';
  /** Absent if the command is no call of a client. */
  readonly call?: Pick<ClientLine, 'id' | 'client' | 'target'>;
  /** The text that has no room in the first row. */
  readonly more?: readonly string[];
}

const KINDS = { waiting: 'waiting', done: 'good', refused: 'bad', unknown: 'unknown' } as const;
/** Cells for a mark or an arrow with its gaps, and for the arrow and the gaps of a client. ASCII needs the most. */
const MARK_WIDTH = 4;
const CLIENT_WIDTH = 6;
export const MORE_INDENT = 3;
/** A long command keeps at least this many cells. */
const MIN_COMMAND_WIDTH = 24;
/** The screen shows one call for this number of its rows, and the tour more. */
const ROWS_PER_CALL = 13;
const TOUR_ROWS_PER_CALL = 8;
const MAX_CALLS = 4;
/** On a lower screen, the caption needs the rows of the calls. */
const MIN_TOUR_ROWS = 20;
/** Rows for the header, the keys, the prompt, and a picture in which each node has its whole label. */
const TOUR_PICTURE_ROWS = 14;
/** Share of the screen's rows that one reply may fill. */
const MAX_REPLY_SHARE = 0.25;

function callLines({ status, tour, toast, rows }: State): readonly ReplyLine[] {
  if (status?.calls === undefined || (tour !== null && rows < MIN_TOUR_ROWS)) return [];
  const max = Math.min(MAX_CALLS, Math.floor(rows / (tour === null ? ROWS_PER_CALL : TOUR_ROWS_PER_CALL)));
  const calls = status.calls.filter(({ id }) => id > (tour?.afterCall ?? -1));
  // An open call and the newest reply never hide each other.
  const min = calls.some(({ reply }) => reply === null) ? 2 : 1;
  return clientLines({ ...status, calls }, Math.max(min, max)).map(call => ({
    call,
    kind: KINDS[call.state],
    line: printable(call.command),
    // The cause needs a second row, which a caption or a newer reply uses better.
    text: (tour ?? toast) !== null && call.state === 'unknown' ? 'outcome unknown' : printable(call.text),
  }));
}

/** Shortens the command to make room for its reply, and wraps the reply into at most `maxRows` rows. */
function fitted(reply: ReplyLine, columns: number, maxRows: number): ReplyLine {
  const { call, shortText } = reply;
  const room =
    columns -
    (reply.line === '' ? MARK_WIDTH : 2 * MARK_WIDTH) -
    (call === undefined ? 0 : textWidth(call.client + call.target) + CLIENT_WIDTH);
  const whole = reply.text.slice(0, columns * (maxRows + 1));
  if (textWidth(reply.line + whole) <= room) return reply;
  if (shortText !== undefined)
    return fitted({ kind: reply.kind, line: '', text: shortText }, columns, maxRows);
  const line = fit(reply.line, Math.max(MIN_COMMAND_WIDTH, room - textWidth(whole))).trimEnd();
  if (maxRows === 1) return { ...reply, line, text: whole };
  const [text = ''] = wrap(whole, Math.max(1, room - textWidth(line)));
  const rest = wrap(whole.slice(text.length).trim(), columns - MORE_INDENT);
  // The last row gets all remaining text, so that it ends with an ellipsis.
  const more = [...rest.slice(0, maxRows - 2), rest.slice(maxRows - 2).join(' ')].filter(Boolean);
  return { ...reply, line, text, more };
}

const plainWords = (line: string): string =>
  ` ${line.toLowerCase().replace(/^redis |["'\\]/g, '')} `.replace(/\s+/g, ' ').replace(/\*+/g, '*');

/** The status has its own quotes and spaces, masks passwords, and cuts a long command. */
const hasCommand = (typedLine: string, command: string): boolean =>
  command.endsWith('…')
    ? plainWords(typedLine).includes(plainWords(command.slice(0, -1)).trimEnd())
    : plainWords(typedLine).endsWith(plainWords(command));

/** Returns the calls that the typed line of a toast may have sent. A late reply has a heading that names its client. */
function callsOf({ line, ranLine }: Toast, lines: readonly ReplyLine[]): readonly ReplyLine[] {
  if (ranLine === undefined) return [];
  const alike = lines.filter(one => hasCommand(ranLine, one.line));
  return line === ranLine ? alike : alike.filter(({ call }) => call && replyHeading(call) === line);
}

/** Returns the long jobs that have no line as a waiting call. Their progress belongs to the present. */
export function jobsWithoutCall(state: State): readonly Job[] {
  const jobs = isLookingBack(state) ? [] : shownJobs(state);
  const waiting = jobs.length === 0 ? [] : callLines(state).filter(({ kind }) => kind === 'waiting');
  return jobs.filter(job => !job.isKeyCommand || !waiting.some(({ line }) => hasCommand(job.line, line)));
}

/** Drops the calls whose replies the tour has already shown, the oldest first, until the labels of the nodes have room. */
function withRoomForLabels(
  lines: readonly ReplyLine[],
  { tour, rows, columns }: State,
): readonly ReplyLine[] {
  if (tour === null) return lines;
  const room = rows - TOUR_PICTURE_ROWS - FRAME_HEIGHT - captionLines(tour, columns).length;
  const old = lines.filter(({ call }) => call !== undefined && tour.oldCalls?.includes(call.id) === true);
  return old.reduce((kept, line) => (rowsOf(kept) > room ? kept.filter(one => one !== line) : kept), lines);
}

const rowsOf = (lines: readonly ReplyLine[]): number =>
  lines.reduce((sum, { more = [] }) => sum + 1 + more.length, 0);

/** The past has no reply that came later. */
function shownToast({ toast, present, events }: State): Toast | null {
  if (present === null || toast?.lineId === undefined) return toast;
  return events.lines.some(({ id, outcome }) => id === toast.lineId && outcome !== null) ? toast : null;
}

export function replyLines(state: State): readonly ReplyLine[] {
  const { columns, rows } = state;
  const toast = shownToast(state);
  const lines = [...callLines({ ...state, toast })];
  if (toast !== null) {
    // These lines succeed whatever becomes of their call.
    const hidesOutcome = toast.kind === 'good' && /^(?:try|(?:as \S+ )?(?:via \S+ )?start) /.test(toast.line);
    // The reply to a typed call knows more than the status: the whole value, its log index and its latency.
    const alike = callsOf(toast, lines);
    const typed =
      alike.findLast(({ kind }) => hidesOutcome || kind === toast.kind) ??
      // The reply may arrive before the status that has it.
      alike.find(({ kind }) => kind === 'waiting' && toast.kind !== 'bad');
    if (typed === undefined || isLookingBack(state)) lines.push(toast);
    else if (!hidesOutcome) lines[lines.indexOf(typed)] = { ...typed, ...toast, line: typed.line };
  }
  // A long value opens in a window.
  const maxRows = state.mode.kind === 'text' ? 1 : Math.floor(rows * MAX_REPLY_SHARE);
  return withRoomForLabels(
    lines.map(line => fitted(line, columns, maxRows)),
    state,
  );
}

export const replyRowCount = (state: State): number => rowsOf(replyLines(state));
