/**
 * `migrate --match`: copies some keys into a store that is in use. Each key is written under a temporary name, compared there, and then renamed.
 * So clients see a key whole or not at all, and a key that a client creates meanwhile is kept.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { bytesOfText } from '../../base/stored-text.ts';
import type { DatabaseKey } from '../../cluster/data/affected-keys.ts';
import { keySlot, SLOT_COUNT } from '../../cluster/gateway/key-slot.ts';
import { globMatcher } from '../../store/kv/glob.ts';
import { type Compared, commonRecord, differenceAt, EqualKeys } from './comparison.ts';
import { databasesOf, inDatabase, mustHoldDatabases } from './databases.ts';
import { Fingerprints, fingerprintsOf } from './fingerprints.ts';
import type { MigrationOptions } from './migration.ts';
import { adviseRerun, MigrationStopped } from './migration-stopped.ts';
import type { StoredRecord } from './moving-key.ts';
import { pagesOf, readPage } from './pages.ts';
import { countOf, listSource, mustBeComplete } from './source-keys.ts';
import { commandsFor } from './stored-record.ts';
import { mustKeepDeadlines, write } from './target-writes.ts';

type MatchOptions = Pick<MigrationOptions, 'from' | 'to' | 'checkpoint' | 'progress' | 'overwrite'>;

export interface MatchResult extends Compared {
  /** Number of matching keys that the target has already had, and has kept. */
  readonly kept: number;
  /** The keys that the target has had with another value or deadline. They are replaced with `overwrite`, and otherwise kept. */
  readonly differing: readonly DatabaseKey[];
  /** The databases that have matching keys. */
  readonly databases: readonly number[];
}

/** Copies the keys that match one of the patterns. @throws MigrationStopped or DataMissing with a cause and a remedy */
export const migrateMatching = (options: MatchOptions, patterns: readonly string[]): Promise<MatchResult> =>
  copyMatching(options, patterns).catch(adviseRerun);

async function copyMatching(options: MatchOptions, patterns: readonly string[]): Promise<MatchResult> {
  const { from, to, checkpoint, progress } = options;
  const matchers = patterns.map(pattern => globMatcher(bytesOfText(pattern)));
  const isSelected = (key: string): boolean => matchers.some(matches => matches(key));
  // The checkpoint only keeps a second run away from the temporary keys of this one.
  checkpoint.read();
  progress.update(null, `listing the keys of ${from.name}`);
  const source = new Map(
    [...(await listSource(from, await databasesOf(from)))]
      .map(([database, keys]) => [database, keys.filter(isSelected)] as const)
      .filter(([, keys]) => keys.length > 0),
  );
  if (source.size === 0) {
    const quoted = patterns.map(pattern => JSON.stringify(pattern)).join(' or ');
    throw new MigrationStopped(`no key of ${from.name} matches ${quoted}. Nothing was changed`);
  }
  await mustHoldDatabases(options, [...source.keys()]);
  checkpoint.begin();
  const equal = new EqualKeys();
  const total = countOf(source);
  let [done, kept] = [0, 0];
  const differing: DatabaseKey[] = [];
  for (const [database, keys] of source) {
    await inDatabase([from, to], database, async () => {
      for await (const page of pagesOf(from, keys, 'source')) {
        checkpoint.confirm();
        const copies = await copyPage(options, [...page.records.values()]);
        for (const record of copies.added) equal.add(database, record);
        kept += copies.kept;
        for (const key of copies.differing) differing.push({ database, key });
        done += page.keys.length;
        progress.update(done / total, `copied ${done} of ${total} keys`);
      }
    });
  }
  const warnings = await mustBeComplete(options, source, null, isSelected);
  checkpoint.remove();
  return { ...equal.result(warnings), kept, differing, databases: [...source.keys()] };
}

