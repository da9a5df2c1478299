/**
 * The changes of subscriptions that one connection has in flight. They take effect in their order, whatever the log does.
 *
 * @module
 */
import { type Topic, topicOf } from './announcement.js';
import type { Announcer, PendingChange } from './announcer.js';
import type { TopicChange } from './subscription-change.js';
import type { Subscriber } from './subscriptions.js';

export interface ChangingClient extends Subscriber {
  readonly state: Subscriber['state'] & { readonly database: number };
  readonly hasEnded: boolean;
}

export class ChangeQueue {
  readonly #client: ChangingClient;
  readonly #announcer: Announcer;
  readonly #pending = new Set<PendingChange>();
  /** Whether the client has each topic after the pending changes. */
  readonly #wanted = new Map<Topic, boolean>();

  constructor(client: ChangingClient, announcer: Announcer) {
    this.#client = client;
    this.#announcer = announcer;
  }

  /** Announces the changes, and resolves after the call of `execute`. */
  add(changes: readonly TopicChange[], execute: PendingChange['execute']): Promise<void> {
    return new Promise(resolve => {
      const change: PendingChange = {
        deltas: this.#deltasOf(changes),
        execute: () => {
          this.flush(change);
          this.#pending.delete(change);
          if (this.#pending.size === 0) this.#wanted.clear();
          resolve();
          return execute();
        },
      };
      this.#pending.add(change);
      this.#announcer.add(change, this.#client.state.database);
    });
  }

  /** Executes all pending changes now, or those before `end`. */
  flush(end?: PendingChange): void {
    for (const change of this.#pending) {
      if (change === end) return;
      this.#announcer.execute(change);
    }
  }

  #deltasOf(changes: readonly TopicChange[]): Map<Topic, number> {
    const deltas = new Map<Topic, number>();
    for (const { kind, isJoining, names } of changes) {
      for (const name of names) {
        const topic = topicOf(kind, name);
        const has = this.#wanted.get(topic) ?? this.#client.state.subscriptions[kind].has(name);
        deltas.set(topic, (deltas.get(topic) ?? 0) + Number(isJoining) - Number(has));
        this.#wanted.set(topic, isJoining);
      }
    }
    return deltas;
  }
}
