import { isPerfect } from '../../src/contract/link-faults.ts';
import type { ClusterStatus, LinkCounters } from '../../src/contract/status/status.ts';
import { isRecorded } from '../../src/explain/texts/voting.ts';
import type { LessonView, TourView } from '../../src/explain/view/activity-views.ts';
import type { LinkMessages } from '../../src/explain/view/link-messages.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import type { StageAt } from './cursor.ts';
import type { EventLines } from './event-lines.ts';
import { type LinkRates, nextRates } from './link-rates.ts';
import type { Replicas } from './replicas.ts';
import { addSample, type Sample } from './samples.ts';

export const NO_PICTURE: Picture = {
  status: null,
  samples: [],
  rates: null,
  leaderSinceMs: 0,
  waitingSinceMs: null,
  stops: [],
  stoppedMs: 0,
  countedFrom: {},
};

/** Whether the two come from different runs of the server. */
export const isRestarted = (before: ClusterStatus | null, status: ClusterStatus): boolean =>
  before !== null && before.startedAtMs !== status.startedAtMs;

/** Maximum number of stops that are remembered. Older ones count as running time. */
const MAX_STOPS = 100;

export function nextPicture(before: Picture, status: ClusterStatus): Picture {
  const last = isRestarted(before.status, status) ? null : before.status;
  const isSameLeader = last !== null && last.leader === status.leader;
  const stop = last !== null && standsStill(last) ? { fromMs: last.atMs, toMs: status.atMs } : null;
  const stoppedMs = before.stoppedMs + (stop === null ? 0 : stop.toMs - stop.fromMs);
  const isSameCommit = isSameLeader && last.commit === status.commit;
  return {
    status,
    samples: addSample(before.samples, status, stoppedMs, isRecorded(status) && status.program === undefined),
    rates: nextRates(last === null ? null : before.rates, status),
    leaderSinceMs: isSameLeader ? before.leaderSinceMs : status.atMs,
    waitingSinceMs: isWaiting(status) ? ((isSameCommit ? before.waitingSinceMs : null) ?? status.atMs) : null,
    stops: stop === null ? before.stops : withStop(before.stops, stop),
    stoppedMs,
    countedFrom:
      last?.links.length === status.links.length ? withChangedLinks(before.countedFrom, last, status) : {},
  };
}

function withChangedLinks(
  before: Picture['countedFrom'],
  last: ClusterStatus,
  { links }: ClusterStatus,
): Picture['countedFrom'] {
  const changed = links.flatMap(({ faults, counters }, at) => {
    const old = last.links[at]?.faults ?? faults;
    return old.drop === faults.drop && isPerfect(old) === isPerfect(faults) ? [] : [[at, counters] as const];
  });
  return changed.length === 0 ? before : { ...before, ...Object.fromEntries(changed) };
}

/** Whether the leader has uncommitted entries, at a speed at which they should commit at once. */
function isWaiting({ leader, nodes, commit, speed = 1 }: ClusterStatus): boolean {
  return leader !== null && speed === 1 && (nodes[leader]?.raft?.lastIndex ?? 0) > commit;
}

function withStop(stops: readonly Stop[], stop: Stop): readonly Stop[] {
  const last = stops.at(-1);
  if (last?.toMs === stop.fromMs) return stops.with(-1, { ...last, toMs: stop.toMs });
  return [...stops, stop].slice(-MAX_STOPS);
}

/** Returns the time since `sinceMs`, without the periods in which the cluster's time stood still. */
export function runningMsSince({ status, stops }: Picture, sinceMs: number): number {
  const stoppedMs = stops.reduce(
    (sum, { fromMs, toMs }) => sum + Math.max(0, toMs - Math.max(fromMs, sinceMs)),
    0,
  );
  return (status?.atMs ?? sinceMs) - sinceMs - stoppedMs;
}

/** Returns only the picture of a larger value. */
export function pictureOf({
  status,
  samples,
  rates,
  leaderSinceMs,
  waitingSinceMs,
  stops,
  stoppedMs,
  countedFrom,
}: Picture): Picture {
  return { status, samples, rates, leaderSinceMs, waitingSinceMs, stops, stoppedMs, countedFrom };
}

/** A period in which the cluster's time stood still, in milliseconds since the epoch. */
interface Stop {
  readonly fromMs: number;
  readonly toMs: number;
}

/** The data from the status snapshots, without the events. */
export interface Picture {
  /** The newest status; null before the first. */
  readonly status: ClusterStatus | null;
  readonly samples: readonly Sample[];
  readonly rates: LinkRates | null;
  /** Time at which the current leader was elected, or the last leader was lost; milliseconds since the epoch. */
  readonly leaderSinceMs: number;
  /** Time since which the leader's entries wait without any commit; null: none waits. */
  readonly waitingSinceMs: number | null;
  readonly stops: readonly Stop[];
  /** Length of all stops together. */
  readonly stoppedMs: number;
  /** By the position of a link: its counters when its loss last changed, or when its first fault began or its last one ended. */
  readonly countedFrom: Readonly<Record<number, LinkCounters>>;
}

/** What belongs to one moment, beside its picture and its events. */
export interface Scene {
  readonly tour: TourView | null;
  readonly lesson?: LessonView | null | undefined;
  /** Set if the moment is a stage of an election. Its picture is then the one before that election. */
  readonly stage?: StageAt;
  /** The values of the ring's key on the nodes. */
  readonly replicas?: Replicas | null | undefined;
  /** Messages of the link that was shown; null: none was shown, or they must be requested for each link. */
  readonly messages: LinkMessages | null;
}

/** The state of a cluster at one time, as the screen shows it, without the user's selection. */
export interface ClusterView extends Scene {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  readonly picture: Picture;
  /** Event lines up to this time. */
  readonly events: EventLines;
}
