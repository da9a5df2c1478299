/**
 * The data of a recording: the state of the cluster at the first moment, and the changes at each later one.
 *
 * The state is a table of numbers. So a moment needs only a few bytes, and any moment can be computed from an earlier one.
 *
 * @module
 */

/** A line that a node wrote to its log. Node -1: the line does not name its node. */
export type LogLine = readonly [atMs: number, node: number, text: string];

/** The columns of the table for each node. */
export const FIELDS = [
  'activity',
  'term',
  /** The node that received this node's vote, plus 1. 0: none. */
  'vote',
  'first',
  'last',
  'commit',
  /** Position in `Recording.shapes`, starting at 1. */
  'shape',
  /** Remaining sixths of the election timeout, plus 1. 0: unknown, or no timeout. */
  'timer',
  /** The votes or pre-votes that a candidate has counted, with its own. 0: unknown. */
  'votes',
  /** The number of voters, as far as the node knows. */
  'voters',
] as const;
export type Field = (typeof FIELDS)[number];

/** Role of a node, by its number in the table. 0: the node does not exist. */
export const ROLES = [
  'removed',
  'follower',
  'candidate',
  'pre-candidate',
  'leader',
  'down',
  'paused',
  'starting',
  'faulty',
  /** A third-party program that reports no role, or a node of an old trace that does not lead. */
  'serving',
  /** A follower without a vote. */
  'learner',
] as const;
export type PageRole = (typeof ROLES)[number];

/** From this time on, the node has this role and term. */
export interface RoleChange {
  readonly atMs: number;
  readonly node: number;
  readonly role: PageRole;
  readonly term: number;
}

const MAX_NODES = 256;
const COLUMNS = 16;
/** The cell with the number of votes that a leader needs. */
export const QUORUM = MAX_NODES * COLUMNS;

export const cellOf = (node: number, field: Field): number => node * COLUMNS + FIELDS.indexOf(field);
/** Returns the node of a cell. Other cells give numbers that no node has. */
export const ownerOf = (cell: number): number => Math.floor(cell / COLUMNS);
/** Returns the cell of a link. Its value is a position in `Recording.faults`, starting at 1. 0: no fault. */
export const linkOf = (from: number, to: number): number => QUORUM + 1 + from * MAX_NODES + to;
export const isLink = (cell: number): boolean => cell > QUORUM;
export const endsOf = (cell: number): { readonly from: number; readonly to: number } => {
  const link = cell - QUORUM - 1;
  return { from: Math.floor(link / MAX_NODES), to: link % MAX_NODES };
};

/** Logs grow constantly, so these cells contain the difference to the previous value. */
const GROWING: readonly Field[] = ['last', 'commit'];
export const isRelative = (cell: number): boolean =>
  cell < QUORUM && GROWING.includes(FIELDS[cell % COLUMNS] ?? 'activity');

/** An event of a moment: its kind, the node (-1: none) and the text. */
export type Note = readonly [kind: string, node: number, text: string];

/** The line of a client: `waiting` or the outcome, who has sent what to whom, and the reply with its mark. */
export type CallLine = readonly [state: string, call: string, reply: string];

/** Milliseconds since the previous moment, the changes as alternating cells and values, the events, and the clients' lines if they have changed. */
export type Delta = readonly [
  afterMs: number,
  changes: readonly number[],
  notes?: readonly Note[],
  calls?: readonly CallLine[],
];

/** A message: its kind, the parts of its summary with the most important one first, and the number of log entries in it. */
export type FlightMessage = readonly [name: string, points: readonly string[], entries: number];

/** Time of sending, milliseconds until the arrival (negative: until the loss), sender, receiver, and the message. */
export type SentMessage = readonly [atMs: number, tookMs: number, from: number, to: number, ...FlightMessage];

/** A message, the first moment that shows it, and the moment that shows its arrival or loss. Several moments may have one time. */
export type Flight = readonly [...SentMessage, moment: number, endMoment: number];

export interface LinkFault {
  /** `cut`: no message passes. `faulty`: all messages are affected by faults such as loss or delay. `filtered`: some kinds of message are dropped. */
  readonly kind: 'cut' | 'faulty' | 'filtered';
  /** Set if the link holds back all messages. */
  readonly isClogged?: true;
  readonly text: string;
}

export interface Verdict {
  /** Whether the run passed. Null if the result is undecided. */
  readonly ok: boolean | null;
  readonly text: string;
  /** Set if the text has a proof: the time of the recording from which the proof counts its times. */
  readonly proofZeroMs?: number;
}

export interface Recording {
  readonly nodes: number;
  /** Set if the captions are those of the tour or of a lesson. The page then goes from text to text. */
  readonly stepsByCaption?: true;
  /** The first moment contains the whole state. */
  readonly moments: readonly Delta[];
  /** The terms in a log, as alternating first index and term. */
  readonly shapes: readonly (readonly number[])[];
  readonly faults: readonly LinkFault[];
  readonly flights: readonly Flight[];
}
