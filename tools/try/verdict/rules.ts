/**
 * The table of rules. The judge gives each finding exactly one rule, and the level of that rule decides whether the job fails.
 * `docs/develop/own-program.md` shows the same table to users.
 *
 * @module
 */
import type { Finding as ReportedFinding } from '../../../src/contract/calls/finding.ts';
import type { Finding } from './finding.ts';
import { LISTED, type Status } from './status.ts';

/** The strongest first. */
export const LEVELS = ['proof', 'risk', 'observation'] as const;

export type Level = (typeof LEVELS)[number];

/**
 * What a finding rests on. `record`: the calls that the store has seen. `hook`: what the hook saw inside the process. `program`: the
 * result of a program that was written to be tried. `test`: the result of a test of a suite.
 */
export type Basis = 'record' | 'hook' | 'program' | 'test';

export const RULES = {
  /** An `error` event or a rejection that the program does not handle ends its process. */
  'process-died': { level: 'proof', basis: 'hook' },
  /** A write took effect twice, data was lost or half written, or two clients did what only one may do. */
  'data-harmed': { level: 'proof', basis: 'record' },
  /** The fault was over, and a client never loaded its script, subscribed, reconnected or asked for work again. */
  'never-recovered': { level: 'proof', basis: 'record' },
  /** A call got neither a reply nor an error. */
  'call-never-settled': { level: 'proof', basis: 'hook' },
  /** A program that is no test suite has repeatedly failed its own check or hung. */
  'program-failed': { level: 'proof', basis: 'program' },
  /** Such a program has stopped before its end, with fewer writes than without faults, and has reported no error. */
  'ended-early': { level: 'proof', basis: 'program' },
  /** The data is in a state that some designs tolerate and others do not. */
  'tolerable-state': { level: 'risk', basis: 'record' },
  /** A test of a suite has failed under a fault, and nothing else is known. */
  'test-failed': { level: 'observation', basis: 'test' },
  /** A call failed, the program did not retry it, and the program or the test ended with an error. */
  'call-failed': { level: 'observation', basis: 'record' },
  /** The fault has left a trace that does no harm, such as a skipped id. */
  harmless: { level: 'observation', basis: 'record' },
  /** A program that is no test suite has failed, and the search could not find out whether the fault was the cause. */
  inconclusive: { level: 'observation', basis: 'program' },
} as const satisfies Record<string, { readonly level: Level; readonly basis: Basis }>;

export type RuleName = keyof typeof RULES;

/** Why a failure is inconclusive. */
const OBSTACLES = {
  'failed-once': 'the program failed once, but not again with the same faults',
  'fails-sometimes': 'the program failed several times, but not always with the same faults',
  'fails-without-faults': 'the program also fails without faults',
  unchecked: 'the program failed once, and the runs ended before this was checked',
  postponed: 'a run seemed to hang, and the search ended before it was repeated with the whole time limit',
  'time-limit': 'the run was stopped before the program could recover: raise the time limit',
} as const;

export type Obstacle = keyof typeof OBSTACLES;

/** A finding with the rule that applies to it. */
export interface Ruling {
  readonly rule: RuleName;
  readonly finding: Finding;
  /** The same finding at the call that got the fault, if its cause is at another line. An entry for either accepts it. */
  readonly atFault?: Finding | undefined;
  /** Only for the rule `inconclusive`. */
  readonly obstacle?: Obstacle | undefined;
}

/** @param doubt replaces the usual description of the obstacle */
export const inconclusive = (finding: Finding, obstacle: Obstacle, doubt?: string): Ruling => ({
  rule: 'inconclusive',
  obstacle,
  finding: { ...finding, doubt: doubt ?? OBSTACLES[obstacle] },
});

export const levelOf = ({ rule }: Pick<Ruling, 'rule'>): Level => RULES[rule].level;

export const isProof = (ruling: Pick<Ruling, 'rule'>): boolean => levelOf(ruling) === 'proof';

export const isProofOrRisk = (ruling: Pick<Ruling, 'rule'>): boolean => levelOf(ruling) !== 'observation';

/** Returns the field `level` of a result, which is older than the rules. Only programs of users read it. */
export const reportedLevelOf = (ruling: Pick<Ruling, 'rule'>): ReportedFinding['level'] =>
  isProof(ruling) || ruling.rule === 'inconclusive' ? 'wrong' : 'risk';

/** The fields with which the results of `try` and `explore` name the rule of a finding. */
export interface RuleFields {
  readonly rule: RuleName;
  /** The level of the rule. */
  readonly evidence: Level;
  readonly basis: Basis;
}

export const ruleFieldsOf = ({ rule }: Pick<Ruling, 'rule'>): RuleFields => ({
  rule,
  evidence: RULES[rule].level,
  basis: RULES[rule].basis,
});

/** Which levels below a proof fail the job. */
export interface Strictness {
  /** Risks and observations fail the job. */
  readonly isStrict: boolean;
  /** A file of accepted findings exists, so that a risk which it lacks fails the job. */
  readonly hasAcceptedFile?: boolean;
}

/** Returns the status of a finding that the user has not accepted. */
export function statusOf(ruling: Ruling, { isStrict, hasAcceptedFile = false }: Strictness): Status {
  if (ruling.rule === 'inconclusive') return 'undecided';
  switch (levelOf(ruling)) {
    case 'proof':
      return 'fail';
    case 'risk':
      return isStrict || hasAcceptedFile ? 'fail' : LISTED;
    case 'observation':
      if (isStrict) return 'fail';
      return ruling.finding.kind === 'error-passed-on' ? 'passed-on' : LISTED;
  }
}