async function copyPage(
  options: MatchOptions,
  records: readonly StoredRecord[],
): Promise<{
  readonly added: readonly StoredRecord[];
  readonly kept: number;
  readonly differing: readonly string[];
}> {
  const { to, overwrite } = options;
  const existing = async (keys: readonly string[]): Promise<boolean[]> =>
    keys.length === 0
      ? []
      : (await to.read(keys.map(key => ['EXISTS', key]))).map(count => Number(count) > 0);
  const temporary = new Map(records.map(({ key }) => [key, temporaryName(key)]));
  const nameOf = (key: string): string => temporary.get(key) ?? '';
  const removeTemporary = () =>
    write(
      to,
      [...temporary.values()].map(name => ['DEL', name]),
    );
  const isTaken = await existing([...temporary.keys()]);
  const wanted = records.filter((_, at) => overwrite || isTaken[at] !== true);
  const differing = await differingKeys(
    options,
    records.filter((_, at) => isTaken[at]),
  );
  try {
    const staged = await stage(options, wanted, nameOf);
    const renames = staged.map(({ key }) => [overwrite ? 'RENAME' : 'RENAMENX', nameOf(key), key]);
    await write(to, renames, name => renames.find(words => words[1] === name)?.[2] ?? name);
    const isLeft = await existing(staged.map(({ key }) => nameOf(key)));
    const added = staged.filter((_, at) => isLeft[at] !== true);
    await removeTemporary();
    differing.push(
      ...(await differingKeys(
        options,
        staged.filter((_, at) => isLeft[at]),
      )),
    );
    return { added, kept: records.length - wanted.length + staged.length - added.length, differing };
  } catch (error) {
    // If the target is out of reach, the next run removes the temporary keys.
    await removeTemporary().catch((cause: unknown) => {
      if (!(cause instanceof OperationFailed)) throw cause;
    });
    throw error;
  }
}

/** Returns the keys that the target has with another value or deadline. */
async function differingKeys(stores: MatchOptions, records: readonly StoredRecord[]): Promise<string[]> {
  const target = await readPage(
    stores.to,
    records.map(({ key }) => key),
    'target',
  );
  return records
    .filter(record => commonRecord(stores, record, target.records.get(record.key)) === 'differs')
    .map(({ key }) => key);
}

/** Writes the records under their temporary names, and compares them with the source. Returns those that do not expire in a moment. */
async function stage(
  options: MatchOptions,
  records: readonly StoredRecord[],
  nameOf: (key: string) => string,
): Promise<StoredRecord[]> {
  const { from, to } = options;
  const keyOf = new Map(records.map(({ key }) => [nameOf(key), key]));
  mustKeepDeadlines(to, records);
  const commands = records.flatMap(record => commandsFor({ ...record, key: nameOf(record.key) }));
  await write(to, commands, name => keyOf.get(name) ?? name);
  const [source, target] = await Promise.all([
    readPage(from, [...keyOf.values()], 'source'),
    readPage(to, [...keyOf.keys()], 'target'),
  ]);
  return records.flatMap(record => {
    const { key } = record;
    const [read, found] = [source.records.get(key), target.records.get(nameOf(key))];
    const written = found && { ...found, key };
    const common = commonRecord(options, read, written);
    if (common === 'differs')
      throw differenceAt(options, new Fingerprints(fingerprintsOf(record)), key, read, written);
    return common === 'absent' ? [] : [common];
  });
}

/** A hash tag for each slot. Filled at the first use. */
const tags: number[] = [];

/** A rerun gets the same name, and so replaces what a killed run has left. Redis Cluster renames a key only within its slot. */
function temporaryName(key: string): string {
  for (let tag = 0, missing = tags.length === 0 ? SLOT_COUNT : 0; missing > 0; tag++) {
    const slot = keySlot(String(tag));
    if (tags[slot] === undefined) missing--;
    tags[slot] = tag;
  }
  return `raftkv-migrate:{${tags[keySlot(key)]}}${createHash('sha256').update(key, 'latin1').digest('base64url').slice(0, 22)}`;
}
