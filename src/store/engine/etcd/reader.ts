/**
 * Executes read-only commands on one revision of etcd. If a reply would reveal an expired key or field, the reader removes it and reads again. So
 * the client learns of no expiry that a late write could still undo. KEYS and SCAN can meet any number of expired keys, and only hide them.
 *
 * @module
 */
import { isDeepStrictEqual } from 'node:util';
import { commandOfRead } from '../../kv/commands/all-commands.ts';
import { keysOf } from '../../kv/execution/command.ts';
import { KeyRun, type KeyRunOptions } from '../../kv/key-run.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import type { CommandArguments } from '../engine.ts';
import { refusal } from '../outcome-replies.ts';
import { type ExpiredKeys, type Expiry, expiriesIn, withFieldsRevived } from './expired-keys.ts';
import type { GatewayClock } from './gateway-clock.ts';
import type { KeyRange } from './key-range.ts';
import type { Keyspace } from './keyspace.ts';
import { versionToWatch } from './missing-keys.ts';
import type { FetchedKeys, KeyFetcher, StoredKey } from './stored-key.ts';
import { isAboutAllKeys, refusalOfCommand } from './supported-commands.ts';

interface ReaderParts {
  readonly range: KeyRange;
  readonly fetcher: KeyFetcher;
  readonly keyspace: Keyspace;
  /** Null if reads only hide what has expired. */
  readonly expiredKeys: ExpiredKeys | null;
  readonly clock: GatewayClock;
  readonly runOptions: Pick<KeyRunOptions, 'scripts' | 'readLimits'>;
  readonly timeoutMs: number;
}

/** One attempt of a read. */
interface Round {
  readonly fetched: FetchedKeys;
  readonly nowMs: number;
  readonly expiries: ReadonlyMap<string, Expiry>;
}

interface Answer<T> {
  readonly result: T;
  /** For each command, the keys whose state its reply shows. */
  readonly revealed: readonly (readonly string[])[];
}

interface Asked {
  readonly words: CommandArguments;
  readonly keys: readonly string[];
  readonly refused: Reply;
  readonly usesKeyspace: boolean;
}

const SEEDS = 2 ** 31;
/** A command that reveals more expiries only hides them, because their removal could outlast the timeout. */
const MAX_EXPIRIES_OF_COMMAND = 128;
/** Writers can make each removal fail. After this many removals, a read only hides the remaining expiries. */
const MAX_REMOVALS = 8;

/** Each method throws EtcdFailure. */
export class Reader {
  readonly #parts: ReaderParts;

  constructor(parts: ReaderParts) {
    this.#parts = parts;
  }

  /** @param serializable whether to read the state of one member. Such a read removes nothing, because it must work without a majority. */
  async read(commands: readonly CommandArguments[], serializable: boolean): Promise<readonly Reply[]> {
    const { keyspace, timeoutMs } = this.#parts;
    const untilMs = performance.now() + timeoutMs;
    const asked = commands.map(askedOf);
    const keys = [...new Set(asked.flatMap(each => each.keys))];
    const needsNoFetch = asked.length === 1 && asked.every(each => each.usesKeyspace);
    const { replies, revision, nowMs } = needsNoFetch
      ? { replies: [null], revision: 0, nowMs: Date.now() }
      : await this.#withFinalExpiries(keys, round => this.#run(asked, round), { serializable });
    // A later serializable request may reach a member that lacks this revision.
    const point = { revision: serializable ? 0 : revision, serializable, untilMs, nowMs };
    for (const [at, { words, usesKeyspace }] of asked.entries()) {
      if (usesKeyspace)
        replies[at] = await keyspace.read((words[0] ?? '').toLowerCase(), words.slice(1), point);
    }
    return replies;
  }

  /** Returns the versions that WATCH remembers. WATCH removes expired fields too, because a later removal would abort the transaction. */
  versionsOf(keys: readonly string[]): Promise<readonly number[]> {
    const answer = ({ fetched, nowMs }: Round): Answer<readonly number[]> => ({
      result: keys.map(key => versionToWatch(fetched, key, nowMs)),
      revealed: [keys],
    });
    return this.#withFinalExpiries(keys, answer, { isWatch: true });
  }

