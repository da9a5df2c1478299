/**
 * Shows another cluster instead of the user's own for a while, such as the cluster of the tour or of a script.
 *
 * @module
 */

import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { NO_EVENTS } from './event-lines.ts';
import { NO_PICTURE, nextPicture } from './picture.ts';
import type { PanelId, SessionFacts, State } from './state.ts';

/** Parts of the state that are restored when the other cluster is closed. */
const HOME = [
  'facts',
  'phase',
  'status',
  'samples',
  'rates',
  'leaderSinceMs',
  'waitingSinceMs',
  'stops',
  'stoppedMs',
  'countedFrom',
  'events',
  'leadersKilled',
  'check',
  'lesson',
  'store',
  'messages',
  'flights',
  'replicas',
  'followedKey',
  'following',
  'dismissedRecord',
  'clients',
  'logDigests',
  'logPlace',
  'focus',
  'zoomed',
  'node',
  'link',
  'entry',
  'message',
  'storeScroll',
  'client',
  'undo',
  'query',
  'filters',
  'eventScroll',
  'waitingSteps',
] as const satisfies readonly (keyof State)[];

export type Home = Pick<State, (typeof HOME)[number]>;

export const homeOf = (state: State): Home =>
  Object.fromEntries(HOME.map(name => [name, state[name]])) as unknown as Home;

export interface GuestFacts extends Pick<SessionFacts, 'store' | 'nodes'> {
  /** Panel that shows the cluster best. */
  readonly panel: PanelId;
  /** The first status, so that no caption appears without its picture. */
  readonly status: ClusterStatus;
}

export const withGuest = (state: State, { panel, status, ...facts }: GuestFacts): State => ({
  ...state,
  ...nextPicture(NO_PICTURE, status),
  facts: { ...state.facts, ...facts, isAttached: false, isReadOnly: false, isGuest: true },
  phase: { kind: 'running' },
  events: { ...NO_EVENTS, nextId: state.events.nextId },
  leadersKilled: 0,
  check: null,
  lesson: null,
  // An open explanation would describe the previous cluster.
  mode: state.mode.kind === 'text' && state.mode.subject !== undefined ? { kind: 'panels' } : state.mode,
  store: null,
  messages: null,
  flights: null,
  replicas: null,
  followedKey: null,
  write: null,
  lastReplay: null,
  following: null,
  dismissedRecord: 0,
  clients: null,
  logDigests: null,
  logPlace: { isLarge: false, dueSinceMs: null },
  focus: panel,
  zoomed: false,
  node: 0,
  link: { from: 0, to: 1 },
  entry: null,
  message: null,
  storeScroll: 0,
  client: 0,
  undo: [],
  query: { filter: 'all', text: '', node: null },
  filters: { nodes: '', links: '', store: '' },
  eventScroll: 0,
  waitingSteps: [],
  toast: null,
});
