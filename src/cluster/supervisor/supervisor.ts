/**
 * Starts, watches, kills, pauses and restarts the nodes. Only the supervisor knows the current state of each node.
 *
 * @module
 */

import { noteBug } from '../../base/text/bug-log.ts';
import type { NodeState } from '../../contract/status/status.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { MACHINE_TIME } from '../common/time/cluster-time.ts';
import type { Supervised } from '../control/status/status-board.ts';
import type { SetTimer } from '../router/message-tap.ts';
import type { NodeExit } from './node-worker.ts';
import { RestartHistory, type RestartPolicy } from './restart-policy.ts';

/** Methods and promises of a node's process that the supervisor needs. */
export interface SupervisedProcess {
  readonly ready: Promise<void>;
  readonly ended: Promise<NodeExit>;
  kill(): Promise<NodeExit>;
  stop(): Promise<NodeExit>;
  pause(): Promise<void>;
  resume(): void;
}

export type LifecycleEvent =
  | { readonly kind: 'up' | 'killed' | 'paused' | 'resumed' | 'stopped' | 'removed' }
  | { readonly kind: 'crashed' | 'faulty'; readonly error: string; readonly code: string | null };

export interface SupervisorOptions<Process extends SupervisedProcess> {
  readonly launch: (node: number) => Process;
  readonly policy: RestartPolicy;
  /** Current time in milliseconds since 1970. If the clock is set back, the period for counting restarts only gets longer. */
  readonly now: () => number;
  /** Default: the timers of the machine. */
  readonly schedule?: SetTimer;
  /** Adds a known cause to the error that has ended a node. */
  readonly explain?: (error: string, code: string | null) => string;
  /** Called after the node's state has changed. */
  readonly onEvent: (node: number, event: LifecycleEvent) => void;
}

interface SupervisedNode<Process> {
  state: NodeState;
  sinceMs: number;
  /** Number of starts after the first one, both automatic and manual. */
  restarts: number;
  lastError: string | null;
  lastErrorCode?: string | null;
  hasCrashed?: boolean;
  process: Process | null;
  /** Set while `fail` ends the process. It takes the place of the process's own exit. */
  imposedExit?: NodeExit | null;
  cancelRestart: (() => void) | null;
  readonly history: RestartHistory;
}

export class Supervisor<Process extends SupervisedProcess> {
  readonly #options: SupervisorOptions<Process>;
  readonly #nodes = new Map<number, SupervisedNode<Process>>();
  #isStopping = false;

  constructor(options: SupervisorOptions<Process>) {
    this.#options = options;
  }

  get nodes(): readonly number[] {
    return [...this.#nodes.keys()];
  }

  describe(node: number): Supervised {
    const { state, sinceMs, restarts, lastError, lastErrorCode, hasCrashed } = this.#record(node);
    return {
      state,
      sinceMs,
      restarts,
      lastError,
      ...(lastErrorCode == null ? {} : { lastErrorCode }),
      ...(hasCrashed === true && { hasCrashed }),
    };
  }

  /** Returns the process of a node that is starting, up or paused, otherwise null. */
  process(node: number): Process | null {
    return this.#nodes.get(node)?.process ?? null;
  }

  /** Returns the process of a node that is up. @throws ControlError `node-down` */
  running(node: number): Process {
    const record = this.#record(node);
    if (record.process === null || record.state !== 'up') throw notRunning(node, record);
    return record.process;
  }

  /**
   * Starts a new member, which may replace a removed or faulty one. Resolves when the node is ready to serve.
   * @throws the error of the node, without a retry
   */
  async start(node: number): Promise<void> {
    if (this.#nodes.has(node) && !['removed', 'faulty'].includes(this.#record(node).state)) {
      throw new ControlError('node-up', `node ${node} exists already`);
    }
    await this.#launch(node, this.#enter(node, 'down'), false);
  }

  /** Registers a node that was removed before this start of the cluster. The node is known but does not start. */
  enterRemoved(node: number): void {
    this.#enter(node, 'removed');
  }

  async kill(node: number): Promise<void> {
    const record = this.#record(node);
    if (record.cancelRestart !== null) {
      this.#cancelRestart(record);
      this.#change(node, record, 'down', { kind: 'killed' });
      return;
    }
    if (record.process === null) throw notRunning(node, record);
    await record.process.kill();
  }

  /** Ends a node as if it had crashed with this error. Does nothing if the node does not run. */
  async fail(node: number, message: string, errorCode: string | null): Promise<void> {
    const record = this.#nodes.get(node);
    if (record?.process == null) return;
    record.imposedExit = { reason: 'crashed', exitCode: 1, error: new Error(message), errorCode };
    await record.process.kill();
  }

  /** Restarts a dead node from its disk. Resolves when the node is ready to serve. */
  async revive(node: number): Promise<void> {
    const record = this.#record(node);
    if (record.state === 'removed') throw notRunning(node, record);
    if (record.process !== null) {
      const hint = record.state === 'paused' ? ' (paused: resume it)' : '';
      throw new ControlError('node-up', `node ${node} is ${record.state}${hint}`);
    }
    this.#cancelRestart(record);
    record.history.forgive();
    record.restarts++;
    await this.#launch(node, record, false);
  }

  async pause(node: number): Promise<void> {
    const record = this.#record(node);
    if (record.state === 'paused') throw new ControlError('refused', `node ${node} is paused already`);
    const process = this.running(node);
    await process.pause();
    if (record.process !== process || record.state !== 'up') return;
    this.#change(node, record, 'paused', { kind: 'paused' });
  }

  async resume(node: number): Promise<void> {
    const record = this.#record(node);
    if (record.state !== 'paused') {
      throw new ControlError('refused', `node ${node} is not paused: it is ${record.state}`);
    }
    record.process?.resume();
    this.#change(node, record, 'up', { kind: 'resumed' });
  }

  /** Stops a node permanently. */
  async remove(node: number): Promise<void> {
    const record = this.#record(node);
    this.#cancelRestart(record);
    await record.process?.stop();
    this.#change(node, record, 'removed', { kind: 'removed' });
  }

  /** Stops every node and prevents restarts. */
  async stopAll(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(
      [...this.#nodes.values()].map(async record => {
        this.#cancelRestart(record);
        await record.process?.stop();
      }),
    );
  }

