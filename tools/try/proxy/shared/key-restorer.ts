/**
 * Ends a round: restores the keys, compares them with the start, and deletes the copies that are no longer needed.
 *
 * A copy leaves the disk only when its key is back and as durable as it was. Every other result is a failure that names the key.
 *
 * @module
 */
import { noteBug } from '../../../../src/base/text/bug-log.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import type { Copier } from './copier.ts';
import type { CopyFile } from './copy-file.ts';
import { isSnapshotStale, saveSnapshot, waitForAppendSync } from './durability.ts';
import type { Evictions } from './evictions.ts';
import { changedUnseen, type StartKeys } from './final-check.ts';
import { hadValue, type LedgerEntry } from './ledger.ts';
import { restoreWithEvicted } from './restore-evicted.ts';
import type { RestoreResult } from './restore-keys.ts';
import {
  evictedText,
  failedText,
  forceText,
  keptTexts,
  noCopyText,
  notDurableText,
  unnamedText,
} from './restore-texts.ts';
import type { ServerData } from './server-data.ts';
import { readServerState, type ServerState } from './server-state.ts';
import type { Place } from './write-effect.ts';

interface UndoParts {
  readonly data: ServerData;
  readonly copier: Copier;
  readonly evictions: Evictions;
  readonly file: CopyFile;
  readonly startKeys: StartKeys;
  /** Whether the server's persistence is that of Redis. A node of this project syncs every write. */
  readonly hasSnapshots: boolean;
  readonly report: (text: string) => void;
}

const nameOf = ({ database, key }: Place): string => `${database}:${key}`;

export class KeyRestorer {
  /** Whether the program may have sent FLUSHALL in this round. */
  mayHaveFlushed = false;
  readonly #parts: UndoParts;
  /** Keys of earlier rounds that were not restored, with their oldest copies. */
  readonly #kept = new Map<string, LedgerEntry>();
  /** The copies from before a restart, which ends MONITOR and with it the validity of the ledger's copies. */
  readonly #beforeRestart = new Map<string, LedgerEntry>();
  /** Resolves when the append-only file has all restored keys. */
  #synced: Promise<unknown> = Promise.resolve();

  constructor(parts: UndoParts) {
    this.#parts = parts;
  }

  get synced(): Promise<unknown> {
    return this.#synced;
  }

