/**
 * One run of a node in its own worker thread, from start to end. The supervisor decides what happens afterwards.
 *
 * @module
 */

import { MessageChannel, type MessagePort, type ResourceLimits } from 'node:worker_threads';
import type { Bug } from '../../base/text/bug.ts';
import { isBug } from '../../base/text/bug.ts';
import { addBug, noteBug, withVerdict } from '../../base/text/bug-log.ts';
import { codeOf } from '../../base/text/errors.ts';
import { commandOfOpcode } from '../../store/kv/commands/all-commands.ts';
import { ExecutionProgress } from '../../store/kv/progress.ts';
import type { Frame } from '../../store/node/wire/frame.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import {
  type Callable,
  describeError,
  type ErrorData,
  NodeGone,
  RpcClient,
  remoteError,
} from '../common/rpc/rpc.ts';
import { inNewThread, type StartTask, type ThreadTask } from '../common/threads/thread-task.ts';
import type { NodeLifecycle } from '../control/node-protocol.ts';
import type { Generation } from '../router/forwarding-table.ts';
import { Mailbox } from '../router/mailbox.ts';
import { createNodeFlags, NodeFlags } from '../router/node-flags.ts';
import { createPeerPorts, type LinkEnd, postTo } from '../router/peer-port.ts';
import type { Sleeper } from './sleep-watch.ts';

/** Describes how the node ended. */
export interface NodeExit {
  readonly reason: 'stopped' | 'killed' | 'crashed';
  readonly exitCode: number;
  /** Error that caused a crash, and its stable code. Null unless the node crashed. */
  readonly error: Error | null;
  readonly errorCode: string | null;
}

/** Lifecycle signals from the node's thread. All other signals are specific to the node. */
export type LifecycleSignal =
  | { readonly kind: 'ready' }
  | { readonly kind: 'paused' }
  /** Last message before an error ends the thread. Without this message, the code of the error would be lost. */
  | ({ readonly kind: 'failed' } & ErrorData)
  /** The node has recorded a bug, which it may survive. */
  | { readonly kind: 'bug'; readonly bug: Bug };

/** Content of `workerData` in the node's thread. */
export interface NodeWorkerData<Spec> {
  readonly spec: Spec;
  readonly flags: SharedArrayBuffer;
  /** Shared forwarding table. It lists the nodes to which this node can send frames directly, without the router's thread. */
  readonly forwarding: SharedArrayBuffer;
  /** Carries frames: batches of one turn from the node, single frames to the node. Also carries the ports to its peers. */
  readonly dataPort: MessagePort;
  /** Port for calls from the runtime to the node. */
  readonly controlPort: MessagePort;
  /** Port for calls from the node to the runtime. */
  readonly clusterPort: MessagePort;
}

/** Identifies the node to its peers. */
export interface NodeIdentity {
  readonly node: number;
  readonly generation: Generation;
}

export interface NodeWorkerOptions {
  readonly identity: NodeIdentity;
  readonly name: string;
  readonly entry: URL;
  readonly forwarding: SharedArrayBuffer;
  /** Start data of the node, available in the thread as `workerData.spec`. Must be structured-cloneable. */
  readonly spec: unknown;
  /** Exposes the methods of the runtime that the node may call. */
  readonly exposeCluster: (port: MessagePort) => void;
  readonly resourceLimits: ResourceLimits;
  readonly callTimeoutMs: number;
  /** Default: the node gets a new thread, which ends with the node. */
  readonly startTask?: StartTask;
}

export interface NodeWorkerHooks<Signal> {
  readonly onFrame: (frame: Frame) => void;
  /** Called when the node is ready to serve, before `ready` settles. If it throws, the start fails with that error. */
  readonly onReady?: () => void;
  /** Called for every message from the thread that is not a lifecycle signal. */
  readonly onSignal: (signal: Signal) => void;
  /** Called for each line that the thread prints. */
  readonly onOutput: (line: string) => void;
  readonly onExit: (exit: NodeExit) => void;
}

/** Timeout for a clean stop. After this time, the thread is terminated. */
const STOP_TIME_LIMIT_MS = 300;
/** Timeout for a pause. A node pauses between two turns, and a turn that waits for the disk can take long. */
const PAUSE_TIME_LIMIT_MS = 5_000;

