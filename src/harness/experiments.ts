/**
 * The predefined tests: which load runs in which phases, and which faults are injected.
 *
 * @module
 */

import { LoadRandom } from '../base/load-random.ts';
import { InvalidValue } from '../base/text/invalid-value.ts';
import { isPerfect } from '../contract/link-faults.ts';
import type { ClusterStatus } from '../contract/status/status.ts';
import {
  killLeaderTable,
  killNodesTable,
  type LeaderKill,
  type Step,
  valueSizeTable,
} from './experiment-tables.ts';
import type { PhaseOptions } from './load/load.ts';
import type { TestResult, TestRun } from './test-run.ts';
import { placesWithout, victimsAmong } from './victims.ts';
import type { AnyWorkloadName } from './workloads/workload-names.ts';

export interface ExperimentOptions {
  readonly durationMs: number;
  /** Share of reads in the `mixed` phase. */
  readonly readShare: number;
  /** Workloads of the `mixed` phase. */
  readonly workloads: readonly AnyWorkloadName[];
  /** Whether `static` and `dynamic` run only the `mixed` phase, so that all figures describe one load. */
  readonly isMixedOnly?: boolean;
  /** Indexes of the nodes to which the clients may connect. Default: all. */
  readonly clientNodes?: readonly number[];
  readonly rate?: number;
  /** Whether every client leaves its node after a failure. */
  readonly allMove?: boolean;
  /** For `kill-nodes`: number of followers to kill, one after the other. Default: the largest minority. */
  readonly kill?: number;
}

export const EXPERIMENTS = ['static', 'dynamic', 'kill-leader', 'value-size', 'kill-nodes'] as const;
export type ExperimentName = (typeof EXPERIMENTS)[number];

/** @throws RangeError if the experiment needs faults and the store does not support them */
export async function runExperiment(
  name: ExperimentName,
  run: TestRun,
  options: ExperimentOptions,
): Promise<TestResult> {
  if (run.nemesis === null && name !== 'static' && name !== 'value-size') {
    throw new InvalidValue(`${name} needs a cluster that takes commands; this store accepts only load`);
  }
  await run.begin();
  await run.probes.survey(options.workloads);
  switch (name) {
    case 'static':
      await runPhases(run, options);
      return run.finish();
    case 'dynamic':
      return runDynamic(run, options);
    case 'kill-leader':
      return runKillLeader(run, options);
    case 'value-size':
      return runValueSizes(run, options);
    case 'kill-nodes':
      return runKillNodes(run, options);
  }
}

/** Phases with their share of the duration. */
const PHASES: readonly { readonly name: string; readonly share: number }[] = [
  { name: 'put', share: 0.15 },
  { name: 'get', share: 0.1 },
  { name: 'put-then-get', share: 0.15 },
  { name: 'mixed', share: 0.6 },
];
/** With probes, the phases of `--workload register` measure the speed in this share of the duration. The search for bugs gets the rest. */
const SPEED_SHARE = 0.35;
const CONVERSATION_SHARE = 0.3;

function phaseOf(name: string, durationMs: number, options: ExperimentOptions): PhaseOptions {
  const workloads: readonly AnyWorkloadName[] =
    name === 'put' || name === 'get' || name === 'put-then-get' || name === 'register'
      ? [name]
      : options.workloads;
  const { readShare, rate, clientNodes, allMove = false } = options;
  return {
    name,
    workloads,
    durationMs,
    readShare,
    clientNodes,
    allMove,
    ...(rate === undefined ? {} : { rate, isOpenLoop: true }),
  };
}

async function runPhases(run: TestRun, options: ExperimentOptions): Promise<void> {
  const play = (name: string, share: number) => run.phase(phaseOf(name, options.durationMs * share, options));
  if (options.isMixedOnly === true) return play('mixed', 1);
  if (!run.probes.hasScenes) {
    for (const { name, share } of PHASES) await play(name, share);
    return;
  }
  for (const { name, share } of PHASES) await play(name === 'mixed' ? 'register' : name, SPEED_SHARE * share);
  if (!run.probes.hasConversations) return play('mixed', 1 - SPEED_SHARE);
  await play('mixed', 1 - SPEED_SHARE - CONVERSATION_SHARE);
  await run.converse(options.durationMs * CONVERSATION_SHARE);
}

