/**
 * Copies all keys from one store to another, database by database and in byte order. Then reads both stores and compares them.
 *
 * @module
 */

import type { ProgressLine } from '../../base/console/progress-line.ts';
import { plainCount } from '../../base/text/count.ts';
import type { EarlierCopy, EarlierRuns, MigrationCheckpoint } from './checkpoint.ts';
import { type Compared, compareStores, EqualKeys, type Stores } from './comparison.ts';
import { databasesOf, inDatabase, mustHoldDatabases } from './databases.ts';
import { fingerprintsOf } from './fingerprints.ts';
import { type CopiedLibraries, copyLibraries, mustKeepLibraries, staleLibraries } from './libraries.ts';
import {
  type Consent,
  changedKeys,
  hasRestarted,
  keptOf,
  type Loss,
  lostText,
  mustKeepNothing,
} from './lost-keys.ts';
import { adviseRerun, MigrationStopped } from './migration-stopped.ts';
import { shown } from './moving-key.ts';
import { examineTarget, foreignKeys, isOwn, OVERWRITE_ADVICE, type TargetKeys } from './own-keys.ts';
import { listKeys, pagesOf, readPage } from './pages.ts';
import { settingWarnings } from './setting-warnings.ts';
import { countOf, listSource, mustBeComplete } from './source-keys.ts';
import type { StoreEnd } from './store-end.ts';
import { commandsFor, isSameRecord } from './stored-record.ts';
import { mustKeepDeadlines, write } from './target-writes.ts';

export interface MigrationOptions extends Stores, Consent {
  readonly checkpoint: MigrationCheckpoint;
  readonly progress: ProgressLine;
  /** Allows a target that already has keys. Keys with the same name are replaced, and the others stay. */
  readonly overwrite: boolean;
  /** Copies only the keys, and leaves the function libraries of both stores alone. */
  readonly skipsFunctions?: boolean;
  /** Called before a deletion in the target, because the run may never end. */
  readonly onDelete?: (what: string) => void;
}

export interface MigrationResult extends CopiedLibraries, Compared {
  /** Number of keys copied by an earlier run. */
  readonly resumedAfter: number;
  /** The databases that have copied keys. */
  readonly databases: readonly number[];
}

/** The work in one database. */
interface Plan extends Omit<TargetKeys, 'shared'>, Pick<Loss, 'changed'> {
  readonly database: number;
  /** The keys of the source. */
  readonly keys: readonly string[];
  readonly earlier: EarlierCopy | undefined;
}

const DELETED_AT_ONCE = 512;

/** @throws MigrationStopped or DataMissing with a cause and a remedy; copied keys stay, and the checkpoint has their fingerprints */
export const migrate = (options: MigrationOptions): Promise<MigrationResult> =>
  copyAndCompare(options).catch(adviseRerun);

async function copyAndCompare(options: MigrationOptions): Promise<MigrationResult> {
  const { from, to, checkpoint, progress, overwrite } = options;
  const earlier = checkpoint.read();
  const databases = await databasesOf(from, earlier?.databases.keys());
  await mustHoldDatabases(options, databases);
  if (earlier === null && !overwrite)
    for (const database of databases) await inDatabase([to], database, () => mustBeEmpty(to));
  await mustKeepLibraries(options);
  checkpoint.begin();
  progress.update(null, `listing the keys of ${from.name}`);
  const source = await listSource(from, databases);
  const plans: Plan[] = [];
  for (const [database, keys] of source)
    plans.push(await inDatabase([from, to], database, () => planOf(options, earlier, database, keys)));
  const kept = await followLoss(options, earlier, plans);
  const { resumedAfter, equal, onlyInTarget } = await copyAll(
    options,
    kept.changed.length === 0 ? plans : plans.map(withoutChanged),
  );
  const warnings = await mustBeComplete(options, source, equal.hasExpiringFields);
  if (!overwrite)
    for (const plan of plans) await inDatabase([to], plan.database, () => mustHaveNoOthers(to, plan));
  const libraries = await copyLibraries(options, earlier?.databases.get(0));
  mustKeepNothing(options, kept);
  checkpoint.remove();
  const foreign = [...plans.flatMap(plan => plan.foreign), ...onlyInTarget];
  if (foreign.length > 0)
    warnings.push(
      `the target keeps ${plainCount(foreign.length, 'key')} that the source does not have, such as ${shown(foreign[0] ?? '')}`,
    );
  warnings.push(...(await settingWarnings(options.from, to)));
  const filled = plans.filter(({ keys }) => keys.length > 0).map(({ database }) => database);
  return { ...equal.result(warnings), ...libraries, resumedAfter, databases: filled };
}

async function mustBeEmpty(to: StoreEnd): Promise<void> {
  const [size] = await to.read([['DBSIZE']]);
  if (Number(size) > 0) {
    throw new MigrationStopped(
      `${to.name} already has ${plainCount(Number(size), 'key')}; use --overwrite to write to it anyway. That flag replaces keys of the same name, and deletes no key`,
    );
  }
}

const writerAtTarget = (what: string): MigrationStopped =>
  new MigrationStopped(
    `the target has ${what}; another program writes to the target. Stop that program. ${OVERWRITE_ADVICE}`,
  );