export class NodeWorker<Api extends NodeLifecycle & Callable<Api>, Signal> {
  readonly mailbox: Mailbox;
  readonly rpc: RpcClient<Api>;
  readonly #ready = Promise.withResolvers<void>();
  /** Resolves when the node is ready to serve. Rejects if the node cannot start. */
  readonly ready = this.#ready.promise;
  readonly #ended = Promise.withResolvers<NodeExit>();
  /** Resolves when the node has ended. Never rejects. */
  readonly ended = this.#ended.promise;
  readonly #name: string;
  readonly #task: ThreadTask;
  readonly #linkEnd: LinkEnd;
  readonly #flags: NodeFlags;
  readonly #sleeper: Sleeper;
  readonly #dataPort: MessagePort;
  readonly #clusterPort: MessagePort;
  readonly #hooks: NodeWorkerHooks<Signal>;
  #endReason: 'stopped' | 'killed' | null = null;
  #failure: { readonly error: Error; readonly code: string } | null = null;
  #onPaused: (() => void) | null = null;
  #pausing: Promise<void> | null = null;

  constructor(options: NodeWorkerOptions, hooks: NodeWorkerHooks<Signal>) {
    this.#name = options.name;
    this.#hooks = hooks;
    const shared = createNodeFlags();
    this.#linkEnd = { ...options.identity, flags: shared };
    this.#flags = new NodeFlags(shared);
    const data = new MessageChannel();
    const control = new MessageChannel();
    const cluster = new MessageChannel();
    this.#dataPort = data.port1;
    this.#clusterPort = cluster.port1;
    this.mailbox = new Mailbox(postTo(data.port1), this.#flags);
    this.rpc = new RpcClient<Api>(control.port1, options.name, options.callTimeoutMs);
    options.exposeCluster(cluster.port1);
    data.port1.on('message', (frames: readonly Frame[]) => {
      for (const frame of frames) hooks.onFrame(frame);
    });
    // The caller that starts the process awaits this promise. If the thread exits earlier, that must not become an
    // unhandled rejection.
    this.ready.catch(() => {});
    this.#task = this.#start(options, {
      spec: options.spec,
      flags: shared,
      forwarding: options.forwarding,
      dataPort: data.port2,
      controlPort: control.port2,
      clusterPort: cluster.port2,
    });
    this.#sleeper = { flags: this.#flags, wake: () => this.#task.post('wake') };
  }

  /** Connects the two nodes, so that each can post directly to the other's mailbox while both run. */
  connect(other: NodeWorker<Api, Signal>): void {
    const [own, others] = createPeerPorts(this.#linkEnd, other.#linkEnd);
    this.#dataPort.postMessage(own, [own.port]);
    other.#dataPort.postMessage(others, [others.port]);
  }

  /** Sets whether a client currently watches the status at an interval. A watched node reports more often. */
  setWatched(isWatched: boolean): void {
    this.#flags.setWatched(isWatched);
  }

  /** Handle that a `SleepWatch` uses to wake the node from long sleeps. */
  get sleeper(): Sleeper {
    return this.#sleeper;
  }

  get isPaused(): boolean {
    return this.#flags.isPaused;
  }

  /** Ends the node immediately, without flushing anything. This also works on a paused node. */
  kill(): Promise<NodeExit> {
    this.#endReason ??= 'killed';
    return this.#end();
  }

  /** Stops the node cleanly. If the node is paused or does not respond, its thread is terminated. */
  async stop(): Promise<NodeExit> {
    this.#endReason ??= 'stopped';
    if (!this.isPaused) {
      await this.rpc.call('stop', [] as Parameters<Api['stop']>, STOP_TIME_LIMIT_MS).catch(() => {});
    }
    return this.#end();
  }

  #end(): Promise<NodeExit> {
    // The thread of a paused node is blocked, so it cannot be kept.
    if (this.isPaused) this.#task.terminate();
    else this.#task.end();
    return this.ended;
  }

  /** Resolves when the thread has really stopped running. Concurrent calls share the same promise. */
  pause(): Promise<void> {
    this.#pausing ??= this.#pause().finally(() => {
      this.#pausing = null;
    });
    return this.#pausing;
  }

  async #pause(): Promise<void> {
    const standsStill = new Promise<void>(resolve => {
      this.#onPaused = resolve;
    });
    this.#flags.pause();
    // An idle thread checks the pause switch only when a message wakes it.
    this.#task.post('wake');
    const limit = deadline(PAUSE_TIME_LIMIT_MS);
    const outcome = await Promise.race([
      standsStill.then(() => 'paused' as const),
      this.ended.then(() => 'ended' as const),
      limit.passed.then(() => 'late' as const),
    ]);
    limit.cancel();
    this.#onPaused = null;
    if (outcome === 'paused') return;
    this.#flags.resume();
    if (outcome === 'ended') throw new ControlError('node-down', `${this.#name} ended meanwhile`);
    throw new ControlError('timeout', `${this.#name} did not stand still in ${PAUSE_TIME_LIMIT_MS} ms`);
  }

  resume(): void {
    this.#flags.resume();
  }

  #start(options: NodeWorkerOptions, data: NodeWorkerData<unknown>): ThreadTask {
    const { entry, name, resourceLimits, startTask = inNewThread } = options;
    const ports = [data.dataPort, data.controlPort, data.clusterPort];
    return startTask(
      { entry, name, resourceLimits, data, ports },
      {
        onMessage: signal => this.#onSignal(signal as LifecycleSignal | Signal),
        onError: error => this.#onUncaught(error),
        onOutput: this.#hooks.onOutput,
        onExit: exitCode => this.#onExit(exitCode),
      },
    );
  }

  #onUncaught(error: Error): void {
    // The node has recorded the error itself, unless its program has failed to load.
    noteBug(error, 'uncaught', this.#linkEnd.node);
    // An expected error keeps its code although nothing has caught it, because the restart policy reads that code.
    const cause = isBug(error, 'unexpected') ? remoteError(describeError(error)) : error;
    this.#fail(
      new ExecutionProgress(this.#flags.progress).explain(cause, commandOfOpcode),
      codeOf(cause) ?? 'error',
    );
  }

  #onExit(exitCode: number): void {
    const exit = this.#describeExit(exitCode);
    const gone = new NodeGone(this.#name, exitCode, exit.error ?? undefined);
    this.#ready.reject(exit.error ?? gone);
    this.rpc.end(gone);
    this.#dataPort.close();
    this.#clusterPort.close();
    this.#ended.resolve(exit);
    this.#hooks.onExit(exit);
  }

  #onSignal(signal: LifecycleSignal | Signal): void {
    if (!isLifecycleSignal(signal)) {
      this.#hooks.onSignal(signal);
      return;
    }
    switch (signal.kind) {
      case 'ready':
        this.#onReady();
        return;
      case 'paused':
        this.#onPaused?.();
        return;
      case 'failed':
        this.#fail(
          withVerdict(new NodeFailure(signal.code, signal.message), signal.bug ?? null),
          signal.code,
        );
        return;
      case 'bug':
        addBug({ ...signal.bug, node: this.#linkEnd.node });
        return;
      default:
        assertNever(signal);
    }
  }

  #onReady(): void {
    try {
      this.#hooks.onReady?.();
      this.#ready.resolve();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      this.#fail(error, describeError(error).code);
      void this.#end();
    }
  }

  /** Records the first error, which is the cause. Later errors are only its consequences. */
  #fail(error: Error, code: string): void {
    this.#failure ??= { error, code };
  }

  #describeExit(exitCode: number): NodeExit {
    if (this.#endReason !== null) {
      return { reason: this.#endReason, exitCode, error: null, errorCode: null };
    }
    const error = this.#failure?.error ?? null;
    return { reason: 'crashed', exitCode, error, errorCode: this.#failure?.code ?? null };
  }
}

/** Error that a node reported before it ended. `code` is the code of the node's own error. */
class NodeFailure extends Error {
  override readonly name = 'NodeFailure';
  readonly code: string;
  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

const isLifecycleSignal = (signal: unknown): signal is LifecycleSignal => {
  if (typeof signal !== 'object' || signal === null || !('kind' in signal)) return false;
  return (
    signal.kind === 'ready' || signal.kind === 'paused' || signal.kind === 'failed' || signal.kind === 'bug'
  );
};

function deadline(delayMs: number): { readonly passed: Promise<void>; readonly cancel: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const passed = new Promise<void>(resolve => {
    timer = setTimeout(resolve, delayMs);
  });
  return { passed, cancel: () => clearTimeout(timer) };
}

function assertNever(value: never): never {
  throw new TypeError(`unexpected ${JSON.stringify(value)}`);
}
