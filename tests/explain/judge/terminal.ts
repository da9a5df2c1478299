/**
 * Plays a run in the terminal UI, and judges its present, its steps, and each moment of its past.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../src/base/client/index.ts';
import { Random } from '../../../src/base/random.ts';
import type { Fact } from '../../../src/cluster/common/reasons/fact.ts';
import { NodeLoop } from '../../../src/cluster/node-worker/node-loop.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import { outlineOf } from '../../../src/explain/view/log-terms.ts';
import { readMessages } from '../../../src/explain/view/messages.ts';
import type { Cluster } from '../../../src/index.ts';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { readDetails } from '../../../tui/activities/read-details.ts';
import { columnsFor } from '../../../tui/panels/node-columns.ts';
import { CHAOS_LANGUAGE } from '../../../tui/prompt/chaos-language.ts';
import { update } from '../../../tui/session/update.ts';
import type { EventLine } from '../../../tui/state/event-lines.ts';
import type { SessionEvent } from '../../../tui/state/session-event.ts';
import type { State } from '../../../tui/state/state.ts';
import type { Glyphs } from '../../../tui/theme/theme.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';
import { LiveScreen } from '../../tui/live-screen.ts';
import { claim } from './claim.ts';
import type { DrawnRun } from './draw-run.ts';
import { judgeDeletionsAreTold, judgeFact } from './facts.ts';
import { judgeMessage } from './messages.ts';
import { judgeDistances, judgeReportedLog, judgeRole } from './nodes.ts';
import { judgeStage, STALE_MS, spanOfStage } from './stages.ts';
import { MARK, type Span, Truth } from './truth.ts';

const LOOK_MS = 100;
const WRITE_EVERY_MS = 230;
const QUIET_RUN_MS = 6_000;
const LATE_SHARE = 0.1;
const LATE_MS = 8;
const STEPS = 12;
/** The screen's clocks count whole milliseconds. */
const ROUNDED_MS = 1;
/** After these lines, a user may stop time and step. */
const STEPPED = /^(?:heal|add|revive all|kill leader)$/;

/** Each writer has a connection of its own, so that the cluster lists its calls. */
async function write(cluster: Cluster, writer: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { nodes, leader } = await cluster.status();
    const { host = '', port = 0 } = nodes[leader ?? -1] ?? {};
    const client = await connect({ host, port, timeoutMs: 1_000 }).catch(() => null);
    // Each failure is that of a fault, and the writer goes on.
    for (let call = 0; call < writer + 2; call++)
      await client?.command(['INCR', `load${writer}`]).catch(() => null);
    client?.close();
    await sleep(WRITE_EVERY_MS + writer);
  }
}

/** Real threads wake late now and then, and then find several messages at once. */
function wakeLate(random: Random): Disposable {
  const patches = new Patches();
  const asleep = new WeakSet<NodeLoop>();
  patches.method(
    NodeLoop,
    'wake',
    original =>
      function () {
        if (asleep.has(this)) return;
        if (!random.chance(LATE_SHARE)) return original.call(this);
        asleep.add(this);
        setTimeout(() => {
          asleep.delete(this);
          original.call(this);
        }, LATE_MS);
      },
  );
  return patches;
}

