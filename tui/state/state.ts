/**
 * The whole state of the screen as one immutable value.
 *
 * @module
 */

import type { Change } from '../../src/cluster/chaos/language/commands/command-row.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import type { RecentCall } from '../../src/cluster/control/clients/recent-calls.ts';
import type { SeenMessages } from '../../src/cluster/router/message-tap.ts';
import type { LinkStatus, NodeStatus } from '../../src/contract/status/status.ts';
import type {
  ClientsView,
  LessonView,
  LiveView,
  ScriptView,
  ShownClient,
  StoreView,
  TourView,
} from '../../src/explain/view/activity-views.ts';
import type { LinkMessages, MessageFilter } from '../../src/explain/view/link-messages.ts';
import type { EntryAt, LinkAt } from '../../src/explain/view/selected.ts';
import type { Cursor } from './cursor.ts';
import type { EntryKnowledge } from './entry-content.ts';
import { type EventLine, type EventLines, type EventQuery, NO_EVENTS } from './event-lines.ts';
import type { Job } from './jobs.ts';
import type { LogDigests } from './log-digests.ts';
import type { Look } from './look.ts';
import { FIRST_COLUMN, type Order } from './ordering.ts';
import { NO_PICTURE, type Picture } from './picture.ts';
import type { Play } from './play.ts';
import { type CommandHistory, historyOf } from './prompt/command-history.ts';
import { EMPTY_LINE, type Line } from './prompt/line-editor.ts';
import type { Replicas } from './replicas.ts';
import type { Settings } from './settings.ts';

/** Panels in the order of the digits that focus them. */
export const PANELS = [
  'nodes',
  'links',
  'events',
  'log',
  'roles',
  'load',
  'store',
  'session',
  'messages',
  'clients',
] as const;
export type PanelId = (typeof PANELS)[number];

export const PANEL_TITLES: Readonly<Record<PanelId, string>> = {
  nodes: 'Nodes',
  links: 'Links',
  events: 'Events',
  log: 'Log',
  roles: 'Roles over time',
  load: 'Load',
  store: 'Keys',
  session: 'Session',
  messages: 'Messages',
  clients: 'Clients',
};

/** Returns the digit of a panel; the tenth panel has the 0, and further panels have none. */
export const digitOf = (panel: PanelId): string => '1234567890'.charAt(PANELS.indexOf(panel));

export const VIEW_NAMES = ['overview', 'tables'] as const;
export type ViewName = (typeof VIEW_NAMES)[number];

export type FilteredList = 'nodes' | 'links' | 'events' | 'store';

/** Returns the list that `/` filters in this panel. */
export function filteredList(panel: PanelId): FilteredList {
  switch (panel) {
    case 'nodes':
    case 'log':
    case 'roles':
      return 'nodes';
    case 'links':
    case 'store':
      return panel;
    case 'events':
    case 'load':
    case 'session':
    case 'messages':
    case 'clients':
      return 'events';
  }
}

export const filterText = (
  { query, filters }: Pick<State, 'query' | 'filters'>,
  list: FilteredList,
): string => (list === 'events' ? query.text : filters[list]);

export const LINK_METRICS = ['loss', 'delay', 'drops', 'messages'] as const;
export type LinkMetric = (typeof LINK_METRICS)[number];

export type Phase =
  | { readonly kind: 'starting' }
  | { readonly kind: 'running' }
  /** No status arrives from the cluster. The screen shows the last known state. */
  | { readonly kind: 'silent'; readonly seconds: number }
  | { readonly kind: 'stopping' }
  | { readonly kind: 'failed'; readonly reason: string };

/** An item that a window explains, with the details that were last read about it from the cluster. */
export type Subject =
  | { readonly kind: 'cluster' }
  | { readonly kind: 'node'; readonly node: number }
  | { readonly kind: 'link'; readonly link: LinkAt }
  | { readonly kind: 'message'; readonly sequence: number }
  | { readonly kind: 'client'; readonly client: ShownClient }
  | { readonly kind: 'entry'; readonly at: EntryAt; readonly knowledge?: EntryKnowledge }
  | { readonly kind: 'key'; readonly key: string; readonly details?: readonly string[] }
  | { readonly kind: 'event' | 'call'; readonly id: number; readonly details?: readonly string[] };

