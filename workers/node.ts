/**
 * Entry of a node thread, which runs the node and its gateway.
 *
 * @module
 */

import { serveTasks } from '../src/cluster/common/threads/kept-thread.ts';
import type { NodeSpec } from '../src/cluster/control/node-protocol.ts';
import { openGateway } from '../src/cluster/gateway/open-gateway.ts';
import { DirectSockets } from '../src/cluster/hosts/direct-sockets.ts';
import { hostNode } from '../src/cluster/node-worker/host-thread.ts';
import type { NodeWorkerData } from '../src/cluster/supervisor/node-worker.ts';

serveTasks<NodeWorkerData<NodeSpec>>((data, signals) =>
  hostNode(data, signals, openGateway, parts => new DirectSockets(parts)),
);
