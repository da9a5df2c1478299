/**
 * Runs a script as `raftkv run --simulated` does, and judges its report, its replay page, the replay of its trace, and its lesson.
 *
 * @module
 */
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportOf } from '../../../src/cli/run/run-output.ts';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';
import { scriptOfText } from '../../../src/cluster/chaos/script/script-of-text.ts';
import type { RecordedElection } from '../../../src/cluster/common/actions/recorded-election.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import type { FaultPeriod } from '../../../src/contract/faults/fault-period.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { arrowsOf } from '../../../src/explain/page/recording/arrows.ts';
import { Moments } from '../../../src/explain/page/recording/moments.ts';
import { holdersOfCommit } from '../../../src/explain/page/recording/words.ts';
import { Past } from '../../../src/explain/replay/past.ts';
import { parseLine, type TracedEvent } from '../../../src/explain/replay/trace-events.ts';
import { TraceProjector } from '../../../src/explain/replay/trace-projector.ts';
import { electionStages } from '../../../src/explain/view/election-stages.ts';
import { outlineOf } from '../../../src/explain/view/log-terms.ts';
import { statusAtStage } from '../../../src/explain/view/stage-status.ts';
import { Machine } from '../../../src/sim/machine/machine.ts';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { claim } from './claim.ts';
import type { DrawnRun } from './draw-run.ts';
import { judgeDeletionsAreTold, judgeFact } from './facts.ts';
import { judgeDistances, judgeNodeView, judgeRole, judgeTracedLog } from './nodes.ts';
import { judgeStage, spanOfStage } from './stages.ts';
import { type Span, type TrueState, Truth } from './truth.ts';

/** The page rounds times to tenths of a millisecond. */
const ROUNDED_MS = 0.11;
const LESSON_MS = 900;
const SAMPLE_MS = 20;
/** The report looks at the status every 25 ms. */
const POLLED_MS = 60;

const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export function scriptOf({ nodes, writers, snapshotEntries, moves }: DrawnRun): ScriptFile {
  const lines = moves.map(move => (typeof move === 'number' ? `wait ${move}ms` : `try ${move}`));
  const load = writers === 0 ? [] : [`workload register clients ${writers} rate ${10 * writers}`];
  const text = [
    `nodes ${nodes}`,
    `config snapshot_entries ${snapshotEntries}`,
    'config rpc_timeout 1',
    ...load,
    ...lines,
  ];
  return scriptOfText('drawn', text.join('\n'), { config: LOCAL_CONFIG });
}

/** The kinds of fault that the router and the nodes have, by the names of the report's colours. */
function faultsOf({ runtime: { router, roster }, group }: Machine): ReadonlySet<string> {
  const members = group.nodes.filter(
    ({ index, life }) => index < roster.size && life !== 'removed' && life !== 'idle',
  );
  const kinds = new Set<string>();
  for (const { index: from, life } of members) {
    if (life === 'down' || life === 'lost') kinds.add('kill');
    if (life === 'paused') kinds.add('pause');
    for (const { index: to } of members.filter(({ index }) => index !== from)) {
      const { drop, delayMs, filtered } = router.faults(from, to);
      if (drop > 0 || filtered.length > 0) kinds.add('loss');
      if (delayMs > 0) kinds.add('delay');
    }
  }
  return kinds;
}

const KINDS: Readonly<Record<string, readonly string[]>> = {
  kill: ['kill'],
  pause: ['pause'],
  loss: ['drop', 'partition'],
  delay: ['delay'],
};

interface Sample {
  readonly atMs: number;
  readonly kinds: ReadonlySet<string>;
}

function judgeReport(periods: readonly FaultPeriod[], samples: readonly Sample[], endMs: number): void {
  for (const { atMs, kinds } of samples.filter(({ atMs }) => atMs > POLLED_MS && atMs < endMs - POLLED_MS)) {
    const near = samples.filter(other => Math.abs(other.atMs - atMs) <= POLLED_MS);
    const drawn = periods.filter(({ fromMs, toMs }) => fromMs < atMs - SAMPLE_MS && toMs > atMs + SAMPLE_MS);
    const touching = periods.filter(
      ({ fromMs, toMs }) => fromMs <= atMs + POLLED_MS && toMs >= atMs - POLLED_MS,
    );
    for (const [kind, colours] of Object.entries(KINDS)) {
      const evidence = () => ({ atMs, kind, drawn });
      // Other faults share the colour of a delay.
      const isDrawn = drawn.some(
        one => colours.includes(one.kind) && (kind !== 'delay' || one.line.includes('delay')),
      );
      if (isDrawn)
        claim(
          'fault has not ended',
          near.some(other => other.kinds.has(kind)),
          evidence,
        );
      if (kinds.has(kind))
        claim(
          'fault is drawn',
          touching.some(one => colours.includes(one.kind)),
          evidence,
        );
    }
  }
}

function judgeTrace(truth: Truth, events: readonly TracedEvent[]): void {
  const past = new Past(Math.max(...events.map(({ node }) => node)) + 1);
  for (const [at, event] of events.entries()) {
    const { atMs, message } = event;
    const span: Span = [atMs - 0.001, atMs + 0.001];
    for (const fact of past.factsOf(event)) judgeFact(truth, fact, span);
    past.apply(event);
    if (message !== null || (events[at + 1]?.atMs ?? atMs) < atMs + ROUNDED_MS) continue;
    const status = past.status(atMs);
    for (const { node, state, raft } of status.nodes) {
      if (state !== 'up' || raft === null) continue;
      const votes = raft.votesGranted.length === 0 ? 0 : new Set([node, ...raft.votesGranted]).size;
      judgeRole(truth, { node, role: raft.role, term: raft.term, votes }, span);
      judgeTracedLog(truth, node, outlineOf(raft), span);
    }
    judgeDistances(truth, status, span[1]);
  }
  const told = events.flatMap(({ node, cluster }) =>
    cluster?.kind === 'told' && cluster.detail?.code === 'entries-deleted' ? { node, ...cluster.detail } : [],
  );
  judgeDeletionsAreTold(truth, told, Number.POSITIVE_INFINITY);
}