/** Receiver of the next keys. */
export type Mode =
  | { readonly kind: 'panels' }
  /** `isPrefilled`: a key other than the colon has opened the line, and has written the start of a command. */
  | { readonly kind: 'prompt'; readonly isPrefilled?: true }
  /** Backward search in the history. `position` is the position of the shown match in the history's lines. */
  | { readonly kind: 'reverse-search'; readonly query: string; readonly position: number }
  /** The typed text filters the focused panel. */
  | { readonly kind: 'filter'; readonly line: Line }
  /** A question before an action. A yes sends the lines. */
  | {
      readonly kind: 'confirm';
      readonly question: string;
      readonly lines: readonly string[];
      /** Action to perform instead of sending lines. `undo`: the lines undo the last change. */
      readonly effect?: 'quit' | 'tour' | 'undo';
      /** Set for a typed line: the text that was pasted or typed ahead after it. A no drops this text. */
      readonly rest?: string;
      /** Scene of the tour to play; empty: the whole tour. */
      readonly scene?: string;
      /** The last key that had no effect during the question. */
      readonly ignored?: string;
    }
  /** The cluster could not start. `y` shows the running cluster at this address, any other answer ends the program. */
  | {
      readonly kind: 'offer';
      readonly question: string;
      readonly address: string;
      readonly ignored?: string;
    }
  /** The calls that the user typed, then the last calls of clients; null: they have been requested. */
  | {
      readonly kind: 'calls';
      readonly own?: readonly EventLine[];
      readonly calls: readonly RecentCall[] | null;
      /** Why the cluster cannot list the calls of other clients. */
      readonly problem?: string | undefined;
      readonly at: number;
    }
  /** The menu of scenes and scripts. */
  | { readonly kind: 'menu'; readonly at: number; readonly isInExamples?: true }
  /** The help: one page for the focused panel, everything (`isFull`), or the lines that contain all words of the filter. */
  | { readonly kind: 'help'; readonly scroll: number; readonly filter: Line; readonly isFull?: boolean }
  | {
      readonly kind: 'text';
      readonly title: string;
      readonly lines: readonly string[];
      readonly scroll: number;
      readonly fromPrompt: boolean;
      /** Set for the result of a test, whose verdict has a colour. */
      readonly isResult?: true;
      /** What the window explains. The title and the lines are derived from it after each event. */
      readonly subject?: Subject;
      /** Set if the text does not follow the cluster, like a reply: the time at which it was true. */
      readonly asOfMs?: number;
    };

export interface Toast {
  readonly kind: 'good' | 'bad' | 'unknown' | 'note';
  /** The command to which this text replies; empty: none. */
  readonly line: string;
  readonly text: string;
  /** The text without its heading, for a line that is too narrow. */
  readonly shortText?: string;
  /** The typed line whose result this is. Absent if no line has run, so the text cannot be the reply to a call. */
  readonly ranLine?: string;
  /** Id of the line of the events that has this reply. */
  readonly lineId?: number;
  /** Set if the text ends with the return to the present. */
  readonly isOfPast?: true;
}

/** The letters that the user has typed in quick succession outside the command line. */
export interface TypedWord {
  /** The letters that have moved the selection, and the former values of what they have changed. */
  readonly moves: string;
  readonly before: Partial<State>;
  /** The letter that has not acted as a key yet, once for each press. */
  readonly waiting: string;
  /** False if the word began over a window. */
  readonly isInPanels: boolean;
}

interface Completing {
  readonly start: number;
  readonly words: readonly string[];
  readonly at: number;
  readonly line: Line;
}

/** Facts about the session, for the header. */
export interface SessionFacts {
  /** `in memory`, a data directory, or the address of the connected cluster. */
  readonly store: string;
  readonly nodes: number;
  readonly version: string;
  /** Whether the cluster was running before this program started. It then keeps running afterwards. */
  readonly isAttached: boolean;
  /** Whether this program may not change anything. */
  readonly isReadOnly: boolean;
  /** Set if the cluster is traced and in memory. The tour is then played on it, and not on its own cluster. */
  readonly isTraced?: boolean;
  /** False if the nodes accept no connections. */
  readonly hasGateway?: boolean;
  /** Set while another cluster is shown instead of the user's own. */
  readonly isGuest?: boolean;
}

/** What a cluster that can follow commands has reported. */
export interface Following {
  /** The newest record; null: the cluster has not followed anything yet. */
  readonly record: Followed | null;
}

