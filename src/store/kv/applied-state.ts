/**
 * The state that results from the applied log entries. A snapshot contains this state, and replicas must agree on it.
 *
 * @module
 */

import type { BatchHeader } from './batch/batch.ts';
import { BatchParts } from './batch/batch-parts.ts';
import { commandNamed } from './commands/all-commands.ts';
import { Duplicates } from './duplicates.ts';
import type { Context } from './execution/command.ts';
import { CommandContext } from './execution/context.ts';
import type { Parity } from './fresh-stamps.ts';
import type { HostList } from './host-list.ts';
import { NEWEST_LEVEL } from './level.ts';
import { Lookahead } from './lookahead.ts';
import { Sessions } from './sessions.ts';
import { Databases, type KeysHash } from './store/databases.ts';
import { formatHash, mix, mixNumber } from './values/content-hash.ts';
import { Waiters } from './waiters/waiters.ts';

export class AppliedState {
  readonly databases: Databases;
  readonly sessions = new Sessions();
  readonly duplicates = new Duplicates();
  readonly context: Context;
  readonly waiters: Waiters;
  readonly lookahead = new Lookahead();
  readonly parts = new BatchParts();
  /** Not part of the hash, because it says how the data came about. A difference would show in the data. */
  parity: Parity = 0;
  /** Null: the hosts are those of the config. Not part of the hash, because the list changes with the membership, and is no data. */
  hosts: HostList | null = null;
  /** Level that the cluster has certainly reached. */
  level = NEWEST_LEVEL;
  /** Index and term of the last entry applied. */
  lastApplied = 0;
  lastTerm = 0;

  constructor(databases = new Databases()) {
    this.databases = databases;
    this.context = new CommandContext(databases, this.sessions, commandNamed);
    this.waiters = new Waiters(this.context);
  }

  /** Prepares the context for the records of a batch. Reads change the context. */
  enterBatch(header: BatchHeader, seed: number): void {
    const { context, databases } = this;
    databases.shared.tally.isReading = false;
    context.clockMs = databases.shared.nowMs;
    context.level = header.level;
    context.valueLimit = header.valueLimit;
    context.scriptLimits = header.scriptLimits;
    context.entryScriptLimits = header.scriptLimits;
    context.seedRandom(seed);
    context.seedSalt = this.lastApplied;
  }

  /** Hash of the state, as 16 hexadecimal digits. Replicas that applied the same entries have the same hash. */
  hash({ high, low, firstSize }: KeysHash = this.databases.hash()): string {
    const { shared } = this.databases;
    const rest = mix(this.duplicates.hash(), this.sessions.hash);
    const counts = mixNumber(mixNumber(rest, shared.changeCount), shared.nowMs);
    const withAhead = shared.aheadMs === 0 ? counts : mixNumber(counts, shared.aheadMs);
    const times = shared.micros === 0 ? withAhead : mix(withAhead, shared.micros);
    // Without scripts, the hash must equal the hash of versions that did not support scripts.
    const { scripts, subscribers } = this.context;
    const withScripts = scripts.isEmpty ? times : mix(times, scripts.hash());
    const withWaiters = this.waiters.isUnused ? withScripts : mix(withScripts, this.waiters.hash());
    const withWatches = shared.watchVersions.isUnused
      ? withWaiters
      : mix(withWaiters, shared.watchVersions.hash());
    const all = subscribers.isEmpty ? withWatches : mix(withWatches, subscribers.hash);
    return formatHash(high ^ all, low ^ mix(all, firstSize));
  }
}
