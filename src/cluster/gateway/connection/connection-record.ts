/**
 * Records the commands of one connection, their replies, and what a fault did to them.
 *
 * @module
 */
import type { CallHold, CallOutcome } from '../../../contract/calls/recorded-call.ts';
import type { Outcome } from '../../../store/engine/engine.ts';
import { failureReply } from '../../../store/engine/outcome-replies.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import type { Segment } from '../batching/segment.ts';
import type { GatewayServices } from '../gateway-command.ts';
import { AskedCalls, type ReplyState } from '../record/asked-calls.ts';
import type { Asker } from '../record/call-journal.ts';
import type { Protocol } from '../resp/writer.ts';

/** The answer of another server to a command. */
export interface ProxiedAnswer {
  readonly reply: Reply;
  readonly outcome: CallOutcome;
  /** False if the reply says that nothing happened, such as that of an aborted transaction. */
  readonly hasEffect: boolean;
  /** Place in the order in which the server has executed commands. */
  readonly index: number;
  readonly protocol: Protocol;
}

export class ConnectionRecord {
  readonly #journal: GatewayServices['calls'];
  readonly #asker: Asker;
  readonly #calls: AskedCalls;

  constructor(journal: GatewayServices['calls'], asker: Asker) {
    this.#journal = journal;
    this.#asker = asker;
    this.#calls = new AskedCalls(journal, asker);
  }

  /** Whether every recorded command has its reply. */
  get isEmpty(): boolean {
    return this.#calls.isEmpty;
  }

  ask(args: string[], hold?: CallHold): void {
    if (this.#journal.isOn) this.#calls.ask(args, hold);
  }

  /** Records the replies of a segment, in the order of its commands. `outcome` is null if the segment contains no store commands. */
  settled(
    { commands, locals, hasWrite }: Pick<Segment, 'commands' | 'locals' | 'hasWrite'>,
    outcome: Outcome | null,
    first: number,
    replyState: ReplyState,
  ): void {
    let local = 0;
    for (let at = 0; at <= commands.length; at++) {
      for (let next = locals[local]; next?.after === at; next = locals[++local]) {
        this.#calls.answer(next.reply, replyState);
      }
      if (at === commands.length || outcome === null) break;
      const reply = outcome.kind === 'done' ? (outcome.replies[first + at] ?? null) : failureReply(outcome);
      this.#calls.settle(outcome, reply, replyState, hasWrite);
    }
    this.#journal.flush();
  }

  answered(reply: Reply, replyState: ReplyState): void {
    this.#calls.answer(reply, replyState);
    this.#journal.flush();
  }

  /** Called if the last command gets no reply of its own. */
  unanswered(): void {
    this.#calls.skipLast();
  }

  proxied({ reply, outcome, index, protocol }: ProxiedAnswer, replyState: ReplyState): void {
    this.#calls.end(outcome, reply, { ...replyState, protocol }, { index });
  }

  /** Ends all outstanding commands. @param fault the id of the fault that has lost them */
  drop(fault: number | null, outcome: 'not-executed' | 'unknown'): void {
    this.#calls.drop(fault, outcome);
  }

  injected(text: string): void {
    this.#journal.injected(text);
  }

  closedByFault(): void {
    if (this.#journal.isOn) this.#journal.connection('closed', this.#asker, 'fault');
  }
}
