/**
 * A directed scene: a small cluster, a few calls, and faults at fixed times. Every message takes 20 ms, and no election timer expires by
 * itself, so chance decides nothing. The same actions run with the rule on and off.
 *
 * @module
 */
import { type Act, DEFAULT_EXPERIMENT, type Experiment } from '../experiment/experiment.js';

/** A line of the command language, a Redis command such as `n1> GET price`, or a number of milliseconds to wait. */
export type Direction = string | number;

export interface SceneStep {
  /** The caption. If the nodes behave differently without the rule, each case has its own. */
  readonly say: string | { readonly on: string; readonly off: string };
  readonly run: readonly Direction[];
}

export const captionOf = ({ say }: SceneStep, isRuleOn: boolean): string =>
  typeof say === 'string' ? say : isRuleOn ? say.on : say.off;

export interface DirectedScene {
  readonly nodes: number;
  /** Happens before the figure begins. */
  readonly setup: readonly Direction[];
  readonly steps: readonly SceneStep[];
  /** Whether each AppendEntries carries only one entry. */
  readonly sendsSingleEntries?: true;
}

export interface SceneSchedule {
  readonly acts: readonly Act[];
  /** The time at which each step begins. */
  readonly stepsMs: readonly number[];
  readonly endMs: number;
}

const BEGIN_MS = 10;

/**
 * Lets the election timer of a candidate expire. A node ignores candidates while it believes in a leader, so the timers of `voters` expire just before,
 * but their own requests are lost.
 */
export const campaign = (candidate: number, ...voters: readonly number[]): readonly Direction[] => [
  ...voters.flatMap(voter => [`filter ${voter} * PreVote`, `try timeout ${voter}`]),
  1,
  ...voters.map(voter => `filter ${voter} * PreVote off`),
  `try timeout ${candidate}`,
];

export const cutBetween = (one: number, other: number): readonly Direction[] => [
  `cut ${one} ${other}`,
  `cut ${other} ${one}`,
];

export function scheduleOf({ setup, steps }: DirectedScene): SceneSchedule {
  const acts: Act[] = [];
  let atMs = BEGIN_MS;
  const add = (directions: readonly Direction[]): number => {
    const beginMs = atMs;
    // A step begins with a short pause, so that its caption appears before its first action.
    for (const direction of [1, ...directions]) {
      if (typeof direction === 'number') atMs += direction;
      else acts.push({ atMs, line: direction });
    }
    return beginMs;
  };
  add(setup);
  const stepsMs = steps.map(({ run }) => add(run));
  return { acts, stepsMs, endMs: atMs };
}

/** @param rule the mutant that turns the rule off, or null to keep all rules */
export function experimentOfScene(scene: DirectedScene, rule: string | null): Experiment {
  const { nodes, sendsSingleEntries } = scene;
  const plan = { directed: { sendsSingleEntries: sendsSingleEntries === true } };
  return { ...DEFAULT_EXPERIMENT, nodes, rule, plan, acts: scheduleOf(scene).acts };
}
