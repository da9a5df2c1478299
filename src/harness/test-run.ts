/**
 * Runs one test of a store: load in phases, with faults at the same time. At the end, all faults are removed, every key is read, and the history is
 * checked. The faults that the user has set, before or during the test, are then set again.
 *
 * @module
 */

import { plainCount } from '../base/text/count.js';
import { BASIC_FAULT_KINDS } from '../contract/faults/fault-kinds.js';
import type { FaultPeriod } from '../contract/faults/fault-period.js';
import { type CheckResult, HistoryError, ModelError } from './check.js';
import { type CheckFileOptions, judgeChecked, judgeHistoryFile } from './check-file.js';
import type { ClusterUnderTest } from './cluster-under-test.js';
import { type ConversationCounts, countEndings, doubtAboutEndings } from './conversations/endings.js';
import { isConversation } from './conversations/recording.js';
import type { GuaranteeVerdict } from './guarantees/guarantees.js';
import { brokenIn } from './guarantees/verdict-text.js';
import type { Judgement } from './judge.js';
import { deleteKeys, type LeftKeys } from './load/clean-up.js';
import type { LoadThreads } from './load/load.js';
import { Load, type PhaseOptions } from './load/load.js';
import type { LoadCounts } from './load/load-counters.js';
import { type Gap, type Measurements, measureHistory } from './load/measure.js';
import type { Backlog } from './load/open-loop.js';
import { doubtAbout, doubtAboutShare, doubtAboutWrites } from './load/thin-evidence.js';
import type { LostWrite } from './lost-writes.js';
import { type FaultMix, Nemesis } from './nemesis.js';
import { Observer, outagesIn, type Timeline } from './observer.js';
import { pause } from './pause.js';
import { TestProbes } from './test-probes.js';
import { UserFaults } from './user-faults.js';
import type { KeyDistribution } from './workloads/key-space.js';
import { isProbeWorkload, loadWorkloadsIn, type WorkloadName } from './workloads/workload-names.js';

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
  readonly signal: AbortSignal;
  /** Deletes the keys at the end, for stores that other programs continue to use. */
  readonly cleanUp: boolean;
  /** Set if the run measures a store that may be overloaded. A small share of acknowledged calls is then a result. */
  readonly mayOverload?: boolean;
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
    /** The commands and options that the store lacks. */
    readonly skipped: readonly string[];
    /** Their own phase, which follows the measured load. */
    readonly phase: Gap | null;
  };
  readonly check: CheckResult;
  readonly lost: readonly LostWrite[];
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

export class TestRun {
  readonly cluster: ClusterUnderTest;
  readonly options: TestOptions;
  readonly load: Load;
  readonly probes: TestProbes;
  /** The fault injector. Null if the store does not support faults. */
  readonly nemesis: Nemesis | null;
  readonly #observer: Observer | null;
  readonly #workloads = new Set<WorkloadName>();
  readonly #startedAt = performance.now();
  readonly #convergeMs: number;
  readonly #backlogs: Backlog[] = [];
  readonly #expectationsBroken: string[] = [];
  readonly #phasesWithoutProbes: string[] = [];
  #conversationPhase: Gap | null = null;
  #doubt: string | null = null;
  /** Null if the store does not support faults. */
  readonly #userFaults: UserFaults | null;
  #hasRestoredFaults = false;

