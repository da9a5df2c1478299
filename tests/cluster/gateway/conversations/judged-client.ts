/**
 * What the judge knows about one client: its transaction, its cache, and what each store has sent it without a request.
 *
 * @module
 */
import type { DecodedReply } from '../../../../src/base/client/decode-reply.ts';
import { READ_COMMANDS } from '../../../../src/base/command-names.ts';
import type { Command } from '../../../../src/harness/conversations/turns.ts';
import { calledBy, isError } from './differences.ts';

/** Replies and messages that the judge has not compared yet. */
export interface Inbox {
  readonly wakes: DecodedReply[];
  readonly messages: DecodedReply[];
}

export type Store = 'redis' | 'here';

export class JudgedClient {
  readonly node: number;
  readonly redis: Inbox = { wakes: [], messages: [] };
  readonly here: Inbox = { wakes: [], messages: [] };
  /** Cached keys that Redis has invalidated, and this store has not. */
  readonly stale = new Set<string>();
  /** The commands of the open transaction; null outside one. */
  queued: Command[] | null = null;
  wait: Command = [];
  hasSubscribed = false;
  /** Words of the reads that the client may have cached. Further invalidations are harmless, and both stores send some. */
  readonly #cached = new Set<string>();
  #tracking: 'off' | 'on' | 'opt-in' | 'next' = 'off';

  constructor(node: number) {
    this.node = node;
  }

  receive(store: Store, kind: 'wake' | 'push', reply: DecodedReply): void {
    const [name, keys] = Array.isArray(reply) ? reply : [];
    if (kind === 'wake') this[store].wakes.push(reply);
    else if (name !== 'invalidate') this[store].messages.push(reply);
    else for (const key of Array.isArray(keys) ? keys : [...this.#cached]) this.#invalidate(store, key);
  }

  /** Notes a command that this store has executed. */
  executed(command: Command, reply: DecodedReply): void {
    const line = command.join(' ');
    const [name = '', ...args] = calledBy(command);
    const caches = this.#tracking === 'on' || this.#tracking === 'next';
    if (caches && READ_COMMANDS.includes(name.toLowerCase()) && !isError(reply))
      for (const word of args) this.#cached.add(word);
    if (this.#tracking === 'next') this.#tracking = 'opt-in';
    if (line === 'CLIENT CACHING YES') this.#tracking = 'next';
    else if (line.startsWith('CLIENT TRACKING ON')) this.#tracking = line.endsWith('OPTIN') ? 'opt-in' : 'on';
    else if (line === 'CLIENT TRACKING OFF' || line === 'RESET') {
      this.#tracking = 'off';
      this.#cached.clear();
      this.stale.clear();
    }
  }

  #invalidate(store: Store, key: string): void {
    if (store === 'here') {
      this.#cached.delete(key);
      this.stale.delete(key);
    } else if (this.#cached.has(key)) this.stale.add(key);
  }
}
