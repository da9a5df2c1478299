/**
 * A scene sets up the order of events in which one classic mistake of a Raft implementation does damage.
 *
 * @module
 */
import type { RuleId } from './diagnosis/rules.ts';
import type { Director } from './director.ts';
import type { SceneLevel } from './levels.ts';

/** Runs on a cluster that has a leader. @throws SceneEnd */
export type Play = (director: Director) => Promise<void>;

/** Another order of events for the same or a related mistake. Some correct programs never get into it, so the scene can pass without it. */
export interface Variation {
  readonly name: string;
  readonly play: Play;
}

export interface Scene {
  readonly name: string;
  readonly level: SceneLevel;
  /** The rule that the scene was written for. A failure can have any other cause. */
  readonly tests: RuleId;
  /** Default: 5. */
  readonly nodes?: number;
  /** Earlier scenes whose feature this one builds on. It is left out if one of them fails or finds that the feature is missing. */
  readonly needs?: readonly string[];
  readonly play: Play;
  /** They run after the scene itself has passed, each on a new cluster. */
  readonly variations?: readonly Variation[];
}
