/**
 * Starts each node in its own thread.
 *
 * @module
 */

import { collectGarbage } from '../../base/system/collect-garbage.ts';
import { exposeRpc } from '../common/rpc/rpc.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import { noteSharedFile } from '../common/threads/shared-garbage.ts';
import { inNewThread, type StartTask } from '../common/threads/thread-task.ts';
import { threadPulse } from '../common/time/pulse.ts';
import type { NodeApi, NodeClusterApi, NodeSignal } from '../control/node-protocol.ts';
import { limitsOfNodes } from './node-limits.ts';
import { NodeWorker } from './node-worker.ts';
import type { LaunchNode } from './running-node.ts';

/**
 * @param entry module that each thread runs
 * @param threadOf default: each start of a node creates a thread
 */
export function launchThreads(
  entry: URL,
  memory: MemoryPlan,
  threadOf: (node: number) => StartTask = () => inNewThread,
): LaunchNode {
  let hasRemovedFiles = false;
  return ({ cluster, ...launch }, hooks) => {
    // A node in memory reuses its removed files only until it ends. Shared memory triggers no collection in this thread.
    if (hasRemovedFiles) collectGarbage();
    hasRemovedFiles = false;
    const onSignal = (signal: NodeSignal): void => {
      hasRemovedFiles ||= signal.kind === 'file' && signal.change.kind === 'remove';
      if (signal.kind === 'file') noteSharedFile(signal.change);
      hooks.onSignal(signal);
    };
    return new NodeWorker<NodeApi, NodeSignal>(
      {
        ...launch,
        spec: { ...launch.spec, pulse: threadPulse() },
        entry,
        startTask: threadOf(launch.identity.node),
        exposeCluster: port => exposeRpc<NodeClusterApi>(cluster, port),
        resourceLimits: limitsOfNodes(memory),
      },
      { ...hooks, onSignal },
    );
  };
}