/** @param hasStrayMessages whether a message may arrive twice, late, or at a node that never handles it */
function judgePage(truth: Truth, events: readonly TracedEvent[], hasStrayMessages: boolean): void {
  const [first] = events;
  if (first === undefined) throw new Error('the trace is empty');
  const projector = new TraceProjector();
  let markMs = first.atMs;
  for (const event of events) {
    // The page would cut out a long quiet period, and so shift its times.
    for (; markMs < event.atMs; markMs += 2_000) {
      const cluster = { kind: 'told', event: 'alarm', detail: null } as const;
      projector.show({ ...first, atMs: markMs, kind: 'told', text: 'mark', cluster });
    }
    projector.show(event);
  }
  const { recording, leftOut } = projector.end().recording();
  const moments = new Moments(recording);
  const arrived: string[] = [];
  for (const at of moments.times.keys()) {
    claim('address', moments.find(moments.addressOf(at)) === at, () => at);
    const view = moments.at(at);
    const span: Span = [first.atMs + view.atMs - ROUNDED_MS, first.atMs + view.atMs + ROUNDED_MS];
    for (const node of view.nodes) judgeNodeView(truth, node, span, judgeTracedLog);
    const holders = holdersOfCommit(view);
    const has = (state: TrueState): boolean =>
      state.termOf(view.commit) === truth.commits.get(view.commit)?.term;
    const states = view.nodes.map(({ node }) => truth.statesOf(node, span));
    const least = states.filter(
      own => own.length > 0 && own.every(state => has(state) && !state.isStoringSnapshot),
    ).length;
    if (holders !== null && view.commit > 0)
      claim('copies', holders >= least && holders <= states.filter(own => own.some(has)).length, () => ({
        view,
        holders,
        states,
      }));
    for (const { from, to, text, end, isLost } of arrowsOf(moments, at))
      if (end === 1 && !isLost) arrived.push(`${text.split(':')[0]} ${from} ${to}`);
  }
  if (hasStrayMessages || leftOut.some(text => text.includes('messages'))) return;
  const real = [
    ...truth.handled.map(({ message, from, node }) => `${message.type} ${from} ${node}`),
    ...truth.receivedChunks.map(({ from, to }) => `SnapshotChunk ${from} ${to}`),
  ];
  const counts = (all: readonly string[]) =>
    Map.groupBy(
      all.filter(one => /Vote|SnapshotChunk /.test(one)),
      one => one,
    );
  const [drawn, handled] = [counts(arrived), counts(real)];
  for (const name of new Set([...drawn.keys(), ...handled.keys()])) {
    const [arrows, messages] = [drawn.get(name)?.length ?? 0, handled.get(name)?.length ?? 0];
    // A node ignores a chunk until it has stored the term of the sender.
    claim('arrows', name.startsWith('Snapshot') ? arrows >= messages : arrows === messages, () => ({
      name,
      arrows,
      messages,
    }));
  }
}

/** A part of the run, as a lesson replays it. */
interface Lesson {
  readonly record: RecordedElection;
  readonly near: ClusterStatus;
}

export async function judgeScript(file: ScriptFile, seed: number): Promise<void> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-judge-'));
  using truth = new Truth(nowMs);
  using patches = new Patches();
  const trace = join(folder.path, 'trace.jsonl');
  const samples: Sample[] = [];
  const lessons: Lesson[] = [];
  const machines: Machine[] = [];
  patches.method(
    Machine,
    'listen',
    original =>
      function (listener) {
        machines.push(this);
        original.call(this, listener);
      },
  );
  let epochMs = 0;
  const begin = (machine: Machine, startMs: number): void => {
    const recorder = machine.runtime.narrator?.elections;
    epochMs = machine.runtime.view.status().atMs - nowMs();
    recorder?.begin('lesson');
    setInterval(() => samples.push({ atMs: nowMs() - startMs, kinds: faultsOf(machine) }), SAMPLE_MS);
    setInterval(() => {
      if (recorder !== undefined)
        lessons.push({ record: recorder.read(), near: machine.runtime.view.status() });
      recorder?.begin('lesson');
    }, LESSON_MS);
  };
  const run = await runOnNewCluster(file, {
    seed,
    simulated: true,
    keeps: 'report',
    trace,
    onStep: ({ atMs, elapsedMs }) => {
      if (epochMs === 0 && machines[0] !== undefined) begin(machines[0], nowMs() - atMs - elapsedMs);
    },
  });
  const report = reportOf({ ...run, file, seed, simulated: true, startedAt: new Date(), command: '' });
  judgeReport(report?.faults ?? [], samples, run.outcome.elapsedMs);
  const events = readFileSync(trace, 'utf8')
    .split('\n')
    .flatMap(line =>
      line === '' ? [] : (parseLine(line, 0, kind => claim('known line', false, () => kind)) ?? []),
    )
    .sort((one, other) => one.atMs - other.atMs);
  judgeTrace(truth, events);
  judgePage(truth, events, /\b(?:dup|delay|clog|pause|reorder|disk|remove)/.test(file.text));
  for (const { record, near } of lessons) {
    for (const stage of electionStages(record)) {
      const [fromMs, toMs] = spanOfStage(record, stage);
      judgeStage(truth, stage, statusAtStage(near, stage), [fromMs - epochMs, toMs - epochMs]);
    }
  }
}
