/**
 * The recent past of the cluster in equal time steps, for the charts and the roles over time.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';

/** Activities of a node. If a node had several during one step, the first one in this list is shown. */
export const ACTIVITIES = [
  'candidate',
  'pre-candidate',
  'faulty',
  'down',
  'leader',
  'paused',
  'starting',
  'follower',
  /** An external program that reports no role. */
  'serving',
  'removed',
  /** No status arrived during the step. */
  'unknown',
] as const;
export type Activity = (typeof ACTIVITIES)[number];

export interface Sample {
  /** Start of the step, in milliseconds of a clock that stands still with the cluster's time. */
  readonly atMs: number;
  readonly writesPerSecond: number;
  readonly readsPerSecond: number;
  readonly latencyMsP50: number;
  readonly latencyMsP99: number;
  readonly droppedPerSecond: number;
  readonly messagesPerSecond: number;
  readonly leader: number | null;
  readonly term: number;
  readonly activities: readonly Activity[];
  /** Set if no status arrived during the step. The figures are 0 then, and mean nothing. */
  readonly isUnknown?: true;
}

export const STEP_MS = 500;
/** Maximum number of steps: two minutes. Older steps are dropped. */
export const MAX_SAMPLES = 240;

export function activityOf(node: NodeStatus): Activity {
  switch (node.state) {
    case 'up':
      if (node.lacksRole === true) return 'serving';
      // Only external programs have output lines, and they need not report a role.
      return node.raft?.role ?? node.inferred?.role ?? (node.lines === undefined ? 'starting' : 'serving');
    case 'starting':
    case 'paused':
    case 'down':
    case 'faulty':
    case 'removed':
      return node.state;
  }
}

function merge(earlier: readonly Activity[], later: readonly Activity[]): readonly Activity[] {
  return later.map((activity, node) => {
    const before = earlier[node];
    if (before === undefined) return activity;
    return ACTIVITIES.indexOf(before) < ACTIVITIES.indexOf(activity) ? before : activity;
  });
}

function sampleOf(status: ClusterStatus, atMs: number): Sample {
  return {
    atMs,
    writesPerSecond: status.writesPerSecond,
    readsPerSecond: status.readsPerSecond,
    latencyMsP50: status.latencyMsP50,
    latencyMsP99: status.latencyMsP99,
    droppedPerSecond: status.droppedPerSecond,
    messagesPerSecond: status.messagesPerSecond,
    leader: status.leader,
    term: status.term,
    activities: status.nodes.map(activityOf),
  };
}

/** A single missing step is the jitter of the status interval. The last sample is repeated for it. */
const MAX_REPEATED_STEPS = 1;

const unknownSample = ({ term, activities }: Sample): Sample => ({
  atMs: 0,
  writesPerSecond: 0,
  readsPerSecond: 0,
  latencyMsP50: 0,
  latencyMsP99: 0,
  droppedPerSecond: 0,
  messagesPerSecond: 0,
  leader: null,
  term,
  activities: activities.map(() => 'unknown'),
  isUnknown: true,
});

function withSteps(
  samples: readonly Sample[],
  filler: Sample,
  steps: number,
  endMs: number,
): readonly Sample[] {
  const length = Math.max(0, Math.min(MAX_SAMPLES, steps));
  const filled = Array.from({ length }, (_, step) => ({
    ...filler,
    atMs: endMs - (length - step) * STEP_MS,
  }));
  return [...samples, ...filled];
}

/** Returns the samples up to now, while no status has arrived for `silentMs`. */
export function withSilence(samples: readonly Sample[], silentMs: number): readonly Sample[] {
  const last = samples.at(-1);
  if (last === undefined) return samples;
  const steps = Math.floor(silentMs / STEP_MS);
  return withSteps(samples, unknownSample(last), steps, last.atMs + (steps + 1) * STEP_MS).slice(
    -MAX_SAMPLES,
  );
}

/**
 * Adds a status. Missing steps are added as unknown, so that each position still corresponds to a time.
 *
 * @param isComplete whether every change has a status, as in a recording. Nothing has then changed during missing steps
 */
export function addSample(
  samples: readonly Sample[],
  status: ClusterStatus,
  stoppedMs: number,
  isComplete = false,
): readonly Sample[] {
  const atMs = Math.floor((status.atMs - stoppedMs) / STEP_MS) * STEP_MS;
  const last = samples.at(-1);
  const sample = sampleOf(status, atMs);
  if (last === undefined || last.activities.length !== sample.activities.length) return [sample];
  if (atMs <= last.atMs) {
    const merged = {
      ...sample,
      atMs: last.atMs,
      leader: sample.leader === null ? null : last.leader === null ? null : sample.leader,
      activities: merge(last.activities, sample.activities),
    };
    return [...samples.slice(0, -1), merged];
  }
  const missed = (atMs - last.atMs) / STEP_MS - 1;
  const filler = isComplete || missed <= MAX_REPEATED_STEPS ? last : unknownSample(last);
  return [...withSteps(samples, filler, missed, atMs), sample].slice(-MAX_SAMPLES);
}
