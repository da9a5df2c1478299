/**
 * Entry of the thread for the user's own node programs: supervisor, links, gateways and command interpreter.
 *
 * @module
 */
import { workerData } from 'node:worker_threads';
import { createInterpreter } from '../src/cluster/chaos/interpreter.ts';
import type { OpenWorkload } from '../src/cluster/chaos/language/workload.ts';
import type { ClusterControl } from '../src/cluster/control/cluster-control.ts';
import { hostOwnNodes, type OwnNodesData } from '../tools/challenge/host-own-nodes.ts';
import type { ClientPort } from '../tools/challenge/protocol/client-port.ts';
import { controlPortOpener, interpreterOptionsOf, workloadOpener } from './later-parts.ts';

const data = workerData as OwnNodesData;

/** The harness is loaded on first use, because most clusters never need it. */
const openWorkload =
  (control: ClusterControl, clients: ClientPort): OpenWorkload =>
  async (members, seed) => {
    const { ScriptWorkloads } = await import('../tools/challenge/workloads/script-workloads.ts');
    const openStoreLoad = async () => workloadOpener(data.spec.config)(members, seed);
    return new ScriptWorkloads({
      clients,
      status: () => control.status(),
      seed,
      latencyMs: data.spec.latency?.meanMs ?? 0,
      openStoreLoad,
    });
  };

hostOwnNodes(
  data,
  (control, clients) =>
    createInterpreter(control, {
      ...interpreterOptionsOf(data.spec.config),
      openWorkload: openWorkload(control, clients),
      anyMessage: true,
    }),
  controlPortOpener(data.spec),
);
