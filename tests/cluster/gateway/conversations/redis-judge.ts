/**
 * Judges a conversation by a real Redis, which plays each turn first.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import type { DecodedReply } from '../../../../src/base/client/decode-reply.ts';
import type { ConversationJudge } from '../../../../src/harness/conversations/converse.ts';
import { Player, type PlayerOptions } from '../../../../src/harness/conversations/player.ts';
import {
  type Command,
  isSubscription,
  type TalkEvent,
  type Turn,
} from '../../../../src/harness/conversations/turns.ts';
import {
  calledBy,
  compareReplies,
  endsAtStore,
  endsAtWake,
  hasCachedCount,
  isError,
  isQueued,
  isRejected,
  lineOf,
  needsCurrentNode,
  type Situation,
  WATCH_COMMANDS,
} from './differences.ts';
import { JudgedClient } from './judged-client.ts';
import type { RedisVersion } from './table-data.ts';

export interface JudgeOptions {
  readonly version: RedisVersion;
  readonly redis: Omit<PlayerOptions, 'report'>;
  /** Resolves when Redis has sent, and this process has read, everything that the earlier turns have caused. */
  readonly syncRedis: () => Promise<unknown>;
  /** Resolves when the node has applied all earlier writes, its own included. */
  readonly syncNode: (node: number) => Promise<unknown>;
}

const show = (value: unknown): string =>
  JSON.stringify(value, (_, each) => (typeof each === 'bigint' ? `${each}n` : each)).slice(0, 600);

const payloadOf = (message: DecodedReply | undefined): unknown =>
  Array.isArray(message) ? message.at(-1) : message;

export class RedisJudge implements ConversationJudge {
  /** The first difference that is not known to be harmless. */
  finding: string | null = null;
  /** Whether a harmless difference has left the two stores with different data. */
  hasDiverged = false;
  readonly transcript: string[] = [];
  /** The names of the commands whose replies were compared. */
  readonly compared = new Set<string>();
  readonly #options: JudgeOptions;
  readonly #redis: Player;
  readonly #clients = new Map<number, JudgedClient>();
  readonly #startMs = performance.now();
  #expected: readonly DecodedReply[] = [];
  #nodeWithLeaver: number | undefined;
  /** `owner` is set for a command that begins or ends the watches of a client. */
  readonly #lines: { readonly line: string; readonly owner: JudgedClient | undefined }[] = [];
  #hasSubscriberLeft = false;

  constructor(options: JudgeOptions) {
    this.#options = options;
    this.#redis = new Player({ ...options.redis, report: event => this.#takeOfRedis(event) });
  }

  get state(): 'open' | 'over' {
    return this.finding === null && !this.hasDiverged && this.#redis.isCertain ? 'open' : 'over';
  }

