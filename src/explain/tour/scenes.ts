/**
 * The scenes of the tour in their order.
 *
 * @module
 */
import { ELECTION } from './election.ts';
import { LONGEST_LOG } from './longest-log.ts';
import { MINORITY_LEADER } from './minority-leader.ts';
import { NO_FSYNC } from './no-fsync.ts';
import { NOT_EVERYWHERE } from './not-everywhere.ts';
import { OLD_TERM } from './old-term.ts';
import { OWN_MEMORY } from './own-memory.ts';
import { REPLICATION } from './replication.ts';
import { SNAPSHOT } from './snapshot.ts';
import { SPLIT_VOTE } from './split-vote.ts';
import type { Scene } from './stage.ts';
import { STALE_READ } from './stale-read.ts';
import { TIMEOUT } from './timeout.ts';

export const SCENES: readonly Scene[] = [
  ELECTION,
  SPLIT_VOTE,
  REPLICATION,
  NOT_EVERYWHERE,
  MINORITY_LEADER,
  LONGEST_LOG,
  OLD_TERM,
  SNAPSHOT,
  TIMEOUT,
  OWN_MEMORY,
  STALE_READ,
  NO_FSYNC,
];

export const SCENE_NAMES: readonly string[] = SCENES.map(scene => scene.name);

/** Returns null if there is no scene with this name. */
export function sceneNamed(name: string): Scene | null {
  return SCENES.find(scene => scene.name === name) ?? null;
}
