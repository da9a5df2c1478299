/**
 * The thread of own nodes: runs their processes and the command interpreter, and handles calls from the main thread.
 *
 * @module
 */

import type { AllPerformers } from '../../src/cluster/common/rpc/perform.ts';
import { exposeRpc } from '../../src/cluster/common/rpc/rpc.ts';
import type { ClusterControl } from '../../src/cluster/control/cluster-control.ts';
import type { OpenControlPort } from '../../src/cluster/control/control-port.ts';
import { StatusFeed } from '../../src/cluster/control/status/status-feed.ts';
import {
  type ProcessAction,
  ProcessControl,
  refuse,
} from '../../src/cluster/external/process-nodes/process-control.ts';
import {
  type CreateInterpreter,
  exposeCluster,
  type HostedCluster,
} from '../../src/cluster/library/runtime-host.ts';
import type { RuntimeWorkerData } from '../../src/cluster/runtime/runtime-protocol.ts';
import { LiveRules } from './course-hosts/live-rules.ts';
import type { OwnNodesSpec } from './nodes/own-nodes-spec.ts';
import { ProgramRuntime } from './nodes/program-runtime.ts';
import { createServices } from './nodes/services.ts';
import type { ClientCalls, ClientPort } from './protocol/client-port.ts';

export interface OwnNodesData extends RuntimeWorkerData {
  readonly spec: OwnNodesSpec;
}

/** Creates the command interpreter, which may also send requests to the nodes. */
type CreateOwnInterpreter = (control: ClusterControl, clients: ClientPort) => ReturnType<CreateInterpreter>;

export function hostOwnNodes(
  data: OwnNodesData,
  createInterpreter: CreateOwnInterpreter,
  openControlPort: OpenControlPort,
): void {
  exposeCluster(data, () => openOwnNodes(data, createInterpreter), openControlPort);
}

async function openOwnNodes(
  { spec, statusPort }: OwnNodesData,
  createInterpreter: CreateOwnInterpreter,
): Promise<HostedCluster> {
  const runtime = new ProgramRuntime(
    spec,
    createServices(spec.seed),
    line => interpreter.execute(line, 'gateway'),
    spec.program.goSources === undefined ? null : new LiveRules(spec.program),
  );
  runtime.board.onTrouble = notice => statusPort.postMessage({ notice });
  const control = new ProgramControl(runtime);
  const { network } = runtime;
  const calls: ClientCalls = {
    request: (clientId, nodeId, body, timeoutMs) => network.request(clientId, nodeId, body, timeoutMs),
    greet: (body, timeoutMs) => network.greet(body, timeoutMs),
    counts: () => network.counts(),
    past: () => network.past(),
    brokenRules: async () => runtime.brokenRules,
    mistakes: async () => runtime.mistakes,
  };
  const interpreter = createInterpreter(control, { ...calls, nodeIds: network.nodeIds });
  if (spec.matrix !== null) await control.perform({ kind: 'matrix', rows: spec.matrix });
  exposeRpc<ClientCalls>(calls, spec.clientPort);
  return {
    control,
    interpreter,
    feed: new StatusFeed(statusPort, () => runtime.status()),
    enableTls: certificates => runtime.enableTls(certificates),
    start: () => runtime.start(),
    setWatched: () => {},
    stop: () => runtime.stop(),
  };
}

/** Control of own nodes. */
class ProgramControl extends ProcessControl {
  readonly #runtime: ProgramRuntime;

  constructor(runtime: ProgramRuntime) {
    super(runtime, node => void runtime.node(node), 'the program');
    this.#runtime = runtime;
  }

  protected readonly actions: AllPerformers<ProcessAction> = {
    add: () => refuse('no node can be added, because the nodes get node_ids only once, with init'),
    remove: () =>
      refuse(
        'no node can be removed, because the nodes get node_ids only once, with init: kill the node instead',
      ),
    hosts: () => refuse('these nodes all run on one host'),
    transfer: () =>
      refuse(
        'the protocol has no message that moves a leader: pause the leader, and the others will start an election',
      ),
    request: ({ request }) => refuse(`the protocol has no message that asks for a ${request.kind}`),
    debug: ({ variable, node }) => this.#debug(variable, node),
    /** Executes a command with the messages of lin-kv. */
    connection: action =>
      action.node === null && action.request.kind === 'call'
        ? this.#runtime.calls.askInTurn(node => this.#runtime.connection(node, action))
        : this.#runtime.connection(action.node ?? this.anyNode(), action),
    kv: ({ node, args }) => this.#runtime.kv(node ?? this.anyNode(), args),
  };

  awaitFirstElection(): Promise<void> | null {
    return this.#runtime.calls.awaitFirstElection();
  }

  #debug(variable: string, node: number): unknown {
    if (variable === 'lines') return this.#runtime.node(node).lines();
    if (variable === 'types') return this.#runtime.language.names;
    if (variable === 'next-election' || variable === 'next-fault')
      return this.#runtime.elections.begin('election');
    if (variable === 'next-lesson') return this.#runtime.elections.begin('lesson');
    if (variable === 'election') return this.#runtime.elections.read();
    const known = 'lines, types, conn_mat and messages:NODE';
    return this.inspect(variable, node, `the program does not report ${variable}; available are ${known}`);
  }
}
