/**
 * The result of a judge for a history.
 *
 * @module
 */
import { areTooFew, MIN_ANSWERS } from '../../../src/harness/load/thin-evidence.ts';
import { isOk, type NodeCall, sentence } from './call.ts';

/** A broken rule, with one example. */
export interface RuleViolation {
  /** Short, fixed name: `lost`, `not-linearizable`, `G-single` … */
  readonly name: string;
  readonly count: number;
  /** Description of what was observed and why it is not possible. */
  readonly text: string;
  /** Calls that prove the fault. */
  readonly calls: readonly NodeCall[];
  /** Start of the last call of the proof, if the text lists the calls itself. */
  readonly atNs?: number;
}

/** Names of the figures by which limits and grades are decided. */
export const FIGURES = {
  betweenServers: 'messages between servers',
  withServices: 'messages with services',
  acknowledged: 'acknowledged',
} as const;

/** A measured value that can be better or worse, but not wrong. */
export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** Set if the value is printed as it is, without rounding or decimals. */
  readonly isCount?: true;
}

/** Data that the nodes already had when the load began. The judges ignore it. */
export interface Before {
  /** Last read of each node. */
  readonly reads: readonly NodeCall[];
  /** Integers below this one belong to earlier clients. */
  readonly first: number;
}

export interface WorkloadCheck {
  /** Broken rules, worst first. Empty if every rule was kept. */
  readonly faults: readonly RuleViolation[];
  /** Reason why there is no verdict although no rule was broken. Null if there is a verdict. */
  readonly undecided: string | null;
  readonly figures: readonly Figure[];
}

export const result = (
  faults: readonly (RuleViolation | null)[],
  figures: readonly Figure[] = [],
  undecided: string | null = null,
): WorkloadCheck => ({ faults: faults.filter(fault => fault !== null), figures, undecided });

/** Returns a fault that describes the first case, or null if there are no cases. */
export function faultOf<Case>(
  name: string,
  cases: readonly Case[],
  describe: (shown: Case) => { readonly text: string; readonly calls: readonly NodeCall[] },
): RuleViolation | null {
  const [shown] = cases;
  return shown === undefined ? null : { name, count: cases.length, ...describe(shown) };
}

export const faultText = ({ name, count, text, calls }: RuleViolation): string =>
  [
    `${name}${count > 1 ? ` (${count} times)` : ''}: ${text}`,
    ...calls.map(call => `  ${sentence(call)}`),
  ].join('\n');

/** Error codes that a correct program also returns: missing key, different value, transaction conflict. */
const EXPECTED_ERRORS: ReadonlySet<number | null> = new Set([20, 21, 22, 30]);

/** Returns whether a working node may give this reply. */
export const isAnswered = (call: NodeCall): boolean => isOk(call) || EXPECTED_ERRORS.has(call.errorCode);

/** A correct program may refuse a few `cas` or transactions in a row by chance, but not so many. */
const MANY_REFUSALS = 40;

/** Returns the kinds of operations without any acknowledgement, each with its last call and its number of expected errors. */
function unprovenKinds(
  calls: readonly NodeCall[],
): readonly { readonly last: NodeCall; readonly refused: number }[] {
  const proven = new Set(calls.filter(isOk).map(({ f }) => f));
  const lastCalls = new Map(calls.filter(({ f }) => !proven.has(f)).map(call => [call.f, call]));
  return [...lastCalls.values()].map(last => ({
    last,
    refused: calls.filter(call => call.f === last.f && isAnswered(call)).length,
  }));
}

/** Reports kinds of operations that no node ever acknowledged, so that nothing about them is proven. */
export function neverAcknowledged(calls: readonly NodeCall[]): RuleViolation | null {
  const certain = unprovenKinds(calls).filter(({ refused }) => refused === 0 || refused >= MANY_REFUSALS);
  return faultOf('never-acknowledged', certain, ({ last: call }) => ({
    text: `no ${call.f} was ever acknowledged, so nothing is proven`,
    calls: [call],
  }));
}

const MIN_ANSWERS_OF_A_KIND = 10;

/**
 * Returns why there are too few replies for a verdict, or null if there are enough. A small number of calls is enough if most of them got a
 * reply.
 */
export function thinEvidence(calls: readonly NodeCall[]): string | null {
  const load = calls.filter(({ isFinal }) => !isFinal);
  const kinds = [...new Set(load.map(({ f }) => f))];
  const groups = [
    { what: 'calls', group: load, min: MIN_ANSWERS },
    ...kinds.map(f => ({
      what: `calls of ${f}`,
      group: load.filter(call => call.f === f),
      min: MIN_ANSWERS_OF_A_KIND,
    })),
  ];
  for (const { what, group, min } of groups) {
    const answered = group.filter(isAnswered).length;
    if (areTooFew(answered, group.length, min))
      return `only ${answered} of ${group.length} ${what} were answered, too few to judge the program`;
  }
  const [unproven] = unprovenKinds(calls);
  return unproven === undefined
    ? null
    : `no ${unproven.last.f} was acknowledged: run the test longer, or with a higher rate`;
}

/** Reports replies that do not have the published format. */
export const malformedAnswers = (calls: readonly NodeCall[]): RuleViolation | null =>
  faultOf(
    'malformed',
    calls.filter(({ isMalformed }) => isMalformed),
    call => ({ text: `${call.node} sent an invalid answer to ${call.f}: ${call.problem ?? ''}`, calls: [] }),
  );

/** Reports nodes that did not reply to the last read, after all faults were removed. */
export function silentNodes(calls: readonly NodeCall[]): RuleViolation | null {
  const last = new Map<string, NodeCall>();
  for (const call of calls.filter(({ isFinal }) => isFinal)) {
    if (!last.has(call.node) || isOk(call)) last.set(call.node, call);
  }
  const silent = [...last.values()].filter(call => !isOk(call));
  return faultOf('silent', silent, call => ({
    text: `${call.node} did not answer the final read, although all faults had ended`,
    calls: [call],
  }));
}

/** Reports that no request at the end got a reply. The nodes did not recover, even if their earlier replies are correct. */
export function unavailable(calls: readonly NodeCall[]): RuleViolation | null {
  const final = calls.filter(({ isFinal }) => isFinal);
  const isDown = calls.some(isAnswered) && !final.some(isAnswered);
  return faultOf('unavailable', isDown ? final.slice(-1) : [], call => ({
    text: 'no node answered at the end, although all faults had ended',
    calls: [call],
  }));
}

export function quantile(sorted: readonly number[], share: number): number {
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
}