  async prepare(turn: Turn): Promise<void> {
    const node =
      'client' in turn && needsCurrentNode(turn) ? this.#clients.get(turn.client)?.node : undefined;
    for (const each of new Set([this.#nodeWithLeaver, node]))
      if (each !== undefined) await this.#options.syncNode(each);
    this.#nodeWithLeaver = turn.kind === 'leave' ? node : undefined;
    await this.#awaitRedis();
    if (this.state === 'over') return;
    this.transcript.push(show(turn));
    if (turn.kind === 'connect') this.#clients.set(turn.client, new JudgedClient(turn.node));
    await this.#redis.play(turn);
    await this.#options.syncRedis();
  }

  /** Compares what is left after the last turn. */
  async finish(): Promise<void> {
    await this.#awaitRedis();
    this.#redis.close();
  }

  take(event: TalkEvent): void {
    const client = this.#clients.get(event.client);
    if (client === undefined || this.state === 'over') return;
    if (event.kind === 'send') this.#compareTurn(client, event.commands, event.replies);
    else if (event.kind === 'wait') client.wait = event.command;
    else if (event.kind === 'wake' || event.kind === 'push') client.receive('here', event.kind, event.reply);
    else if (event.kind === 'caught-up')
      this.finding = `client ${event.client} lacks ${show({ ...client.redis, invalidations: [...client.stale] })}`;
    else if (event.kind === 'leave') {
      this.#hasSubscriberLeft ||= client.hasSubscribed;
      this.#clients.delete(event.client);
    }
    this.#comparePushes(client);
  }

  awaited(): readonly number[] {
    if (hasCachedCount(this.#situation())) for (const { stale } of this.#clients.values()) stale.clear();
    return this.#clientsThat(
      ({ redis, stale }, isFree) =>
        redis.wakes.length > 0 || (isFree && redis.messages.length + stale.size > 0),
    );
  }

  /** This store has sent something that Redis has not. Redis gets the time to send it too. */
  #awaitRedis(): Promise<void> {
    return this.#redis.settle(() =>
      this.#clientsThat(({ here }, isFree) => here.wakes.length > 0 || (isFree && here.messages.length > 0)),
    );
  }

  #clientsThat(fits: (client: JudgedClient, isFree: boolean) => boolean): readonly number[] {
    if (this.state === 'over') return [];
    return [...this.#clients]
      .filter(([number, client]) => fits(client, client.queued === null && !this.#redis.isBlocked(number)))
      .map(([number]) => number);
  }

  #takeOfRedis(event: TalkEvent): void {
    const client = this.#clients.get(event.client);
    if (client === undefined) return;
    if (event.kind === 'send') this.#expected = event.replies;
    else if (event.kind === 'wake' || event.kind === 'push') client.receive('redis', event.kind, event.reply);
    else if (event.kind === 'caught-up')
      this.finding ??= `only here, client ${event.client} got ${show(client.here)}`;
    if (event.kind === 'wake') this.hasDiverged ||= endsAtWake(client.wait, event.reply, this.#situation());
    this.#comparePushes(client);
  }

  #compareTurn(client: JudgedClient, commands: readonly Command[], replies: readonly DecodedReply[]): void {
    const [first = []] = commands;
    if (isSubscription(first)) {
      client.hasSubscribed = true;
      this.#compare(first, this.#expected, replies);
      return;
    }
    for (const [at, command] of commands.entries()) {
      const [redis = null, here = null] = [this.#expected[at], replies[at]];
      const [name] = command;
      const { queued } = client;
      if (name === 'EXEC' && Array.isArray(redis) && Array.isArray(here) && here.length === redis.length) {
        for (const [each, inner] of queued?.entries() ?? []) {
          this.#compare(inner, redis[each], here[each], client);
          client.executed(inner, here[each]);
        }
        this.#lines.push({ line: lineOf(command), owner: client });
      } else this.#compare(command, redis, here, client);
      if (queued === null) client.executed(command, here);
      if (name === 'MULTI') client.queued ??= [];
      else if (name === 'EXEC' || name === 'DISCARD') client.queued = null;
      else if (!isError(redis)) queued?.push(command);
    }
  }

  /** Redis delivers one publication to the patterns of a client in an arbitrary order. */
  #comparePushes({ redis, here, wait }: JudgedClient): void {
    while (redis.wakes.length > 0 && here.wakes.length > 0)
      this.#compare(wait, redis.wakes.shift() ?? null, here.wakes.shift() ?? null);
    while (redis.messages.length > 0 && here.messages.length > 0) {
      const message = here.messages.shift() ?? null;
      const sameAt = redis.messages.findIndex(each => isDeepStrictEqual(each, message));
      const at = sameAt > 0 && payloadOf(redis.messages[0]) === payloadOf(message) ? sameAt : 0;
      this.#compare(['message'], redis.messages.splice(at, 1)[0] ?? null, message);
    }
  }

  #compare(command: Command, redis: DecodedReply, here: DecodedReply, client?: JudgedClient): void {
    if (this.state === 'over') return;
    this.compared.add(command[0]?.toLowerCase() ?? '').add(calledBy(command)[0]?.toLowerCase() ?? '');
    const line = lineOf(calledBy(command));
    const isOfWatch = WATCH_COMMANDS.test(line);
    if (!isQueued(redis) && !(isOfWatch && isRejected(redis)))
      this.#lines.push({ line, owner: isOfWatch ? client : undefined });
    const result = compareReplies(command, redis, here, this.#situation(client));
    if (result === 'diverged') this.hasDiverged = true;
    else if (result === 'wrong')
      this.finding = `${show(command)}\n  redis: ${show(redis)}\n  here:  ${show(here)}`;
    for (const [number, { wait }] of this.#clients)
      this.hasDiverged ||= this.#redis.isBlocked(number) && endsAtStore(wait, command, redis);
  }

  #situation(client?: JudgedClient): Situation {
    return {
      version: this.#options.version,
      elapsedMs: performance.now() - this.#startMs,
      hasSubscriberLeft: this.#hasSubscriberLeft,
      earlier: this.#lines
        .filter(({ owner }) => owner === undefined || owner === client)
        .map(({ line }) => line),
    };
  }
}
