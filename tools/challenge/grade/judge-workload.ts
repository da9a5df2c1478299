/**
 * Grades the result of a challenge with a workload.
 *
 * @module
 */
import { FIGURES } from '../checkers/check-result.ts';
import { TIMED_OUT } from '../own-node-error.ts';
import type { ProtocolError } from '../protocol/protocol-errors.ts';
import type { Judgement } from './grade.ts';

export interface Summary {
  readonly ok: boolean;
  readonly verdict: string;
  readonly broken: readonly { readonly name: string; readonly text: string }[];
  readonly ended: readonly string[];
  readonly endedCodes: readonly (string | null)[];
  readonly mistakes: readonly ProtocolError[];
  readonly undecided: string | null;
  readonly longWaitMs: number;
  readonly figures: readonly { readonly name: string; readonly value: number }[];
}

/** Waiting time above which the program may have had too little processor time. */
export const LONG_WAIT_MS = 60;
/** Faults that a correct program has too if it gets too little processor time. No delay can cause the other ones. */
const LATE: ReadonlySet<string> = new Set([
  'lost',
  'lost-write',
  'never-acknowledged',
  'not-available',
  'not-converged',
  'poll-skip',
  'silent',
  'unanswered',
  'unavailable',
  'unseen',
  'wrong-sum',
]);

export function judgeWorkload(summary: Summary, isBusy: boolean): Judgement {
  // A program that floods takes processor time from the other programs.
  const flood = summary.mistakes.find(({ code }) => code === 'flood')?.text;
  const isMet = summary.ok && flood === undefined;
  const isSure = isCertain(summary);
  const isDoubtful = !isMet && !isSure && (isBusy || summary.longWaitMs > LONG_WAIT_MS);
  const isOpen = isDoubtful || (!isSure && summary.undecided !== null);
  const outcome = isMet ? 'passed' : isOpen ? 'not tested' : 'failed';
  return { outcome, isMet, result: resultOf(summary, flood), isDoubtful };
}

/** Returns whether the program would also have failed on an idle machine. */
export const isCertain = (summary: Summary): boolean =>
  summary.mistakes.some(({ code }) => code === 'flood') ||
  summary.broken.some(fault => !LATE.has(fault.name)) ||
  isSilent(summary) ||
  summary.endedCodes.some(code => code !== TIMED_OUT) ||
  isMute(summary);

/** Returns whether the nodes have different data and never sent a message to each other or to a service. More time would not help them. */
const isSilent = ({ broken, figures }: Summary): boolean =>
  broken.some(({ name }) => name === 'wrong-sum' || name === 'not-converged') &&
  !figures.some(({ name }) => name === FIGURES.betweenServers || name === FIGURES.withServices);

/** Waiting time up to which no busy machine explains that every request of a whole test stays without an answer. */
const SHORT_WAIT_MS = 1_000;

/** Returns whether the nodes answered `init`, and no request of a client. More time would not help them. */
const isMute = ({ figures, longWaitMs }: Summary): boolean =>
  longWaitMs < SHORT_WAIT_MS &&
  figures.some(({ name, value }) => name === FIGURES.acknowledged && value === 0);

function resultOf({ ok, verdict, broken, ended, mistakes }: Summary, flood: string | undefined): string {
  if (flood !== undefined) return `floods: ${flood}`;
  if (ok) return 'PASS';
  const [crash] = ended;
  if (crash !== undefined) return `ends by itself: ${crash}`;
  const hasNoAnswer = broken.some(({ name }) => name === 'never-acknowledged');
  if (!hasNoAnswer || broken.some(({ name }) => name === 'malformed')) return verdict;
  const mistake = mistakes[0]?.text;
  return mistake === undefined
    ? 'hangs: no answer to its clients'
    : `no answer that its clients understand: ${mistake}`;
}