/** One shape of faults would take most of a shorter run. */
const MIN_SHAPES_MS = 10_000;

async function runDynamic(run: TestRun, options: ExperimentOptions): Promise<TestResult> {
  if (run.nemesis !== null && options.durationMs < MIN_SHAPES_MS) run.nemesis.shapes = null;
  const { signal } = run.options;
  const phases = runPhases(run, options);
  if (options.isMixedOnly === true || !run.probes.hasScenes)
    await run.underFaults(phases, run.nemesis?.run(options.durationMs, signal));
  else {
    // Each phase waits for its last reply, so the search may begin late. It must still meet faults.
    const ended = new AbortController();
    await run.underFaults(
      phases.finally(() => ended.abort()),
      run.nemesis?.run(Number.POSITIVE_INFINITY, AbortSignal.any([signal, ended.signal])),
    );
  }
  return run.finish();
}

const statusOf = async (run: TestRun): Promise<ClusterStatus | null> =>
  (await run.cluster.controls?.status()) ?? null;

const POLL_MS = 10;
const LEADER_WITHIN_MS = 15_000;
/** With a long election timeout, a cluster gets this many of them instead. */
const LEADER_WITHIN_TIMEOUTS = 10;

const leaderWithinMs = (status: ClusterStatus | null): number =>
  Math.max(LEADER_WITHIN_MS, LEADER_WITHIN_TIMEOUTS * (status?.electionTimeoutMs ?? 0));

/** Polls until a status satisfies `ready`. Returns the status and the elapsed time, or null after a timeout. */
async function waitForStatus(
  run: TestRun,
  ready: (status: ClusterStatus) => boolean,
  withinMs: number,
): Promise<{ readonly status: ClusterStatus; readonly elapsedMs: number } | null> {
  const startedAt = run.nowMs();
  while (run.nowMs() - startedAt < withinMs && !run.options.signal.aborted) {
    const status = await statusOf(run);
    if (status !== null && ready(status)) return { status, elapsedMs: run.nowMs() - startedAt };
    await run.pause(POLL_MS);
  }
  return null;
}

/** Keeps the moments of the kills independent of the other random choices. */
const KILL_STREAM = 0x0c1;

/** Kills the leader repeatedly. Measures the time until a new leader is elected, and until a write is acknowledged again. */
async function runKillLeader(run: TestRun, options: ExperimentOptions): Promise<TestResult> {
  const kills: LeaderKill[] = [];
  const killing = async (): Promise<void> => {
    const endsAt = run.nowMs() + options.durationMs;
    const status = await statusOf(run);
    const heartbeatMs = status?.heartbeatMs ?? 0;
    const withinMs = leaderWithinMs(status);
    const random = new LoadRandom(run.options.seed, KILL_STREAM);
    await run.pause(500);
    while (run.nowMs() < endsAt - 1_000 && !run.options.signal.aborted) {
      // A crash is equally likely at every moment between two heartbeats.
      await run.pause(random.next() * Math.min(heartbeatMs, endsAt - run.nowMs()));
      const before = (await waitForStatus(run, ({ leader }) => leader !== null, withinMs))?.status;
      if (before?.leader === null || before === undefined) break;
      const old = before.leader;
      const atMs = run.nowMs();
      await run.nemesis?.during('kill', `kill ${old}`, async () => {
        const after = await waitForStatus(
          run,
          ({ leader, term }) => leader !== null && term > before.term,
          withinMs,
        );
        const election = after && { leader: after.status.leader ?? -1, elapsedMs: after.elapsedMs };
        kills.push({ node: old, atMs, election });
        if (after === null && !run.options.signal.aborted)
          run.fail(`no leader within ${withinMs / 1000} s after node ${old} was killed`);
        await run.pause(300);
      });
      await run.pause(Math.min(1_500, Math.max(0, endsAt - run.nowMs())));
    }
  };
  await run.underFaults(run.phase(phaseOf('mixed', options.durationMs, options)), killing());
  return run.finish(measured => killLeaderTable(kills, measured));
}

