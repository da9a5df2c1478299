/**
 * The speed that the cluster has once its running commands have finished. A key that follows another one at once continues from it.
 *
 * @module
 */
import type { PlainAction } from '../../src/cluster/chaos/language/command-table.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';

/** What a command does to time. `nodes`: it kills, pauses or resumes nodes, which changes what the next step follows. */
export type TimeEffect =
  { readonly kind: 'speed'; readonly speed: number } | { readonly kind: 'resume' | 'step' | 'nodes' };

type Jobs = readonly { readonly timeEffect?: TimeEffect }[];

/** Returns null if a step need not wait for the command. */
export function timeEffectOf(action: PlainAction | null): TimeEffect | null {
  switch (action?.kind) {
    case 'speed':
      return { kind: 'speed', speed: action.speed };
    case 'resume':
      return { kind: action.nodes.kind === 'all' ? 'resume' : 'nodes' };
    case 'step':
    case 'follow':
      return { kind: 'step' };
    case 'kill':
    case 'pause':
      return { kind: 'nodes' };
    default:
      return null;
  }
}

export interface ExpectedTime {
  readonly speed: number;
  /** Time also stands still at a speed above 0, if all nodes are paused. */
  readonly isStopped: boolean;
}

export function expectedTime(status: ClusterStatus, jobs: Jobs): ExpectedTime {
  let time = { speed: status.speed ?? 1, isStopped: standsStill(status) };
  for (const { timeEffect } of jobs) {
    if (timeEffect?.kind === 'speed') time = { speed: timeEffect.speed, isStopped: timeEffect.speed === 0 };
    // Only the cluster knows the speed from before the stop.
    if (timeEffect?.kind === 'resume') time = { speed: time.speed || 1, isStopped: false };
  }
  return time;
}

/** Whether the keys of stopped time work. Time runs during a step, but stands still after it. */
export const willStandStill = (status: ClusterStatus, jobs: Jobs): boolean =>
  expectedTime(status, jobs).isStopped || jobs.some(({ timeEffect }) => timeEffect?.kind === 'step');
