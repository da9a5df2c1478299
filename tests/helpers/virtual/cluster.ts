/**
 * Runs the real cluster in virtual time: the library, the command language, supervisor, router, nodes and gateways, all in this thread.
 *
 * The seed decides everything, so a failure repeats. `TEST_SEED=N` chooses another seed, and `TEST_SEED=random` draws one.
 *
 * @module
 */
import { MessageChannel } from 'node:worker_threads';
import { createInterpreter } from '../../../src/cluster/chaos/interpreter.ts';
import { NodeGone, RpcClient } from '../../../src/cluster/common/rpc/rpc.ts';
import { setTimeout as clusterSetTimeout } from '../../../src/cluster/common/time/real-time.ts';
import { Subscriptions } from '../../../src/cluster/control/status/subscriptions.ts';
import { openGateway } from '../../../src/cluster/gateway/open-gateway.ts';
import { Cluster } from '../../../src/cluster/library/cluster.ts';
import { type ClusterOptions, resolveOptions } from '../../../src/cluster/library/cluster-options.ts';
import { hostRuntime } from '../../../src/cluster/library/runtime-host.ts';
import { launchInThread } from '../../../src/cluster/node-worker/one-thread/launch-in-thread.ts';
import type { RuntimeApi, RuntimeSpec } from '../../../src/cluster/runtime/runtime-protocol.ts';
import type { LaunchNode } from '../../../src/cluster/supervisor/running-node.ts';
import { breakableComputer } from '../../../src/sim/mutants/breakable-computer.ts';
import { RuleSwitch } from '../../../src/sim/mutants/rule-switch.ts';
import { sharedProgress } from '../../../src/store/kv/progress.ts';
import { DEFAULT_SEED, LIMIT_MS, timeOfTest } from './clock.ts';

if (clusterSetTimeout !== setTimeout)
  throw new Error('the first import of a test in virtual time must be helpers/virtual/clock.ts');

const CALL_TIMEOUT_MS = 120_000;

function givenSeed(): number | undefined {
  const given = process.env.TEST_SEED;
  if (given === undefined) return undefined;
  return given === 'random' ? Math.floor(Math.random() * 2 ** 31) : Number(given);
}

/** The seed that `TEST_SEED` has chosen. Without one, a test may use a seed of its own. */
export const GIVEN_SEED = givenSeed();
const SEED = GIVEN_SEED ?? DEFAULT_SEED;

/** Does what the runtime's thread does, but in this thread. */
function hostHere(
  spec: RuntimeSpec,
  subscriptions: Subscriptions,
  launchNode: LaunchNode,
): ConstructorParameters<typeof Cluster>[0] {
  const control = new MessageChannel();
  const status = new MessageChannel();
  status.port1.on('message', message => {
    if ('notice' in message || 'changed' in message) return;
    status.port1.postMessage('taken');
    subscriptions.publish(message);
  });
  hostRuntime(
    { spec, secrets: [], controlPort: control.port2, statusPort: status.port2, progress: sharedProgress() },
    clusterControl => createInterpreter(clusterControl),
    // A cluster in virtual time has no control port and no sentinel ports.
    async () => ({ close: async () => {} }),
    launchNode,
  );
  const rpc = new RpcClient<RuntimeApi>(control.port1, 'the runtime', CALL_TIMEOUT_MS);
  let onEnded = (_gone: NodeGone): void => {};
  const ended = new Promise<NodeGone>(resolve => {
    onEnded = resolve;
  });
  const stop = async (): Promise<void> => {
    await rpc.call('stop', []).finally(() => {
      const gone = new NodeGone('the runtime', 0);
      rpc.end(gone);
      status.port1.close();
      onEnded(gone);
    });
  };
  return { rpc, ended, stop };
}

/** Runs `use` with a cluster in memory, and stops the cluster afterwards. Timers and TCP clients in `use` are virtual too. */
export async function withVirtualCluster<Result>(
  options: Omit<ClusterOptions, 'dataDirectory' | 'threads'>,
  use: (cluster: Cluster) => Promise<Result>,
  launchNode?: LaunchNode,
): Promise<Result> {
  const time = timeOfTest(SEED);
  const isBreakable = options.breakable === true;
  const spec = { ...resolveOptions({ nodes: 3, seed: SEED, ...options, threads: 'one' }), isBreakable };
  const rules = new RuleSwitch();
  const computer = isBreakable ? breakableComputer(rules) : undefined;
  const launch = launchNode ?? launchInThread(openGateway, undefined, true, undefined, computer);
  return time.within(async () => {
    const subscriptions = new Subscriptions();
    const runtime = hostHere(spec, subscriptions, launch);
    const cluster = new Cluster(runtime, subscriptions, null, options.encoding);
    const run = async (): Promise<Result> => {
      await runtime.rpc.call('start', []);
      if (options.waitForLeader ?? true) await cluster.waitForLeader({ timeoutMs: CALL_TIMEOUT_MS });
      return use(cluster);
    };
    try {
      return await time.finish(run(), LIMIT_MS);
    } catch (error) {
      const setting = GIVEN_SEED === undefined ? 'without TEST_SEED' : `with TEST_SEED=${GIVEN_SEED}`;
      process.stdout.write(`repeat this failure ${setting}\n`);
      throw error;
    } finally {
      await time.finish(cluster.stop(), LIMIT_MS).finally(() => rules.undo());
    }
  });
}
