/**
 * Runs three durable nodes under a steady load of commands and scripts, in rounds. Some rounds have a fault. At the end the server is killed
 * and started again.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '../../src/base/client/index.ts';
import { messageOf } from '../../src/base/text/errors.ts';
import { isConverged } from '../../src/cluster/control/status/conditions.ts';
import { inspectData, problemsOf } from '../../src/cluster/data/inspect-data.ts';
import type { SteadyOptions, SteadyResult } from '../loads/steady-load.ts';
import { othersCpuSeconds, usageOf } from '../process-usage.ts';
import { DEFAULT_LOAD, runFill, runProgram } from '../run-load.ts';
import { type Served, serve } from '../serve.ts';
import { FAULTS, type Fault, RECOVERS_WITHIN_MS, untilCaughtUp } from './faults.ts';
import { Monitor } from './monitor.ts';
import { type Room, removedOpenFiles, roomOf } from './room.ts';

const NODES = 3;
const CONNECTIONS = 32;
const LARGE_VALUE_BYTES = 10_000;
const STEADY_PROGRAM = fileURLToPath(new URL('../loads/steady-load.ts', import.meta.url));
/** Without a fault, a busy machine must cause neither an election nor a timeout. */
const TIMEOUTS = { election_timeout_start: 1.5, election_timeout_end: 3, rpc_timeout: 20 };

export interface SoakPlan {
  /** First of the ports, which are those of the nodes and the control port. */
  readonly port: number;
  readonly smallKeys: number;
  /** Number of keys with values of 10 KB. */
  readonly largeKeys: number;
  /** Operations per second. */
  readonly rate: number;
  readonly snapshotEntries: number;
  /**
   * Number of restarts of each node before the first round. The allocator keeps memory of an ended thread for later use, so the resident size
   * rises with the first restarts and then stays level.
   */
  readonly warmUpRestarts: number;
  readonly rounds: number;
  /** No round begins after this time, even if fewer than `rounds` have run. */
  readonly limitMs: number;
  /** Duration of the load in a round. It is repeated until the fault of the round is over. */
  readonly roundMs: number;
  readonly roundsAFault: number;
  readonly faultMs: number;
  readonly slowLinkMs: number;
}

export interface Sample extends Room, Omit<SteadyResult, 'operations'> {
  /** Null if there was no fault in this round. */
  readonly fault: string | null;
  readonly perSecond: number;
  readonly cpuMicroseconds: number;
  /** Number of cores used by programs other than the store and its clients. */
  readonly othersCores: number;
}

export interface SoakResult {
  readonly samples: readonly Sample[];
  /** Alarms, lost writes, failed backups and errors in rounds without a fault. */
  readonly problems: readonly string[];
}

export async function soak(
  plan: SoakPlan,
  onSample: (sample: Sample) => void = () => {},
): Promise<SoakResult> {
  const controlPort = plan.port + NODES;
  const served = await serve({
    nodes: NODES,
    durable: true,
    portStart: plan.port,
    lifetimeMs: plan.limitMs + 3 * RECOVERS_WITHIN_MS,
    settings: { ...TIMEOUTS, snapshot_entries: plan.snapshotEntries, control_port: controlPort },
  });
  const monitor = new Monitor(controlPort, served.ports);
  const samples: Sample[] = [];
  try {
    await fill(plan);
    monitor.start();
    for (let restart = 0; restart < plan.warmUpRestarts * NODES; restart++) {
      await monitor.chaos(`kill ${restart % NODES}`);
      await monitor.chaos(`revive ${restart % NODES}`);
      await untilCaughtUp(monitor);
    }
    const endMs = performance.now() + plan.limitMs;
    for (let round = 1; round <= plan.rounds && performance.now() < endMs; round++) {
      const turn = round / plan.roundsAFault - 1;
      const fault = Number.isInteger(turn) ? (FAULTS[turn % FAULTS.length] ?? null) : null;
      const sample = await runRound(plan, served, monitor, fault);
      if (fault === null && sample.errors > 0)
        monitor.problems.push(`${sample.errors} errors in round ${round}, the first: ${sample.firstError}`);
      samples.push(sample);
      onSample(sample);
    }
    await finish(served, monitor);
  } catch (error) {
    monitor.problems.push(messageOf(error));
  } finally {
    await monitor.stop().catch(() => {});
    await served.stop();
  }
  return { samples, problems: monitor.problems };
}

