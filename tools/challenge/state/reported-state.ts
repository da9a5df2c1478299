/**
 * Reads the consensus state that a program reports, so that the panels can show it. The program writes a line to standard error that
 * ends with `raft` and an object:
 *
 *     raft {"role":"leader","term":3,"vote":"n1","leader":"n1","log":12,"commit":10,"applied":10}
 *
 * A logger may add any text before it. Only `role` is required. Missing fields keep their last reported value.
 *
 * @module
 */
import type { FollowerProgress, RaftStatus } from '../../../src/contract/status/status.ts';
import { LogTerms } from './log-terms.ts';

const ROLES = ['follower', 'candidate', 'leader'] as const;

export interface ReportedState {
  readonly role: (typeof ROLES)[number];
  readonly term: number;
  /** Node that got this node's vote in this term. */
  readonly vote: string | null;
  readonly leader: string | null;
  readonly terms: LogTerms;
  readonly commit: number;
  readonly applied: number;
}

const NOTHING_REPORTED: ReportedState = {
  role: 'follower',
  term: 0,
  vote: null,
  leader: null,
  terms: LogTerms.NONE,
  commit: 0,
  applied: 0,
};

/** Maximum number of log entries in a report. */
const MAX_LOG = 1_000_000;
const MAX_RUNS = 5_000;

/** Returns null if the line does not report a state. */
export function readReportedState(line: string, last: ReportedState | null): ReportedState | null {
  const json = /(?:^|[\s\]:])raft:? (\{.*\})\s*$/.exec(line)?.[1];
  if (json === undefined) return null;
  let reported: Readonly<Record<string, unknown>>;
  try {
    reported = JSON.parse(json) as Readonly<Record<string, unknown>>;
  } catch {
    return null;
  }
  const role = ROLES.find(one => one === reported.role);
  if (role === undefined) return null;
  const before = last ?? NOTHING_REPORTED;
  const term = wholeOr(reported.term, before.term);
  const isNewTerm = term !== before.term;
  return {
    role,
    term,
    vote: nameOr(reported.vote, isNewTerm ? null : before.vote),
    leader: nameOr(reported.leader, isNewTerm ? null : before.leader),
    terms: termsOf(reported.log, before.terms, term),
    commit: wholeOr(reported.commit, before.commit),
    applied: wholeOr(reported.applied, wholeOr(reported.commit, before.applied)),
  };
}

const wholeOr = (value: unknown, otherwise: number): number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : otherwise;

/**
 * Converts the name of a node. Some programs number their nodes. A text without a number stands for no node, such as the empty text that is
 * the initial value in Go, or `None` in Python.
 */
const nameOr = (value: unknown, otherwise: string | null): string | null => {
  if (typeof value !== 'string' && typeof value !== 'number') return value === null ? null : otherwise;
  const number = /^n?(\d+)$/.exec(String(value))?.[1];
  return number === undefined ? null : `n${number}`;
};

/**
 * Reads `log`, which is the number of entries, an array with the term of each entry, or an array of pairs `[term, count]`. If only the number
 * is known, new entries get the current term.
 */
function termsOf(log: unknown, before: LogTerms, term: number): LogTerms {
  if (Array.isArray(log) && log.every(Array.isArray)) {
    const runs = log.slice(0, MAX_RUNS).map(([one, count]) => [wholeOr(one, 0), wholeOr(count, 0)] as const);
    const terms = LogTerms.ofRuns(runs);
    return terms.withLength(Math.min(MAX_LOG, terms.length), term);
  }
  if (Array.isArray(log)) return LogTerms.of(log.slice(0, MAX_LOG).map(one => wholeOr(one, 0)));
  return before.withLength(Math.min(MAX_LOG, wholeOr(log, before.length)), term);
}

const TAIL_ENTRIES = 32;

/**
 * Converts a reported state to the format of a node's status. If the node does not name the leader, it is taken from the reports of the
 * other nodes.
 */
export function raftStatusOf(node: number, states: readonly (ReportedState | null)[]): RaftStatus | null {
  const state = states[node];
  if (state === null || state === undefined) return null;
  const { role, term, terms, commit, applied } = state;
  const leading = states.findIndex(other => other?.role === 'leader' && other.term === term);
  const leader = nodeOf(state.leader) ?? (leading === -1 ? null : leading);
  const voters = states.map((_, index) => index);
  return {
    role,
    term,
    vote: nodeOf(state.vote) ?? (role === 'follower' ? null : node),
    leader: role === 'leader' ? node : leader,
    firstIndex: 1,
    lastIndex: terms.length,
    lastTerm: terms.at(terms.length),
    commit,
    applied,
    snapshotIndex: 0,
    electionElapsedMs: 0,
    electionTimeoutMs: 0,
    voters,
    learners: [],
    joint: false,
    progress:
      role === 'leader'
        ? voters.filter(other => other !== node).map(other => progressOf(other, terms, states))
        : [],
    tailTerms: terms.tail(TAIL_ENTRIES),
    // A vote that another node has cast may be lost on its way.
    votesGranted: [],
  };
}

const nodeOf = (id: string | null): number | null => {
  const number = /^n(\d{1,3})$/.exec(id ?? '')?.[1];
  return number === undefined ? null : Number(number);
};

/** Compares the logs that both nodes have reported. */
function progressOf(
  node: number,
  leading: LogTerms,
  states: readonly (ReportedState | null)[],
): FollowerProgress {
  const match = (states[node]?.terms ?? LogTerms.NONE).match(leading);
  return { node, state: 'replicate', match, next: match + 1, inflight: 0, active: true, learner: false };
}
