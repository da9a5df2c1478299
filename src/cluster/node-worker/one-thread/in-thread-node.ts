/**
 * One run of a node in the runtime's own thread, next to other nodes. This class is the counterpart of `NodeWorker`,
 * which gives a node its own thread.
 *
 * Killing, stopping or pausing affects only this node, not the thread. A kill closes the node's port, connections and
 * files, and stops all its unfinished work. During a pause, the node's turns, clients and messages wait.
 *
 * @module
 */

import { noteBug } from '../../../base/text/bug-log.ts';
import { describeError, NodeGone, remoteError } from '../../common/rpc/rpc.ts';
import type { ClusterTime } from '../../common/time/cluster-time.ts';
import type { NodeApi, NodeSignal } from '../../control/node-protocol.ts';
import { Mailbox } from '../../router/mailbox.ts';
import { createNodeFlags, NodeFlags } from '../../router/node-flags.ts';
import type {
  LifecycleSignal,
  NodeExit,
  NodeIdentity,
  NodeWorkerHooks,
} from '../../supervisor/node-worker.ts';
import type { NodeLaunch, RunningNode } from '../../supervisor/running-node.ts';
import type { Sleeper } from '../../supervisor/sleep-watch.ts';
import type { OpenNodeGateway } from '../node-gateway.ts';
import { NodeHost } from '../node-host.ts';
import type { NodePlace } from '../node-place.ts';
import { DirectCalls } from './direct-calls.ts';
import { DirectLinks } from './direct-links.ts';

/** Timeout for a clean stop. After this time, the node is killed. */
const STOP_TIME_LIMIT_MS = 300;

/** The node runs either in the simulator or on a computer. */
type Ground = Pick<NodePlace, 'rig' | 'computer'>;

export class InThreadNode implements RunningNode {
  readonly mailbox: Mailbox;
  readonly rpc: DirectCalls<NodeApi>;
  readonly sleeper: Sleeper;
  readonly #ready = Promise.withResolvers<void>();
  readonly ready = this.#ready.promise;
  readonly #ended = Promise.withResolvers<NodeExit>();
  readonly ended = this.#ended.promise;
  readonly #name: string;
  readonly #identity: NodeIdentity;
  readonly #flags: NodeFlags;
  readonly #links: DirectLinks;
  readonly #hooks: NodeWorkerHooks<NodeSignal>;
  #host: NodeHost | null = null;
  #begun: Promise<void> = Promise.resolve();
  #isPaused = false;
  #isOver = false;

  constructor(
    launch: NodeLaunch,
    hooks: NodeWorkerHooks<NodeSignal>,
    openNodeGateway: OpenNodeGateway,
    time: ClusterTime,
    progress: Float64Array,
    ground: Ground,
  ) {
    this.#name = launch.name;
    this.#identity = launch.identity;
    this.#hooks = hooks;
    this.#flags = new NodeFlags(createNodeFlags(), time.sharedMs);
    this.#links = new DirectLinks(launch.forwarding, this.#flags, hooks.onFrame);
    this.mailbox = new Mailbox(frame => this.#links.put(frame), this.#flags);
    this.#links.sockets = ground.rig?.openSockets?.({
      node: launch.spec.node,
      forwarding: launch.forwarding,
      receive: frame => void this.mailbox.post(frame),
      onUnreached: () => {},
    });
    this.rpc = new DirectCalls(launch.name, launch.callTimeoutMs, time.later);
    this.sleeper = { flags: this.#flags, wake: () => this.#host?.wake() };
    // The caller that starts the node awaits this promise. If the node ends earlier, that must not become an unhandled rejection.
    this.ready.catch(() => {});
    // Start later, so that the caller has this object before the node sends its first signal.
    time.soon(() => {
      this.#begun = this.#begin(this.#placeOf(launch, time, progress, ground), openNodeGateway);
    });
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  connect(other: InThreadNode): void {
    this.#meet(other);
    other.#meet(this);
  }

  #meet(other: InThreadNode): void {
    const { node, generation } = other.#identity;
    this.#links.forwarder.connect(node, { generation, mailbox: other.mailbox });
  }

