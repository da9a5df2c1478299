/**
 * Starts all nodes in the current thread.
 *
 * @module
 */

import type { OpenNodeGateway } from '../node-thread/node-gateway.js';
import type { LaunchNode } from '../supervisor/running-node.js';
import { type ClusterTime, MACHINE_TIME } from '../time/cluster-time.js';
import { InThreadNode } from './in-thread-node.js';
import { TurnQueue } from './turn-queue.js';

/**
 * @param isWhole whether the whole cluster runs in this thread. Otherwise the clocks go on during a turn: a leader that works for long must
 *   notice that its lease has ended, because another host may have elected a new leader.
 */
export function launchInThread(
  openNodeGateway: OpenNodeGateway,
  time: ClusterTime = MACHINE_TIME,
  isWhole = true,
): LaunchNode {
  const turns = new TurnQueue(time);
  const shared = isWhole ? turns : { ...time, soon: turns.soon, next: turns.next };
  return (launch, hooks) => new InThreadNode(launch, hooks, openNodeGateway, shared);
}
