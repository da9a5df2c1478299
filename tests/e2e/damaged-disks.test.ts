/**
 * Crosses every kind of file with every kind of damage, on one of three real hosts.
 *
 * A cell takes seconds, so a usual run takes a sample. `RAFTKV_TEST_CELLS` is a regular expression that selects cells by name, and `.` runs all
 * of them. `tests/sim/disk-trials.test.ts` always runs all cells of the files that a simulated host has.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DAMAGES, type DiskImage, damaged, FILE_KINDS, filesOf } from '../../src/sim/hosts/disk-damage.js';
import { type DiskTrial, RECENTLY_COPIED } from '../../src/sim/hosts/disk-trial.js';
import { NEWEST_LEVEL } from '../../src/store/kv/level.js';
import { freePorts } from '../helpers/free-ports.js';
import { inLongForm, isLong } from '../helpers/long-form.js';
import { releasedBuild } from '../helpers/released-build.js';
import { writeUndelivered } from './disk-images.js';
import { ALL, ThreeHosts } from './three-hosts.js';

const PORT = await freePorts(10);
const [KEEPER, VICTIM, LAGGARD] = ALL;
const MIB = 1024 * 1024;
const WAITS = /does not vote or serve|disk-full|there was no data|has no data/;

type Cell = Omit<DiskTrial, 'damage'> & { readonly damage: DiskTrial['damage'] | 'full' };

const CELLS: readonly Cell[] = [
  ...FILE_KINDS.flatMap(file => DAMAGES.map(damage => ({ file, damage }))),
  { file: 'whole disk', damage: 'full' } as const,
].flatMap(harm =>
  (['clean stop', 'crash'] as const).flatMap(end =>
    [false, true].map(hasLaggards => ({ ...harm, end, hasLaggards })),
  ),
);

const nameOf = ({ file, damage, end, hasLaggards }: Cell): string =>
  `${file}: ${damage}, ${end}, ${hasLaggards ? 'a' : 'no'} lagging peer`;

function isSelected(cell: Cell, at: number): boolean {
  const pattern = process.env.RAFTKV_TEST_CELLS;
  if (pattern !== undefined) return new RegExp(pattern).test(nameOf(cell));
  return (
    /^(newest segment: cut|(whole disk|node directory): older copy), crash, a/.test(nameOf(cell)) ||
    (isLong && at % 19 === 0)
  );
}

async function withHosts(
  use: (hosts: ThreeHosts) => Promise<void>,
  build?: string,
  settings: readonly string[] = [],
): Promise<void> {
  const hosts = new ThreeHosts(PORT, settings);
  try {
    for (const host of ALL) hosts.launch(host, build);
    await hosts.settle();
    await use(hosts);
  } finally {
    await hosts.close();
  }
}

/** Writes until the victim has another file of this kind. */
async function grow(hosts: ThreeHosts, { file }: Cell): Promise<void> {
  if (file !== 'snapshot' && file !== 'older segment' && file !== 'state-hashes') return;
  const found = (): string => filesOf(hosts.image(VICTIM), file).join();
  const before = file === 'state-hashes' ? '' : found();
  await hosts.until(`another ${file}`, async () => {
    if (file === 'older segment') await hosts.ask(VICTIM, 'SET', 'large', 'x'.repeat(MIB));
    else await hosts.write(VICTIM, 10);
    return ![before, ''].includes(found());
  });
}

/** Stops the victim. If the cell needs the file `undelivered`, writes it as a stop with an unresolved pop does. */
async function stopVictim(
  hosts: ThreeHosts,
  { file, end }: Cell,
  others: readonly number[],
): Promise<DiskImage> {
  await hosts.end([VICTIM, ...others], end === 'crash' ? 'SIGKILL' : 'SIGTERM');
  if (file === 'undelivered') writeUndelivered(hosts.dataOf(VICTIM), VICTIM);
  return hosts.image(VICTIM);
}

/** Starts the victim, at first only beside the laggard. It must serve, or say why it waits. */
async function returnVictim(hosts: ThreeHosts, { hasLaggards }: Cell): Promise<void> {
  hosts.launch(VICTIM);
  if (!hasLaggards) return;
  hosts.launch(LAGGARD);
  await hosts.until(
    'the damaged host serves or says why it waits',
    async () => WAITS.test(hosts.said(VICTIM)) || hosts.tryWrite(VICTIM),
  );
  await hosts.tryWrite(LAGGARD);
  hosts.launch(KEEPER);
}

