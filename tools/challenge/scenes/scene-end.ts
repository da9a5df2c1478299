/**
 * The ways in which a scene ends early.
 *
 * @module
 */
import type { RuleId } from './diagnosis/rules.ts';

export type SceneEndCode =
  /** The program kept the rule, and the usual reads at the end would take too long. */
  | 'passed'
  /** The recording contains the harm. */
  | 'harmed'
  /** The nodes did not do in a long time what a working program does. */
  | 'stalled'
  /** The order of events could not be set up this time. */
  | 'not-reached'
  /** The messages do not show what the scene must see. Another attempt would not change that. */
  | 'not-visible'
  /** The program does not have the feature that the scene tests. */
  | 'not-applicable';

/** Ends a scene early. */
export class SceneEnd extends Error {
  override readonly name: string = 'SceneEnd';
  readonly code: SceneEndCode;

  constructor(code: SceneEndCode, message: string) {
    super(message);
    this.code = code;
  }
}

export interface Stall {
  readonly nodes: readonly string[];
  /** Order at which the wait began. */
  readonly since: number;
  /**
   * Whether short stalls of the machine cannot explain it. That is so if no node won an election although the nodes replied quickly. With a
   * leader, quick replies prove nothing: one late reply can make it start its search for the end of a conflict again. A
   * network without faults has no conflicts, so there quick replies of an unchallenged leader's followers prove it too.
   */
  readonly outlastsLoad: boolean;
  /** The client whose request got no reply on a network without faults. */
  readonly client?: number;
  /** Whether other requests were answered. A correct Raft loses a single request if its leader changes. */
  readonly isOfOneRequest?: true;
  /** The rule that the stall itself breaks. */
  readonly rule?: RuleId;
}

export class Stalled extends SceneEnd {
  override readonly name = 'Stalled';
  readonly stall: Stall;

  constructor(message: string, stall: Stall) {
    super('stalled', message);
    this.stall = stall;
  }
}
