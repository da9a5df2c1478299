/**
 * Runs one test of a store: load in phases, with faults at the same time. At the end, all faults are removed, every key is read, and the history is
 * checked. The faults that the user has set, before or during the test, are then set again.
 *
 * @module
 */

import type { Bug } from '../base/text/bug.ts';
import { bugText } from '../base/text/bug-text.ts';
import { plainCount } from '../base/text/count.ts';
import { BASIC_FAULT_KINDS } from '../contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../contract/faults/fault-period.ts';
import { showsDamage } from '../contract/status/damage.ts';
import { NewBugs } from '../contract/status/new-bugs.ts';
import type { ClusterStatus } from '../contract/status/status.ts';
import { type CheckResult, HistoryError, ModelError } from './check.ts';
import { type CheckFileOptions, checkHistoryFile, judgeChecked } from './check-file.ts';
import type { ClusterUnderTest } from './cluster-under-test.ts';
import { type ConversationCounts, countEndings, doubtAboutEndings } from './conversations/endings.ts';
import { isConversation } from './conversations/history-lines.ts';
import { Deadline, unlessAborted } from './deadline.ts';
import type { GuaranteeVerdict } from './guarantees/guarantees.ts';
import { brokenIn, lostText } from './guarantees/verdict-text.ts';
import type { Judgement } from './judge.ts';
import { deleteKeys, type LeftKeys } from './load/clean-up.ts';
import { TRIES_OF_A_READ } from './load/final-reads.ts';
import type { Gap } from './load/gaps.ts';
import type { LoadThreads } from './load/load.ts';
import { Load, type PhaseOptions } from './load/load.ts';
import type { LoadCounts } from './load/load-counters.ts';
import { type Measured, type Measurements, measureHistoryUntil } from './load/measure.ts';
import type { Backlog } from './load/open-loop.ts';
import { doubtAbout, doubtAboutShare, doubtAboutWrites, timeoutAdvice } from './load/thin-evidence.ts';
import type { LostWrite } from './lost-writes.ts';
import type { FormCounts } from './met-forms.ts';
import { type FaultMix, Nemesis } from './nemesis.ts';
import { Observer, outagesIn, type Timeline } from './observer.ts';
import { pause } from './pause.ts';
import { MIN_SHAPE_NODES, ShapePlayer } from './shape-player.ts';
import { TestProbes } from './test-probes.ts';
import { UserFaults } from './user-faults.ts';
import type { KeyDistribution } from './workloads/key-space.ts';
import { isProbeWorkload, loadWorkloadsIn, type WorkloadName } from './workloads/workload-names.ts';

export interface TestOptions {
  readonly clients: number;
  readonly seed: number;
  readonly historyPath: string;
  readonly timeoutMs: number;
  readonly distribution: KeyDistribution;
  readonly valueBytes: number;
  readonly faultIntervalMs: number;
  /** The random faults of `dynamic`. Default: the basic kinds, one at a time. */
  readonly faults?: FaultMix | undefined;
  /** Time that the nodes have to converge after the last fault; default 30 s. */
  readonly convergeMs?: number;
  /** Ends the load. */
  readonly signal: AbortSignal;
  /** Ends the final reads, the check and the clean-up within 5 s. Abort it with or after `signal`. Default: `signal`. */
  readonly stopSignal?: AbortSignal;
  /** Deletes the keys at the end, for stores that other programs continue to use. */
  readonly cleanUp: boolean;
  /** Set if the run measures a store that may be overloaded. A small share of acknowledged calls is then a result. */
  readonly mayOverload?: boolean;
  /** False if extra writes would change the figures of the run, such as its messages per write. Default: true. */
  readonly hasMarkers?: boolean;
  /** Called every half second while load runs. */
  readonly onProgress?: (progress: TestProgress) => void;
  /** Called after the last call of the load, while the faults are still active. */
  readonly onLoadEnd?: () => Promise<void>;
  readonly check?: CheckFileOptions;
  /** Threads for the clients that outlive the test, and so keep their optimized code. Default: new ones. */
  readonly loadThreads?: LoadThreads | undefined;
}

export interface TestProgress {
  readonly phase: string;
  readonly elapsedMs: number;
  readonly counts: LoadCounts;
}

/** The results of an experiment as a table. The first column names the row. */
export interface ExperimentTable {
  readonly title: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly (string | number)[])[];
}