/** Puts the victim's image on a small volume, which the file `filler` then fills. */
async function withFullDisk(
  hosts: ThreeHosts,
  image: DiskImage,
  use: (filler: string) => Promise<void>,
): Promise<void> {
  const data = hosts.dataOf(VICTIM);
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=4m,mode=700', 'tmpfs', data]).status !== 0) {
    process.stdout.write('skipped: mounting a small file system needs root\n');
    return;
  }
  try {
    hosts.putImage(VICTIM, image);
    assert.throws(() => writeFileSync(join(data, 'filler'), Buffer.alloc(4 * MIB)), /ENOSPC/);
    await use(join(data, 'filler'));
  } finally {
    spawnSync('umount', ['-l', data]);
  }
}

function returnOnFullDisk(hosts: ThreeHosts, cell: Cell, image: DiskImage): Promise<void> {
  return withFullDisk(hosts, image, async filler => {
    await returnVictim(hosts, cell);
    await hosts.until('the full host says so', async () => {
      await hosts.ask(KEEPER, 'SET', 'large', 'x'.repeat(MIB / 128));
      return hosts.said(VICTIM).includes('disk-full');
    });
    rmSync(filler);
    await hosts.settle();
  });
}

async function runCell(hosts: ThreeHosts, cell: Cell): Promise<void> {
  const { file, damage, hasLaggards } = cell;
  await grow(hosts, cell);
  let older: DiskImage = new Map();
  if (damage === 'older copy') {
    older = await stopVictim(hosts, cell, []);
    hosts.launch(VICTIM);
    await hosts.settle();
    await grow(hosts, cell);
    await awaitReports(hosts, LAGGARD, VICTIM);
  }
  if (hasLaggards) await hosts.end([LAGGARD], 'SIGKILL');
  if (RECENTLY_COPIED.includes(file)) older = hosts.image(VICTIM);
  await hosts.write(VICTIM, 20);
  if (file === 'node directory') await awaitReports(hosts, VICTIM, KEEPER);
  const image = await stopVictim(hosts, cell, hasLaggards ? [KEEPER] : []);
  assert.ok(filesOf(image, file).length > 0, `the host has no ${file}`);
  if (damage === 'full') return returnOnFullDisk(hosts, cell, image);
  hosts.putImage(VICTIM, damaged(image, { file, damage, older, share: 0.6 }));
  await returnVictim(hosts, cell);
  await hosts.settle();
  assert.is(hosts.keptAside(VICTIM).length, hosts.said(VICTIM).includes('Its old files stay') ? 1 : 0);
  assert.equal([hosts.keptAside(KEEPER), hosts.keptAside(LAGGARD)], [[], []]);
}

/** Waits until `host` has two further reports of `node`. */
async function awaitReports(hosts: ThreeHosts, host: number, node: number): Promise<void> {
  const seen = new Set<number | undefined>();
  await hosts.until('the hosts exchange reports', async () => {
    await hosts.tryWrite(node);
    return seen.add((await hosts.status(host))?.nodes[node]?.raft?.applied).size > 2;
  });
}

for (const cell of CELLS.filter(isSelected))
  test(nameOf(cell), () => withHosts(hosts => runCell(hosts, cell)));

const story = process.env.RAFTKV_TEST_CELLS === undefined ? test : test.skip;

story('after a crash of all hosts in a write, two of them serve, and each logs its truncation', () =>
  withHosts(async hosts => {
    await hosts.end(ALL, 'SIGKILL');
    for (const host of ALL) {
      const image = hosts.image(host);
      const log = image.get(filesOf(image, 'newest segment').join());
      log?.set([40, 0, 0, 0, 1, 0xa7], log.findLastIndex(byte => byte !== 0) + 1);
      hosts.putImage(host, image);
    }
    for (const host of [0, 1]) hosts.launch(host);
    await hosts.settle([0, 1]);
    for (const host of [0, 1])
      assert.match(hosts.said(host), /never durable were cut .*file wal-0+1\.log, offset \d+/);
    assert.equal(
      ALL.flatMap(host => hosts.keptAside(host)),
      [],
    );
  }),
);

story('a host without space for the snapshot that it needs says so, serves reads, and catches up later', () =>
  withHosts(async hosts => {
    await hosts.end([VICTIM], 'SIGKILL');
    // The other hosts compact their logs after 100 entries.
    await hosts.write(KEEPER, 250);
    await withFullDisk(hosts, hosts.image(VICTIM), async filler => {
      hosts.launch(VICTIM);
      await hosts.until('the full host says so', () => hosts.said(VICTIM).includes('disk-full'));
      await hosts.until('a write', async () => (await hosts.ask(KEEPER, 'SET', 'k', 'new')) === 'OK');
      await hosts.until('the full host reads', async () => (await hosts.ask(VICTIM, 'GET', 'k')) === 'new');
      rmSync(filler);
      await hosts.settle();
    });
  }),
);

