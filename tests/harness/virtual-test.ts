/** Runs the default tests in virtual time, behind a proxy. */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '../../src/base/client/connection.ts';
import { type PlainReply, plain } from '../../src/base/client/reply.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import type { ClusterUnderTest } from '../../src/harness/cluster-under-test.ts';
import { type ExperimentOptions, runExperiment } from '../../src/harness/experiments.ts';
import type { TestKind } from '../../src/harness/test-kinds.ts';
import { type TestOptions, type TestResult, TestRun } from '../../src/harness/test-run.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { openProxy, type Tamper, type Words } from './guarantees/breaking-proxy.ts';

export interface ProxiedStore
  extends Required<Omit<ClusterUnderTest, 'announceLift' | 'endLease' | 'abandonLease'>> {
  /** Sends a command past the proxy. */
  readonly ask: (...words: Words) => Promise<PlainReply>;
}

export function withProxiedStore<Result>(
  tamper: Tamper,
  use: (store: ProxiedStore) => Promise<Result>,
): Promise<Result> {
  const plan = faultlessPlan({ seed: 1, nodes: 1, config: LOCAL_CONFIG, workload: { clients: 0 } });
  return withSimulatedCluster({ plan }, async ({ underTest }) => {
    const [node = { host: '', port: 0 }] = underTest.nodes;
    const direct = await connect({ ...node, timeoutMs: 10_000 });
    return use({
      ...underTest,
      nodes: [{ ...node, port: (await openProxy(node.port, tamper)).port }],
      connect: (address, timeoutMs) => connect({ ...address, timeoutMs }),
      ask: async (...words) => plain(await direct.command(words)),
    });
  });
}

interface VirtualTest
  extends Partial<ExperimentOptions>,
    Partial<
      Pick<
        TestOptions,
        'signal' | 'stopSignal' | 'onLoadEnd' | 'timeoutMs' | 'convergeMs' | 'seed' | 'faults'
      >
    > {
  readonly experiment?: 'static' | 'dynamic';
  /** Gets the name of each phase when the phase begins. */
  readonly onPhase?: (name: string) => void;
}

export async function runVirtualTest(
  store: ClusterUnderTest,
  { clients, workloads }: TestKind,
  { experiment = 'static', onPhase, ...options }: VirtualTest,
): Promise<TestResult> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-virtual-'));
  class ReportingRun extends TestRun {
    override phase(phase: Parameters<TestRun['phase']>[0]): Promise<void> {
      onPhase?.(phase.name);
      return super.phase(phase);
    }
    override converse(durationMs: number): Promise<void> {
      onPhase?.('conversations');
      return super.converse(durationMs);
    }
  }
  const run = new ReportingRun(store, {
    ...{ clients, seed: 1, timeoutMs: 600, distribution: 'uniform', valueBytes: 8, faultIntervalMs: 200 },
    historyPath: join(folder.path, 'history.jsonl'),
    signal: new AbortController().signal,
    cleanUp: true,
    faults: { kinds: ['slow-disk'] },
    check: { isInThisThread: true },
    ...options,
  });
  run.probes.maxConversations = 1;
  return await runExperiment(experiment, run, {
    durationMs: 400,
    readShare: 0.65,
    rate: 300,
    workloads,
    ...options,
  });
}

const FIRST_PHASES = ['put', 'get', 'put-then-get'];

export const phasesOf = ({ command }: TestKind): readonly string[] =>
  FIRST_PHASES.concat(command === 'test' ? ['mixed'] : ['register', 'mixed', 'conversations']);