type TableOf = (measured: Measured) => ExperimentTable | null;

export interface TestResult {
  /** Whether no guarantee is broken, every key could be read, and there was something to check. */
  readonly ok: boolean;
  /** Whether `ok` is false only because the test has seen too little. */
  readonly isUndecided: boolean;
  /** The reasons if `ok` is false. */
  readonly reasons: readonly string[];
  readonly guarantees: readonly GuaranteeVerdict[];
  /** The workloads that the store cannot run, with the reasons. */
  readonly skipped: Readonly<Record<string, string>>;
  /** Whether probes have run beside the clients. Only `measurements.speed` is then free of their load. */
  readonly hasProbes?: boolean;
  /** Present if the workloads have conversations. */
  readonly conversations?: ConversationCounts & {
    readonly forms?: FormCounts;
    /** The commands and options that the store lacks. */
    readonly skipped: readonly string[];
    /** Their own phase, which follows the measured load. */
    readonly phase: Gap | null;
  };
  readonly check: CheckResult;
  readonly lost: readonly LostWrite[];
  /** The acknowledged writes whose loss the final reads would have shown, or have shown. */
  readonly checkedWrites?: number;
  /** The writes of these keys are unchecked. */
  readonly unreadKeys: readonly string[];
  /** Present if the test could not delete all of its keys. */
  readonly leftKeys?: LeftKeys;
  /** Present if the server of `--target` has evicted keys during the test. */
  readonly evictedKeys?: number;
  readonly measurements: Measurements;
  /** The calls of a fixed rate that the clients did not get to send. */
  readonly backlogs?: readonly Backlog[];
  /** The faults that began during the test, whoever set them. */
  readonly faults: readonly FaultPeriod[];
  /** Those of these faults that the test has not injected itself. */
  readonly userFaults?: readonly FaultPeriod[];
  /** The faults that were active at the start, as commands. The load ran under them. */
  readonly startingFaults?: readonly string[];
  /** The user's faults that could not be set again at the end. */
  readonly unrestoredFaults?: readonly string[];
  readonly timeline: Timeline | null;
  readonly table: ExperimentTable | null;
  readonly checkMs: number;
}

const UNCHECKED: CheckResult = {
  verdict: 'undecided',
  operations: 0,
  keys: 0,
  steps: 0,
  violations: [],
  undecidedKeys: [],
};
const PROGRESS_INTERVAL_MS = 200;
const DEFAULT_CONVERGE_MS = 30_000;
/** After the load, the test gives up a store that serves no call for this time. */
const PATIENCE_MS = 22_000;
/** With a long election timeout, a cluster gets this many of them instead. */
const PATIENCE_TIMEOUTS = 10;
/** A read whose reply is lost gets at least this time for a second try. */
const SECOND_TRY_MS = 4_000;
/** A store that is proven wrong may never serve again. */
const PATIENCE_AFTER_PROOF_MS = 3_000;

export class TestRun {
  readonly cluster: ClusterUnderTest;
  /** Its `signal` also ends the load when the store is proven wrong. */
  readonly options: TestOptions;
  readonly load: Load;
  readonly probes: TestProbes;
  /** The fault injector. Null if the store does not support faults. */
  readonly nemesis: Nemesis | null;
  /** Asks the store a last question, within the deadline. */
  afterFinalReads: (() => Promise<void>) | null = null;
  hasLoadEnded = false;
  readonly #deadline = new Deadline();
  /** Resolves when the test's last command that sets or removes a fault has ended. */
  #faultCommands: Promise<unknown> = Promise.resolve();
  readonly #observer: Observer | null;
  readonly #bugs = new NewBugs();
  readonly #workloads = new Set<WorkloadName>();
  readonly #startedAt = performance.now();
  readonly #convergeMs: number;
  readonly #backlogs: Backlog[] = [];
  readonly #expectationsBroken: string[] = [];
  readonly #phasesWithoutProbes: string[] = [];
  #conversationPhase: Gap | null = null;
  readonly #givenSignal: AbortSignal;
  /** Aborted at the first proof that the store is wrong, with the proof as its reason. */
  readonly #proven = new AbortController();
  #doubt: string | null = null;
  #firstStatusAtMs: number | null = null;
  #outOfMemory: string | null = null;
  /** Null if the store does not support faults. */
  readonly #userFaults: UserFaults | null;
  #hasRestoredFaults = false;

