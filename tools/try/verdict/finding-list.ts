/**
 * The findings of all runs, once for each cause and place.
 *
 * @module
 */

import type { FindingKind } from '../../../src/contract/calls/finding.ts';
import type { Site } from '../search/sites.ts';
import {
  type Acceptance,
  acceptanceFor,
  acceptanceText,
  accepts,
  type CodeAt,
  causeOf,
  includes,
  sourceOf,
} from './acceptance.ts';
import type { Finding } from './finding.ts';
import {
  inconclusive,
  isProof,
  LEVELS,
  levelOf,
  type RuleName,
  type Ruling,
  type Strictness,
  statusOf,
} from './rules.ts';
import { hasHung, type ObservedRun, type RunFaults } from './run.ts';
import { failsJob, HARMS, LISTED, STATUSES, type Status, type Symptom } from './status.ts';

/** A run under faults. */
export interface FaultRun {
  readonly run: ObservedRun;
  /** The faults that repeat the run. */
  readonly schedule: RunFaults;
  readonly seed: number;
  /** A test of a suite. Absent: the whole program. */
  readonly unit?: string | undefined;
  /** The call site at which the search has set the fault; null for a script or a combination. */
  readonly site: Site | null;
}

/** A finding with its rule and the run that shows it. */
export interface Evidence extends FaultRun, Ruling {
  /** Results of further runs with the schedule; null if there were none. */
  readonly again: { readonly failed: number; readonly runs: number } | null;
}

export interface JudgedFinding extends Evidence {
  readonly status: Status;
  readonly symptom: Symptom;
  /** Accepts this finding. */
  readonly acceptance: Acceptance;
}

export interface ListOptions extends Strictness {
  /** Findings that do not count as failures. */
  readonly accepted: readonly Acceptance[];
  /** Absent if the source files cannot be read. Entries then name a key instead of a place. */
  readonly codeAt?: CodeAt;
  /** Returns the line from which a source map has led to this one. An older entry may name that line. */
  readonly compiledLineOf?: (source: string) => string | undefined;
}

/** This many lines show that the client library is to blame. Each further one would cost a hang and a new process. */
const ENOUGH_DROPPED_CALLS = 3;

/** These rules need a program that passes without faults. */
const NEED_PASSING_PROGRAM: readonly RuleName[] = [
  'program-failed',
  'ended-early',
  'call-never-settled',
  'call-failed',
  'inconclusive',
];

/** An entry of one of these kinds accepts any failed test at its place, because a failed test shows no cause that tells them apart. */
const FAILED_TEST_KINDS: readonly FindingKind[] = [
  'check-failed',
  'hang',
  'race',
  'error-swallowed',
  'missed-message',
  'sent-twice',
  'other-answer',
  'unconfirmed',
];

/** Whether the program has also passed with the faults of this finding. */
export const isUnsteady = ({ obstacle }: Ruling): boolean =>
  obstacle === 'failed-once' || obstacle === 'fails-sometimes';

const isDroppedCall = ({ finding }: Ruling): boolean => finding.isDroppedCall === true;

/** The lowest rank is the worst. */
const rankOf = (entry: JudgedFinding): number =>
  STATUSES.indexOf(entry.status) * LEVELS.length + LEVELS.indexOf(levelOf(entry));

const worstFirst = (a: JudgedFinding, b: JudgedFinding): number =>
  rankOf(a) - rankOf(b) || HARMS.indexOf(a.symptom) - HARMS.indexOf(b.symptom);

/** A finding is a place in the code. Its key counts only if the place is not known, and its test never does. */
function idOf(entry: JudgedFinding): string {
  const { acceptance, finding, status } = entry;
  const source = sourceOf(finding);
  if (source === undefined) return acceptanceText(acceptance);
  const isOnlyListed = levelOf(entry) === 'observation' && (status === LISTED || status === 'passed-on');
  return `${isOnlyListed ? finding.kind : causeOf(finding.kind)} ${acceptance.command} ${source}`;
}

/** The record lacks a call at which its node was restarted. The site of the fault has its line. */
function withPlace(finding: Finding, site: Site | null): Finding {
  const { aim, calls } = finding;
  if (aim === undefined || aim.names.length === 0 || calls.length > 0 || site?.source == null) return finding;
  return { ...finding, aim: { source: site.source, ...aim } };
}

function symptomOf({ finding, run }: Evidence): Symptom {
  if (finding.kind === 'error-passed-on') return 'error';
  return hasHung(run) ? 'hang' : 'wrong';
}

export class FindingList {
  readonly #options: ListOptions;
  readonly #entries = new Map<string, JudgedFinding>();
  readonly #used = new Set<Acceptance>();
  /** All calls that a client library drops are one bug, so one entry accepts them all. */
  #acceptsDroppedCalls = false;

  constructor(options: ListOptions) {
    this.#options = options;
  }

  /** The worst first, and otherwise in the order of their discovery. */
  get all(): readonly JudgedFinding[] {
    return this.with([]);
  }

