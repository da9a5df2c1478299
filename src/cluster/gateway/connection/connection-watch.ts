/**
 * Passes the replies of one connection to its faults and to its record. The gateway skips both while there are no faults and no recording.
 *
 * @module
 */
import type { Outcome } from '../../../store/engine/engine.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import { isNil, outcomeOf } from '../record/asked-calls.ts';
import { ConnectionFaults, type WatchedParts } from './connection-faults.ts';
import { ConnectionRecord, type ProxiedAnswer } from './connection-record.ts';

export class ConnectionWatch {
  readonly faults: ConnectionFaults;
  readonly record: ConnectionRecord;
  readonly #parts: WatchedParts;

  constructor(parts: WatchedParts) {
    this.#parts = parts;
    this.record = new ConnectionRecord(parts.services.calls, parts.state);
    this.faults = new ConnectionFaults(parts, this.record);
  }

  /** Called when the replies of the segment are known. `outcome` is null if the segment contains no store commands. */
  settled(outcome: Outcome | null, first: number, isAnswered: boolean): void {
    const { faults, record } = this;
    if (faults.isInjecting()) faults.noteEffect(this.#hasEffect(outcome, first));
    if (!record.isEmpty) record.settled(this.#parts.segment, outcome, first, faults.replyState(isAnswered));
  }

  /** Called when the reply of an exclusive command is known. A blocking command that timed out has had no effect. */
  answered(reply: Reply, isAnswered: boolean): void {
    const { faults, record } = this;
    faults.noteEffect(outcomeOf(reply) === 'done' && !isNil(reply));
    if (!record.isEmpty) record.answered(reply, faults.replyState(isAnswered));
  }

  /** Called when another server has answered the oldest command. */
  proxied(answer: ProxiedAnswer, isAnswered: boolean): void {
    const { faults, record } = this;
    faults.noteEffect(answer.outcome === 'done' && answer.hasEffect);
    if (!record.isEmpty) record.proxied(answer, faults.replyState(isAnswered));
  }

  /** A command that a fault affects is alone in its segment. */
  #hasEffect(outcome: Outcome | null, first: number): boolean {
    const { commands, locals } = this.#parts.segment;
    if (outcome === null) return outcomeOf(locals[0]?.reply ?? null) === 'done';
    const isGroup = commands[0] === null;
    return outcome.kind === 'done' && !(isGroup && isNil(outcome.replies[first] ?? null));
  }
}