  /** Removes those of the keys that have expired. */
  removeIfExpired(keys: readonly string[]): Promise<void> {
    return this.#withFinalExpiries(keys, () => ({ result: undefined, revealed: [keys] }));
  }

  /** Runs the commands that name their keys. A reply reveals expired fields if it would be another reply with those fields. */
  #run(
    asked: readonly Asked[],
    { fetched, nowMs, expiries }: Round,
  ): Answer<{ replies: Reply[]; revision: number; nowMs: number }> {
    const { revision } = fetched;
    const seed = Math.floor(Math.random() * SEEDS);
    const clockMs = this.#parts.clock.take(asked.length);
    const runOn = (keys: readonly StoredKey[]): KeyRun =>
      new KeyRun(keys, { nowMs, lastVersion: revision, seed, ...this.#parts.runOptions });
    const replyOf = (run: KeyRun, { words, refused, usesKeyspace }: Asked): Reply =>
      refused ?? (usesKeyspace ? null : run.read(words, clockMs));
    const losesFields = (key: string): boolean => (expiries.get(key)?.rest ?? null) !== null;
    const stored = [...fetched.keys.values()];
    // A run changes the hashes, so the copies come first.
    const revived = [...expiries.keys()].some(losesFields)
      ? runOn(stored.map(each => withFieldsRevived(each, nowMs)))
      : null;
    const run = runOn(stored);
    const replies = asked.map(each => replyOf(run, each));
    const revealed = asked.map((each, at) => {
      if (revived === null || !each.keys.some(losesFields)) return each.keys;
      return isDeepStrictEqual(replyOf(revived, each), replies[at])
        ? each.keys.filter(key => !losesFields(key))
        : each.keys;
    });
    return { result: { replies, revision, nowMs }, revealed };
  }

  /** Repeats `answer` until it reveals no expiry. Later rounds never judge by a later time, so keys that keep expiring cannot starve the read. */
  async #withFinalExpiries<T>(
    keys: readonly string[],
    answer: (round: Round) => Answer<T>,
    { serializable = false, isWatch = false } = {},
  ): Promise<T> {
    const { range, fetcher, expiredKeys, timeoutMs } = this.#parts;
    const untilMs = performance.now() + timeoutMs;
    const held = keys.filter(key => range.canHold(key));
    let nowMs = Number.POSITIVE_INFINITY;
    for (let removals = 0; ; removals++) {
      const fetched = await fetcher.fetch(held, serializable, untilMs);
      nowMs = Math.min(nowMs, fetched.nowMs);
      if (serializable || expiredKeys === null || removals === MAX_REMOVALS)
        return answer({ fetched, nowMs, expiries: new Map() }).result;
      const expiries = expiriesIn(fetched, nowMs, isWatch);
      const { result, revealed } = answer({ fetched, nowMs, expiries });
      const removed = expiriesToRemove(expiries, revealed);
      if (removed.size === 0 || !(await expiredKeys.remove(removed, untilMs))) return result;
    }
  }
}

function askedOf(words: CommandArguments): Asked {
  const [name = '', ...args] = words;
  const command = commandOfRead(name);
  const why = command === undefined ? null : refusalOfCommand({ command, args });
  return {
    words,
    keys: command === undefined ? [] : keysOf(command, args),
    refused: why === null ? null : refusal('not-offered', why),
    usesKeyspace: why === null && isAboutAllKeys({ command, args }),
  };
}

function expiriesToRemove(
  expiries: Round['expiries'],
  revealed: Answer<unknown>['revealed'],
): Round['expiries'] {
  if (expiries.size === 0) return expiries;
  const ofCommands = revealed.map(keys => keys.filter(key => expiries.has(key)));
  const wanted = new Set(ofCommands.filter(keys => keys.length <= MAX_EXPIRIES_OF_COMMAND).flat());
  return new Map([...expiries].filter(([key]) => wanted.has(key)));
}