story('a host with damaged files on a full disk says so, and is rebuilt when space is free', () =>
  withHosts(async hosts => {
    await hosts.end([VICTIM], 'SIGKILL');
    const image = new Map(hosts.image(VICTIM));
    for (const path of ['cluster.json', ...filesOf(image, 'newest segment')])
      image.set(path, Buffer.from('?'));
    await withFullDisk(hosts, image, async filler => {
      const says = (text: RegExp) =>
        hosts.until(`the host says ${text}`, () => text.test(hosts.said(VICTIM)));
      hosts.launch(VICTIM);
      await says(/cluster\.json is damaged, and the disk is full/);
      // This is enough for cluster.json and its copy, but not for the first files of a node.
      truncateSync(filler, statSync(filler).size - 8192);
      await says(/node 1 is not rebuilt yet, because the disk of .* lacks/);
      assert.equal(hosts.keptAside(VICTIM), []);
      // The old files are so small that this passes for room, but a new node needs more.
      truncateSync(filler, statSync(filler).size - 12_288);
      await says(/node cannot start, because the disk is full/);
      rmSync(filler);
      await hosts.settle();
      assert.is(hosts.keptAside(VICTIM).length, 1);
    });
  }),
);

story(
  'after images of different moments, every host names the host with the newest data, and nothing is moved',
  () =>
    withHosts(async hosts => {
      const images = [hosts.image(0), hosts.image(1)];
      await hosts.write(2, 5);
      for (const node of [0, 1]) await awaitReports(hosts, 2, node);
      await hosts.end(ALL, 'SIGKILL');
      for (const [host, image] of images.entries()) hosts.putImage(host, image);
      hosts.launch(2);
      await hosts.until('host 2 misses the others', () =>
        /Start hosts 127.0.0.1, 127.0.0.2/.test(hosts.said(2)),
      );
      for (const host of [0, 1]) hosts.launch(host);
      const advice =
        /nodes 0, 1 are .* Host 127.0.0.3 has the newest readable data \(.*raftkv backup FILE --data/;
      await hosts.until('all hosts give the advice', () => ALL.every(host => advice.test(hosts.said(host))));
      assert.equal(
        ALL.flatMap(host => hosts.keptAside(host)),
        [],
      );
    }),
);

const released = isLong ? releasedBuild('4d31698') : null;
inLongForm(released === null ? test.skip : story)(
  'an upgrade from format level 9 with a host down and a downgrade between rebuilds no node',
  () =>
    withHosts(async hosts => {
      const restart = async (host: number, up: readonly number[], build?: string): Promise<void> => {
        await hosts.end([host], 'SIGTERM');
        hosts.launch(host, build);
        await hosts.settle(up);
      };
      await hosts.end([2], 'SIGKILL');
      const before = hosts.image(2);
      await restart(0, [0, 1]);
      await restart(1, [0, 1]);
      await restart(0, [0, 1], released ?? '');
      await hosts.write(0, 200);
      await restart(0, [0, 1]);
      await restart(2, ALL, released ?? '');
      assert.is((await hosts.status(0))?.level, 9);
      await restart(2, ALL);
      await hosts.until(
        'the format level rises',
        async () => (await hosts.status(0))?.level === NEWEST_LEVEL,
      );
      await restart(1, ALL);
      assert.equal(
        ALL.flatMap(host => hosts.keptAside(host)),
        [],
      );

      await hosts.end([2], 'SIGKILL');
      hosts.putImage(2, before);
      await restart(2, ALL);
      assert.is(hosts.keptAside(2).length, 1, 'an image from before the upgrade is out of date');
    }, released ?? ''),
);

const withOneSlot = isLong ? releasedBuild('aaa15de') : null;
inLongForm(withOneSlot === null ? test.skip : story)(
  'a rolling upgrade from 0.7.0 and back rebuilds no intact node, and 0.7.0 knows what the new witness has seen',
  () =>
    withHosts(
      async hosts => {
        const before = hosts.image(2);
        for (const host of ALL) {
          await hosts.end([host], 'SIGTERM');
          hosts.launch(host);
          await hosts.settle();
        }
        await hosts.end(ALL, 'SIGTERM');
        hosts.putImage(
          2,
          damaged(hosts.image(2), { file: 'node directory', damage: 'older copy', older: before, share: 0 }),
        );
        hosts.launch(2, withOneSlot ?? '');
        await hosts.until('0.7.0 refuses the copy', () => hosts.said(2).includes('its own host has seen'));
        hosts.launch(1, withOneSlot ?? '');
        hosts.launch(0);
        await hosts.settle();
        assert.equal(
          ALL.map(host => hosts.keptAside(host).length),
          [0, 0, 1],
        );
      },
      withOneSlot ?? '',
      ['max_level: 10'],
    ),
);

test.run();
