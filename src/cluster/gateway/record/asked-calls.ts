/**
 * The recorded calls of one connection that have no reply yet, in the order in which they were sent and will be answered.
 *
 * @module
 */

import { hasSecretArguments, sendsPassword } from '../../../base/text/secret-commands.ts';
import type { CallHold, CallOutcome, RecordedCall } from '../../../contract/calls/recorded-call.ts';
import { type RecordedReply, recordedReply } from '../../../contract/calls/recorded-reply.ts';
import { recordedReplyText } from '../../../contract/calls/reply-text.ts';
import type { Outcome } from '../../../store/engine/engine.ts';
import { isErrorReply, QUEUED, type Reply } from '../../../store/kv/replies/reply.ts';
import type { Asker, CallJournal } from './call-journal.ts';
import { replyWithoutSecrets, type Secrecy } from './secret-replies.ts';

/** Describes what the client receives of a reply. */
export interface ReplyState {
  /** False if the client receives nothing or only a part of the reply. */
  readonly isDelivered: boolean;
  /** Reply that the client receives in place of the real one; null if it receives the real reply. */
  readonly instead: Reply;
  readonly fault: number | null;
  /** Changes the reply as a fault does. If that gives another error, the command counts as refused. */
  readonly revise?: (reply: Reply) => Reply;
  /** Protocol in which another server has replied. Absent if the reply comes from this store. */
  readonly protocol?: 2 | 3;
}

const NOT_RECEIVED = { reply: null, told: null, toldAtMs: null } as const;

const received = (reply: RecordedReply) => ({ reply, told: recordedReplyText(reply), toldAtMs: Date.now() });

export class AskedCalls {
  readonly #journal: CallJournal;
  readonly #asker: Asker;
  readonly #calls: number[] = [];
  /** The calls of EXEC among them. */
  readonly #transactions = new Set<number>();
  /** The calls among them that have secret arguments. */
  readonly #secrets = new Map<number, Secrecy>();
  /** The strictest secrecy of the commands since the last EXEC that were queued. The reply of EXEC contains their replies. */
  #queuedSecrecy: Secrecy | undefined;

  constructor(journal: CallJournal, asker: Asker) {
    this.#journal = journal;
    this.#asker = asker;
  }

  get isEmpty(): boolean {
    return this.#calls.length === 0;
  }

  ask(args: readonly string[], held?: CallHold): void {
    const call = this.#journal.ask(this.#asker, args, held);
    this.#calls.push(call);
    if (hasSecretArguments(args)) this.#secrets.set(call, sendsPassword(args) ? 'quotations' : 'settings');
    if (args[0]?.toLowerCase() === 'exec') this.#transactions.add(call);
  }

  /** Called when the outcome of a store command is known. */
  settle(outcome: Outcome, reply: Reply, replyState: ReplyState, isInLog: boolean): void {
    const place =
      outcome.kind === 'done' ? { index: outcome.index, ...(isInLog && { term: outcome.term }) } : {};
    this.end(outcome.kind, reply, replyState, place);
  }

  /** Called when the gateway has answered a command itself. */
  answer(reply: Reply, replyState: ReplyState): void {
    this.end(outcomeOf(reply), reply, replyState);
  }

  /** Called when the last recorded command has no reply at all. */
  skipLast(): void {
    const call = this.#calls.pop();
    if (call !== undefined) {
      this.#secrets.delete(call);
      this.#journal.end(call, { outcome: 'done', ...NOT_RECEIVED, fault: null });
    }
  }

  /** Ends all remaining calls. */
  drop(fault: number | null, outcome: CallOutcome): void {
    if (this.isEmpty) return;
    this.#transactions.clear();
    this.#secrets.clear();
    for (const call of this.#calls.splice(0)) {
      this.#journal.end(call, { outcome, ...NOT_RECEIVED, fault });
    }
    this.#journal.flush();
  }

  /** Ends the oldest call. */
  end(
    outcome: CallOutcome,
    reply: Reply,
    replyState: ReplyState,
    place: Pick<RecordedCall, 'index' | 'term'> = {},
  ): void {
    const { isDelivered, instead, fault, protocol } = replyState;
    const call = this.#calls.shift();
    // The client sent this command before the recording started.
    if (call === undefined) return;
    // A transaction without a result was not executed, because a watched key had changed.
    const isExec = this.#transactions.delete(call);
    const isAborted = isExec && isNil(reply);
    const revised = replyState.revise?.(reply) ?? reply;
    const isRefused = isAborted || (revised !== reply && isErrorReply(revised));
    const secrecy = this.#takeSecrecy(call, outcome, isExec);
    const reported = isDelivered
      ? received(replyWithoutSecrets(recordedReply(instead ?? revised), secrecy))
      : NOT_RECEIVED;
    this.#journal.end(call, {
      outcome: isRefused ? 'refused' : outcome,
      ...reported,
      fault,
      ...place,
      ...(protocol === undefined ? {} : { protocol }),
    });
  }

  #takeSecrecy(call: number, outcome: CallOutcome, isExec: boolean): Secrecy | undefined {
    const secrecy = isExec ? this.#queuedSecrecy : this.#secrets.get(call);
    this.#secrets.delete(call);
    if (isExec) this.#queuedSecrecy = undefined;
    else if (outcome === 'queued' && this.#queuedSecrecy !== 'quotations')
      this.#queuedSecrecy = secrecy ?? this.#queuedSecrecy;
    return secrecy;
  }
}

/** Derives the outcome of a command from its reply. Of all errors, only TIMEOUT leaves open whether the command was executed. */
export function outcomeOf(reply: Reply): CallOutcome {
  if (reply === QUEUED) return 'queued';
  if (!isErrorReply(reply)) return 'done';
  return reply.text.startsWith('TIMEOUT') ? 'unknown' : 'refused';
}

/** Returns whether the reply contains nothing: a missing value, or the missing list of an aborted transaction. */
export const isNil = (reply: Reply): boolean =>
  reply === null || (typeof reply === 'object' && 'kind' in reply && reply.kind === 'null-array');