async function mustHaveNoOthers(to: StoreEnd, { keys, stale, ending }: Plan): Promise<void> {
  const known = new Set([...keys, ...stale, ...ending]);
  const extra = (await listKeys(to)).find(key => !known.has(key));
  if (extra !== undefined) throw writerAtTarget(`a key that the source does not have: ${shown(extra)}`);
}

/** Checks what an earlier run has left in the selected database of the target. Changes nothing. */
async function planOf(
  options: MigrationOptions,
  runs: EarlierRuns | null,
  database: number,
  keys: readonly string[],
): Promise<Plan> {
  const { to, progress, overwrite } = options;
  const earlier = runs?.databases.get(database);
  if (runs === null) return { database, keys, earlier, stale: [], ending: [], foreign: [], changed: [] };
  progress.update(null, `checking the keys of ${to.name}`);
  const { shared, ...target } = await examineTarget(options, earlier, new Set(keys), overwrite);
  if (target.foreign.length > 0 && !overwrite) throw foreignKeys(options, earlier, target.foreign);
  const changed = hasRestarted(options, runs) && !overwrite ? await changedKeys(options, shared) : [];
  return { database, keys, earlier, ...target, changed };
}

/** Deletes what the source has lost, if the user allows that. Returns what the target keeps. */
async function followLoss(
  options: MigrationOptions,
  earlier: EarlierRuns | null,
  plans: readonly Plan[],
): Promise<Loss> {
  const { from, to, checkpoint } = options;
  const loss: Loss = {
    keys: plans.flatMap(({ stale }) => stale),
    libraries: await staleLibraries(options, earlier?.databases.get(0)),
    changed: plans.flatMap(({ changed }) => changed),
  };
  const kept = keptOf(loss, options);
  // The next run must notice the restart again while the target keeps values from before it.
  if (from.runId !== undefined && kept.changed.length === 0) checkpoint.addSource(from.runId);
  if (kept.keys.length === loss.keys.length && kept.libraries.length === loss.libraries.length) return kept;
  options.onDelete?.(lostText(loss));
  for (const { database, stale } of plans) {
    await inDatabase([to], database, async () => {
      for (let at = 0; at < stale.length; at += DELETED_AT_ONCE) {
        checkpoint.confirm();
        await write(
          to,
          stale.slice(at, at + DELETED_AT_ONCE).map(key => ['DEL', key]),
        );
      }
    });
  }
  for (const name of loss.libraries) await to.write([['FUNCTION', 'DELETE', name]]);
  return kept;
}

function withoutChanged(plan: Plan): Plan {
  const changed = new Set(plan.changed);
  return { ...plan, keys: plan.keys.filter(key => !changed.has(key)) };
}

/** Copies all databases, and then compares them. Each of these counts as half of the progress. */
async function copyAll(
  options: MigrationOptions,
  plans: readonly Plan[],
): Promise<{
  readonly resumedAfter: number;
  readonly equal: EqualKeys;
  readonly onlyInTarget: readonly string[];
}> {
  const { from, to, checkpoint, progress } = options;
  const total = countOf(new Map(plans.map(({ database, keys }) => [database, keys])));
  let done = 0;
  const onPage = (keys: number): void => {
    done += keys;
    const text = done > total ? `compared ${done - total}` : `copied ${done}`;
    progress.update(done / (2 * total), `${text} of ${total} keys`);
  };
  let resumedAfter = 0;
  for (const plan of plans)
    resumedAfter += await inDatabase([from, to], plan.database, () => copy(options, plan, onPage));
  const equal = new EqualKeys();
  const onlyInTarget: (readonly string[])[] = [];
  for (const plan of plans) {
    const copied = () => checkpoint.written(plan.database);
    onlyInTarget.push(
      await inDatabase([from, to], plan.database, () => compareStores(options, plan, equal, copied, onPage)),
    );
  }
  return { resumedAfter, equal, onlyInTarget: onlyInTarget.flat() };
}

/** Writes each key that the target lacks or has with another value. Returns the number of keys that an earlier run has finished. */
async function copy(
  options: MigrationOptions,
  { database, keys, earlier }: Plan,
  onPage: (keys: number) => void,
): Promise<number> {
  const { from, to, checkpoint, overwrite } = options;
  let finished = 0;
  for await (const page of pagesOf(from, keys, 'source')) {
    const records = [...page.records.values()];
    mustKeepDeadlines(to, records);
    const fingerprints = records.flatMap(fingerprintsOf).filter(each => earlier?.written.has(each) !== true);
    const present = await readPage(to, page.keys, 'target');
    const commands = page.keys.flatMap(key => {
      const [read, written] = [page.records.get(key), present.records.get(key)];
      if (read !== undefined && written !== undefined && isSameRecord(read, written)) {
        finished++;
        return [];
      }
      const isTaken = written !== undefined || present.unreadable.has(key);
      if (isTaken && !overwrite && (written === undefined || !isOwn(options, earlier, read, written)))
        throw writerAtTarget(`a key that this migration has not written: ${shown(key)}`);
      // The source may have been flushed since the listing. The comparison stops at such a key, and the rerun judges all of them.
      return read === undefined ? [] : commandsFor(read);
    });
    checkpoint.add(database, fingerprints);
    await write(to, commands);
    onPage(page.keys.length);
  }
  return earlier === undefined ? 0 : finished;
}
