/**
 * Executes read-only commands on one revision of etcd. If they meet an expired key or field, the reader removes it and reads again. So no client
 * learns of an expiry that a late write could still undo.
 *
 * @module
 */
import { commandNamed } from '../../kv/commands/all-commands.js';
import { keysOf } from '../../kv/execution/command.js';
import { KeyRun, type KeyRunOptions } from '../../kv/key-run.js';
import type { Reply } from '../../kv/replies/reply.js';
import type { CommandArguments } from '../engine.js';
import { refusal } from '../outcome-replies.js';
import { type ExpiredKeys, type Expiry, expiryOf } from './expired-keys.js';
import type { KeyRange } from './key-range.js';
import type { Keyspace, ReadPoint } from './keyspace.js';
import { versionToWatch } from './missing-keys.js';
import type { FetchedKeys, KeyFetcher } from './stored-key.js';
import { isAboutAllKeys, refusalOfCommand } from './supported-commands.js';

interface ReaderParts {
  readonly range: KeyRange;
  readonly fetcher: KeyFetcher;
  readonly keyspace: Keyspace;
  /** Null if reads only hide what has expired. */
  readonly expiredKeys: ExpiredKeys | null;
  readonly runOptions: Pick<KeyRunOptions, 'scripts' | 'readLimits'>;
  readonly timeoutMs: number;
}

const SEEDS = 2 ** 31;

/** Each method throws EtcdFailure. */
export class Reader {
  readonly #parts: ReaderParts;

  constructor(parts: ReaderParts) {
    this.#parts = parts;
  }

  /** @param serializable whether to read the state of one member. Such a read removes nothing, because it must work without a majority. */
  read(commands: readonly CommandArguments[], serializable: boolean): Promise<readonly Reply[]> {
    const { keyspace, runOptions } = this.#parts;
    const asked = commands.map(([name = '', ...args]) => ({ name, command: commandNamed(name), args }));
    const keys = new Set<string>();
    for (const { command, args } of asked) {
      if (command !== undefined) for (const key of keysOf(command, args)) keys.add(key);
    }
    const needsNoFetch = asked.length === 1 && asked.every(isAboutAllKeys);
    return this.#withFinalExpiries(needsNoFetch ? null : [...keys], serializable, async (fetched, point) => {
      const run = new KeyRun([...fetched.keys.values()], {
        nowMs: point.nowMs,
        lastVersion: fetched.revision,
        seed: Math.floor(Math.random() * SEEDS),
        ...runOptions,
      });
      const replies: Reply[] = [];
      for (const { name, command, args } of asked) {
        const why = command === undefined ? null : refusalOfCommand({ command, args });
        if (why !== null) replies.push(refusal('not-offered', why));
        else if (!isAboutAllKeys({ command, args })) replies.push(run.read([name, ...args], fetched.nowMs));
        else replies.push(await keyspace.read(name.toLowerCase(), args, point));
      }
      return replies;
    });
  }

  /** Returns the versions that WATCH remembers. */
  versionsOf(keys: readonly string[]): Promise<readonly number[]> {
    return this.#withFinalExpiries(keys, false, async (fetched, { nowMs }) =>
      keys.map(key => versionToWatch(fetched, key, nowMs)),
    );
  }

  /** Removes those of the keys that have expired. */
  removeIfExpired(keys: readonly string[]): Promise<void> {
    return this.#withFinalExpiries(keys, false, async () => undefined);
  }

  /**
   * Repeats `answer` until it has met nothing that has expired. All rounds judge by the time of the first one, so that keys which keep expiring
   * cannot starve the read.
   *
   * @param keys null if `answer` sends its own requests and needs no common revision
   */
  async #withFinalExpiries<T>(
    keys: readonly string[] | null,
    serializable: boolean,
    answer: (fetched: FetchedKeys, point: ReadPoint) => Promise<T>,
  ): Promise<T> {
    const { range, fetcher, expiredKeys, timeoutMs } = this.#parts;
    const untilMs = performance.now() + timeoutMs;
    const held = keys?.filter(key => range.canHold(key));
    const pageEnds: ReadPoint['pageEnds'] = new Map();
    let nowMs: number | undefined;
    for (;;) {
      const fetched: FetchedKeys =
        held === undefined
          ? { revision: 0, keys: new Map(), nowMs: fetcher.now() }
          : await fetcher.fetch(held, serializable, untilMs);
      nowMs ??= fetched.nowMs;
      const expiries = new Map<string, Expiry>();
      for (const stored of fetched.keys.values()) {
        const expiry = expiryOf(stored, nowMs);
        if (expiry !== null) expiries.set(stored.key, expiry);
      }
      // A later serializable request may reach a member that lacks this revision.
      const revision = serializable ? 0 : fetched.revision;
      const result = await answer(fetched, { revision, serializable, untilMs, nowMs, expiries, pageEnds });
      if (expiries.size === 0 || serializable || expiredKeys === null) return result;
      if (!(await expiredKeys.remove(expiries, untilMs))) return result;
    }
  }
}