  /** Returns all findings, and those of the others that add to them. */
  with(others: readonly JudgedFinding[]): readonly JudgedFinding[] {
    const added = new Map(others.filter(entry => !this.covers(entry)).map(entry => [idOf(entry), entry]));
    return [...new Map([...this.#entries, ...added]).values()].sort(worstFirst);
  }

  /** Whether more dropped calls would change nothing. The search goes on as long as it may still meet the one that is accepted. */
  get knowsDroppedCalls(): boolean {
    if (this.#acceptsDroppedCalls) return true;
    const dropped = this.all.filter(entry => isDroppedCall(entry) && isProof(entry));
    return dropped.length >= ENOUGH_DROPPED_CALLS && !this.unused.some(({ kind }) => kind === 'hang');
  }

  /** Whether this is a dropped call, and another one has repeated. A further repeat would cost a process, and show the same. */
  hasProvenDroppedCall(ruling: Ruling): boolean {
    const isProven = (entry: JudgedFinding): boolean => isDroppedCall(entry) && isProof(entry);
    return isDroppedCall(ruling) && this.all.some(entry => isProven(entry) && entry.again !== null);
  }

  hasRetryFindingAt(source: string): boolean {
    return this.all.some(
      entry =>
        levelOf(entry) !== 'observation' &&
        causeOf(entry.finding.kind) === 'sent-twice' &&
        sourceOf(entry.finding) === source,
    );
  }

  /** The acceptances that no finding has needed. */
  get unused(): readonly Acceptance[] {
    return this.#options.accepted.filter(acceptance => !this.#used.has(acceptance));
  }

  has(status: Status): boolean {
    return [...this.#entries.values()].some(entry => entry.status === status);
  }

  /** Returns the finding as it would be listed. */
  judge(evidence: Evidence): JudgedFinding {
    const { rule, site } = evidence;
    const finding = withPlace(evidence.finding, site);
    const status = statusOf(evidence, this.#options);
    const forms = [finding, evidence.atFault ?? finding];
    const matching = this.#options.accepted.filter(entry =>
      forms.some(form => this.#accepts(entry, { rule, finding: form })),
    );
    for (const acceptance of matching) this.#used.add(acceptance);
    if (matching.length > 0 && isDroppedCall(evidence)) this.#acceptDroppedCalls();
    const hasEntry = matching.length > 0 || (this.#acceptsDroppedCalls && isDroppedCall(evidence));
    const needsEntry = failsJob({ status }) || levelOf(evidence) === 'risk';
    return {
      ...evidence,
      finding,
      status: hasEntry && needsEntry ? 'accepted' : status,
      symptom: symptomOf(evidence),
      acceptance: acceptanceFor(finding, this.#knownPattern(finding) ?? site?.key, this.#options.codeAt),
    };
  }

  #accepts(entry: Acceptance, { rule, finding }: Ruling): boolean {
    const coversAnyKind = rule === 'test-failed' && FAILED_TEST_KINDS.includes(entry.kind);
    const { codeAt, compiledLineOf } = this.#options;
    return accepts(coversAnyKind ? { ...entry, kind: finding.kind } : entry, finding, codeAt, compiledLineOf);
  }

  #acceptDroppedCalls(): void {
    this.#acceptsDroppedCalls = true;
    for (const entry of this.#entries.values())
      if (isDroppedCall(entry) && failsJob(entry)) this.set({ ...entry, status: 'accepted' });
  }

  /** Returns the pattern of keys under which the list has this finding. A run without a site may show it again. */
  #knownPattern(finding: Finding): string | null {
    const isSame = (entry: JudgedFinding): boolean =>
      sourceOf(entry.finding) === sourceOf(finding) &&
      accepts(entry.acceptance, finding, this.#options.codeAt);
    return [...this.#entries.values()].find(isSame)?.acceptance.key ?? null;
  }

  /** Whether the list has the same finding with this rank or a worse one. */
  covers(entry: JudgedFinding): boolean {
    const known = this.#entries.get(idOf(entry));
    if (known === undefined) return false;
    const isSameRank = rankOf(known) === rankOf(entry);
    return isSameRank ? includes(known.finding.kind, entry.finding.kind) : rankOf(known) < rankOf(entry);
  }

  /** Returns false if the list covers the finding. The acceptance of a place with several keys or scripts then names none. */
  add(entry: JudgedFinding): boolean {
    const known = this.#entries.get(idOf(entry)) ?? entry;
    const kept = this.covers(entry) ? known : entry;
    const own = kept.acceptance;
    const other = (kept === entry ? known : entry).acceptance;
    const key = own.key === other.key ? own.key : null;
    const isSameScript = own.scriptId === (other.scriptId ?? own.scriptId);
    this.set({ ...kept, acceptance: { ...own, key, ...(isSameScript ? {} : { scriptId: undefined }) } });
    return kept === entry;
  }

  /** Adds the finding, or replaces the one with the same cause and place. */
  set(entry: JudgedFinding): void {
    this.#entries.set(idOf(entry), entry);
  }

  /** Lists a finding while further runs check it, so that an interrupted search keeps it. Returns a function that removes it again. */
  hold(evidence: Evidence): () => void {
    const entry = this.judge(evidence);
    if (this.#entries.has(idOf(entry))) return () => {};
    this.set(entry);
    return () => {
      if (this.#entries.get(idOf(entry))?.finding === entry.finding) this.#entries.delete(idOf(entry));
    };
  }

  /** Call this if a program that is no test suite has failed without faults. Its failures under faults prove nothing then. */
  withdrawFailures(): void {
    for (const entry of this.all) {
      if (!NEED_PASSING_PROGRAM.includes(entry.rule)) continue;
      this.#entries.delete(idOf(entry));
      this.add(this.judge({ ...entry, ...inconclusive(entry.finding, 'fails-without-faults') }));
    }
  }
}