function judgeLine(truth: Truth, line: EventLine, span: Span, atMs: number): void {
  const { node, detail, fate, outcome, text } = line;
  const nodes = [node ?? -1];
  if (detail?.code === 'leader')
    claim(
      'line of a leader',
      truth.rounds.some(
        one => one.candidate === node && one.term === detail.term && (one.wonAtMs ?? Number.NaN) <= span[1],
      ),
      () => line,
    );
  if (detail?.code === 'entries-deleted')
    judgeFact(truth, { ...detail, kind: 'deleted', nodes, leader: -1 }, [0, span[1]]);
  if (detail?.code === 'snapshot-sent')
    judgeFact(truth, { kind: 'snapshot-sent', nodes, follower: detail.to, index: detail.index }, [
      0,
      span[1],
    ]);
  const entries = truth.marks.get(MARK.exec(text)?.[0] ?? '');
  if (entries === undefined || fate === undefined) return;
  const evidence = () => ({ text, outcome, fate, atMs, entries });
  if (fate.outcome.kind === 'committed') {
    const { entry } = fate.outcome;
    const hasWrite = entries.some(({ index, term }) => index === entry.index && term === entry.term);
    claim('fate committed', hasWrite && truth.isCommitted(entry, atMs), evidence);
  }
  if (fate.outcome.kind === 'replaced') {
    // An entry can no longer commit once a later term has committed an entry without it.
    const newest = Math.max(...truth.commits.values().map(one => (one.atMs <= atMs ? one.term : 0)));
    const isLost = entries.every(
      entry => entry.term < newest && !truth.isCommitted(entry, Number.POSITIVE_INFINITY),
    );
    claim('fate replaced', isLost, evidence);
  }
  for (const { entry, storedBy } of fate.copies)
    for (const holder of storedBy)
      claim(
        'copy of a write',
        truth.statesOf(holder, [0, atMs]).some(state => state.termOf(entry.index) === entry.term),
        evidence,
      );
}

function judgeStatus(truth: Truth, status: ClusterStatus): void {
  const { atMs } = status;
  for (const { node, state, raft, sinceMs } of status.nodes) {
    if (raft === null || state === 'removed') continue;
    // A node keeps its last report until it runs and reports again.
    const isCurrent = state === 'up' && sinceMs < atMs - STALE_MS;
    const span: Span = [isCurrent ? atMs - STALE_MS : 0, atMs + ROUNDED_MS];
    judgeReportedLog(truth, node, outlineOf(raft), span);
    if (isCurrent) judgeRole(truth, { node, role: raft.role, term: raft.term, votes: null }, span);
  }
}

class Session {
  readonly #truth: Truth;
  readonly #cluster: Cluster;
  readonly #screen: LiveScreen;
  /** A fate is judged after the run, when the truth knows the future too. */
  readonly #lines = new Map<EventLine, { readonly span: Span; readonly atMs: number }>();
  #status: ClusterStatus | null = null;

  constructor(truth: Truth, cluster: Cluster, screen: LiveScreen) {
    this.#truth = truth;
    this.#cluster = cluster;
    this.#screen = screen;
  }