/** Activities beside the cluster itself. */
export interface Activities {
  readonly tour: TourView | null;
  /** The background load and the result of its check. */
  readonly check: LiveView | null;
  readonly script: ScriptView | null;
  /** The texts of the script, until the user moves on after its end. */
  readonly lesson: LessonView | null;
  /** Whether a scene or a script waits for its cluster. */
  readonly isStarting: boolean;
  /** Content of the key browser; null: it has not been opened yet. */
  readonly store: StoreView | null;
  /** Messages of the selected link; null: they have not been shown yet. */
  readonly messages: LinkMessages | null;
  /** The last messages of all links while the ring is shown; null: it has not been shown yet. */
  readonly flights: SeenMessages | null;
  /** The command or election that the cluster follows; null: the cluster has not said that it can follow one. */
  readonly following: Following | null;
  /**
   * Set if `←` leads back into the last slow replay. `ranOutAtMs`: when that replay ended by itself; null: the user has ended it.
   */
  readonly lastReplay: { readonly ranOutAtMs: number | null } | null;
  /** The listed keys with their values on each node; null: they have not been read yet. */
  readonly replicas: Replicas | null;
  /** The connected clients; null: they have not been shown yet. */
  readonly clients: ClientsView | null;
  /** The content of the log entries; null: none has been read yet. */
  readonly logDigests: LogDigests | null;
}

const NO_ACTIVITIES: Activities = {
  tour: null,
  check: null,
  script: null,
  lesson: null,
  isStarting: false,
  store: null,
  messages: null,
  flights: null,
  following: null,
  lastReplay: null,
  replicas: null,
  clients: null,
  logDigests: null,
};

/** The parts of the state that are replaced while the past is shown. */
export type Present = Picture & Pick<State, 'events' | 'tour' | 'lesson' | 'messages' | 'phase'>;

export interface State extends Picture, Activities {
  readonly facts: SessionFacts;
  readonly columns: number;
  readonly rows: number;
  /** Counts how often the terminal has lost its contents, so that all rows had to be written again. */
  readonly repaints: number;
  readonly look: Look;
  readonly phase: Phase;
  /** Whether the welcome text for new users is shown. */
  readonly welcome: boolean;
  readonly events: EventLines;
  readonly leadersKilled: number;
  /** The moment that all panels show; null: they show the present. */
  readonly cursor: Cursor | null;
  /** The current state of a live cluster while its past is shown; null: the present is shown. */
  readonly present: Present | null;
  /** Whether the tour has ended and no other keys than those of the tour were pressed since. Its keys for going back then still work. */
  readonly isAfterTour: boolean;
  /** Number of lines of a long caption that the user has already read. */
  readonly lessonScroll: number;
  /** The values of the ring's key and of the first keys at the cursor. */
  readonly pastReplicas: Replicas | null;

  /** The key that the user wrote last. The ring shows its value on each node. */
  readonly followedKey: string | null;
  readonly write: WriteReplay | null;
  /** Id of the finished record that the screen no longer shows. */
  readonly dismissedRecord: number;

  readonly view: ViewName;
  readonly mode: Mode;
  readonly focus: PanelId;
  readonly zoomed: boolean;
  /** The panel that its digit has enlarged in the overview. It is large only while it has the focus. */
  readonly enlarged: PanelId | null;
  /** Whether the logs take the large place of the overview by themselves, and since when they should change their size. */
  readonly logPlace: { readonly isLarge: boolean; readonly dueSinceMs: number | null };
  readonly node: number;
  /** Selected line of the key browser. */
  readonly storeScroll: number;
  /** Selected line of the clients panel. */
  readonly client: number;
  readonly link: LinkAt;
  /** Selected index in the log panel; null: the end of the selected node's log. */
  readonly entry: number | null;
  /** Sequence number of the selected message; null: the newest message. */
  readonly message: number | null;
  readonly messageFilter: MessageFilter;
  readonly metric: LinkMetric;
  readonly mouse: boolean;
  /** Custom actions of keys from the user's settings. */
  readonly ownKeys: Settings['keys'];
  /** Entries of the menu, the whole tour first. */
  readonly plays: readonly Play[];
  /** Whether edits in the link matrix change both directions. */
  readonly symmetric: boolean;
  /** Changes made from this terminal, newest last. */
  readonly undo: readonly Undoable[];
  readonly query: EventQuery;
  /** Filter texts of the lists other than the events. */
  readonly filters: Readonly<Record<Exclude<FilteredList, 'events'>, string>>;
  readonly nodeOrder: Order;
  readonly keyOrder: Order;
  readonly clientOrder: Order;
  /** Number of events after the selected one; 0: the selection follows the newest event. */
  readonly eventScroll: number;
  readonly line: Line;
  /** State of the completion with Tab: the match that is in `line`. If the line has changed, this completion is over. */
  readonly completion: Completing | null;
  readonly history: CommandHistory;
  /** Time at which a line was run, if more typed or pasted input may follow; null: no more input is expected. */
  readonly ranLineMs: number | null;
  /** Number of lines at the end of the current paste that were not run, because too many commands waited. */
  readonly refusedLines: number;
  /** When the user pressed `0` in the links panel, which may be the beginning of `0.6`. */
  readonly zeroKeyMs: number | null;
  readonly word: TypedWord | null;
  /** Whether nobody uses the screen, so that it saves processor time. */
  readonly isResting: boolean;
  /** The `userProofs` of the live check when its proof last opened; null: none has opened. */
  readonly shownProof: number | null;
  /** Steps whose keys were pressed before the previous step had finished, oldest first. */
  readonly waitingSteps: readonly StepKind[];
  readonly toast: Toast | null;
  /** Commands without a reply, oldest first. */
  readonly jobs: readonly Job[];
  /** Time of the last tick, for everything that moves between two statuses; milliseconds since the epoch. */
  readonly nowMs: number;
  /** Whether the line being typed has exceeded the limit. It is then refused as a whole. */
  readonly isLineTooLong: boolean;
}

