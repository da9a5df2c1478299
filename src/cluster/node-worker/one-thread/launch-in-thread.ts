/**
 * Starts all nodes in the current thread.
 *
 * @module
 */

import { sharedProgress } from '../../../store/kv/progress.ts';
import { type ClusterTime, MACHINE_TIME } from '../../common/time/cluster-time.ts';
import type { LaunchNode } from '../../supervisor/running-node.ts';
import type { OpenNodeGateway } from '../node-gateway.ts';
import { THIS_COMPUTER } from '../this-computer.ts';
import { InThreadNode } from './in-thread-node.ts';
import { TurnQueue } from './turn-queue.ts';

/**
 * @param isWhole whether the whole cluster runs in this thread. Otherwise the clocks go on during a turn: a leader that works for long must
 *   notice that its lease has ended, because another host may have elected a new leader.
 * @param progress memory for the `Progress` of all nodes, of which only one applies an entry at a time
 */
export function launchInThread(
  openNodeGateway: OpenNodeGateway,
  time: ClusterTime = MACHINE_TIME,
  isWhole = true,
  progress = sharedProgress(),
  computer = THIS_COMPUTER,
): LaunchNode {
  const turns = new TurnQueue(time);
  const shared = isWhole ? turns : { ...time, soon: turns.soon, next: turns.next };
  return (launch, hooks) => new InThreadNode(launch, hooks, openNodeGateway, shared, progress, { computer });
}