  async watch(forMs: number): Promise<void> {
    for (let leftMs = forMs; leftMs > 0; leftMs -= LOOK_MS) {
      await sleep(Math.min(leftMs, LOOK_MS));
      this.#screen.tick();
      if (this.#screen.state.cursor === null) this.#look(this.#screen.state, Date.now());
    }
  }

  /** Explains the messages between a node and all others. */
  async explainMessages(node: number): Promise<void> {
    const status = await this.#cluster.status();
    for (const { node: to, state } of status.nodes) {
      if (to === node || state === 'removed') continue;
      const { messages, nowMs } = await readMessages(this.#cluster, { from: node, to });
      for (const message of messages)
        judgeMessage(this.#truth, message, messages, status, Date.now() - nowMs);
    }
  }

  /** Stops time, runs the line, and follows its events. */
  async step(line: string): Promise<void> {
    const [screen, fromMs] = [this.#screen, Date.now()];
    await screen.reply('speed 0');
    screen.run(line);
    for (let steps = 0; steps < STEPS; steps++) {
      await screen.reply('step event');
      const record = screen.state.following?.record;
      const facts: readonly Fact[] = record?.step.facts ?? [];
      for (const fact of facts)
        judgeFact(this.#truth, fact, [
          'command' in (record?.subject ?? {}) ? 0 : fromMs - STALE_MS,
          Date.now() + ROUNDED_MS,
        ]);
      if (record?.isOver !== false) break;
    }
    await screen.reply('speed 1');
  }

  async visitPast(): Promise<void> {
    const screen = this.#screen;
    const calls = await readDetails({ kind: 'read-calls' }, this.#cluster, null);
    for (const key of ['escape', 'f', '<']) screen.press(key);
    for (let before: State | null = null; screen.state.cursor !== null; screen.press('.')) {
      const { state } = screen;
      if (
        state.cursor?.atMs === before?.cursor?.atMs &&
        state.cursor?.stage?.at === before?.cursor?.stage?.at
      )
        break;
      before = state;
      const atMs = (state.cursor?.stage === undefined ? state.cursor?.atMs : state.status?.atMs) ?? 0;
      this.#look(state, atMs);
      if (calls !== null) judgeCalls(state, calls, atMs);
    }
    screen.press('escape');
  }

  judgeLines(): void {
    for (const [line, { span, atMs }] of this.#lines) judgeLine(this.#truth, line, span, atMs);
  }

  #look(state: State, atMs: number): void {
    const { status, cursor, events } = state;
    if (status === null) return;
    const stage = cursor?.stage && electionStages(cursor.stage.record)[cursor.stage.at];
    const span: Span =
      cursor?.stage && stage ? spanOfStage(cursor.stage.record, stage) : [0, atMs + ROUNDED_MS];
    for (const line of events.lines)
      if (atMs + ROUNDED_MS < (this.#lines.get(line)?.atMs ?? Number.POSITIVE_INFINITY))
        this.#lines.set(line, { span, atMs: atMs + ROUNDED_MS });
    if (status === this.#status) return;
    this.#status = status;
    if (stage === undefined) judgeStatus(this.#truth, status);
    else judgeStage(this.#truth, stage, status, span);
    const lag = columnsFor(200, state).find(({ head }) => head === 'lag');
    judgeDistances(this.#truth, status, span[1], (node, { behind }) => {
      const cell = lag?.cell({ node, raft: node.raft, status, state, glyphs: { minus: '' } as Glyphs }).text;
      if (node.lag?.snapshot === undefined && behind < 1_000)
        claim('column lag', cell === String(behind), () => ({ cell, behind }));
    });
  }
}

/** Opens the list of calls, which the cluster answers with all that it has by now. */
function judgeCalls(state: State, calls: SessionEvent, atMs: number): void {
  const opened: State = { ...state, mode: { kind: 'calls', calls: null, at: 0 } };
  const { mode } = update(opened, calls, CHAOS_LANGUAGE).state;
  for (const call of mode.kind === 'calls' ? (mode.calls ?? []) : [])
    claim('call', Math.max(call.atMs, call.toldAtMs ?? 0) <= atMs + ROUNDED_MS, () => ({ call, atMs }));
}

export async function judgeTerminal({
  seed,
  nodes,
  writers,
  snapshotEntries,
  moves,
}: DrawnRun): Promise<void> {
  using truth = new Truth(() => Date.now());
  const random = new Random(seed);
  await withVirtualCluster(
    { nodes, seed, config: { snapshotEntries, rpcTimeoutMs: 1_000 } },
    async cluster => {
      await using screen = new LiveScreen(cluster, 140, 45);
      const session = new Session(truth, cluster, screen);
      await cluster.execute('wait until converged');
      await readDetails({ kind: 'read-calls' }, cluster, null);
      await session.watch(STALE_MS);
      const opening = screen.eventLines.length;
      const load = new AbortController();
      const writing = Array.from({ length: writers }, (_, writer) => write(cluster, writer, load.signal));
      try {
        if (moves.length === 0) {
          using _ = wakeLate(random);
          await session.watch(QUIET_RUN_MS);
          const events = screen.eventLines.slice(opening);
          claim('no event without a fault', events.length === 0, () => events);
        }
        const watched = random.below(nodes);
        for (const move of moves) {
          if (typeof move === 'number') await session.watch(move);
          else if (STEPPED.test(move) && random.chance(0.3)) await session.step(move);
          else await screen.reply(move);
          if (typeof move === 'number' && move >= 300) await session.explainMessages(watched);
        }
      } finally {
        load.abort();
        await Promise.all(writing);
      }
      const endMs = Date.now();
      await session.watch(STALE_MS);
      await session.visitPast();
      session.judgeLines();
      const told = screen.eventLines.flatMap(({ node, detail }) =>
        detail?.code === 'entries-deleted' ? { node, ...detail } : [],
      );
      judgeDeletionsAreTold(truth, told, endMs);
    },
  );
}
