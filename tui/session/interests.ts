/**
 * Decides from the state what the screen needs to read from the cluster, besides its status.
 *
 * @module
 */
import { isForeign, standsStill } from '../../src/explain/view/status-facts.ts';
import type { WantedFates } from '../activities/fate-watch.ts';
import type { FollowInterest } from '../activities/follow-watch.ts';
import type { LogInterest } from '../activities/log-watch.ts';
import type { WatchedKeys } from '../activities/store-watch.ts';
import { isShown } from '../layout/screen-layout.ts';
import type { EventLine } from '../state/event-lines.ts';
import { willStandStill } from '../state/expected-speed.ts';
import { isGuided } from '../state/guided.ts';
import { selectedKey } from '../state/lists/key-list.ts';
import { forksOf } from '../state/log-place.ts';
import { hasOverviewRoom, isOverview } from '../state/overview.ts';
import type { State } from '../state/state.ts';
import { openFateIds, ownEntries } from '../state/write-fates.ts';

export function watchedKeysOf(state: State): WatchedKeys | null {
  const { replicas, jobs, events, mode, phase, following } = state;
  const { status, tour } = state.present ?? state;
  if (status === null || phase.kind !== 'running') return null;
  const isCompared = isOverview(state) && !isForeign(status);
  const completesKeys = mode.kind === 'prompt' && !isForeign(status);
  const isStepped = tour === null && willStandStill(status, jobs);
  // A caption or a step names the values as soon as the nodes have applied them.
  const applied = tour === null && !isStepped ? '' : status.nodes.map(({ raft }) => raft?.applied).join();
  // Without a client, the keys change only when one expires.
  const counts = state.isResting ? status.nodes.map(({ keys }) => keys) : [];
  return {
    status,
    isResting: state.isResting,
    followed: tour?.key ?? state.followedKey,
    selected: state.focus === 'store' ? (selectedKey(state)?.key ?? null) : null,
    before: replicas,
    isCompared,
    isStepped,
    isNeeded: isCompared || completesKeys || isShown(state, 'store'),
    version: `${events.nextId} ${jobs.length} ${following?.record?.step.number} ${isCompared} ${state.focus} ${applied} ${counts}`,
  };
}

export function followInterestOf(state: State): FollowInterest {
  const { write, following } = state;
  const { status, phase, tour } = state.present ?? state;
  if (status === null || phase.kind !== 'running' || tour !== null || isForeign(status)) return 'none';
  const isExpected = write !== null || following?.record?.isOver === false;
  if (standsStill(status) || isExpected) return 'eager';
  return isOverview(state) || following === null ? 'ready' : 'none';
}

/** While time is slow or stands still, the ring shows an election as it happens. The tour and a lesson record their own elections. */
export function replaysElections(state: State): boolean {
  const { status } = state.present ?? state;
  const isSlowed = status !== null && ((status.speed ?? 1) !== 1 || willStandStill(status, state.jobs));
  return hasOverviewRoom(state) && !isGuided(state) && !isSlowed;
}

export function wantedFatesOf(state: State): WantedFates | null {
  const { status, events } = state.present ?? state;
  const ids = openFateIds(events);
  const isWaiting = state.jobs.some(({ isKeyCommand }) => isKeyCommand === true);
  if (status === null || isForeign(status) || (ids.length === 0 && !isWaiting)) return null;
  const members = status.nodes.filter(({ state }) => state !== 'removed');
  return { ids, nodes: [...new Map(members.map(({ host, node }) => [host, node])).values()] };
}

/** Of more typed writes, only the newest are read however old they are. */
const MAX_WANTED_WRITES = 20;

/** While the load is the only writer that the screen knows of, and nobody looks at the logs, the content of entries is not worth its cost. */
export function logInterestOf(state: State): LogInterest | null {
  const { status, events, phase } = state.present ?? state;
  if (status === null || phase.kind !== 'running' || isForeign(status)) return null;
  const { logDigests: known, logPlace, focus, check, jobs } = state;
  const wanted = [
    ...ownEntries(events)
      .slice(0, MAX_WANTED_WRITES)
      .map(({ index }) => index),
    ...forksOf(status),
  ];
  const hasLoad = check !== null;
  const isWatched = known !== null || wanted.length > 0 || logPlace.isLarge || focus === 'log';
  const hasNews = ({ kind, isWrite }: EventLine): boolean => kind === 'membership' || isWrite === true;
  if (!isWatched && !isGuided(state) && !events.lines.some(hasNews)) return null;
  const version = `${events.nextId} ${jobs.length} ${wanted} ${status.term} ${status.nodes.map(({ keys }) => keys)}`;
  return { status, known, wanted, version, hasLoad };
}
