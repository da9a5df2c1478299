/**
 * Everything that one attempt of a scene has observed. It is plain data, and the only input of the diagnosis.
 *
 * @module
 */

import type { ProtocolGuess } from '../../traffic/protocol-guess.ts';
import type { Moment, PeerMessage } from '../../traffic/traffic.ts';
import type { SceneCall } from '../scene-clients.ts';
import type { RuleId } from './rules.ts';

export interface NodeEvent extends Moment {
  readonly node: string;
  readonly kind: 'started' | 'killed' | 'paused' | 'resumed';
  /** Only at a start in a test of a lab: the commands that were found in the node's persisted bytes. */
  readonly persisted?: readonly string[];
}

export interface TimedLine {
  readonly atMs: number;
  readonly text: string;
}

/** A line of the story that a scene tells. */
export interface StoryLine extends Moment {
  readonly text: string;
  /** Set if only the nodes within each of these groups can reach each other from now on. */
  readonly groups?: readonly (readonly string[])[];
}

/** Damage that no delay explains. `text` is the complete evidence. */
export type Harm = Moment & { readonly text: string } & (
    | /** The reply to the call of this client contradicts earlier replies. */
    { readonly kind: 'reply'; readonly client: number }
    | { readonly kind: 'exit'; readonly node: string }
    /** A connected majority acknowledged no write, or a node stopped sending, since this order. Or the request of `client` got no reply. */
    | {
        readonly kind: 'stall';
        readonly nodes: readonly string[];
        readonly since: number;
        readonly client?: number;
        readonly rule?: RuleId;
      }
    /** The state that a node logged, or that its host saw, is impossible. */
    | { readonly kind: 'state'; readonly node: string; readonly rule: RuleId | null }
  );

export interface SceneRecording {
  readonly nodes: readonly string[];
  /** All messages between nodes, oldest first, including those that were not delivered. */
  readonly messages: readonly PeerMessage[];
  readonly calls: readonly SceneCall[];
  readonly events: readonly NodeEvent[];
  readonly story: readonly StoryLine[];
  readonly protocol: ProtocolGuess;
  /** The field that holds the term, if it has none of the usual names. */
  readonly termField: string | null;
  /** Order at which the faults began. Null if the scene did not get so far. */
  readonly faultsFrom: number | null;
  readonly hasFiles: boolean;
  /** Whether nodes talked to a service such as `lin-kv`. Their messages to each other then do not show all that they know. */
  readonly usesServices: boolean;
  readonly harm: Harm | null;
}
