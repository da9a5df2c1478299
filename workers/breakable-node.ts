/**
 * Entry of a node thread that can break the rules of Raft. `serve` never starts this entry.
 *
 * @module
 */

import { serveTasks } from '../src/cluster/common/threads/kept-thread.ts';
import type { NodeSpec } from '../src/cluster/control/node-protocol.ts';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { DirectSockets } from '../src/cluster/hosts/direct-sockets.ts';
import { hostNode } from '../src/cluster/node-worker/host-thread.ts';
import type { NodeWorkerData } from '../src/cluster/supervisor/node-worker.ts';
import { breakableComputer } from '../src/sim/mutants/breakable-computer.ts';
import { RuleSwitch } from '../src/sim/mutants/rule-switch.ts';

serveTasks<NodeWorkerData<NodeSpec>>((data, signals) => {
  const rules = new RuleSwitch();
  const end = hostNode(
    data,
    signals,
    openGateway,
    parts => new DirectSockets(parts),
    breakableComputer(rules),
  );
  // A kept thread may serve another cluster next.
  return () => end().finally(() => rules.undo());
});
