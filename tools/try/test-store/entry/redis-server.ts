/**
 * A running store for tests, with the faults that a test can cause.
 *
 * @module
 */

import { rejectUnknown } from '../../../../src/base/config/given-options.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { ErrorCode } from '../../../../src/contract/calls/client-fault.ts';
import type { Finding } from '../../../../src/contract/calls/finding.ts';
import { type ExploreOptions, explore } from './explore.ts';
import type { ExploreCoverage, Injection } from './protocol.ts';
import type { StoreThread } from './store-thread.ts';

declare global {
  // Older TypeScript versions do not declare this symbol. Newer versions merge both declarations.
  interface SymbolConstructor {
    readonly asyncDispose: unique symbol;
  }
}

const HOST = '127.0.0.1';

export interface FaultOptions {
  /** Number of matching commands that are affected; default 1. */
  readonly times?: number;
  /** Limits the fault to commands with a matching key. The pattern has the syntax of KEYS. */
  readonly key?: string;
  /** True: the connection stays open but receives no more replies until `reset`. Default false: the connection closes. */
  readonly silent?: boolean;
}

export interface RefusalOptions extends Pick<FaultOptions, 'times' | 'key'> {
  /** Error code at the start of the reply; default `CLUSTERDOWN`. */
  readonly code?: ErrorCode;
}

export interface HoldOptions {
  /** The command that another connection must send first. */
  readonly until: string;
  /** Pattern of the key of the held command, with the syntax of KEYS. */
  readonly key?: string;
  /** Pattern of the key of the awaited command; default: `key`. */
  readonly untilKey?: string;
  /** 3 holds the third matching command from now on; default 1. */
  readonly nth?: number;
  /** The held command goes on after this time if the awaited one has not come; default 10 s. */
  readonly withinMs?: number;
}

/** A running store, from `startRedis`. */
export class RedisServer {
  /** Connection URL for any client: `redis://127.0.0.1:PORT`. It contains `password`, if there is one. */
  readonly url: string;
  /** One URL for each node. All nodes hold the same data. */
  readonly urls: readonly string[];
  readonly host: '127.0.0.1' = HOST;
  /** Port of the first node, as in `url`. */
  readonly port: number;
  readonly ports: readonly number[];
  /** A new password of the user `default`, if the server of `target` or `from` asks for a login. */
  readonly password: string | undefined;
  readonly #thread: StoreThread;
  #isExploring = false;

  /** Use `startRedis` instead of the constructor. */
  constructor(thread: StoreThread, ports: readonly number[], password?: string) {
    this.#thread = thread;
    this.ports = ports;
    this.port = ports[0] ?? 0;
    this.password = password;
    const login = password === undefined ? '' : `default:${password}@`;
    this.urls = ports.map(port => `redis://${login}${HOST}:${port}`);
    this.url = this.urls[0] ?? '';
  }

  /**
   * Resets the store for the next test in a few milliseconds: no data, scripts or faults, all nodes up, clocks right,
   * settings as at the start. Connections stay open, but their transactions, watched keys and blocking commands are
   * cancelled.
   *
   * @example
   * afterEach(() => server.reset());
   *
   * @throws ControlError `node-down` after `stop`; `timeout` if a node does not come back
   */
  reset(): Promise<void> {
    return this.#thread.call('reset');
  }

  /**
   * Advances the clock of the store, but not the clock of the test. When the promise resolves, all keys whose TTL has
   * ended are deleted.
   *
   * @example
   * await redis.set('session', 'ann', 'EX', 3600);
   * await server.advance(3_600_000);
   * await redis.get('session'); // null
   *
   * @throws ControlError `bad-value` if the time is negative, too long or not a number; `unsupported` with `target` or `spawn`
   */
  advance(ms: number): Promise<void> {
    return this.#thread.call('advance', ms);
  }

  /**
   * Crashes the leader, waits until another node leads, and restarts the old leader as a follower. Resolves with the
   * number of the new leader when every `url` accepts commands again.
   *
   * @example
   * const server = await startRedis({ nodes: 3 });
   * const [leader] = await Promise.all([server.failover(), program(server.url)]);
   *
   * @throws ControlError `refused` with fewer than three nodes, because the remaining nodes are not a majority; `unsupported`
   *   with `target` or `spawn`; `timeout` if no other node can lead, for example because a follower is down. The old leader then stays down
   */
  failover(): Promise<number> {
    return this.#thread.call('failover');
  }

  /**
   * Loses the reply of the next matching command: the store executes the command, and the connection breaks before the
   * reply. The program cannot know whether the command was executed.
   *
   * @example
   * await server.loseReply('EXEC');
   * await bill(redis, job); // the program may retry the transaction
   *
   * @throws ControlError `bad-value` if the name is not a Redis command
   */
  loseReply(command: string, options: FaultOptions = {}): Promise<void> {
    return this.#inject('lose-reply', command, options);
  }