  #enter(node: number, state: NodeState): SupervisedNode<Process> {
    const record: SupervisedNode<Process> = {
      state,
      sinceMs: this.#options.now(),
      restarts: 0,
      lastError: null,
      process: null,
      cancelRestart: null,
      history: new RestartHistory(this.#options.policy),
    };
    this.#nodes.set(node, record);
    return record;
  }

  async #launch(node: number, record: SupervisedNode<Process>, isRestart: boolean): Promise<void> {
    if (this.#isStopping) throw new ControlError('refused', 'the cluster is stopping');
    const process = this.#createProcess(node, record, isRestart);
    record.process = process;
    record.state = 'starting';
    record.sinceMs = this.#options.now();
    let isServing = false;
    const ended = process.ended.then(exit =>
      this.#onEnd(node, record, record.imposedExit ?? exit, isServing || isRestart),
    );
    try {
      await process.ready;
    } catch (error) {
      await ended;
      throw error;
    }
    isServing = true;
    if (record.process === process && record.state === 'starting') {
      this.#change(node, record, 'up', { kind: 'up' });
    }
  }

  /**
   * Starts the process of a node. The system may be unable to create a thread. During a restart, this counts as another
   * failed restart, and the restart policy decides what happens next.
   */
  #createProcess(node: number, record: SupervisedNode<Process>, isRestart: boolean): Process {
    try {
      return this.#options.launch(node);
    } catch (thrown) {
      noteBug(thrown);
      const error = thrown instanceof Error ? thrown : new Error(String(thrown));
      const exit = { reason: 'crashed', exitCode: 1, error, errorCode: 'not-launched' } as const;
      if (isRestart) this.#onEnd(node, record, exit, true);
      throw error;
    }
  }

  #onEnd(node: number, record: SupervisedNode<Process>, exit: NodeExit, mayRestart: boolean): void {
    record.process = null;
    record.imposedExit = null;
    if (exit.reason !== 'crashed') {
      this.#change(node, record, 'down', { kind: exit.reason });
      return;
    }
    const message = exit.error?.message ?? `thread ended with exit code ${exit.exitCode}`;
    const code = exit.errorCode;
    const error = this.#options.explain?.(message, code) ?? message;
    record.lastError = error;
    record.lastErrorCode = code;
    const decision = record.history.decide(this.#options.now(), code);
    if (decision === 'give-up') {
      this.#change(node, record, 'faulty', { kind: 'faulty', error, code });
      return;
    }
    this.#change(node, record, 'down', { kind: 'crashed', error, code });
    if (decision === 'restart' && mayRestart && !this.#isStopping) this.#restartLater(node, record);
  }

  #restartLater(node: number, record: SupervisedNode<Process>): void {
    const { schedule = MACHINE_TIME.later } = this.#options;
    record.cancelRestart = schedule(() => {
      record.cancelRestart = null;
      record.restarts++;
      // If the start fails, #onEnd is called and decides what happens next.
      this.#launch(node, record, true).catch(() => {});
    }, this.#options.policy.delayMs);
  }

  #cancelRestart(record: SupervisedNode<Process>): void {
    record.cancelRestart?.();
    record.cancelRestart = null;
  }

  #change(node: number, record: SupervisedNode<Process>, state: NodeState, event: LifecycleEvent): void {
    record.state = state;
    record.hasCrashed = 'error' in event;
    record.sinceMs = this.#options.now();
    this.#options.onEvent(node, event);
  }

  #record(node: number): SupervisedNode<Process> {
    const record = this.#nodes.get(node);
    if (record === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
    return record;
  }
}

function notRunning(node: number, record: SupervisedNode<unknown>): ControlError {
  const reason = record.lastError === null ? '' : ` (${record.lastError})`;
  return new ControlError('node-down', `node ${node} is ${record.state}${reason}`);
}
