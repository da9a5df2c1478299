/**
 * Executes commands exactly once, even if leaders are lost meanwhile. Each command has a number in a session of the replicated store
 * (`kv/sessions.ts`). It is sent again with the same number until its reply is known.
 *
 * @module
 */

import { commandNamed } from '../../kv/commands/all-commands.js';
import { OPCODE_HOLD } from '../../kv/commands/log-commands.js';
import { type Command, keysOf } from '../../kv/execution/command.js';
import { levelOfOpcode } from '../../kv/level.js';
import { error, isErrorReply, type Reply, replySize } from '../../kv/replies/reply.js';
import { MAX_RESULTS_PER_SESSION } from '../../kv/sessions.js';
import { shrinkable } from '../../thresholds.js';
import { ENDED, ENDED_EXPOSED, retryDelayMs } from './blocked-request.js';
import type { SubmitResult, WaitingStore } from './waiting-store.js';

/** Maximum number of commands in flight. It is below the number of results that a session keeps, so that the reply to a retry still exists. */
const MAX_UNDER_WAY = MAX_RESULTS_PER_SESSION / 2;
/** Size of the results that this node has seen, from which it releases them. */
let RELEASE_BYTES = 256 * 1024;

shrinkable(size => {
  RELEASE_BYTES = size(RELEASE_BYTES, 64);
});

const OUTCOME_UNKNOWN = error('TIMEOUT outcome unknown: the session was forgotten while it was retried');
const WITHDRAWN = error('CLUSTERDOWN the command was withdrawn before it was executed');

/** `until-rejected`: a lasting refusal ends a call that no log holds. `until-executed`: the call carries an element, so nothing ends it. */
type Retries = 'until-rejected' | 'until-executed';

interface PendingCall {
  readonly retries: Retries;
  readonly command: Command;
  readonly args: readonly string[];
  readonly done: (reply: Reply) => void;
  /** Session and sequence number of the last attempt. */
  session: number | null;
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
  /** Calls in flight, oldest first. Some may belong to a lost session, whose sequence numbers the next session uses again. */
  readonly #underWay = new Set<PendingCall>();
  /** Calls that may have taken an element or that carry one, and that the end of the node has left without an outcome. */
  readonly #abandoned: PendingCall[] = [];

  constructor(store: WaitingStore) {
    this.#store = store;
  }

  /** Whether the cluster's level has sessions that hold their results. */
  get canHold(): boolean {
    return this.#store.level() >= levelOfOpcode(OPCODE_HOLD);
  }

  /** Names and keys of the calls without a known reply. */
  get pending(): readonly string[] {
    const calls = [...this.#underWay, ...this.#queued, ...this.#abandoned];
    return calls.map(({ command, args }) => [command.name.toUpperCase(), ...keysOf(command, args)].join(' '));
  }

  /**
   * Queues a command. `done` is called once, later, with the reply of the single execution. If the node stops before that, it gets an error.
   * @returns a function that withdraws the command if no log can hold it. It returns whether it did; `done` then gets an error later.
   */
  call(
    command: Command,
    args: readonly string[],
    done: (reply: Reply) => void,
    retries: Retries = 'until-rejected',
  ): () => boolean {
    const call: PendingCall = {
      retries,
      command,
      args,
      done,
      session: null,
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
    if (this.#session === null && !this.#isOpening) this.#open(0);
  }

  #withdraw(call: PendingCall): boolean {
    const position = this.#queued.indexOf(call);
    if (call.isExposed || (position < 0 && call.cancelRetry === null)) return false;
    if (position < 0) this.#underWay.delete(call);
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
    const last = this.#oldestSequence() + MAX_UNDER_WAY;
    while (this.#sequence + 1 < last) {
      const call = this.#queued.shift();
      if (call === undefined) return;
      this.#sequence += 1;
      call.session = this.#session;
      call.sequence = this.#sequence;
      this.#underWay.add(call);
      this.#submit(call, this.#session);
    }
  }

  /** Returns the lowest sequence number of the present session whose reply is not known. */
  #oldestSequence(): number {
    for (const call of this.#underWay) if (call.session === this.#session) return call.sequence;
    return this.#sequence + 1;
  }

  #open(failures: number): void {
    this.#isOpening = true;
    const command = commandNamed('raft.session');
    if (command === undefined) throw new TypeError('there are no sessions');
    const { canHold } = this;
    this.#store.submit(
      builder => builder.append(canHold ? OPCODE_HOLD : command.opcode, []),
      [command.name],
      result => {
        if (result.kind === 'ended') {
          for (const call of this.#queued.splice(0)) this.#abandon(call);
        } else if (result.kind === 'reply' && typeof result.reply === 'number') {
          this.#isOpening = false;
          this.#session = result.reply;
          this.#isHeld = canHold;
          this.#sequence = 0;
          this.#advance();
        } else {
          if (result.kind === 'rejected') this.#rejectQueued(result.reply);
          this.#store.later(retryDelayMs(failures + 1), () => this.#open(failures + 1));
        }
      },
    );
  }

  #rejectQueued(reply: Reply): void {
    for (const call of this.#queued.splice(0)) {
      if (call.retries === 'until-rejected') call.done(reply);
      else this.#queued.push(call);
    }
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
      this.#abandon(call);
    } else if (result.kind === 'rejected' && call.retries === 'until-rejected' && !call.isExposed) {
      this.#finish(call, result.reply);
    } else if (result.kind !== 'reply') {
      if (result.kind === 'unknown') call.isExposed = true;
      call.cancelRetry = this.#store.later(retryDelayMs(call.attempts), () => this.#submit(call, session));
    } else if (isErrorReply(result.reply) && result.reply.text.startsWith('NOSESSION')) {
      this.#sessionLost(call, session);
    } else {
      this.#finish(call, result.reply);
    }
  }

  #abandon(call: PendingCall): void {
    if (call.isExposed || call.retries === 'until-executed') this.#abandoned.push(call);
    this.#finish(call, call.isExposed ? ENDED_EXPOSED : ENDED);
  }

  /** Handles a lost session. This attempt was not executed, but it is no longer possible to find out whether an earlier one was. */
  #sessionLost(call: PendingCall, session: number): void {
    this.#underWay.delete(call);
    if (this.#session === session) this.#session = null;
    if (call.isExposed) {
      this.#finish(call, OUTCOME_UNKNOWN);
      return;
    }
    this.#queued.unshift(call);
    this.#advance();
  }

  #finish(call: PendingCall, reply: Reply): void {
    this.#underWay.delete(call);
    this.#seenBytes += replySize(reply);
    if (this.#seenBytes >= RELEASE_BYTES) this.#release(call.sequence);
    call.done(reply);
    this.#advance();
  }

  /** Releases the results that this node has seen, unless an earlier call is in flight. If this fails, the next release covers them. */
  #release(seen: number): void {
    const oldest = this.#oldestSequence();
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
