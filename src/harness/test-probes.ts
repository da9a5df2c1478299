/**
 * Runs the probes of a test in the test's own thread, and appends their calls to its history.
 *
 * @module
 */

import type { ClusterUnderTest } from './cluster-under-test.ts';
import type { TimedEnding } from './conversations/endings.ts';
import { endingOf } from './conversations/history-lines.ts';
import { GUARANTEES, type GuaranteeVerdict } from './guarantees/guarantees.ts';
import { HistoryWriter } from './history/history-file.ts';
import { runNote } from './history/run-notes.ts';
import type { Load } from './load/load.ts';
import { connectTo } from './load/socket-client.ts';
import { type FormCounts, MetForms } from './met-forms.ts';
import { pause } from './pause.ts';
import { conversationScenes, scenesFor } from './probes/all-scenes.ts';
import type { Connect } from './probes/connection-pool.ts';
import { MAX_CONVERSATIONS } from './probes/crowd.ts';
import { type ProbeOptions, ProbeRunner } from './probes/probe-runner.ts';
import { type Survey, sampleKeysOf, surveyStore } from './probes/survey.ts';
import { type AnyWorkloadName, isProbeWorkload } from './workloads/workload-names.ts';
import { WORKLOADS } from './workloads/workloads.ts';

interface TestProbeOptions {
  readonly seed: number;
  readonly historyPath: string;
  readonly timeoutMs: number;
  /** Whether other programs continue to use the store. */
  readonly cleanUp: boolean;
  readonly signal: AbortSignal;
  /** Closes all connections. */
  readonly abandoned: AbortSignal;
}

/** Of two rivals, a correct store lets one commit. It may abort both now and then, but not this many transactions without one commit. */
const MANY_ABORTS = 12;

export class TestProbes {
  /** The workloads that the store cannot run, with the reasons. */
  skipped: Survey['skipped'] = new Map();
  readonly endings: TimedEnding[] = [];
  /** Limits the conversations that run at once in their own phase. */
  maxConversations = MAX_CONVERSATIONS;
  readonly #cluster: ClusterUnderTest;
  readonly #load: Load;
  readonly #options: TestProbeOptions;
  #writer: HistoryWriter | null = null;
  #plan: ProbeOptions | null = null;
  #runner: ProbeRunner | null = null;
  readonly #forms = new MetForms();
  readonly #watched = { aborted: 0, committed: 0 };
  #wanted: readonly AnyWorkloadName[] = [];
  #surveyed: Promise<void> | null = null;

  constructor(cluster: ClusterUnderTest, load: Load, options: TestProbeOptions) {
    this.#cluster = cluster;
    this.#load = load;
    this.#options = options;
  }

  get leftKeys(): readonly string[] {
    const ofSurvey = this.#plan?.store.lacks === undefined ? [] : sampleKeysOf(this.#surveyKey);
    return [...ofSurvey, ...(this.#runner?.leftKeys ?? [])];
  }

  get #surveyKey(): string {
    return `${this.#load.prefix}:survey`;
  }

  /** The commands that the conversations leave out. */
  get lacks(): readonly string[] {
    return this.#plan?.store.lacks ?? [];
  }

  get forms(): FormCounts {
    const { counts = [], unplayed = 0 } = this.#runner?.races ?? {};
    return this.#forms.count(counts, unplayed);
  }

  get hasScenes(): boolean {
    return this.#plan !== null && scenesFor(this.#plan.workloads, this.#plan.store.kind).length > 0;
  }

  get hasConversations(): boolean {
    return this.#plan !== null && conversationScenes(this.#plan.workloads, this.#plan.store.kind).length > 0;
  }

  get haveStarted(): boolean {
    return this.#runner !== null;
  }

  /** Finds out which of the workloads the store can run. Only the first call counts. */
  survey(workloads: readonly AnyWorkloadName[]): Promise<void> {
    this.#surveyed ??= this.#survey(workloads);
    return this.#surveyed;
  }

  /** Starts the probes of the surveyed workloads. They run until `stop`. */
  start(): void {
    if (this.#plan !== null && this.hasScenes) this.#runner ??= new ProbeRunner(this.#plan);
  }

  /** Adds many conversations and large races to the probes, until `isOver`. The races then finish their first pass. */
  async converse(isOver: () => boolean): Promise<void> {
    this.#runner?.race(this.maxConversations, isOver);
    await this.#runner?.converse(this.maxConversations, isOver);
    await this.#runner?.finishPass(() => this.#load.isStopped);
  }

  async #survey(wanted: readonly AnyWorkloadName[]): Promise<void> {
    const writer = new HistoryWriter(this.#options.historyPath);
    this.#writer = writer;
    this.#wanted = wanted;
    writer.write(runNote('begin', []));
    writer.write(runNote('workloads', wanted));
    writer.flush();
    if (wanted.every(name => !isProbeWorkload(name) && WORKLOADS[name].family === 'register')) return;
    const { prefix } = this.#load;
    const nodes = this.#cluster.nodes.length;
    const connect: Connect = (node, timeoutMs) =>
      connectTo(this.#cluster.nodes[node], { ...this.#cluster, timeoutMs, signal: this.#options.abandoned });
    const { store, skipped } = await surveyStore(wanted, { nodes, connect, key: this.#surveyKey });
    this.skipped = skipped;
    for (const entry of skipped) writer.write(runNote('skipped', entry));
    if (store.kind !== 'raftkv')
      writer.write(runNote('skipped', ['atomicity', 'needs the limits of a raftkv node']));
    this.#plan = {
      ...this.#options,
      workloads: wanted.filter(name => !skipped.has(name)),
      prefix,
      nodes,
      store: { ...store, isOwn: !this.#options.cleanUp },
      connect,
      yields: true,
      sleep: pause,
      nowNs: () => this.#load.nowNs(),
      record: operation => {
        writer.write(operation);
        this.#forms.note(operation);
        if (operation.op === 'probe/watch/exec' && operation.ok === true)
          this.#watched[operation.output === null ? 'aborted' : 'committed']++;
        const ending = endingOf(operation);
        if (ending !== null) this.endings.push(ending);
      },
    };
  }

  /** Returns a doubt if none of the chosen workloads has tested anything, or if no watched transaction commits. */
  doubtAbout(verdicts: readonly GuaranteeVerdict[]): string | null {
    const { aborted, committed } = this.#watched;
    if (committed === 0 && aborted >= MANY_ABORTS)
      return `the store aborted all ${aborted} watched transactions of a probe, although their keys had not changed`;
    const tested = verdicts
      .filter(({ status }) => status !== 'not-tested')
      .map(({ guarantee }) => GUARANTEES[guarantee].workload);
    const hasTested = (name: AnyWorkloadName): boolean =>
      !this.skipped.has(name) && (!isProbeWorkload(name) || tested.includes(name));
    return this.#wanted.some(hasTested) ? null : `the test has no evidence from ${this.#wanted.join(', ')}`;
  }

  /** Notes faults after which the length of a TTL proves nothing. */
  distrustClocks(faults: readonly string[]): void {
    this.#writer?.write(runNote('clocks', faults));
  }

  noteUnread(keys: number): void {
    this.#writer?.write(runNote('unread', [String(keys)]));
  }

  /** @param graceMs time for the last probes to finish */
  async stop(graceMs?: number): Promise<void> {
    await this.#runner?.stop(graceMs, this.#options.signal);
  }

  /** Completes the history. */
  async close(): Promise<void> {
    try {
      await this.stop(0);
      this.#writer?.write(runNote('end', []));
    } finally {
      this.#writer?.close();
      this.#writer = null;
    }
  }
}
