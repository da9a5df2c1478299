/**
 * Warms up the threads of a real series, once, before its first cell. Until V8 has optimized their code, nodes and
 * clients run at a fraction of their later speed.
 *
 * The warm-up consists of rehearsals: short loads that are neither measured nor checked, each on a new cluster. One
 * long load would not do, because V8 discards code that it has optimized for the objects of a single cluster.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../base/text/errors.ts';
import { writeOutputFile } from '../../base/text/output-file.ts';
import { LOCAL_CONFIG } from '../../cluster/library/local-config.ts';
import { Load, type LoadThreads } from '../../harness/load/load.ts';
import { WARM_UP_PHASE } from '../../harness/load/measure.ts';
import type { SeriesLoad } from '../../harness/series/cell-run.ts';
import type { CellSettings } from '../../harness/series/cells.ts';
import type { OwnTarget } from '../test-target.ts';

export type WarmUp =
  /** `warm`: the speed has stopped rising. `rising`: the time limit came first. */
  | { readonly kind: 'warm' | 'rising'; readonly seconds: number }
  | { readonly kind: 'none' }
  | { readonly kind: 'failed'; readonly error: string };

/** The threads that the warm-up and all runs of a series share. */
export interface SeriesThreads {
  readonly clients: LoadThreads;
  /** Starts a new cluster, and stops it when `use` has ended. */
  withCluster<Result>(
    cluster: { readonly settings: CellSettings; readonly seed: number; readonly signal: AbortSignal },
    use: (cluster: OwnTarget['cluster']) => Promise<Result>,
  ): Promise<Result>;
}

export interface WarmUpPlan {
  readonly cells: readonly CellSettings[];
  readonly load: SeriesLoad;
  readonly limitMs: number;
}

/** A rehearsal first runs one client for each node, and then a load like that of the cells. */
const PLAIN_MS = 1_000;
const CELL_LIKE_MS = 500;
/** Enough clients to fill batches. More would only add connections. */
const MAX_CLIENTS = 32;
/** Light faults run the code of the router and of resends, and leave the cluster fast. */
const LIGHT_LOSS = 'edit * * 0.05';
const LIGHT_DELAY = 'delay 0 * 1ms';

/** V8 optimizes a function after some thousand calls. Before that, the speed is steady too. */
const MIN_PLAIN_CALLS = 12_000;
/** The speed is steady if the last two rehearsals exceed the two before them by less than this factor. */
const STILL_RISING = 1.1;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** @param calls the acknowledged calls in the plain part of each rehearsal so far */
export function isWarm(calls: readonly number[]): boolean {
  if (calls.length < 4 || sum(calls) < MIN_PLAIN_CALLS) return false;
  return sum(calls.slice(-2)) < STILL_RISING * sum(calls.slice(-4, -2));
}

/** Never rejects: if a cluster cannot start, its cell reports that. */
export async function warmUp(threads: SeriesThreads, plan: WarmUpPlan, signal: AbortSignal): Promise<WarmUp> {
  // The members of etcd are other programs, which need no warm-up.
  const cells = plan.cells.filter(({ engine }) => engine === 'raftkv');
  const [largest] = cells.toSorted((one, other) => other.nodes - one.nodes);
  if (largest === undefined || plan.limitMs === 0) return { kind: 'none' };
  const startMs = performance.now();
  const calls: number[] = [];
  try {
    while (!isWarm(calls) && performance.now() - startMs < plan.limitMs && !signal.aborted) {
      const cluster = { settings: withUsualTimers(largest), seed: calls.length, signal };
      const rehearsal = { cells, load: plan.load, seed: cluster.seed, threads: threads.clients, signal };
      calls.push(await threads.withCluster(cluster, started => rehearse(started, rehearsal)));
    }
  } catch (error) {
    return { kind: 'failed', error: messageOf(error) };
  }
  return {
    kind: isWarm(calls) ? 'warm' : 'rising',
    seconds: Math.round((performance.now() - startMs) / 1000),
  };
}

/** With the timers of an extreme cell, cold nodes might never keep a leader. */
function withUsualTimers(settings: CellSettings): CellSettings {
  const { heartbeatMs, electionTimeoutMinMs, electionTimeoutMaxMs, rpcTimeoutMs } = LOCAL_CONFIG;
  const timers = { heartbeatMs, electionTimeoutMinMs, electionTimeoutMaxMs, rpcTimeoutMs };
  return { ...settings, config: { ...settings.config, ...timers } };
}

interface Rehearsal {
  readonly cells: readonly CellSettings[];
  readonly load: SeriesLoad;
  readonly seed: number;
  readonly threads: LoadThreads;
  readonly signal: AbortSignal;
}

/** @returns the acknowledged calls of the plain part */
async function rehearse(cluster: OwnTarget['cluster'], rehearsal: Rehearsal): Promise<number> {
  const { cells, load, seed, threads, signal } = rehearsal;
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-warm-up-'));
  const historyPath = join(folder, 'history.jsonl');
  const clients = new Load({
    ...{ nodes: cluster.nodes, access: cluster.access, swap: cluster.swap },
    ...{ seed, historyPath, timeoutMs: load.timeoutMs, distribution: load.distribution },
    clients: cluster.nodes.length,
    keptThreads: threads,
  });
  const stop = (): void => clients.stop();
  signal.addEventListener('abort', stop);
  try {
    writeOutputFile(historyPath, '');
    const readShare = sum(cells.map(cell => cell.readShare)) / cells.length;
    const workloads = [...new Set(cells.flatMap(({ script }) => script?.workloads ?? load.workloads))];
    const phase = { name: WARM_UP_PHASE, workloads, readShare };
    await clients.run({ ...phase, durationMs: PLAIN_MS });
    const { ok } = clients.counts();
    for (const line of lightFaultsOf(cells, load)) await cluster.controls.execute(line);
    await clients.run({
      ...phase,
      durationMs: CELL_LIKE_MS,
      workloads: ['put-then-get', ...workloads],
      clients: Math.min(MAX_CLIENTS, Math.max(...cells.map(cell => cell.clients))),
    });
    return ok;
  } finally {
    signal.removeEventListener('abort', stop);
    await clients.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function lightFaultsOf(cells: readonly CellSettings[], { experiment }: SeriesLoad): readonly string[] {
  const hasOwnFaults = experiment !== 'static';
  const hasLoss = hasOwnFaults || cells.some(({ loss, matrix }) => loss > 0 || matrix !== null);
  const hasDelay = hasOwnFaults || cells.some(({ delayMs }) => delayMs > 0);
  return [...(hasLoss ? [LIGHT_LOSS] : []), ...(hasDelay ? [LIGHT_DELAY] : [])];
}

/** Says whether the figures of a series are warm, for its list of settings. */
export function warmUpText(warmed: WarmUp): string {
  switch (warmed.kind) {
    case 'warm':
      return `${warmed.seconds} s, until the speed stopped rising, so the figures are warm`;
    case 'rising':
      return `ended after ${warmed.seconds} s, before the nodes were warm, so the first runs may be too slow (see --warm-up)`;
    case 'none':
      return 'none, so the first runs are cold';
    case 'failed':
      return `failed (${warmed.error}), so the first runs are cold`;
  }
}
