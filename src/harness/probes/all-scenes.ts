/**
 * The scenes of each workload.
 *
 * @module
 */
import { CONVERSATION_SCENE } from '../conversations/history-lines.ts';
import type { AnyWorkloadName, ProbeWorkloadName } from '../workloads/workload-names.ts';
import { RETIRED_CHECKS } from './old-histories/retired-checks.ts';
import { RACE_SCENE } from './races/check-race.ts';
import { SMALL_RACE } from './races/race-scenes.ts';
import type { Scene } from './scene.ts';
import { DELETED, LEAVER, TAIL } from './scenes/blocked.ts';
import { CACHE } from './scenes/cache.ts';
import { CHANNEL } from './scenes/channel.ts';
import { conversationAbout } from './scenes/conversation.ts';
import { LOCK } from './scenes/lock.ts';
import { NEIGHBOUR } from './scenes/neighbour.ts';
import { PIPELINE } from './scenes/pipeline.ts';
import { RESULT } from './scenes/result.ts';
import { SESSION } from './scenes/session.ts';
import { SHORT_LOCK } from './scenes/short-lock.ts';
import { LIMIT, PAIR, WATCH } from './scenes/transactions.ts';
import { TTL } from './scenes/ttl.ts';
import type { StoreTraits } from './store-traits.ts';

export interface SceneEntry {
  /** Saved histories contain this name. */
  readonly name: string;
  readonly workload: ProbeWorkloadName;
  readonly scene: Scene;
  /** Number of probes that run at the same time. Default: 1. */
  readonly atOnce?: number;
  /** Factor of the pause between two probes. Default: 1. */
  readonly rarity?: number;
  /** Default: all kinds. */
  readonly stores?: readonly StoreTraits['kind'][];
}

/** The model does not know the exceptions of other engines. */
const conversation = (workload: Parameters<typeof conversationAbout>[0]): SceneEntry => ({
  name: CONVERSATION_SCENE,
  workload,
  scene: conversationAbout(workload),
  rarity: 1.5,
  stores: ['raftkv', 'other'],
});

export const SCENES: readonly SceneEntry[] = [
  { name: 'pipeline', workload: 'shared-connection', scene: PIPELINE, atOnce: 2 },
  { name: 'neighbour', workload: 'shared-connection', scene: NEIGHBOUR, rarity: 2, stores: ['raftkv'] },
  { name: 'watch', workload: 'transactions', scene: WATCH },
  { name: 'pair', workload: 'transactions', scene: PAIR, rarity: 2 },
  { name: 'limit', workload: 'transactions', scene: LIMIT, rarity: 5, stores: ['raftkv'] },
  { name: 'channel', workload: 'messages', scene: CHANNEL, atOnce: 2 },
  { name: 'result', workload: 'messages', scene: RESULT, atOnce: 2 },
  { name: 'lock', workload: 'locks', scene: LOCK },
  { name: 'ttl', workload: 'expiry', scene: TTL, atOnce: 4 },
  { name: 'session', workload: 'exactly-once', scene: SESSION },
  { name: 'cache', workload: 'client-cache', scene: CACHE },
  { name: 'leaver', workload: 'blocked-clients', scene: LEAVER, rarity: 5 },
  { name: 'deleted', workload: 'blocked-clients', scene: DELETED, rarity: 3 },
  { name: 'tail', workload: 'blocked-clients', scene: TAIL, rarity: 2 },
  conversation('transactions'),
  conversation('messages'),
  conversation('expiry'),
  conversation('client-cache'),
  conversation('blocked-clients'),
  // Redis has no rule for late locks, and the simulator checks that rule at the nodes.
  { name: 'short-lock', workload: 'locks', scene: SHORT_LOCK, atOnce: 4, stores: ['gateway'] },
  { name: RACE_SCENE, workload: 'locks', scene: SMALL_RACE, rarity: 3 },
];

export const scenesFor = (
  workloads: readonly AnyWorkloadName[],
  kind: StoreTraits['kind'],
): readonly SceneEntry[] =>
  SCENES.filter(({ workload, stores }) => workloads.includes(workload) && (stores?.includes(kind) ?? true));

export const conversationScenes: typeof scenesFor = (workloads, kind) =>
  scenesFor(workloads, kind).filter(({ name }) => name === CONVERSATION_SCENE);

/** Returns undefined for a scene that no version up to this one has played. */
export const checkOfScene = (name: string): Scene['check'] | undefined =>
  SCENES.find(each => each.name === name)?.scene.check ?? RETIRED_CHECKS.get(name);
