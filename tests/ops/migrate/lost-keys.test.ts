/**
 * The table of the rule for reruns: what happens to the two stores between the runs of a migration, and what each run may do.
 *
 * @module
 */
import { appendFileSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { SILENT } from '../../../src/base/console/progress-line.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { MigrationCheckpoint } from '../../../src/ops/migrate/checkpoint.ts';
import { migrate } from '../../../src/ops/migrate/migration.ts';
import type { StoreEnd } from '../../../src/ops/migrate/store-end.ts';
import { MemoryStore } from '../../helpers/memory-store.ts';

const names = (start: number, end: number): string[] =>
  Array.from({ length: end - start }, (_, at) => `k${String(start + at).padStart(3, '0')}`);
const set = (keys: readonly string[], value: string): string[][] => keys.map(key => ['SET', key, value]);

const endOf = (store: MemoryStore): StoreEnd => ({
  name: store.name,
  read: commands => store.read(commands),
  write: commands => store.write(commands),
  close: () => undefined,
});

class Migration {
  readonly source = new MemoryStore('from');
  readonly target = new MemoryStore('to');
  readonly folder = mkdtempSync(join(tmpdir(), 'raftkv-lost-keys-'));
  readonly file = join(this.folder, 'checkpoint.json');
  runId: string | undefined = 'first';
  deletesLost: number | undefined;
  /** Number of deletions that the runs have reported. */
  reported = 0;
  /** Those of the last run that has succeeded. */
  warnings: readonly string[] = [];

  /** Returns `done`, or the message of the failure. */
  run(overwrite: boolean, from: Partial<StoreEnd> = {}, to: Partial<StoreEnd> = {}): Promise<string> {
    return migrate({
      from: { ...endOf(this.source), runId: this.runId, ...from },
      to: { ...endOf(this.target), ...to },
      checkpoint: new MigrationCheckpoint(this.file, 'from', 'to'),
      progress: SILENT,
      overwrite,
      deletesLost: this.deletesLost,
      onDelete: what => {
        this.reported += Number.parseInt(what, 10);
      },
    }).then(({ warnings }) => {
      this.warnings = warnings;
      return 'done';
    }, messageOf);
  }

  /** Returns the number of keys in the target that began as copies. */
  async copies(): Promise<number> {
    const [keys] = await this.target.read([['KEYS', 'k*']]);
    return (keys as readonly string[]).length;
  }
}

type Step = (migration: Migration) => unknown;
const [PLAIN, OVERWRITE] = [false, true];

/** A run that copies everything, and then fails, so that its checkpoint stays. */
const copies =
  (overwrite: boolean): Step =>
  async migration => {
    const census = () => Promise.reject(new OperationFailed('the connection was closed'));
    assert.match(await migration.run(overwrite, { census }), 'connection was closed');
  };

/** A run that changes nothing, and keeps its checkpoint. */
const stops =
  (overwrite: boolean, message: RegExp): Step =>
  async migration => {
    const { writes } = migration.target;
    assert.match(await migration.run(overwrite), message);
    assert.equal([migration.target.writes, existsSync(migration.file)], [writes, true]);
  };

/** A run that succeeds. The target then has `left` copies, and the runs have reported `reported` deletions. */
const ends =
  (overwrite: boolean, left: number, reported = 1000 - left): Step =>
  async migration => {
    assert.is(await migration.run(overwrite), 'done');
    assert.equal([await migration.copies(), migration.reported], [left, reported]);
  };

const source =
  (...commands: string[][]): Step =>
  migration =>
    migration.source.write(commands);
const target =
  (...commands: string[][]): Step =>
  migration =>
    migration.target.write(commands);
const loses = (start: number, end: number): Step => source(['DEL', ...names(start, end)]);
const runsAs =
  (runId: string | undefined): Step =>
  migration => {
    migration.runId = runId;
  };
const RESTART = runsAs('second');
const FLUSH = source(['FLUSHALL'], ['SET', 'beat', '2']);
const CUTOVER = target(['SET', 'order', '1']);
const DELETE_CHECKPOINT: Step = ({ file }) => rmSync(file);

const FLUSH_AFTER_LISTING: Step = async migration => {
  const read: StoreEnd['read'] = async commands => {
    if (commands.some(([name]) => name === 'TYPE')) await migration.source.write([['FLUSHALL']]);
    return migration.source.read(commands);
  };
  assert.match(await migration.run(OVERWRITE, { read }), 'is gone from the source');
  assert.is(await migration.copies(), 1000);
};

const alsoListing =
  (migration: Migration, key: string): StoreEnd['read'] =>
  async commands => {
    const replies = await migration.source.read(commands);
    if (commands[0]?.[0] !== 'SCAN') return replies;
    const [cursor, keys] = replies[0] as readonly [string, readonly string[]];
    return [[cursor, [...keys, key]]];
  };

const LISTS_EXPIRED_COPY: Step = async migration => {
  await loses(0, 1)(migration);
  const read = alsoListing(migration, 'k000');
  assert.match(await migration.run(OVERWRITE, { read }), /Delete these keys in the target.*: "k000"$/);
  await target(['DEL', 'k000'])(migration);
  assert.is(await migration.run(OVERWRITE, { read }), 'done');
  assert.is(await migration.copies(), 999);
};

/** etcd lists a hash whose fields have all expired, until a gateway deletes it. The target has a key of that name from another program. */
const LISTS_EXPIRED_KEY: Step = async migration => {
  await target(['SET', 'expired', 'of another program'])(migration);
  const read = alsoListing(migration, 'expired');
  assert.match(await migration.run(PLAIN, { read }), '--overwrite');
  assert.is(await migration.run(OVERWRITE, { read }), 'done');
  assert.match(migration.warnings.join(), 'keeps 1 key that the source does not have, such as "expired"');
  assert.equal(await migration.target.read([['GET', 'expired']]), ['of another program']);
  assert.is(await migration.copies(), 1000);
};

const LISTS_NAMESAKE_OF_MODULE_KEY: Step = async migration => {
  await target(['SET', 'expired', '{}'])(migration);
  const read: StoreEnd['read'] = async commands =>
    (await migration.target.read(commands)).map((reply, at) =>
      commands[at]?.join(' ') === 'TYPE expired' ? 'ReJSON-RL' : reply,
    );
  assert.is(await migration.run(OVERWRITE, { read: alsoListing(migration, 'expired') }, { read }), 'done');
  assert.match(migration.warnings.join(), 'keeps 1 key that the source does not have, such as "expired"');
  assert.equal(await migration.target.read([['GET', 'expired']]), ['{}']);
  assert.is(await migration.copies(), 1000);
};

/** A program drains a queue after the first listing, and fills it again before the second one. */
const REFILLS_KEY: Step = async migration => {
  let listings = 0;
  const read: StoreEnd['read'] = async commands => {
    const isListing = commands[0]?.[0] === 'SCAN' && commands[0][1] === '0';
    if (isListing && ++listings === 2) await source(['SET', 'k000', 'newer'])(migration);
    if (listings === 1 && commands.some(([name]) => name === 'TYPE')) await loses(0, 1)(migration);
    return migration.source.read(commands);
  };
  assert.match(await migration.run(OVERWRITE, { read }), 'another program writes to the source');
};

/** A run that keeps `count` lost keys and its checkpoint, and copies everything else. */
const keeps =
  (overwrite: boolean, count: number): Step =>
  async migration => {
    const before = await migration.copies();
    await migration.source.write([['SET', 'fresh', String(migration.target.writes)]]);
    assert.match(
      await migration.run(overwrite),
      new RegExp(`^from no longer has ${count} keys? .* only copy.* --delete-lost ${count}$`),
    );
    assert.equal(
      [await migration.copies(), migration.reported, existsSync(migration.file)],
      [before, 0, true],
    );
    assert.equal(
      await migration.target.read([['GET', 'fresh']]),
      await migration.source.read([['GET', 'fresh']]),
    );
  };
const allows =
  (count: number): Step =>
  migration => {
    migration.deletesLost = count;
  };
const has =
  (key: string, value: string): Step =>
  async migration =>
    assert.equal(await migration.target.read([['GET', key]]), [value]);
const OLDER_VALUE = source(['SET', 'k007', 'older']);

/** The source begins with `beat` and 1,000 other keys. */
const SITUATIONS: Readonly<Record<string, readonly Step[]>> = {
  'a changed value is followed': [
    copies(PLAIN),
    source(['SET', 'k007', '2']),
    ends(PLAIN, 1000),
    has('k007', '2'),
  ],
  'one deletion needs the count': [copies(PLAIN), loses(0, 1), keeps(PLAIN, 1), allows(1), ends(PLAIN, 999)],
  'no repetition and no --overwrite is consent': [
    copies(PLAIN),
    loses(0, 450),
    keeps(PLAIN, 450),
    keeps(PLAIN, 450),
    keeps(OVERWRITE, 450),
    keeps(OVERWRITE, 450),
  ],
  'a count that is too low deletes nothing': [
    copies(OVERWRITE),
    loses(0, 900),
    allows(899),
    keeps(OVERWRITE, 900),
    allows(900),
    ends(OVERWRITE, 100),
  ],
  'keys that have left both stores do not count': [
    copies(PLAIN),
    loses(0, 910),
    target(['DEL', ...names(0, 900)]),
    keeps(PLAIN, 10),
  ],
  'the source is flushed during a rerun': [copies(PLAIN), FLUSH_AFTER_LISTING, keeps(OVERWRITE, 1001)],
  'the source is flushed before it replaces older values': [
    target(...set(names(0, 1000), 'older')),
    FLUSH_AFTER_LISTING,
  ],
  'a key leaves the source and comes back': [copies(PLAIN), REFILLS_KEY, ends(OVERWRITE, 1000)],
  'the source lists an expired key': [LISTS_EXPIRED_KEY],
  'the source lists an expired key in a rerun': [copies(PLAIN), LISTS_EXPIRED_KEY],
  "the source lists an expired key that has a module's type in the target": [LISTS_NAMESAKE_OF_MODULE_KEY],
  'the source lists a key that has expired since its copy': [copies(PLAIN), LISTS_EXPIRED_COPY],
  'the user keeps the keys': [
    copies(PLAIN),
    FLUSH,
    keeps(PLAIN, 1000),
    DELETE_CHECKPOINT,
    ends(OVERWRITE, 1000, 0),
  ],
  'a warning in a checkpoint of 0.14.0 is no consent': [
    copies(PLAIN),
    FLUSH,
    ({ file }) =>
      appendFileSync(
        file,
        '{"deleted":3}\n{"runId":"first","overwrite":false,"hasFollowed":true,"sample":["AAAAAAAAAAA="]}\n{"warned":1000}\n',
      ),
    keeps(OVERWRITE, 1000),
    allows(1000),
    ends(PLAIN, 0),
  ],
  'the source has restarted with all data': [copies(PLAIN), RESTART, ends(PLAIN, 1000)],
  'the source has restarted empty': [
    copies(PLAIN),
    RESTART,
    FLUSH,
    keeps(PLAIN, 1000),
    has('beat', '1'),
    allows(1000),
    ends(PLAIN, 0),
    has('beat', '2'),
  ],
  'a dump has an older value': [
    copies(PLAIN),
    RESTART,
    OLDER_VALUE,
    stops(PLAIN, /^from has restarted .* 1 key \("k007"\).* --overwrite$/),
    stops(PLAIN, /^from has restarted/),
    ends(OVERWRITE, 1000),
    has('k007', 'older'),
  ],
  'an earlier run has accepted the restart': [
    copies(PLAIN),
    RESTART,
    copies(PLAIN),
    OLDER_VALUE,
    ends(PLAIN, 1000),
  ],
  'the count gives no right to the key of a client': [
    copies(PLAIN),
    CUTOVER,
    loses(0, 7),
    allows(7),
    stops(PLAIN, /has not written.* delete no key, run the same command with --overwrite$/),
    ends(OVERWRITE, 993),
    has('order', '1'),
  ],
  'copies that clients have changed are never deleted': [
    copies(OVERWRITE),
    target(...set(names(0, 990), 'of a client')),
    loses(20, 1000),
    keeps(OVERWRITE, 10),
    allows(1000),
    ends(OVERWRITE, 990),
  ],
};

for (const [situation, steps] of Object.entries(SITUATIONS))
  test(situation, async () => {
    const migration = new Migration();
    try {
      await migration.source.write(set(['beat', ...names(0, 1000)], '1'));
      for (const step of steps) await step(migration);
    } finally {
      rmSync(migration.folder, { recursive: true, force: true });
    }
  });

test.run();
