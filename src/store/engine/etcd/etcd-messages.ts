/**
 * Carries the messages of PUBLISH between all gateways of a prefix. Each message is a revision of one reserved key, which every gateway
 * watches. So all subscribers see one order, and a gateway knows when it has missed a message.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { IWatchResponse } from 'etcd3';
import type { Reply } from '../../kv/replies/reply.ts';
import type { ChannelMessage, MessageBus, MessageListener } from '../engine.ts';
import { failureReply } from '../outcome-replies.ts';
import type { EtcdClient } from './etcd-client.ts';
import { failureOf, outcomeOf } from './etcd-failure.ts';
import type { MemberWatch } from './member-watch.ts';

const RETRY_MS = 200;
const LAG_LIMIT_MS = 1_000;
/** The key is deleted after this time without a message, so that other programs rarely see it. */
const LINGER_MS = 5_000;

const encode = ({ channel, text, isShard }: ChannelMessage): Buffer =>
  Buffer.from(`${isShard ? 's' : 'p'}${channel.length}:${channel}${text}`, 'latin1');

/** Returns null for a deletion, or for the value of another program. */
function decode(value: Buffer): ChannelMessage | null {
  const [, kind, digits, rest] = /^([sp])(\d+):(.*)$/s.exec(value.toString('latin1')) ?? [];
  if (rest === undefined) return null;
  return { channel: rest.slice(0, Number(digits)), text: rest.slice(Number(digits)), isShard: kind === 's' };
}

export class EtcdMessages implements MessageBus {
  readonly #client: EtcdClient;
  readonly #key: Buffer;
  readonly #timeoutMs: number;
  readonly #members: MemberWatch;
  /** Every message up to this revision was delivered, or came before the watch. Null while the watch has no place to begin. */
  #revision: number | null = null;
  readonly #waiting = new Set<() => void>();
  #cancel = (): void => {};
  #removal: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(client: EtcdClient, members: MemberWatch, key: Buffer, timeoutMs: number) {
    this.#client = client;
    this.#members = members;
    this.#key = key;
    this.#timeoutMs = timeoutMs;
  }

  get isListening(): boolean {
    return this.#revision !== null;
  }

  async listen(listener: MessageListener): Promise<void> {
    while (!this.#isClosed) {
      // This read also selects a member that has a majority, and renews the token.
      const before = this.#revision ?? 0;
      const now = await this.#read();
      // An etcd that was restored from a backup repeats its revisions.
      if (now !== null && now.revision < before) this.#lose(listener);
      else if (now !== null) await this.#watch(listener);
      await sleep(RETRY_MS, undefined, { ref: false });
    }
  }

  async publish(message: ChannelMessage): Promise<Reply> {
    const request = { key: this.#key, value: encode(message) };
    try {
      const { header } = await this.#client.once(this.#untilMs, (etcd, limit) => etcd.kv.put(request, limit));
      clearTimeout(this.#removal);
      this.#removal = setTimeout(() => this.#remove(), LINGER_MS).unref();
      await this.#reach(Number(header.revision));
      return null;
    } catch (error) {
      return failureReply(outcomeOf(failureOf(error)));
    }
  }

  async catchUp(): Promise<void> {
    await this.#reach((await this.#read())?.newest ?? 0);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#removal);
    this.#cancel();
  }

  get #untilMs(): number {
    return performance.now() + this.#timeoutMs;
  }

  /** Returns the revisions of etcd and of the newest message, or null if etcd does not answer. */
  async #read(): Promise<{ readonly revision: number; readonly newest: number } | null> {
    const request = { key: this.#key, keys_only: true };
    const found = await this.#client
      .repeatably(this.#untilMs, (etcd, limit) => etcd.kv.range(request, limit))
      .catch(() => null);
    if (found === null) return null;
    const revision = Number(found.header.revision);
    this.#revision ??= revision;
    return { revision, newest: Number(found.kvs[0]?.mod_revision ?? 0) };
  }

  /** Resolves when the stream has ended. The next one goes on at the same revision. */
  async #watch(listener: MessageListener): Promise<void> {
    let member = 0;
    const stream = await this.#client
      .repeatably(this.#untilMs, etcd => {
        member = this.#client.members.indexOf(etcd);
        return etcd.watchClient.watch();
      })
      .catch(() => null);
    if (stream === null) return;
    this.#cancel = () => stream.cancel();
    // A member without a majority keeps a watch open, and sends nothing.
    const probe = setInterval(() => {
      if (this.#members.isLeftOut(member)) stream.cancel();
    }, LAG_LIMIT_MS).unref();
    stream.on('data', ({ canceled, events }: IWatchResponse) => {
      for (const { kv } of events) {
        this.#revision = Number(kv.mod_revision);
        const message = decode(kv.value);
        if (message !== null) listener.published(message);
      }
      for (const check of this.#waiting) check();
      if (!canceled) return;
      this.#lose(listener);
      stream.cancel();
    });
    stream.write({ create_request: { key: this.#key, start_revision: (this.#revision ?? 0) + 1 } });
    await new Promise<void>(resolve => stream.on('error', () => resolve()).on('end', resolve));
    clearInterval(probe);
  }

  #lose(listener: MessageListener): void {
    this.#revision = null;
    listener.missed();
  }

  /** Waits until the watch has passed the revision, but not for a member that lags. */
  #reach(revision: number): Promise<void> {
    return new Promise(resolve => {
      const end = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(check);
        resolve();
      };
      const check = (): void => {
        if ((this.#revision ?? revision) >= revision) end();
      };
      const timer = setTimeout(end, LAG_LIMIT_MS);
      this.#waiting.add(check);
      check();
    });
  }

  /** If this fails, the key stays until the next message. */
  #remove(): void {
    const request = { key: this.#key };
    void this.#client
      .once(this.#untilMs, (etcd, limit) => etcd.kv.deleteRange(request, limit))
      .catch(() => {});
  }
}