  setWatched(isWatched: boolean): void {
    this.#flags.setWatched(isWatched);
  }

  /** Ends the node immediately, without flushing anything or notifying its clients. This also works on a paused node. */
  kill(): Promise<NodeExit> {
    return this.#end({ reason: 'killed', exitCode: 1, error: null, errorCode: null });
  }

  /** Stops the node cleanly. If the node is paused or does not respond, it is killed. */
  async stop(): Promise<NodeExit> {
    if (!this.#isPaused) await this.rpc.call('stop', [], STOP_TIME_LIMIT_MS).catch(() => {});
    return this.#end({ reason: 'stopped', exitCode: 0, error: null, errorCode: null });
  }

  async pause(): Promise<void> {
    if (!this.#isOver) this.#hold(true);
  }

  resume(): void {
    if (this.#isPaused) this.#hold(false);
  }

  #hold(isHeld: boolean): void {
    this.#isPaused = isHeld;
    if (isHeld) this.#host?.hold();
    this.#links.hold(isHeld);
    this.rpc.hold(isHeld);
    if (!isHeld) this.#host?.goOn();
  }

  async #begin(place: NodePlace, openNodeGateway: OpenNodeGateway): Promise<void> {
    if (this.#isOver) return;
    try {
      this.#host = new NodeHost(place);
      await this.#host.open(openNodeGateway);
    } catch (error) {
      place.fail(error);
    }
  }

  #placeOf(
    { spec, cluster }: NodeLaunch,
    time: ClusterTime,
    progress: Float64Array,
    ground: Ground,
  ): NodePlace {
    return {
      spec,
      flags: this.#flags,
      links: this.#links,
      time,
      isShared: ground.rig?.isShared ?? true,
      ...ground,
      progress,
      cluster: {
        execute: line => cluster.execute(line),
        status: async () => cluster.status(),
      },
      emit: signal => this.#receive(signal),
      serve: api => this.rpc.serve(api),
      fail: error => this.#fail(error),
    };
  }

  #receive(signal: NodeSignal | LifecycleSignal): void {
    // Ignore signals of a node that has ended.
    if (this.#isOver) return;
    switch (signal.kind) {
      case 'ready':
        try {
          this.#hooks.onReady?.();
          this.#ready.resolve();
        } catch (error) {
          this.#fail(error);
        }
        return;
      case 'paused':
      case 'bug':
        return;
      case 'failed':
        this.#fail(remoteError(signal));
        return;
      // The recorded calls are kept for a long time. Without a copy, their short strings would keep the whole input
      // buffers in memory.
      case 'calls':
        this.#hooks.onSignal(structuredClone(signal));
        return;
      default:
        this.#hooks.onSignal(signal);
    }
  }

  #fail(thrown: unknown): void {
    // The unfinished work of a killed node may fail in any way.
    if (this.#isOver) return;
    noteBug(thrown, 'unexpected', this.#identity.node);
    const described = describeError(thrown);
    const error = thrown instanceof Error && described.code !== 'bug' ? thrown : remoteError(described);
    void this.#end({ reason: 'crashed', exitCode: 1, error, errorCode: described.code });
  }

  /** Ends the node. If called again, the first reason counts. */
  #end(exit: NodeExit): Promise<NodeExit> {
    if (!this.#isOver) void this.#dispose(exit);
    return this.ended;
  }

  async #dispose(exit: NodeExit): Promise<void> {
    // Close the node first: its last signals report the replies that clients have received, and they are ignored once
    // `#isOver` is set.
    const closed = this.#host?.kill();
    this.#isOver = true;
    this.#links.close();
    const gone = new NodeGone(this.#name, exit.exitCode, exit.error ?? undefined);
    this.#ready.reject(exit.error ?? gone);
    this.rpc.end(gone);
    await closed?.catch(() => {});
    // If the node was just opening its port, wait until that port is closed too.
    await this.#begun;
    this.#ended.resolve(exit);
    this.#hooks.onExit(exit);
  }
}