/** A step that is interrupted lasts less than planned. */
async function runStep(run: TestRun, value: number, phase: PhaseOptions): Promise<Step> {
  const startMs = run.nowMs();
  await run.phase(phase);
  const elapsedMs = run.load.isStopped ? run.nowMs() - startMs : phase.durationMs;
  return { value, phase: phase.name, durationMs: Math.min(phase.durationMs, elapsedMs) };
}

export const VALUE_SIZES = [16, 256, 4_096, 65_536, 1_048_576] as const;

async function runValueSizes(run: TestRun, options: ExperimentOptions): Promise<TestResult> {
  const durationMs = options.durationMs / VALUE_SIZES.length;
  run.probes.start();
  const steps: Step[] = [];
  for (const bytes of VALUE_SIZES) {
    if (run.options.signal.aborted) break;
    const phase = phaseOf('put-then-get', durationMs, options);
    steps.push(await runStep(run, bytes, { ...phase, name: `${bytes} bytes`, valueBytes: bytes }));
  }
  return run.finish(measured => valueSizeTable(steps, measured));
}

/** Waits until a node leads, and returns the status then. Returns null if no node does in time. */
async function withLeader(run: TestRun): Promise<ClusterStatus | null> {
  const withinMs = leaderWithinMs(await statusOf(run));
  return (await waitForStatus(run, ({ leader }) => leader !== null, withinMs))?.status ?? null;
}

/** Kills followers one after the other under load. Operations must continue as long as a majority is up. */
async function runKillNodes(run: TestRun, options: ExperimentOptions): Promise<TestResult> {
  const first = await withLeader(run);
  if (first?.leader == null) {
    run.doubt('the cluster had no leader before the first kill');
    return run.finish();
  }
  const { leader } = first;
  const size = run.cluster.nodes.length;
  const members = first.nodes.filter(({ state }) => state !== 'removed');
  const up = members.filter(({ state }) => state === 'up').map(({ node }) => node);
  const deadBefore = members.length - up.length;
  const minority = Math.floor((size - 1) / 2);
  const victims = victimsAmong(up, leader, options.kill ?? Math.max(0, minority - deadBefore));
  const indexesOf = (nodes: readonly number[]) =>
    nodes.map(node => members.findIndex(each => each.node === node));
  const clientNodes = placesWithout(options.clientNodes ?? indexesOf(up), indexesOf(victims));
  const phase = { ...phaseOf('mixed', options.durationMs / (victims.length + 1), options), clientNodes };
  // With damaged links or an overload, a correct cluster may answer no call in time.
  const mustServe = run.options.mayOverload !== true && first.links.every(({ faults }) => isPerfect(faults));
  const steps: Step[] = [];
  const kills: { readonly line: string; readonly fromMs: number }[] = [];
  for (const [killed, victim] of [null, ...victims].entries()) {
    if (run.options.signal.aborted) break;
    const dead = deadBefore + killed;
    if (victim !== null) {
      // Packet loss may have moved the leadership, even to the victim.
      if ((await statusOf(run))?.leader !== leader) await run.cluster.controls?.execute(`transfer ${leader}`);
      kills.push({ line: `kill ${victim}`, fromMs: run.nowMs() });
      await run.cluster.controls?.execute(`kill ${victim}`);
      if (dead <= minority) await withLeader(run);
    }
    const before = run.load.counts().ok;
    steps.push(await runStep(run, dead, { ...phase, name: `${dead} of ${size} dead`, keepsPlaces: true }));
    if (dead > minority || run.load.counts().ok > before || run.options.signal.aborted) continue;
    run[mustServe ? 'fail' : 'doubt'](`no call was acknowledged with ${dead} of ${size} nodes down`);
  }
  for (const kill of kills) run.nemesis?.record({ kind: 'kill', ...kill, toMs: run.nowMs() });
  return run.finish(measured => killNodesTable(steps, size, measured));
}
