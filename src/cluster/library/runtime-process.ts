/**
 * The main thread's interface to the runtime's thread.
 *
 * @module
 */

import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { codeRange } from '../../base/system/address-space.ts';
import { threadEntry } from '../../base/system/entries.ts';
import { whenAskedToStop } from '../../base/system/interrupts.ts';
import { addBug, orElse } from '../../base/text/bug-log.ts';
import { knownSecrets } from '../../base/text/secrets.ts';
import type { Notice } from '../../contract/status/event-detail.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { ExecutionProgress, sharedProgress } from '../../store/kv/progress.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { NodeGone, RpcClient } from '../common/rpc/rpc.ts';
import { inNewThread, type StartTask, type ThreadTask } from '../common/threads/thread-task.ts';
import {
  DRAIN_LIMIT_MS,
  DRAIN_ROUNDS,
  SLOW_READERS_LIMIT_MS,
  STORE_POPS_LIMIT_MS,
} from '../runtime/request-time-limit.ts';
import type {
  RuntimeApi,
  RuntimeBug,
  RuntimeChange,
  RuntimeNotice,
  RuntimeSpec,
  RuntimeWorkerData,
  UnresolvedPop,
} from '../runtime/runtime-protocol.ts';
import { limitsOfNodes } from '../supervisor/node-limits.ts';

const ENTRIES = { many: 'runtime', one: 'one-thread' };
/** Default timeout of calls, long enough for a snapshot. */
const CALL_TIMEOUT_MS = 120_000;
const STOP_TIME_LIMIT_MS = 3_000;
/** Time that a host may need before its stop, to pass the leadership to another host. */
const HAND_OVER_LIMIT_MS = 3_500;
/** After a signal to stop, a runtime is terminated if it answers no call for 5 s. Counting looks is safe even if this thread is busy itself. */
const SILENCE = { looks: 10, lookMs: 500 };

export class RuntimeProcess {
  readonly rpc: RpcClient<RuntimeApi>;
  readonly #ended = Promise.withResolvers<NodeGone>();
  /** Resolves when the runtime and all nodes have ended. Never rejects. */
  readonly ended = this.#ended.promise;
  onChange: (status: ClusterStatus) => void = () => {};
  /** Empty until `stop` has resolved. */
  unresolvedPops: readonly UnresolvedPop[] = [];
  readonly #stopLimitMs: number;
  readonly #task: ThreadTask;
  readonly #statusPort: MessagePort;
  readonly #progress = sharedProgress();
  #cause: Promise<Error> | undefined;

  constructor(
    spec: RuntimeSpec,
    onStatus: (status: ClusterStatus) => void,
    onNotice: (notice: Notice) => void,
    entry: URL = threadEntry(ENTRIES[spec.threads]),
    ports: readonly MessagePort[] = [],
    startTask: StartTask = inNewThread,
  ) {
    this.#stopLimitMs =
      STOP_TIME_LIMIT_MS +
      STORE_POPS_LIMIT_MS +
      (spec.hosts === null ? SLOW_READERS_LIMIT_MS : DRAIN_ROUNDS * DRAIN_LIMIT_MS + HAND_OVER_LIMIT_MS);
    const control = new MessageChannel();
    const status = new MessageChannel();
    this.rpc = new RpcClient<RuntimeApi>(control.port1, 'the runtime', CALL_TIMEOUT_MS);
    this.#statusPort = status.port1;
    this.#statusPort.on('message', (message: ClusterStatus | RuntimeNotice | RuntimeChange | RuntimeBug) => {
      if ('bug' in message) {
        addBug(message.bug);
        return;
      }
      if ('changed' in message) {
        this.onChange(message.changed);
        return;
      }
      if ('notice' in message) {
        onNotice(message.notice);
        return;
      }
      this.#statusPort.postMessage('taken');
      onStatus(message);
    });
    const data: RuntimeWorkerData = {
      spec,
      secrets: knownSecrets(),
      controlPort: control.port2,
      statusPort: status.port2,
      progress: this.#progress,
    };
    const resourceLimits = spec.threads === 'one' ? limitsOfNodes(spec.memory) : codeRange();
    this.#task = startTask(
      { entry, name: 'runtime', resourceLimits, data, ports: [control.port2, status.port2, ...ports] },
      {
        onMessage: () => {},
        onError: error => {
          this.#cause = this.#explain(error);
        },
        // The output can only be a warning from a library, which must not appear on the terminal UI.
        onOutput: () => {},
        onExit: exitCode => void this.#onExit(exitCode),
      },
    );
    const stopListening = whenAskedToStop(() => {
      stopListening();
      this.#terminateIfSilent();
    });
    void this.ended.then(stopListening);
  }

  /** A command that waits for a hanging runtime would never act on the signal. The end of the runtime rejects the command's calls. */
  #terminateIfSilent(): void {
    let looks = 0;
    const answered = (): void => {
      looks = 0;
    };
    const timer = setInterval(() => {
      if (looks === 0) this.rpc.call('status', []).then(answered, answered);
      if (++looks <= SILENCE.looks) return;
      this.#cause ??= Promise.resolve(new ControlError('timeout', 'it did not respond after the signal'));
      this.#task.terminate();
    }, SILENCE.lookMs).unref();
    void this.ended.then(() => clearInterval(timer));
  }

  /** Stops all nodes cleanly, then the runtime. Anything that does not stop before the timeout is terminated. */
  async stop(): Promise<void> {
    try {
      this.unresolvedPops = await this.rpc.call('stop', [], this.#stopLimitMs);
      this.#task.end();
    } catch {
      this.#task.terminate();
    }
    await this.ended;
  }

  /** Loads the table of commands only now, because it would slow down every start. An upgrade may have removed its file. */
  async #explain(error: Error): Promise<Error> {
    const table = await import('../../store/kv/commands/all-commands.ts').catch(orElse(null));
    return new ExecutionProgress(this.#progress).explain(error, opcode => table?.commandOfOpcode(opcode));
  }

  async #onExit(exitCode: number): Promise<void> {
    // The last messages may name the bug that has ended the runtime.
    const port = this.#statusPort;
    for (let last = receiveMessageOnPort(port); last !== undefined; last = receiveMessageOnPort(port))
      if ('bug' in last.message) addBug((last.message as RuntimeBug).bug);
    const gone = new NodeGone('the runtime', exitCode, this.#cause && (await this.#cause));
    this.rpc.end(gone);
    this.#statusPort.close();
    this.#ended.resolve(gone);
  }
}
