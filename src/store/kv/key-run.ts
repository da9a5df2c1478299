/**
 * Runs commands on a few keys that were fetched from another store, with the same code that replicas run, and returns the resulting changes of these
 * keys.
 *
 * @module
 */
import type { TakenLock } from './applied-batch.ts';
import { AppliedState } from './applied-state.ts';
import { KvError } from './kv-error.ts';
import type { ScriptLimits } from './limits.ts';
import type { Reply } from './replies/reply.ts';
import type { ScriptHome } from './scripts/script-home.ts';
import { StateMachine } from './state-machine.ts';
import { Databases } from './store/databases.ts';
import type { Entry } from './store/entry.ts';
import { beginLoad, loadEntry } from './store/loading.ts';
import { wholeDeadline } from './store/unix-deadline.ts';
import type { Value } from './values/value-types.ts';

/** An existing key as it was fetched. */
export interface FetchedKey {
  readonly key: string;
  readonly value: Value;
  /** Deadline in ms since 1970, or `NO_DEADLINE` if the key does not expire. */
  readonly deadlineMs: number;
  /** Version that WATCH compares; greater than 0. */
  readonly version: number;
}

/** The key after the run; null if it was removed. */
export type KeyChange = { readonly value: Value; readonly deadlineMs: number } | null;

export interface KeyRunResult {
  /** One reply for each record of the batch. */
  readonly replies: readonly Reply[];
  readonly locks: readonly TakenLock[];
  /** The changed keys, including those that have expired or have lost expired fields. */
  readonly changes: ReadonlyMap<string, KeyChange>;
  /** Keys that the run has created, also if it has removed them again. */
  readonly created: ReadonlySet<string>;
}

export interface KeyRunOptions {
  /** Current time in ms since 1970. Keys whose deadline has passed are missing. */
  readonly nowMs: number;
  /** Last version given so far. It must be at least the version of every key. */
  readonly lastVersion: number;
  /** Watched keys that have been missing since their WATCH, with the negative version that the WATCH got. */
  readonly marked?: readonly { readonly key: string; readonly version: number }[];
  /** Seed for commands that choose at random. */
  readonly seed: number;
  /** Cache that keeps compiled scripts from run to run. */
  readonly scripts?: ScriptHome;
  /** Limits of read-only scripts. A script that may write has the limits of its batch. */
  readonly readLimits?: ScriptLimits | undefined;
}

export class KeyRun {
  /** The other store has a single database. */
  readonly #state = new AppliedState(new Databases(1));
  readonly #machine: StateMachine;

  /** @param keys all keys that exist, each once; any other key counts as missing */
  constructor(keys: readonly FetchedKey[], options: KeyRunOptions) {
    const { databases } = this.#state;
    const store = databases.at(0);
    beginLoad(store, keys.length);
    for (const [slot, key] of keys.entries()) loadEntry(store, { ...key, slot });
    for (const { key, version } of options.marked ?? [])
      databases.shared.watchVersions.add({ database: 0, key, version, watchNumber: 0 });
    databases.shared.changeCount = options.lastVersion;
    databases.shared.nowMs = options.nowMs;
    this.#state.lastApplied = options.seed;
    const { context } = this.#state;
    context.isPartial = true;
    if (options.scripts !== undefined) context.scriptHome = options.scripts;
    this.#machine = new StateMachine(this.#state);
    if (options.readLimits !== undefined) this.#machine.readLimits = options.readLimits;
  }

  /**
   * Executes a batch. Call it only once.
   *
   * @throws KvError `batch-format` if the bytes are not a batch
   */
  execute(batch: Uint8Array): KeyRunResult {
    const changed = new Set<string>();
    const created = new Set<string>();
    this.#machine.observe({
      keyChanged: key => changed.add(key),
      keyEvent: (key, event) => event === 'new' && created.add(key),
      allChanged: () => undefined,
    });
    this.#state.databases.removeDue(Number.POSITIVE_INFINITY);
    const { outcome, replies, locks = [] } = this.#machine.apply(this.#state.lastApplied + 1, 0, batch);
    if (outcome !== 'applied') throw new KvError('batch-format', `the batch was ${outcome}`);
    const changes = new Map([...changed].map(key => [key, changeOf(this.#state.databases.at(0).get(key))]));
    return { replies, locks, changes, created };
  }

  /**
   * Executes a read-only command, command name first. A hash whose fields have all expired counts as missing.
   *
   * @param clockMs time from which TTL counts, if it is later than the time of the run
   */
  read(words: readonly string[], clockMs = 0): Reply {
    this.#state.databases.removeDue(Number.POSITIVE_INFINITY);
    return this.#machine.readWords(words, clockMs);
  }
}

function changeOf(entry: Entry | undefined): KeyChange {
  return entry === undefined ? null : { value: entry.value, deadlineMs: wholeDeadline(entry.deadlineMs) };
}
