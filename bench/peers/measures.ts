/**
 * The measurements that compare this store with others, and their performance targets.
 *
 * @module
 */
import type { PeerName } from './peer.ts';

export interface Measure {
  readonly name: string;
  readonly command: 'set' | 'get';
  readonly connections: number;
  readonly pipeline: number;
  /** Whether reads use the leader's lease instead of ReadIndex. */
  readonly lease?: true;
  readonly against: readonly PeerName[];
  readonly targets: readonly (Target | Unpromised)[];
}

export interface Target {
  readonly peer: PeerName;
  readonly figure: 'throughput' | 'p50';
  /** Ratio to the other store. For throughput it is a minimum, for p50 a maximum. */
  readonly floor: number;
  readonly goal: number;
}

/** A comparison without a target, shown next to those with a target. */
export interface Unpromised {
  readonly peer: PeerName;
  readonly figure: 'throughput' | 'p50';
  readonly floor: null;
  readonly goal: null;
}

const throughput = (peer: PeerName, floor: number, goal: number): Target => ({
  peer,
  figure: 'throughput',
  floor,
  goal,
});

/** The mode `stores` has the goals against etcd. */
const BESIDE_ETCD: Unpromised = { peer: 'etcd', figure: 'throughput', floor: null, goal: null };

const MANY = { connections: 64, pipeline: 1 } as const;

export const MEASURES: readonly Measure[] = [
  {
    name: 'SET, 64 connections',
    command: 'set',
    ...MANY,
    against: ['replicated', 'redis', 'etcd'],
    targets: [throughput('replicated', 1.6, 2.2), throughput('redis', 0.55, 0.75), BESIDE_ETCD],
  },
  {
    name: 'SET, 64 connections, pipeline 16',
    command: 'set',
    ...MANY,
    pipeline: 16,
    against: ['replicated', 'redis'],
    targets: [throughput('replicated', 1.6, 2.2), throughput('redis', 0.58, 0.8)],
  },
  {
    name: 'GET by lease, 64 connections',
    command: 'get',
    ...MANY,
    lease: true,
    against: ['redis'],
    targets: [throughput('redis', 0.95, 1.1)],
  },
  {
    name: 'GET linearizable, 64 connections',
    command: 'get',
    ...MANY,
    against: ['redis', 'etcd'],
    targets: [throughput('redis', 0.7, 0.9), BESIDE_ETCD],
  },
];

/** A single client, for which the latency matters. */
export const ALONE: Measure = {
  name: 'SET, one connection',
  command: 'set',
  connections: 1,
  pipeline: 1,
  against: ['replicated', 'redis', 'etcd'],
  targets: [
    { peer: 'replicated', figure: 'p50', floor: 0.65, goal: 0.45 },
    { peer: 'redis', figure: 'p50', floor: null, goal: null },
    { peer: 'etcd', figure: 'p50', floor: null, goal: null },
  ],
};

const unpromised = (measure: Measure, condition: string): Measure => ({
  ...measure,
  name: `${measure.name}, ${condition}`,
  targets: measure.targets.map(target => ({ ...target, floor: null, goal: null })),
});

/**
 * Measurements that show the effect of `idle_cores: auto`. `ASLEEP` runs without it, and `AWAKE` keeps the cores awake for the other stores
 * too.
 */
export const ASLEEP: readonly Measure[] = [unpromised(ALONE, 'idle_cores: sleep')];
export const NO_CORE_ASLEEP = 'no core asleep for any store';
export const AWAKE: readonly Measure[] = [
  ...MEASURES.slice(0, 1).map(measure => unpromised(measure, NO_CORE_ASLEEP)),
  // This measurement has the same targets, because all stores then have the advantage that this store requests for itself.
  { ...ALONE, name: `${ALONE.name}, ${NO_CORE_ASLEEP}` },
];
