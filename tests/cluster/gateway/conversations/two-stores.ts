/**
 * Plays generated conversations at the gateways of three nodes and at a real Redis.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type ClientConnection, connect } from '../../../../src/base/client/connection.ts';
import { LoadRandom } from '../../../../src/base/load-random.ts';
import { Conversation, TOPICS } from '../../../../src/harness/conversations/conversation.ts';
import { converse } from '../../../../src/harness/conversations/converse.ts';
import type { PlayerOptions } from '../../../../src/harness/conversations/player.ts';
import type { Turn } from '../../../../src/harness/conversations/turns.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { waitFor } from './differences.ts';
import { RedisJudge } from './redis-judge.ts';
import { type RedisVersion, tableData } from './table-data.ts';

const AT_ONCE = 24;

/** A client waits without a timeout, which would end at a different turn in each store. */
class PatientConversation extends Conversation {
  version: RedisVersion = 8;

  override next(isBlocked: (client: number) => boolean): Turn | null {
    const turn = super.next(isBlocked);
    return turn?.kind === 'wait'
      ? { ...turn, command: waitFor(this.version, turn.command).with(-1, '0') }
      : turn;
  }
}

export interface Played {
  /** The first difference, with the turns before it. */
  readonly difference: string | null;
  /** False if an unknown outcome or a harmless difference has ended the conversation early. */
  readonly isComplete: boolean;
  readonly compared: ReadonlySet<string>;
}

const open = (port: number): Promise<ClientConnection> =>
  connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, encoding: 'latin1' });

const playerAt = (ports: readonly number[]): Omit<PlayerOptions, 'report' | 'scratchKey'> => ({
  nodes: ports.length,
  connect: node => open(ports[node] ?? 0),
  knowsNodes: true,
  inLine: 'listed',
  ttlSlackMs: 1,
  timeoutMs: HANG_MS,
  nowNs: () => 0,
});

export class TwoStores {
  readonly #version: RedisVersion;
  readonly #redisPort: number;
  readonly #ports: readonly number[];
  readonly #redis: ClientConnection;
  readonly #nodes: readonly ClientConnection[];

  private constructor(
    version: RedisVersion,
    redisPort: number,
    ports: readonly number[],
    redis: ClientConnection,
    nodes: readonly ClientConnection[],
  ) {
    this.#version = version;
    this.#redisPort = redisPort;
    this.#ports = ports;
    this.#redis = redis;
    this.#nodes = nodes;
  }

  static async open(version: RedisVersion, redisPort: number, ports: readonly number[]): Promise<TwoStores> {
    return new TwoStores(
      version,
      redisPort,
      ports,
      await open(redisPort),
      await Promise.all(ports.map(open)),
    );
  }

  /** Plays many conversations at once, so that they share batches. */
  async playTogether(seeds: readonly number[]): Promise<readonly Played[]> {
    const [left, played] = [[...seeds], [] as Played[]];
    await this.#clear();
    const playAll = async (): Promise<void> => {
      for (let seed = left.shift(); seed !== undefined; seed = left.shift())
        played.push(await this.#play(seed, false));
    };
    await Promise.all(Array.from({ length: AT_ONCE }, playAll));
    return played;
  }

  /** Plays one conversation after the other, with commands on the whole store. */
  async playAlone(seeds: readonly number[]): Promise<readonly Played[]> {
    const played: Played[] = [];
    for (const seed of seeds) {
      await this.#clear();
      played.push(await this.#play(seed, true));
    }
    return played;
  }

  /** Removes all keys, scripts and functions. */
  async #clear(): Promise<void> {
    for (const store of [this.#redis, ...this.#nodes.slice(0, 1)])
      await Promise.all(
        [['FLUSHALL'], ['SCRIPT', 'FLUSH'], ['FUNCTION', 'FLUSH']].map(words => store.command(words)),
      );
  }

  async #play(seed: number, isAlone: boolean): Promise<Played> {
    const prefix = `c${seed}:`;
    const scratchKey = `${prefix}scratch`;
    const conversation = new PatientConversation({
      random: new LoadRandom(seed),
      prefix,
      nodes: this.#ports.length,
      // A short TTL ends at a different turn in each store. The model of the harness judges those.
      topics: TOPICS.filter(topic => topic !== 'short-ttls'),
      protocols: [2, 3],
      data: tableData(this.#version, isAlone),
    });
    conversation.version = this.#version;
    const judge = new RedisJudge({
      version: this.#version,
      redis: { ...playerAt([this.#redisPort]), scratchKey },
      syncRedis: () => this.#syncRedis(),
      syncNode: async node => this.#nodes[node]?.command(['DEL', 'no key']),
    });
    const ending = await converse(conversation, judge, { ...playerAt(this.#ports), scratchKey });
    await judge.finish();
    const { finding, transcript, compared } = judge;
    const difference = finding === null ? null : `seed ${seed}: ${finding}\n    ${transcript.join('\n    ')}`;
    return { difference, isComplete: ending === null && !judge.hasDiverged, compared };
  }

  close(): void {
    for (const connection of [this.#redis, ...this.#nodes]) connection.close();
  }

  /** Redis writes all replies and pushes of one round of its loop before it reads the next command. */
  async #syncRedis(): Promise<void> {
    await this.#redis.command(['PING']);
    await nextTurn();
  }
}
