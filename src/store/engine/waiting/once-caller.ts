/**
 * Executes commands exactly once, even if leaders are lost meanwhile. Each command has a number in a session of the replicated store
 * (`kv/sessions.ts`). It is sent again with the same number until its reply is known.
 *
 * @module
 */

import { commandNamed } from '../../kv/commands/all-commands.js';
import { OPCODE_HOLD } from '../../kv/commands/log-commands.js';
import type { Command } from '../../kv/execution/command.js';
import { levelOfOpcode } from '../../kv/level.js';
import { error, isErrorReply, type Reply, replySize } from '../../kv/replies/reply.js';
import { MAX_RESULTS_PER_SESSION } from '../../kv/sessions.js';
import type { SubmitResult, WaitingStore } from './waiting-store.js';

/** Maximum number of commands in flight. It is below the number of results that a session keeps, so that the reply to a retry still exists. */
const MAX_UNDER_WAY = MAX_RESULTS_PER_SESSION / 2;
/** Size of the results that this node has seen, from which it releases them. */
const RELEASE_BYTES = 256 * 1024;
const RETRY_MS = 100;
const LONGEST_RETRY_MS = 2000;

const OUTCOME_UNKNOWN = error('TIMEOUT outcome unknown: the session was forgotten while it was retried');
const ENDED = error('CLUSTERDOWN the node has stopped');
const WITHDRAWN = error('CLUSTERDOWN the command was withdrawn before it was executed');
const ENDED_EXPOSED = error('TIMEOUT outcome unknown: the node has stopped while it was retried');

interface PendingCall {
  readonly command: Command;
  readonly args: readonly string[];
  readonly done: (reply: Reply) => void;
  sequence: number;
  attempts: number;
  /** Whether an earlier attempt may have been executed. */
  isExposed: boolean;
  /** Cancels the next attempt. Null unless the call waits for a retry. */
  cancelRetry: (() => void) | null;
}

export class OnceCaller {
  readonly #store: WaitingStore;
  #session: number | null = null;
  #isOpening = false;
  /** Whether the session holds its results until this node releases them. */
  #isHeld = false;
  /** Size of the results since the last release. */
  #seenBytes = 0;
  #sequence = 0;
  readonly #queued: PendingCall[] = [];
  /** Sequence numbers in flight, in ascending order. */
  readonly #underWay = new Set<number>();

  constructor(store: WaitingStore) {
    this.#store = store;
  }

  /** Whether the cluster's level has sessions that hold their results. */
  get canHold(): boolean {
    return this.#store.level() >= levelOfOpcode(OPCODE_HOLD);
  }

  /** Number of calls without a known reply. */
  get pending(): number {
    return this.#queued.length + this.#underWay.size;
  }

  /**
   * Queues a command. `done` is called once, later, with the reply of the single execution. If the node stops before that, it gets an error.
   * @returns a function that withdraws the command if no log can hold it. It returns whether it did; `done` then gets an error later.
   */
  call(command: Command, args: readonly string[], done: (reply: Reply) => void): () => boolean {
    const call: PendingCall = {
      command,
      args,
      done,
      sequence: 0,
      attempts: 0,
      isExposed: false,
      cancelRetry: null,
    };
    this.#queued.push(call);
    this.#advance();
    return () => this.#withdraw(call);
  }

  /** Opens the session ahead of the first command, which can then go into the log without delay. */
  prepare(): void {
    if (!this.#isHeld && this.#underWay.size === 0 && this.canHold) this.#session = null;
    if (this.#session === null && !this.#isOpening) this.#open(RETRY_MS);
  }

  #withdraw(call: PendingCall): boolean {
    const position = this.#queued.indexOf(call);
    if (call.isExposed || (position < 0 && call.cancelRetry === null)) return false;
    if (position < 0) this.#underWay.delete(call.sequence);
    else this.#queued.splice(position, 1);
    call.cancelRetry?.();
    call.cancelRetry = null;
    this.#store.soon(() => {
      call.done(WITHDRAWN);
      this.#advance();
    });
    return true;
  }

  #advance(): void {
    if (this.#queued.length === 0) return;
    this.prepare();
    if (this.#session === null) return;
    const [oldest = this.#sequence + 1] = this.#underWay;
    const last = oldest + MAX_UNDER_WAY;
    while (this.#sequence + 1 < last) {
      const call = this.#queued.shift();
      if (call === undefined) return;
      this.#sequence += 1;
      call.sequence = this.#sequence;
      this.#underWay.add(call.sequence);
      this.#submit(call, this.#session);
    }
  }

  #open(retryMs: number): void {
    this.#isOpening = true;
    const command = commandNamed('raft.session');
    if (command === undefined) throw new TypeError('there are no sessions');
    const { canHold } = this;
    this.#store.submit(
      builder => builder.append(canHold ? OPCODE_HOLD : command.opcode, []),
      [command.name],
      result => {
        if (result.kind === 'ended') {
          for (const call of this.#queued.splice(0)) call.done(ENDED);
        } else if (result.kind === 'reply' && typeof result.reply === 'number') {
          this.#isOpening = false;
          this.#session = result.reply;
          this.#isHeld = canHold;
          this.#sequence = 0;
          this.#advance();
        } else {
          this.#store.later(retryMs, () => this.#open(Math.min(2 * retryMs, LONGEST_RETRY_MS)));
        }
      },
    );
  }

  #submit(call: PendingCall, session: number): void {
    const { command, args, sequence } = call;
    call.attempts += 1;
    call.cancelRetry = null;
    this.#store.submit(
      builder => {
        builder.once(session, sequence);
        builder.append(command.opcode, args);
      },
      [command.name, ...args],
      result => this.#settle(call, session, result),
    );
  }

  #settle(call: PendingCall, session: number, result: SubmitResult): void {
    if (result.kind === 'ended') {
      this.#finish(call, call.isExposed ? ENDED_EXPOSED : ENDED);
    } else if (result.kind !== 'reply') {
      if (result.kind === 'unknown') call.isExposed = true;
      const delayMs = Math.min(RETRY_MS * 2 ** Math.min(call.attempts - 1, 5), LONGEST_RETRY_MS);
      call.cancelRetry = this.#store.later(delayMs, () => this.#submit(call, session));
    } else if (isErrorReply(result.reply) && result.reply.text.startsWith('NOSESSION')) {
      this.#sessionLost(call, session);
    } else {
      this.#finish(call, result.reply);
    }
  }

  /** Handles a lost session. This attempt was not executed, but it is no longer possible to find out whether an earlier one was. */
  #sessionLost(call: PendingCall, session: number): void {
    this.#underWay.delete(call.sequence);
    if (this.#session === session) this.#session = null;
    if (call.isExposed) {
      this.#finish(call, OUTCOME_UNKNOWN);
      return;
    }
    this.#queued.unshift(call);
    this.#advance();
  }

  #finish(call: PendingCall, reply: Reply): void {
    this.#underWay.delete(call.sequence);
    this.#seenBytes += replySize(reply);
    if (this.#seenBytes >= RELEASE_BYTES) this.#release(call.sequence);
    call.done(reply);
    this.#advance();
  }

  /** Releases the results that this node has seen, unless an earlier call is in flight. If this fails, the next release covers them. */
  #release(seen: number): void {
    const [oldest = this.#sequence + 1] = this.#underWay;
    if (!this.#isHeld || this.#session === null || oldest < seen) return;
    this.#seenBytes = 0;
    const args = [String(this.#session), String(oldest - 1)];
    this.#store.submit(
      builder => builder.append(OPCODE_HOLD, args),
      ['raft.session'],
      () => {},
    );
  }
}