  constructor(cluster: ClusterUnderTest, options: TestOptions) {
    this.options = options;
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
    this.probes = new TestProbes(cluster, this.load, options);
    this.#userFaults =
      cluster.controls === null ? null : new UserFaults(cluster.controls, () => this.nowMs());
    const controls = this.#userFaults?.controls ?? null;
    this.cluster = { ...cluster, controls };
    this.#observer = controls === null ? null : new Observer(controls, () => this.nowMs());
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
            lift: of =>
              of === 'nodes' ? this.#userFaults?.restoreNodes() : this.#userFaults?.restoreLinks(),
          });
    options.signal.addEventListener('abort', this.#stopLoad, { once: true });
  }

  readonly #stopLoad = (): void => this.load.stop();

  /** Notes the faults that the cluster has now. Call this before the first phase. */
  async begin(): Promise<void> {
    await this.#userFaults?.begin();
  }

  /** Returns milliseconds on the clock of the history. */
  nowMs(): number {
    return this.load.nowNs() / 1e6;
  }

  /** Runs one phase of load. The probes start with the first phase that names one of them. `beside` runs at the same time and may take longer. */
  async phase(phase: PhaseOptions, beside?: () => Promise<void>): Promise<void> {
    await this.probes.survey(phase.workloads);
    const workloads = loadWorkloadsIn(phase.workloads.filter(name => !this.probes.skipped.has(name)));
    for (const name of workloads) this.#workloads.add(name);
    if (this.options.signal.aborted) return;
    if (phase.workloads.some(isProbeWorkload) && !this.load.isStopped) this.probes.start();
    if (!this.probes.haveStarted) this.#phasesWithoutProbes.push(phase.name);
    const [backlogs] = await this.#withProgress(
      phase.name,
      Promise.all([this.load.run({ ...phase, workloads }), beside?.()]),
    );
    this.#backlogs.push(...backlogs);
  }

  /** Runs many conversations in place of the load. This must be the last phase. */
  async converse(durationMs: number): Promise<void> {
    if (this.load.isStopped) return;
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
  async finish(table: ExperimentTable | null = null): Promise<TestResult> {
    const untilMs = this.#conversationPhase?.fromMs ?? this.nowMs();
    try {
      await this.options.onLoadEnd?.();
      const [hasConverged] = await Promise.all([this.#healAll(), this.probes.stop()]);
      if (!hasConverged) {
        this.fail(
          `the nodes did not have the same data ${this.#convergeMs / 1000} s after all faults were removed`,
        );
      }
      const workloads = [...this.#workloads];
      const unreadKeys = await this.load.readAll(workloads);
      await this.#closeProbes();
      await this.#observer?.look();
      const timeline = (await this.#observer?.stop()) ?? null;
      const leftKeys = this.options.cleanUp ? await this.#cleanUp(workloads) : null;
      const startingFaults = this.#userFaults?.starting ?? [];
      const unrestoredFaults = await this.#restoreFaults();
      return {
        ...(await this.#check(untilMs, unreadKeys, timeline, table)),
        startingFaults,
        unrestoredFaults,
        ...(leftKeys === null ? {} : { leftKeys }),
      };
    } finally {
      await this.close();
    }
  }

  async close(): Promise<void> {
    // All runs of a series share one signal.
    this.options.signal.removeEventListener('abort', this.#stopLoad);
    await this.#observer?.stop();
    await this.load.close();
    await this.#restoreFaults();
    await this.probes.close();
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
    for (;;) {
      await this.cluster.controls?.status();
      const known = this.#userFaults?.periods.length;
      if (this.nemesis === null || (await this.nemesis.healAll())) return true;
      if (this.#userFaults?.periods.length === known || this.options.signal.aborted) return false;
    }
  }

  async #check(
    untilMs: number,
    unreadKeys: readonly string[],
    timeline: Timeline | null,
    table: ExperimentTable | null,
  ): Promise<TestResult> {
    const { historyPath } = this.options;
    const startedAt = performance.now();
    const { check, lost, guarantees } = await this.#judge();
    const checkMs = performance.now() - startedAt;
    const hasProbes = this.probes.haveStarted;
    const measurements = measureHistory(historyPath, untilMs, {
      speedPhases: hasProbes ? this.#phasesWithoutProbes : [],
    });
    const reasons = [...this.#expectationsBroken];
    if (check.verdict === 'not-linearizable')
      reasons.push(
        check.violations.every(isConversation)
          ? 'the store sent a wrong reply'
          : `the history is ${check.verdict}`,
      );
    if (lost.length > 0) reasons.push(`${lost.length} acknowledged writes are lost`);
    const broken = brokenIn(guarantees);
    if (broken.length > 0) reasons.push(`broken: ${broken.join(', ')}`);
    if (unreadKeys.length > 0)
      reasons.push(`${plainCount(unreadKeys.length, 'key')} could not be read at the end`);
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
    const doubt =
      (this.options.signal.aborted ? 'the test was interrupted' : null) ??
      (check.verdict === 'undecided' ? 'the history is undecided' : null) ??
      this.#doubt ??
      doubtAbout(measurements.ok, measurements.operations) ??
      doubtAboutWrites(measurements.byOperation) ??
      (mayFailMostly ? null : doubtAboutShare(measurements, faults)) ??
      (this.options.mayOverload === true ? null : doubtAboutEndings(conversations)) ??
      this.probes.doubtAbout(guarantees);
    const isUndecided = doubt !== null && reasons.length === 0;
    if (doubt !== null) reasons.push(doubt);
    return {
      ok: reasons.length === 0,
      isUndecided,
      reasons,
      guarantees,
      skipped: Object.fromEntries(this.probes.skipped),
      hasProbes,
      ...(this.probes.hasConversations && {
        conversations: { ...conversations, skipped: this.probes.lacks, phase: this.#conversationPhase },
      }),
      check,
      lost,
      unreadKeys,
      measurements,
      backlogs: this.#backlogs,
      faults,
      userFaults,
      timeline,
      table,
      checkMs,
    };
  }

  /** The checker rejects a reply that its command cannot have. The store has sent that reply, so the test fails. */
  async #judge(): Promise<Judgement> {
    const { historyPath, check } = this.options;
    try {
      return await judgeHistoryFile(historyPath, check);
    } catch (error) {
      if (!(error instanceof HistoryError || error instanceof ModelError)) throw error;
      this.fail(`the store sent a reply that its command cannot have (${error.message})`);
      return judgeChecked(historyPath, UNCHECKED);
    }
  }

  #cleanUp(workloads: readonly WorkloadName[]): Promise<LeftKeys | null> {
    const keys = [...this.load.storeKeys(workloads), ...this.probes.leftKeys];
    return deleteKeys(this.cluster, keys, this.load.prefix);
  }
}
