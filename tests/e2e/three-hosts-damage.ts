/**
 * Crosses every kind of file with every kind of damage, on one of three real hosts.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { DAMAGES, type DiskImage, damaged, FILE_KINDS, filesOf } from '../../src/sim/hosts/disk-damage.ts';
import { type DiskTrial, RECENTLY_COPIED } from '../../src/sim/hosts/disk-trial.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { writeUndelivered } from './disk-images.ts';
import { ALL, ThreeHosts } from './three-hosts.ts';

const PORT = await freePorts(10);
export const [KEEPER, VICTIM] = ALL;
const [, , LAGGARD] = ALL;
const MIB = 1024 * 1024;
const WAITS = /does not vote or serve|disk-full|there was no data|has no data/;

type Cell = Omit<DiskTrial, 'damage'> & { readonly damage: DiskTrial['damage'] | 'full' };

export const CELLS: readonly Cell[] = [
  ...FILE_KINDS.flatMap(file => DAMAGES.map(damage => ({ file, damage }))),
  { file: 'whole disk', damage: 'full' } as const,
].flatMap(harm =>
  (['clean stop', 'crash'] as const).flatMap(end =>
    [false, true].map(hasLaggards => ({ ...harm, end, hasLaggards })),
  ),
);

export const nameOf = ({ file, damage, end, hasLaggards }: Cell): string =>
  `${file}: ${damage}, ${end}, ${hasLaggards ? 'a' : 'no'} lagging peer`;

export async function withHosts(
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
export async function withFullDisk(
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

export async function runCell(hosts: ThreeHosts, cell: Cell): Promise<void> {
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
export async function awaitReports(hosts: ThreeHosts, host: number, node: number): Promise<void> {
  const seen = new Set<number | undefined>();
  await hosts.until('the hosts exchange reports', async () => {
    await hosts.tryWrite(node);
    return seen.add((await hosts.status(host))?.nodes[node]?.raft?.applied).size > 2;
  });
}