async function fill({ port, smallKeys, largeKeys }: SoakPlan): Promise<void> {
  await runFill(port, smallKeys);
  const client = await connect({ host: DEFAULT_LOAD.host, port, timeoutMs: RECOVERS_WITHIN_MS });
  const value = 'x'.repeat(LARGE_VALUE_BYTES);
  let next = 0;
  const setSome = async (): Promise<void> => {
    while (next < largeKeys) await client.command(['SET', `large:${next++}`, value]);
  };
  await Promise.all(Array.from({ length: 16 }, setSome)).finally(() => client.close());
}

async function runRound(
  plan: SoakPlan,
  served: Served,
  monitor: Monitor,
  fault: Fault | null,
): Promise<Sample> {
  const options: SteadyOptions = {
    host: DEFAULT_LOAD.host,
    ports: served.ports,
    connections: CONNECTIONS,
    rate: plan.rate,
    keys: plan.smallKeys,
    valueBytes: DEFAULT_LOAD.valueBytes,
    largeKeys: plan.largeKeys,
    largeValueBytes: LARGE_VALUE_BYTES,
    durationMs: plan.roundMs,
  };
  const before = usageOf([served.pid]).cpuSeconds;
  const othersBefore = othersCpuSeconds() - before;
  const startedAt = performance.now();
  const results: SteadyResult[] = [];
  let isDisturbed = fault !== null;
  const load = async (): Promise<void> => {
    do results.push((await runProgram(STEADY_PROGRAM, options, RECOVERS_WITHIN_MS)) as SteadyResult);
    while (isDisturbed);
  };
  const disturbed = disturb(plan, served, monitor, fault).finally(() => {
    isDisturbed = false;
  });
  await Promise.all([load(), disturbed]);
  const after = usageOf([served.pid]).cpuSeconds;
  const total = (figure: 'operations' | 'errors'): number =>
    results.reduce((sum, one) => sum + one[figure], 0);
  return {
    fault: fault?.name ?? null,
    errors: total('errors'),
    firstError: results.find(({ errors }) => errors > 0)?.firstError ?? null,
    p50Ms: Math.max(...results.map(({ p50Ms }) => p50Ms)),
    p99Ms: Math.max(...results.map(({ p99Ms }) => p99Ms)),
    perSecond: (total('operations') * 1000) / (results.length * plan.roundMs),
    cpuMicroseconds: ((after - before) * 1e6) / Math.max(1, total('operations')),
    othersCores: ((othersCpuSeconds() - after - othersBefore) * 1000) / (performance.now() - startedAt),
    ...(await roomOf(served)),
  };
}

async function disturb(
  plan: SoakPlan,
  { ports }: Served,
  monitor: Monitor,
  fault: Fault | null,
): Promise<void> {
  if (fault === null) return;
  await delay(plan.roundMs / 10);
  const leader = (await untilCaughtUp(monitor)).leader ?? 0;
  const follower = (leader + 1) % NODES;
  await fault.run({ monitor, ports, leader, follower, lastsMs: plan.faultMs, slowLinkMs: plan.slowLinkMs });
  await untilCaughtUp(monitor);
}

/** Checks the cluster at rest, and again after a crash of the whole server. */
async function finish(served: Served, monitor: Monitor): Promise<void> {
  await monitor.stop();
  await monitor.until('equal replicas', isConverged, RECOVERS_WITHIN_MS);
  await monitor.until('removed files to be closed', () => removedOpenFiles(served).length === 0, 120_000);
  await served.restart('SIGKILL');
  monitor.start();
  await monitor.stop();
  const { leader } = await monitor.until('equal replicas after the crash', isConverged, RECOVERS_WITHIN_MS);
  if (!(await monitor.count(leader ?? 0))) monitor.problems.push('no write after the crash');
  monitor.problems.push(...problemsOf(inspectData(served.dataDirectory)));
}