  /**
   * Loses the next matching command: the connection breaks before the store executes the command. The program sees the
   * same error as with `loseReply`.
   *
   * @example
   * await server.loseCommand('SET', { key: 'balance:*' });
   *
   * @throws ControlError `bad-value` if the name is not a Redis command
   */
  loseCommand(command: string, options: FaultOptions = {}): Promise<void> {
    return this.#inject('lose-command', command, options);
  }

  /**
   * Rejects the next matching command with an error. The command is executed only with the code `TIMEOUT`.
   *
   * @example
   * await server.refuseNext('GET', { code: 'LOADING' });
   *
   * @throws ControlError `bad-value` if the name is not a Redis command, or if the code is unknown
   */
  refuseNext(command: string, { code = 'CLUSTERDOWN', ...options }: RefusalOptions = {}): Promise<void> {
    return this.#inject('refuse', command, options, code);
  }

  /**
   * Holds the next matching command until another connection has run the command `until` and the clients have gone
   * quiet. A race between two clients then happens every time.
   *
   * @example
   * await server.hold('SET', { key: 'stock', until: 'SET' });
   * await Promise.all([sell(one), sell(two)]); // both read the same stock
   *
   * @throws ControlError `bad-value` if a name is not a Redis command
   */
  async hold(command: string, options: HoldOptions): Promise<void> {
    if (typeof options?.until !== 'string')
      throw new ControlError('bad-value', 'until: expected a Redis command');
    const { until, key = null, untilKey = key, nth = 1, withinMs = 10_000 } = options;
    rejectUnknown('hold', options, { until, key, untilKey, nth, withinMs });
    await this.#thread.call('hold', { command, key, nth, until, untilKey, withinMs });
  }

  /**
   * Runs the function twice without faults, and then once for each fault at each of its calls and for each order of two
   * conflicting calls. The store is reset before each run. Resolves with what was covered.
   *
   * @example
   * await server.explore(async () => {
   *   await bill(redis, job);
   *   expect(await redis.get('owes:ann')).toBe('5');
   * });
   *
   * @throws ExploreError with an explanation and a `schedule` that replays the failure, or if no fault struck; the error
   * of the function if it fails without faults; ControlError `bad-value` for invalid options, and `refused` while another
   * `explore` runs
   */
  async explore(body: () => unknown, options: ExploreOptions = {}): Promise<ExploreCoverage> {
    if (this.#isExploring) {
      throw new ControlError(
        'refused',
        'this server already explores a function; concurrent tests need a server each',
      );
    }
    this.#isExploring = true;
    const callers = { stack: '' };
    Error.captureStackTrace(callers, RedisServer.prototype.explore);
    try {
      return await explore(this.#thread, body, options, String(callers.stack));
    } finally {
      this.#isExploring = false;
    }
  }

  /**
   * Closes all client connections, as a restart of a proxy does. Resolves with the number of closed connections.
   * Clients can reconnect at once.
   *
   * @example
   * await server.disconnect();
   *
   * @throws ControlError `node-down` after `stop`
   */
  disconnect(): Promise<number> {
    return this.#thread.call('disconnect');
  }

  /**
   * Starts to record the commands and replies of every connection, for `findings`. The first fault starts the recording
   * automatically. Call this method if earlier commands matter too.
   *
   * @example
   * await server.record();
   * await lock.acquire();
   * await server.advance(60_000);
   *
   * @throws ControlError `node-down` after `stop`
   */
  record(): Promise<void> {
    return this.#thread.call('record');
  }

  /**
   * Returns the problems found in the programs since the first fault, or since `record`: commands sent twice, writes
   * with an unknown outcome, locks held after their TTL. Each finding describes what happened and how to fix it.
   *
   * @example
   * await server.loseReply('LPUSH');
   * await program();
   * expect(await server.findings()).toEqual([]);
   *
   * @throws ControlError `refused` if there was no fault and `record` was not called
   */
  findings(): Promise<readonly Finding[]> {
    return this.#thread.call('findings');
  }

  /**
   * Runs a line of the command language, for everything that has no method here. Resolves with the output of the
   * command.
   *
   * @example
   * await server.execute('partition leader');
   *
   * @throws ControlError `refused` with the reason if the line is invalid or fails
   */
  execute(line: string): Promise<string> {
    return this.#thread.call('execute', line);
  }

  /**
   * Stops the store. Resolves when its threads have ended and its ports are free. Further calls have no effect. A `target` gets
   * its keys back first, as with `reset`.
   *
   * @example
   * after(() => server.stop());
   */
  stop(): Promise<void> {
    return this.#thread.stop();
  }

  /** `await using server = await startRedis()` stops it at the end of the block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #inject(
    kind: Injection['kind'],
    command: string,
    options: FaultOptions,
    code: ErrorCode = 'CLUSTERDOWN',
  ): Promise<void> {
    const { times = 1, key = null, silent = false } = options;
    rejectUnknown('a fault', options, { times, key, silent, ...(kind === 'refuse' ? { code } : {}) });
    return this.#thread.call('inject', { kind, command, times, key, silent, code });
  }
}
