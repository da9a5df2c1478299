/**
 * The thread of a spawned etcd: runs the members and the command interpreter, and handles calls from the main thread.
 *
 * @module
 */

import { messageOf } from '../../../base/text/errors.ts';
import type { ClusterAction, KvResult } from '../../common/actions/action.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import type { AllPerformers } from '../../common/rpc/perform.ts';
import { waitUntil } from '../../common/rpc/wait-until.ts';
import type { OpenControlPort } from '../../control/control-port.ts';
import { StatusFeed } from '../../control/status/status-feed.ts';
import { type CreateInterpreter, exposeCluster, type HostedCluster } from '../../library/runtime-host.ts';
import { type ProcessAction, ProcessControl, refuse } from '../process-nodes/process-control.ts';
import type { EtcdClusterData } from './etcd-cluster-spec.ts';
import { EtcdRuntime } from './etcd-runtime.ts';

export function hostEtcd(
  data: EtcdClusterData,
  createInterpreter: CreateInterpreter,
  openControlPort: OpenControlPort,
): void {
  exposeCluster(data, () => openEtcd(data, createInterpreter), openControlPort);
}

async function openEtcd(
  { spec, statusPort }: EtcdClusterData,
  createInterpreter: CreateInterpreter,
): Promise<HostedCluster> {
  const runtime = await EtcdRuntime.create(spec, line => interpreter.execute(line, 'gateway'));
  runtime.board.onTrouble = notice => statusPort.postMessage({ notice });
  const control = new EtcdControl(runtime);
  const interpreter = createInterpreter(control);
  if (spec.matrix !== null) await control.perform({ kind: 'matrix', rows: spec.matrix });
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

const MOVE_LIMIT_MS = 5_000;
const SEEN_LIMIT_MS = 2_000;

/** Control of a spawned etcd. */
class EtcdControl extends ProcessControl {
  readonly #runtime: EtcdRuntime;

  constructor(runtime: EtcdRuntime) {
    super(runtime, node => void runtime.member(node), 'etcd');
    this.#runtime = runtime;
  }

  protected readonly actions: AllPerformers<ProcessAction> = {
    matrix: ({ rows, layer }) => {
      this.links.setMatrix(rows, layer);
      this.#runtime.network.linksChanged();
    },
    link: ({ from, to, faults, layer }) => {
      this.links.setLink(from, to, faults, layer);
      this.#runtime.network.linksChanged();
    },
    layers: action => {
      this.links.changeLayers(action);
      this.#runtime.network.linksChanged();
    },
    add: () => refuse('the members of a spawned etcd are those it was started with'),
    remove: () => refuse('the members of a spawned etcd are those it was started with'),
    hosts: () => refuse('the members of a spawned etcd are those it was started with'),
    request: ({ request }) =>
      refuse(
        request.kind === 'snapshot'
          ? 'etcd decides itself when to snapshot: see snapshot_entries in the config'
          : `etcd has no request for a ${request.kind}`,
      ),
    transfer: ({ node }) => this.#transfer(node),
    debug: ({ variable, node }) => this.inspect(variable, node, `etcd does not report ${variable}`),
    connection: action => this.#runtime.connection(action.node ?? this.anyNode(), action),
    kv: action => this.#kv(action),
  };

  /** Resolves when the status shows the new leader. */
  async #transfer(to: number): Promise<void> {
    const runtime = this.#runtime;
    const target = runtime.member(to);
    const { leader } = runtime.status();
    if (leader === null) throw new ControlError('no-leader', 'no node leads a majority');
    if (leader === to) return;
    runtime.supervisor.running(to);
    if (target.id === null) throw new ControlError('refused', `node ${to} has not said who it is yet`);
    try {
      await runtime.member(leader).watch.client.moveLeader(target.id, MOVE_LIMIT_MS);
    } catch (error) {
      throw new ControlError('refused', messageOf(error));
    }
    const hasMoved = (): boolean => ![null, leader].includes(runtime.status().leader);
    await waitUntil(`node ${to} to be seen as the leader`, hasMoved, SEEN_LIMIT_MS);
  }

  /** @throws ControlError if the command was certainly not executed, because no member is running */
  async #kv({ node, args }: ClusterAction<'kv'>): Promise<KvResult> {
    return this.#runtime.kv(node ?? this.anyNode(), args);
  }
}