export interface InitialState {
  readonly facts: SessionFacts;
  readonly columns: number;
  readonly rows: number;
  readonly look?: Look;
  readonly view?: ViewName;
  readonly welcome?: boolean;
  readonly mouse?: boolean;
  readonly ownKeys?: Settings['keys'];
  readonly plays?: readonly Play[];
  readonly history?: readonly string[];
}

const DARK_LOOK: Look = { choice: 'auto', background: 'dark' };

export function initialState({
  facts,
  columns,
  rows,
  look = DARK_LOOK,
  view = 'tables',
  welcome = false,
  mouse = false,
  ownKeys = {},
  plays = [],
  history = [],
}: InitialState): State {
  return {
    facts,
    columns,
    rows,
    repaints: 0,
    look,
    phase: { kind: 'starting' },
    welcome,
    ...NO_PICTURE,
    ...NO_ACTIVITIES,
    events: NO_EVENTS,
    leadersKilled: 0,
    cursor: null,
    present: null,
    isAfterTour: false,
    lessonScroll: 0,
    pastReplicas: null,
    followedKey: null,
    write: null,
    dismissedRecord: 0,
    view,
    mode: { kind: 'panels' },
    focus: 'nodes',
    zoomed: false,
    enlarged: null,
    logPlace: { isLarge: false, dueSinceMs: null },
    node: 0,
    storeScroll: 0,
    client: 0,
    link: { from: 0, to: 1 },
    entry: null,
    message: null,
    messageFilter: 'all',
    metric: 'loss',
    mouse,
    ownKeys,
    plays,
    symmetric: false,
    undo: [],
    query: { filter: 'all', text: '', node: null },
    filters: { nodes: '', links: '', store: '' },
    nodeOrder: FIRST_COLUMN,
    keyOrder: FIRST_COLUMN,
    clientOrder: FIRST_COLUMN,
    eventScroll: 0,
    line: EMPTY_LINE,
    completion: null,
    history: historyOf(history),
    ranLineMs: null,
    refusedLines: 0,
    zeroKeyMs: null,
    word: null,
    isResting: false,
    shownProof: null,
    waitingSteps: [],
    toast: null,
    jobs: [],
    nowMs: 0,
    isLineTooLong: false,
  };
}

export const STAGES = ['request', 'forward', 'append', 'wait', 'acknowledge', 'apply'] as const;
export type Stage = (typeof STAGES)[number];

export interface WriteReplay {
  /** Id of the newest record before the write. The record of the write has a higher one. */
  readonly afterRecord: number;
  readonly stage: Stage;
  /** The values on the nodes before the write. */
  readonly before: Replicas | null;
  /** Time at which the stage began; milliseconds since the epoch. */
  readonly sinceMs: number;
}

export interface Undoable {
  /** Id of the command's first line in the events. */
  readonly id: number;
  readonly line: string;
  readonly change: Exclude<Change, 'nothing'>;
  /** Time of the stored state. */
  readonly atMs: number;
  readonly links: readonly Pick<LinkStatus, 'from' | 'to' | 'faults'>[];
  readonly nodes: readonly NodeStatus['state'][];
  readonly leader: number | null;
  readonly speed: number;
}

/** What a key does in stopped time: go to the next event, message or term, or drop a message. */
export type StepKind = 'event' | 'message' | 'term' | 'drop';
