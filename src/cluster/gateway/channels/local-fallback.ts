/**
 * Delivers a message that the log has certainly refused to the subscribers of this node alone, as a Redis replica does.
 *
 * @module
 */
import type { CommandArguments, Engine } from '../../../store/engine/engine.js';
import { type Failure, failureReply } from '../../../store/engine/outcome-replies.js';
import type { Reply } from '../../../store/kv/replies/reply.js';
import { type Message, messageOf } from '../message.js';
import type { Subscriptions } from './subscriptions.js';

export class LocalFallback {
  readonly #subscriptions: Subscriptions;
  readonly #engine: Pick<Engine, 'leader' | 'progress'>;
  /** The commands of each transaction that only publishes, by the arguments of its EXEC. */
  readonly #transactions = new WeakMap<CommandArguments, readonly CommandArguments[]>();
  /** Applied index at the last refusal. */
  #refusedAtIndex: number | null = null;

  constructor(subscriptions: Subscriptions, engine: Pick<Engine, 'leader' | 'progress'>) {
    this.#subscriptions = subscriptions;
    this.#engine = engine;
  }

  /** Whether the node has had no leader since the log refused a message. Further messages then do not wait for their own refusal. */
  get isActive(): boolean {
    if (this.#refusedAtIndex === null) return false;
    return this.#refusedAtIndex === this.#engine.progress?.().appliedIndex && this.#engine.leader() === null;
  }

  /** Registers a transaction that watches no key and only publishes. */
  addTransaction(exec: CommandArguments, commands: readonly CommandArguments[]): void {
    this.#transactions.set(exec, commands);
  }

  /** Returns the reply of a command that has failed in the log. If the command publishes, this call may deliver its messages. */
  replyAfter(failure: Failure, args: CommandArguments): Reply {
    if (!this.#isLogUnavailable(failure)) return failureReply(failure);
    const message = messageOf(args);
    if (message !== null) return this.publish(message);
    return this.#transactions.get(args)?.map(each => this.replyAfter(failure, each)) ?? failureReply(failure);
  }

  publish(message: Message): number {
    this.#refusedAtIndex = this.#engine.progress?.().appliedIndex ?? null;
    return this.#subscriptions.publish(message);
  }

  /** After any other refusal, such as that of an overloaded node, the client gets the error and can publish again. */
  #isLogUnavailable(failure: Failure): boolean {
    if (failure.kind !== 'refused') return false;
    const { code } = failure;
    return (
      code === 'read-only' ||
      ((code === 'no-leader' || code === 'no-quorum') && this.#engine.leader() === null)
    );
  }
}
