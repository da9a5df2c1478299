/**
 * Carries the messages of PUBLISH between all gateways of a prefix. A message that another gateway wants (`presence.ts`) is a revision of one
 * reserved key, which every gateway watches. So all subscribers see one order. Any other message stays in its gateway, because etcd keeps
 * each revision until an operator compacts it.
 *
 * The key is not deleted while a gateway has subscribers. So its revision tells a gateway whether it has missed a message.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { IRangeRequest, IWatchResponse } from 'etcd3';
import type { Reply } from '../../kv/replies/reply.ts';
import type { ChannelMessage, MessageBus, MessageListener, Topic } from '../engine.ts';
import { failureReply } from '../outcome-replies.ts';
import type { EtcdClient } from './etcd-client.ts';
import { failureOf, outcomeOf } from './etcd-failure.ts';
import { interestIn, wantsChannel } from './interest.ts';
import type { KeyRange } from './key-range.ts';
import type { MemberWatch } from './member-watch.ts';
import { Presence } from './presence.ts';

const RETRY_MS = 200;
const LAG_LIMIT_MS = 1_000;
const RENEW_MS = 5_000;
/** Subscriptions that end within this time share a write. */
const LEAVE_MS = 100;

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
  readonly #range: KeyRange;
  readonly #key: Buffer;
  readonly #timeoutMs: number;
  readonly #members: MemberWatch;
  readonly #presence: Presence;
  #listener: MessageListener | null = null;
  /** Every message up to this revision was delivered, or came before the watch. Null while the watch has no place to begin. */
  #revision: number | null = null;
  readonly #waiting = new Set<() => void>();
  #cancel = (): void => {};
  #leaving: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(client: EtcdClient, members: MemberWatch, range: KeyRange, timeoutMs: number) {
    this.#client = client;
    this.#members = members;
    this.#range = range;
    this.#key = range.messageKey;
    this.#timeoutMs = timeoutMs;
    this.#presence = new Presence(client, range, timeoutMs, () => this.#listener?.missed());
  }

  obstacleTo(topics: readonly Topic[]): string | null {
    if (this.#revision !== null && this.#presence.has(interestIn(topics))) return null;
    return `etcd has not taken the subscription: ${this.#presence.problem}`;
  }

  async listen(listener: MessageListener): Promise<void> {
    this.#listener = listener;
    const renewal = setInterval(() => void this.#renew(), RENEW_MS).unref();
    while (!this.#isClosed) {
      const before = this.#revision ?? 0;
      await this.#presence.renew();
      // This read also selects a member that has a majority, and renews the token.
      const now = await this.#read().catch(() => null);
      // An etcd that was restored from a backup repeats its revisions.
      if (now !== null && now.revision < before) this.#lose(listener);
      else if (now !== null) await this.#watch(listener);
      await sleep(RETRY_MS, undefined, { ref: false });
    }
    clearInterval(renewal);
  }

  async publish(message: ChannelMessage): Promise<Reply> {
    let isSent = false;
    try {
      const { newest, interests } = await this.#read();
      if (!interests.some(interest => wantsChannel(interest, message.channel))) {
        await this.#reach(newest);
        this.#listener?.published(message);
        return null;
      }
      const request = { key: this.#key, value: encode(message) };
      isSent = true;
      const { header } = await this.#client.once(this.#untilMs, (etcd, limit) => etcd.kv.put(request, limit));
      await this.#reach(Number(header.revision));
      return null;
    } catch (error) {
      const failure = failureOf(error);
      return failureReply(
        isSent ? outcomeOf(failure) : { kind: 'refused', code: failure.refusal, message: failure.message },
      );
    }
  }

  async catchUp(joined: readonly Topic[]): Promise<void> {
    await this.#presence.add(interestIn(joined));
    await this.#reach((await this.#read().catch(() => null))?.newest ?? 0);
  }

  left(): void {
    this.#leaving ??= setTimeout(() => {
      this.#leaving = undefined;
      void this.#announce();
    }, LEAVE_MS).unref();
  }

  /** Tells the other gateways that this one needs no more messages. Gives up soon, because the lease does the same later. */
  async withdraw(): Promise<void> {
    await Promise.race([this.#presence.set(new Set()), sleep(LAG_LIMIT_MS, undefined, { ref: false })]);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#leaving);
    this.#cancel();
  }

  get #untilMs(): number {
    return performance.now() + this.#timeoutMs;
  }

  #announce(): Promise<void> {
    return this.#presence.set(interestIn(this.#listener?.topics() ?? []));
  }

  async #renew(): Promise<void> {
    if (this.#isClosed || this.#listener?.topics().length === 0) return;
    await Promise.all([this.#presence.renew(), this.#announce(), this.#read().catch(() => null)]);
  }

  /** Returns the revisions of etcd and of the newest message, and the interests of the other gateways. @throws EtcdFailure */
  async #read(): Promise<{
    readonly revision: number;
    readonly newest: number;
    readonly interests: readonly Buffer[];
  }> {
    // A full etcd 3.4 refuses even a transaction that only reads.
    const range = (request: IRangeRequest) =>
      this.#client.read(this.#untilMs, (etcd, limit) => etcd.kv.range(request, limit));
    const [{ header, kvs: messages }, { kvs: presences }] = await Promise.all([
      range({ key: this.#key, keys_only: true }),
      range(this.#range.presenceKeys),
    ]);
    const revision = Number(header.revision);
    const newest = Number(messages[0]?.mod_revision ?? 0);
    // A watch that resumes here does not need the revisions that etcd may have compacted. The progress notifications of etcd would not do:
    // in etcd 3.4.23, a requested one can overtake events (etcd-io/etcd#15220).
    if (newest <= (this.#revision ?? newest)) this.#revision = Math.max(this.#revision ?? 0, revision);
    return {
      revision,
      newest,
      interests: presences.filter(({ key }) => !this.#presence.isOwn(key)).map(({ value }) => value),
    };
  }

  /** Resolves when the stream has ended. The next one goes on at the same revision. */
  async #watch(listener: MessageListener): Promise<void> {
    const opened = await this.#client.watch(this.#untilMs);
    if (opened === null) return;
    const { stream, member } = opened;
    this.#cancel = () => stream.cancel();
    // A member without a majority keeps a watch open, and sends nothing.
    const probe = setInterval(() => {
      if (this.#members.isLeftOut(member)) stream.cancel();
    }, LAG_LIMIT_MS).unref();
    stream.on('data', ({ canceled, events }: IWatchResponse) => {
      for (const { kv } of events) {
        this.#revision = Math.max(this.#revision ?? 0, Number(kv.mod_revision));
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
}