  /** Must be called just before the server restarts. @throws ControlError */
  async beforeRestart(start: ServerState): Promise<void> {
    const { copier, data, hasSnapshots } = this.#parts;
    // The restart must not take back the keys that the last round has restored.
    await this.#synced;
    for (const entry of copier.ledger.entries().filter(hadValue))
      if (!this.#beforeRestart.has(nameOf(entry))) this.#beforeRestart.set(nameOf(entry), { ...entry });
    // The restart command may kill the server, which then loses everything since its last snapshot.
    if (hasSnapshots && start.keys > 0 && start.appendOnly === 'off') await saveSnapshot(data);
  }

  /**
   * Returns one line for each way in which the data is not as it was.
   *
   * @param start the server before the first write of the round; null if there was no write
   */
  async run(start: ServerState | null): Promise<readonly string[]> {
    const { copier, data, evictions, file, report } = this.#parts;
    if (start === null && copier.ledger.entries().length === 0) return [];
    // If the server is gone, each key fails with the reason below.
    await copier.prepare().catch(noteBug);
    await copier.settle();
    await copier.takeFingerprints(entry => !entry.isMonitored).catch(noteBug);
    await copier.claimUnobserved().catch(noteBug);
    const result = await restoreWithEvicted(data, copier, evictions);
    if (result.evicted > 0) report(evictedText(result.evicted));
    const problems = start === null ? [] : await this.#check(result, start);
    // A key that did not exist at the start is no loss. It stays, and is named.
    const isLost = ({ entry, reason }: RestoreResult['kept'][number]): boolean =>
      hadValue(entry) || reason === 'no-copy';
    const lost = result.kept.filter(isLost);
    for (const line of keptTexts(result.kept.filter(each => !isLost(each)))) report(line);
    const saved = lost.map(({ entry }) => entry).filter(hadValue);
    this.#keep(saved);
    const open = await this.#leaveOpen(result.failed);
    file.replace([...this.#kept.values(), ...open]);
    this.#beforeRestart.clear();
    this.mayHaveFlushed = false;
    return [
      ...keptTexts(lost),
      ...(saved.length === 0 ? [] : [forceText(file.path)]),
      ...(open.length === 0 ? [] : [failedText(result.failed, file.path)]),
      ...problems,
    ];
  }

  /** Adds the keys that differ from the start to `result.kept`, and makes the restored keys durable. Returns the other problems. */
  async #check(
    result: RestoreResult & { readonly evicted: number },
    start: ServerState,
  ): Promise<readonly string[]> {
    const { copier, data, file } = this.#parts;
    const restored = result.restored.filter(hadValue);
    let now: ServerState;
    let problems: readonly string[];
    try {
      now = await readServerState(data);
      problems = start.keys === 0 ? [] : await this.#compare(result, now);
    } catch (error) {
      const copies = [...this.#beforeRestart.values(), ...copier.ledger.entries().filter(hadValue)];
      const open = new Set(result.failed.map(({ entry }) => entry));
      this.#keep(copies.filter(entry => !open.has(entry)));
      if (start.keys === 0 || result.failed.length > 0) return [];
      const where = copies.length === 0 ? '' : `; ${forceText(file.path)}`;
      return [`could not compare the keys with those at the start (${messageOf(error)})${where}`];
    }
    try {
      if (restored.length > 0) await this.#makeDurable(restored, start, now);
      return problems;
    } catch (error) {
      this.#keep(restored);
      return [...problems, notDurableText(messageOf(error), file.path)];
    }
  }

  async #compare(
    result: RestoreResult & { readonly evicted: number },
    now: ServerState,
  ): Promise<readonly string[]> {
    const { copier, data, startKeys } = this.#parts;
    const settle = (): Promise<void> => copier.settle();
    const named = new Set([...result.kept, ...result.failed].map(({ entry }) => nameOf(entry)));
    const { missing, unnamed } = await startKeys.losses(now, result.evicted, settle);
    const withoutCopy: Place[] = [];
    for (const place of missing.filter(each => !named.has(nameOf(each)))) {
      const entry = this.#beforeRestart.get(nameOf(place)) ?? copier.ledger.find(place);
      if (entry !== undefined && hadValue(entry)) result.kept.push({ entry, reason: 'missing' });
      else withoutCopy.push(place);
    }
    for (const entry of await changedUnseen(data, copier.ledger, settle))
      if (!named.has(nameOf(entry))) result.kept.push({ entry, reason: 'unsure' });
    return [
      ...(withoutCopy.length === 0 ? [] : [noCopyText(withoutCopy)]),
      ...(unnamed > 0 ? [unnamedText(unnamed)] : []),
    ];
  }

  async #makeDurable(restored: readonly LedgerEntry[], start: ServerState, now: ServerState): Promise<void> {
    const { data, file, hasSnapshots, report } = this.#parts;
    if (!hasSnapshots) return;
    if (isSnapshotStale(start, now, this.mayHaveFlushed)) {
      // With an append-only file, the server does not start from its snapshot.
      await (now.appendOnly === 'off' ? saveSnapshot(data) : saveSnapshot(data).catch(noteBug));
    }
    if (now.appendOnly !== 'later') return;
    // The next round need not wait for the sync. A file of its own keeps the copies meanwhile.
    const waiting = file.sibling();
    waiting.addCopies(restored.map(entry => ({ ...entry, isNamed: true, left: null })));
    const deleted = waitForAppendSync(data, now).then(isSynced => {
      if (isSynced) return waiting.replace([]);
      waiting.giveUp();
      report(notDurableText('the server ended before it had synced its append-only file', waiting.path));
    });
    this.#synced = Promise.all([this.#synced, deleted]).then(() => {});
  }

  /** A key that is kept once is never restored unasked. */
  #keep(entries: readonly LedgerEntry[]): void {
    for (const entry of entries)
      if (!this.#kept.has(nameOf(entry)))
        this.#kept.set(nameOf(entry), { ...entry, isNamed: true, left: null });
  }

  /** The next reset tries these keys again, and so may another process, which needs their fingerprints. */
  async #leaveOpen(failed: RestoreResult['failed']): Promise<readonly LedgerEntry[]> {
    const { copier } = this.#parts;
    const open = failed.map(({ entry }) => entry);
    for (const entry of open) {
      entry.isNamed = true;
      if (entry.isMonitored) copier.due.add(entry);
    }
    if (open.length > 0) await copier.takeFingerprints().catch(noteBug);
    copier.keepOnly(open);
    return open;
  }
}