  constructor(cluster: ClusterUnderTest, options: TestOptions) {
    this.#givenSignal = options.signal;
    this.options = { ...options, signal: AbortSignal.any([options.signal, this.#proven.signal]) };
    this.#convergeMs = options.convergeMs ?? DEFAULT_CONVERGE_MS;
    this.load = new Load({
      nodes: cluster.nodes,
      clients: options.clients,
      seed: options.seed,
      historyPath: options.historyPath,
      timeoutMs: options.timeoutMs,
      distribution: options.distribution,
      valueBytes: options.valueBytes,
      swap: cluster.swap,
      access: cluster.access,
      connect: cluster.connect,
      keptThreads: options.loadThreads,
    });
    this.probes = new TestProbes(cluster, this.load, { ...this.options, abandoned: this.#deadline.waiting });
    this.#userFaults =
      cluster.controls === null
        ? null
        : new UserFaults(this.#deadline.limit(cluster.controls), () => this.nowMs());
    const controls = this.#userFaults?.controls ?? null;
    this.cluster = { ...cluster, controls };
    this.#observer =
      controls === null
        ? null
        : new Observer(controls, () => this.nowMs(), { onStatus: status => this.#watchNodes(status) });
    const lift = (of: 'nodes' | 'links') =>
      of === 'nodes' ? this.#userFaults?.restoreNodes() : this.#userFaults?.restoreLinks();
    this.nemesis =
      controls === null
        ? null
        : new Nemesis({
            controls,
            nodes: cluster.nodes.length,
            seed: options.seed,
            intervalMs: options.faultIntervalMs,
            convergeMs: this.#convergeMs,
            ...(options.faults ?? { kinds: BASIC_FAULT_KINDS }),
            nowMs: () => this.nowMs(),
            lift,
          });
    if (
      this.nemesis !== null &&
      controls !== null &&
      options.faults?.hasShapes === true &&
      cluster.nodes.length >= MIN_SHAPE_NODES
    ) {
      const witness = this.load.openWitness(text => this.#prove(text));
      this.nemesis.shapes = new ShapePlayer({
        controls,
        witness,
        lift,
        seed: options.seed,
        nowMs: () => this.nowMs(),
      });
    }
    this.#deadline.waiting.addEventListener('abort', () => this.load.abandon());
    this.#deadline.working.addEventListener('abort', () => cluster.abandonLease?.());
    if (options.signal.aborted) this.#interrupt();
    options.signal.addEventListener('abort', this.#interrupt, { once: true });
    options.stopSignal?.addEventListener('abort', this.#interrupt, { once: true });
  }

  readonly #interrupt = (): void => {
    this.load.stop();
    if (this.options.stopSignal?.aborted === false) this.#deadline.start(this.#patienceMs);
    else this.#deadline.interrupt();
  };

  /** Fails the test, and ends its load. */
  #prove(proof: string): void {
    if (this.#proven.signal.aborted) return;
    this.#proven.abort(`at ${(this.nowMs() / 1000).toFixed(1)} s, ${proof}`);
    this.load.stop();
    this.#deadline.hurry(PATIENCE_AFTER_PROOF_MS);
  }

  #watchNodes(status: ClusterStatus): void {
    this.#bugs.look(status);
    this.#firstStatusAtMs ??= status.atMs;
    for (const { atMs, node, detail, text } of status.events) {
      if (atMs > this.#firstStatusAtMs && showsDamage(detail, this.options.faults?.hasShapes))
        this.#prove(`node ${node}: ${text}`);
      const isFull =
        (detail?.code === 'crashed' || detail?.code === 'faulty') && detail.isOutOfMemory === true;
      if (isFull && atMs > this.#firstStatusAtMs) this.#outOfMemory ??= `node ${node} ran out of memory`;
    }
  }

  /** Whether the deadline has ended the check, so that the history may prove more than the result. */
  get isCheckStopped(): boolean {
    return this.#deadline.checking.aborted;
  }

  get #patienceMs(): number {
    const { timeoutMs, convergeMs = 0 } = this.options;
    const electionsMs = PATIENCE_TIMEOUTS * (this.#observer?.timeline.electionTimeoutMs ?? 0);
    return Math.max(PATIENCE_MS, timeoutMs + SECOND_TRY_MS, convergeMs, electionsMs);
  }

  /** Notes the faults that the cluster has now. Call this before the first phase. */
  async begin(): Promise<void> {
    await this.#userFaults?.begin();
  }

  /** Returns milliseconds on the clock of the history. */
  nowMs(): number {
    return this.load.nowNs() / 1e6;
  }

  /** Runs one phase of load. The probes start with the first phase that names one of them. */
  async phase(phase: PhaseOptions): Promise<void> {
    await this.probes.survey(phase.workloads);
    const workloads = loadWorkloadsIn(phase.workloads.filter(name => !this.probes.skipped.has(name)));
    for (const name of workloads) this.#workloads.add(name);
    if (this.options.signal.aborted) return;
    if (phase.workloads.some(isProbeWorkload) && !this.load.isStopped) this.probes.start();
    if (!this.probes.haveStarted) this.#phasesWithoutProbes.push(phase.name);
    if (this.options.hasMarkers !== false)
      this.load.startMarkers({ rate: phase.rate, hasClientFaults: this.cluster.controls !== null });
    this.#backlogs.push(...(await this.#withProgress(phase.name, this.load.run({ ...phase, workloads }))));
  }

  /** Waits for the whole load, and then for the code that injects its faults. */
  async underFaults(load: Promise<void>, faults: Promise<void> = Promise.resolve()): Promise<void> {
    this.#faultCommands = faults;
    const ended = unlessAborted(faults, this.#deadline.waiting);
    await Promise.all([load.then(() => this.#awaitStore(ended)), ended]);
  }

  /** Starts the deadline, and moves it on during the work for as long as the store serves reads. */
  async #awaitStore<Result>(work: Promise<Result>): Promise<Result> {
    this.hasLoadEnded = true;
    this.#deadline.start(this.#patienceMs);
    const ended = new AbortController();
    const [result] = await Promise.all([
      work.finally(() => ended.abort()),
      this.load.watchService(() => this.#deadline.extend(), ended.signal),
    ]);
    return result;
  }

  /** Runs many conversations in place of the load. This must be the last phase. */
  async converse(durationMs: number): Promise<void> {
    if (this.load.isStopped) return;
    // A shape stops the cluster for too long for a conversation.
    this.nemesis?.shapes?.endAfterFirstRound();
    const fromMs = this.nowMs();
    const isOver = (): boolean => this.load.isStopped || this.nowMs() >= fromMs + durationMs;
    await this.#withProgress('conversations', this.probes.converse(isOver));
    this.#conversationPhase = { fromMs, toMs: this.nowMs() };
  }

  async #withProgress<Result>(phase: string, work: Promise<Result>): Promise<Result> {
    const timer = setInterval(() => {
      this.options.onProgress?.({
        phase,
        elapsedMs: performance.now() - this.#startedAt,
        counts: this.load.counts(),
      });
    }, PROGRESS_INTERVAL_MS);
    try {
      return await work;
    } finally {
      clearInterval(timer);
    }
  }

  /** Marks the test as failed, with a reason. */
  fail(reason: string): void {
    this.#expectationsBroken.push(reason);
  }

  /** Marks the test as undecided, unless something else fails it. */
  doubt(reason: string): void {
    this.#doubt ??= reason;
  }

  pause(ms: number): Promise<void> {
    return pause(ms, this.options.signal);
  }

  /** Removes all faults, reads every key, and checks the history. This ends the run. */
  async finish(tableOf: TableOf = () => null): Promise<TestResult> {
    const untilMs = this.#conversationPhase?.fromMs ?? this.nowMs();
    const deadline = this.#deadline;
    try {
      await this.options.onLoadEnd?.();
      const unreadKeys = await this.#readAll();
      await this.#closeProbes();
      const leaving = this.#leaveStore();
      // The check keeps this thread busy, so it runs beside the clean-up only if time is short.
      await unlessAborted(leaving, deadline.waiting);
      deadline.release();
      const result = await this.#check(untilMs, unreadKeys, this.#observer?.timeline ?? null, tableOf);
      const whole = { ...result, ...(await leaving), startingFaults: this.#userFaults?.starting ?? [] };
      return withBug(whole, this.#bugs.first);
    } finally {
      await this.close();
    }
  }

  async close(): Promise<void> {
    this.#deadline.start(this.#patienceMs);
    try {
      await this.#observer?.stop();
      await this.load.close();
      await this.#restoreFaults();
      await this.probes.close();
    } finally {
      // All runs of a series share one signal.
      this.#givenSignal.removeEventListener('abort', this.#interrupt);
      this.options.stopSignal?.removeEventListener('abort', this.#interrupt);
      this.#deadline.close();
    }
  }

  /** Removes all faults, and reads every key. Returns the keys that it has not read. */
  async #readAll(): Promise<readonly string[]> {
    const deadline = this.#deadline;
    const healed = unlessAborted(this.#healAll(), deadline.waiting);
    const [hasConverged] = await this.#awaitStore(
      Promise.all([healed, this.probes.stop(), this.load.stopMarkers()]),
    );
    if (hasConverged === false)
      this.fail(
        `the nodes did not have the same data ${this.#convergeMs / 1000} s after all faults were removed`,
      );
    const unreadKeys = await this.load.readAll([...this.#workloads], deadline);
    if (unreadKeys.length > 0) this.probes.noteUnread(unreadKeys.length);
    if (unreadKeys.length > 0 && deadline.hasGivenUp) {
      const reason = `${plainCount(unreadKeys.length, 'key')} could not be read at the end`;
      // The deadline can cut the time to converge or the tries of a read short. The store may then be correct.
      const hadItsChance =
        hasConverged === null
          ? this.#patienceMs >= this.#convergeMs
          : deadline.failedTries >= TRIES_OF_A_READ;
      if (hadItsChance) this.fail(reason);
      else this.doubt(`${reason}: the store answered no read for ${Math.round(this.#patienceMs / 1000)} s`);
    }
    return unreadKeys;
  }

  /** Deletes the test's keys, and sets the user's faults again. */
  async #leaveStore(): Promise<Pick<TestResult, 'leftKeys' | 'unrestoredFaults'>> {
    const deadline = this.#deadline;
    await unlessAborted(this.#faultCommands, deadline.working);
    await this.#observer?.look();
    await this.#observer?.stop();
    const keys = [...this.load.storeKeys([...this.#workloads]), ...this.probes.leftKeys];
    const [leftKeys] = await Promise.all([
      this.options.cleanUp ? deleteKeys(this.cluster, keys, this.load.prefix, deadline) : null,
      this.afterFinalReads && unlessAborted(this.afterFinalReads(), deadline.working),
    ]);
    const unrestoredFaults = await this.#restoreFaults();
    if (this.cluster.endLease) await unlessAborted(this.cluster.endLease(), deadline.working);
    return { unrestoredFaults, ...(leftKeys !== null && { leftKeys }) };
  }

  /** The test itself sets only the clocks of a minority. A user may set any. */
  async #closeProbes(): Promise<void> {
    const { starting = [], periods = [] } = this.#userFaults ?? {};
    const faults = [...starting, ...periods.map(({ line }) => line)].filter(line =>
      /^(clock|speed)\b/.test(line),
    );
    if (faults.length > 0) this.probes.distrustClocks(faults);
    await this.probes.close();
  }

  async #restoreFaults(): Promise<readonly string[]> {
    if (this.#hasRestoredFaults) return [];
    this.#hasRestoredFaults = true;
    return (await this.#userFaults?.restore()) ?? [];
  }

  /** Resolves with true if the nodes converge. If the user sets another fault meanwhile, the test removes that one too and waits again. */
  async #healAll(): Promise<boolean> {
    const { nemesis } = this;
    if (nemesis === null) return true;
    if ((this.#userFaults?.starting.length ?? 0) > 0)
      this.#faultCommands = this.#faultCommands.then(this.cluster.announceLift);
    for (;;) {
      let known: number | undefined;
      this.#faultCommands = this.#faultCommands.then(async () => {
        await this.cluster.controls?.status();
        known = this.#userFaults?.periods.length;
        await nemesis.removeAll();
      });
      await this.#faultCommands;
      const { signal: proven } = this.#proven;
      if (proven.aborted || (await unlessAborted(nemesis.converge(), proven)) !== false) return true;
      if (this.#userFaults?.periods.length === known || this.#deadline.waiting.aborted) return false;
    }
  }

  async #check(
    untilMs: number,
    unreadKeys: readonly string[],
    timeline: Timeline | null,
    tableOf: TableOf,
  ): Promise<TestResult> {
    const { historyPath } = this.options;
    const hasProbes = this.probes.haveStarted;
    const startedAt = performance.now();
    const [{ check, lost, checkedWrites = 0, guarantees, checkMs }, measured] = await Promise.all([
      this.#judge().then(judgement => ({ ...judgement, checkMs: performance.now() - startedAt })),
      measureHistoryUntil(this.#deadline.checking, historyPath, untilMs, {
        speedPhases: hasProbes ? this.#phasesWithoutProbes : [],
      }),
    ]);
    const { measurements } = measured;
    // What follows a proof, such as a key that cannot be read, says nothing new.
    const { aborted: isProven, reason: proof } = this.#proven.signal;
    const reasons = isProven ? [String(proof)] : [...this.#expectationsBroken];
    if (this.#outOfMemory !== null) reasons.push(this.#outOfMemory);
    if (check.verdict === 'not-linearizable')
      reasons.push(
        check.violations.every(isConversation)
          ? 'the store sent a wrong reply'
          : 'the history is not linearizable',
      );
    if (lost.length > 0) reasons.push(lostText(lost.length));
    const broken = brokenIn(guarantees);
    if (broken.length > 0) reasons.push(`broken: ${broken.join(', ')}`);
    const userFaults = this.#userFaults?.periods ?? [];
    const faults = [...(this.nemesis?.periods ?? []), ...userFaults];
    const hasStartingFaults = (this.#userFaults?.starting.length ?? 0) > 0;
    const mayFailMostly = this.options.mayOverload === true || hasStartingFaults;
    const conversations = countEndings(
      this.probes.endings,
      hasStartingFaults
        ? [{ fromMs: 0, toMs: this.nowMs() }]
        : [...faults, ...outagesIn(timeline ?? { roles: [] })],
    );
    const thinEvidence =
      doubtAbout(measurements.ok, measurements.operations) ??
      doubtAboutWrites(measurements.byOperation) ??
      (mayFailMostly ? null : doubtAboutShare(measurements, faults)) ??
      (this.options.mayOverload === true ? null : doubtAboutEndings(conversations)) ??
      this.probes.doubtAbout(guarantees);
    const doubt =
      (this.options.signal.aborted ? 'the test was interrupted' : null) ??
      this.#doubt ??
      (check.verdict === 'undecided' ? 'the history is undecided' : null) ??
      (thinEvidence === null ? null : thinEvidence + timeoutAdvice(measurements, this.options)) ??
      this.nemesis?.whyNoFault ??
      null;
    const isUndecided = doubt !== null && reasons.length === 0;
    if (doubt !== null && !isProven) reasons.push(doubt);
    if (reasons.length > 0 && measurements.toMs < untilMs)
      reasons.push(`the figures cover only the first ${(measurements.toMs / 1000).toFixed(1)} s`);
    return {
      ok: reasons.length === 0,
      isUndecided,
      reasons,
      guarantees,
      skipped: Object.fromEntries(this.probes.skipped),
      hasProbes,
      ...(this.probes.hasConversations && {
        conversations: {
          ...conversations,
          forms: this.probes.forms,
          skipped: this.probes.lacks,
          phase: this.#conversationPhase,
        },
      }),
      check,
      lost,
      checkedWrites,
      unreadKeys,
      measurements,
      backlogs: this.#backlogs,
      faults,
      userFaults,
      timeline,
      table: tableOf(measured),
      checkMs,
    };
  }

  /** The checker rejects a reply that its command cannot have. The store has sent that reply, so the test fails. */
  async #judge(): Promise<Judgement> {
    const { historyPath, check } = this.options;
    const signal = this.#deadline.checking;
    try {
      return await judgeChecked(
        historyPath,
        await checkHistoryFile(historyPath, { signal, ...check }),
        signal,
      );
    } catch (error) {
      if (!(error instanceof HistoryError || error instanceof ModelError)) throw error;
      this.fail(`the store sent a reply that its command cannot have (${error.message})`);
      return judgeChecked(historyPath, UNCHECKED, signal);
    }
  }
}

/** A bug of raftkv replaces the other reasons. They may be its consequences, and would accuse the server of `--target`. */
export const withBug = (result: TestResult, bug: Bug | null): TestResult =>
  bug === null ? result : { ...result, ok: false, isUndecided: false, reasons: [bugText(bug)] };
