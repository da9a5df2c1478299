/**
 * Entry of the runtime's thread: supervisor, router and command interpreter. If all nodes run in this thread, they are here too, each with its
 * gateway.
 *
 * @module
 */

import { createInterpreter } from '../src/cluster/chaos/interpreter.ts';
import { isKeptThread, serveTasks } from '../src/cluster/common/threads/kept-thread.ts';
import { MACHINE_TIME } from '../src/cluster/common/time/cluster-time.ts';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { hostRuntime } from '../src/cluster/library/runtime-host.ts';
import { drawHashKey } from '../src/cluster/node-worker/hash-key.ts';
import { launchInThread } from '../src/cluster/node-worker/one-thread/launch-in-thread.ts';
import { firstCandidateOf, type RuntimeWorkerData } from '../src/cluster/runtime/runtime-protocol.ts';
import { KeptNodeThreads } from '../src/cluster/supervisor/kept-node-threads.ts';
import { launchThreads } from '../src/cluster/supervisor/launch-thread.ts';
import type { LaunchNode } from '../src/cluster/supervisor/running-node.ts';
import { controlPortOpener, interpreterOptionsOf } from './later-parts.ts';

/** A kept runtime also keeps the threads of its nodes. */
const keptThreads = isKeptThread() ? new KeptNodeThreads() : null;

function launcherOf({ spec, progress }: RuntimeWorkerData): LaunchNode {
  if (spec.threads === 'one') {
    drawHashKey();
    return launchInThread(openGateway, MACHINE_TIME, spec.hosts === null, progress);
  }
  const threadOf = keptThreads?.forCluster(spec.nodes, firstCandidateOf(spec));
  return launchThreads(new URL(spec.nodeEntry), spec.memory, threadOf);
}

serveTasks<RuntimeWorkerData>(data => {
  hostRuntime(
    data,
    control => createInterpreter(control, interpreterOptionsOf(data.spec.config)),
    controlPortOpener(data.spec),
    launcherOf(data),
  );
  // The main thread has stopped the cluster before it ends the task.
  return async () => {
    data.controlPort.close();
    data.statusPort.close();
  };
});
