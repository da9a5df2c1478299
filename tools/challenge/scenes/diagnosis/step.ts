/**
 * A step of a node that Raft forbids, as the traffic shows it.
 *
 * @module
 */

import type { PeerMessage } from '../../traffic/traffic.ts';
import type { SceneCall } from '../scene-clients.ts';
import type { Reading } from './reading.ts';
import type { RuleId } from './rules.ts';

export interface Step {
  /** Order of the message or the delivery with which the node took the step. */
  readonly order: number;
  /** Null if the step is forbidden, but several mistakes or none of the known ones can lead to it. */
  readonly rule: RuleId | null;
  /** Other mistakes that can lead to it. */
  readonly alsoFits?: readonly RuleId[];
  /** Whether it fails a scene even without harm. Otherwise it rests on guesses about fields, and only explains a failure. */
  readonly isProof: boolean;
  /** One sentence without a full stop. */
  readonly text: string;
  /** The decisive messages. A call stands for its reply. */
  readonly shown: readonly (PeerMessage | SceneCall | null | undefined)[];
}

/** Returns the steps of one kind in a recording. */
export type Detector = (reading: Reading) => Iterable<Step>;

/** Names the rule if exactly one fits. */
export function oneOf(rules: readonly RuleId[]): Pick<Step, 'rule' | 'alsoFits'> {
  const [only = null, ...others] = new Set(rules);
  return others.length === 0 ? { rule: only } : { rule: null, alsoFits: [...new Set(rules)] };
}

export const inTerm = (term: number | null): string => (term === null ? '' : ` in term ${term}`);
