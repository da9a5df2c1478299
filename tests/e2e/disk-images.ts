/**
 * Reads and replaces the files of a real data directory.
 *
 * @module
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import type { DiskImage } from '../../src/sim/hosts/disk-damage.ts';
import { RealDisk } from '../../src/store/storage/disk/real-disk.ts';
import { MetaFile } from '../../src/store/storage/meta-file.ts';
import { UndeliveredFile } from '../../src/store/storage/undelivered-file.ts';

const DATA_FILE = /^(cluster\.json|witness|node-\d+\/[^/]+)$/;

export function readImage(data: string): DiskImage {
  const paths = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter(
    path => DATA_FILE.test(path) && !/\.(tmp|new)$/.test(path) && existsSync(join(data, path)),
  );
  return new Map(paths.map(path => [path, readFileSync(join(data, path))]));
}

export function writeImage(data: string, image: DiskImage): void {
  for (const name of readdirSync(data)) rmSync(join(data, name), { recursive: true });
  for (const [path, bytes] of image) {
    mkdirSync(dirname(join(data, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(data, path), bytes, { mode: 0o600 });
  }
}

/** Returns the directories with the files of rebuilt nodes. */
export const keptAsideIn = (data: string): readonly string[] =>
  readdirSync(data).filter(name => /^node-\d+\.damaged-/.test(name));

/** Writes the file `undelivered` of a stopped node, as a stop with an unresolved pop does. */
export function writeUndelivered(data: string, node: number): void {
  const disk = new RealDisk(join(data, `node-${node}`));
  const meta = MetaFile.read(disk)?.meta;
  assert.ok(meta);
  new UndeliveredFile(disk, meta, meta.starts, []).write({ epoch: meta.starts, waits: [1] });
}
