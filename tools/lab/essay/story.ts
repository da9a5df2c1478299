/**
 * A story: a small cluster, a few calls, and faults that wait for conditions. The same directions run with a rule on and off.
 *
 * @module
 */
import type { PageRole } from '../../../src/explain/page/recording/page-recording.ts';
import type { ViolationKind } from '../../../src/sim/checks/violation.ts';
import type { Setting } from '../experiment/experiment.ts';

export interface NodeFacts {
  readonly node: number;
  readonly role: PageRole;
  readonly term: number;
  readonly last: number;
  readonly lastTerm: number;
  readonly commit: number;
  readonly voters: number;
}

export interface MessageFacts {
  readonly kind: string;
  readonly from: number;
  readonly to: number;
}

/** What a story or an exercise can know about the current moment. */
export interface Facts {
  readonly isRuleOn: boolean;
  /** The nodes that are running. */
  readonly nodes: readonly NodeFacts[];
  /** The messages on their way, without the regular heartbeats. */
  readonly messages: readonly MessageFacts[];
  /** Whether the latest call of a client has ended. */
  readonly isAnswered: boolean;
  readonly acknowledgedWrites: number;
  /** Whether the checker has found replies that contradict each other. */
  readonly isMisled: boolean;
  /** The first guarantee between nodes that was broken. */
  readonly broken: ViolationKind | null;
  /** The kinds of trace events so far, such as `truncate` and `install`. */
  readonly happened: ReadonlySet<string>;
}

export interface Condition {
  readonly until: (facts: Facts) => boolean;
  /** The story goes on after this time even if the condition does not hold. Default: it fails after a generous limit. */
  readonly atMostMs?: number;
}

/** A line of the command language, a Redis command such as `n1> GET price`, a condition, or a number of milliseconds to wait. */
export type Direction = string | Condition | number;

/** A function gets the facts at the beginning of its step. */
type Text = string | ((facts: Facts) => string);

export interface Step {
  /** The caption. If the nodes behave differently without the rule, each case has its own. */
  readonly say: Text | { readonly on: Text; readonly off: Text };
  readonly run: readonly Direction[];
}

export interface Story {
  readonly setting: Setting;
  /** Happens before the figure or the exercise begins. */
  readonly setup: readonly Direction[];
  readonly steps: readonly Step[];
}

export function captionOf({ say }: Step, facts: Facts): string {
  const text = typeof say === 'object' ? (facts.isRuleOn ? say.on : say.off) : say;
  return typeof text === 'string' ? text : text(facts);
}

export const nodeIn = ({ nodes }: Facts, node: number): NodeFacts | undefined =>
  nodes.find(one => one.node === node);

export const withRole = ({ nodes }: Facts, role: PageRole): readonly NodeFacts[] =>
  nodes.filter(one => one.role === role);

/** Nothing but heartbeats is on its way. */
export const QUIET: Condition = { until: ({ messages }) => messages.length === 0 };

export const ANSWERED: Condition = { until: ({ isAnswered }) => isAnswered };

export const leads = (node: number): Condition => ({
  until: facts => nodeIn(facts, node)?.role === 'leader',
});

export const onItsWay = (kind: string, from: number, to: number): Condition => ({
  until: ({ messages }) => messages.some(one => one.kind === kind && one.from === from && one.to === to),
});

/** These nodes, or else all running nodes, have the same last entry and know that it is committed. */
export const inStep = (...only: readonly number[]): Condition => ({
  until: ({ nodes, messages }) => {
    const chosen = nodes.filter(({ node }) => only.length === 0 || only.includes(node));
    const ends = new Set(chosen.map(({ term, last, lastTerm }) => `${term} ${last} ${lastTerm}`));
    return messages.length === 0 && ends.size === 1 && chosen.every(({ commit, last }) => commit === last);
  },
});

/** Ends the election timeout of a node, and waits until it leads and its first messages are answered. */
export const elect = (node: number): readonly Direction[] => [`timeout ${node}`, leads(node), QUIET];

/** Sends a command, and waits for its reply. */
export const call = (line: string): readonly Direction[] => [line, ANSWERED];

/** Sends a command that may get no reply, and waits until its messages have arrived or are lost. */
export const attempt = (line: string): readonly Direction[] => [line, QUIET, 30];

export const cutBetween = (one: number, other: number): readonly Direction[] => [
  `cut ${one} ${other}`,
  `cut ${other} ${one}`,
];

export const joinUp = (one: number, other: number): readonly Direction[] => [
  `edit ${one} ${other} 0`,
  `edit ${other} ${one} 0`,
];

/** n0 becomes the leader, and all nodes store the price 5. */
export const PRICE_IS_5: readonly Direction[] = [...elect(0), ...call('n0> SET price 5'), inStep()];
