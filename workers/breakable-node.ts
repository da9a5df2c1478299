/**
 * Entry of a node thread that can break the rules of Raft. Its disk is in memory, and loses what was not synced. `serve` never starts this entry.
 *
 * @module
 */

import { serveTasks } from '../src/cluster/common/threads/kept-thread.ts';
import type { NodeSpec } from '../src/cluster/control/node-protocol.ts';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { DirectSockets } from '../src/cluster/hosts/direct-sockets.ts';
import type { Computer } from '../src/cluster/node-worker/computer.ts';
import { hostNode } from '../src/cluster/node-worker/host-thread.ts';
import { openMemoryDisk, sendFileChange, THIS_COMPUTER } from '../src/cluster/node-worker/this-computer.ts';
import type { NodeWorkerData } from '../src/cluster/supervisor/node-worker.ts';
import { RuleSwitch } from '../src/sim/mutants/rule-switch.ts';
import { VolatileDisk } from '../src/store/storage/disk/volatile-disk.ts';

const openDisk: Computer['openDisk'] = user => {
  const { disk } = user.spec;
  if (disk.kind !== 'memory') throw new TypeError('a node that can break rules must not open real files');
  return new VolatileDisk(
    onChange => openMemoryDisk(user, disk.files, onChange),
    change => sendFileChange(user, change),
  );
};

serveTasks<NodeWorkerData<NodeSpec>>((data, signals) => {
  const rules = new RuleSwitch();
  const computer: Computer = { ...THIS_COMPUTER, openDisk, setRules: broken => rules.set(broken) };
  const end = hostNode(data, signals, openGateway, parts => new DirectSockets(parts), computer);
  // A kept thread may serve another cluster next.
  return () => end().finally(() => rules[Symbol.dispose]());
});
