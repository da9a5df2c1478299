/**
 * Tests the removal of a large file. Its name disappears immediately, and its space is freed in parts.
 *
 * @module
 */
import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { RealDisk } from '../../../src/store/storage/disk/real-disk.ts';

const DESCRIPTORS = '/proc/self/fd';
const MEBIBYTE = 1024 * 1024;
const LARGE_BYTES = 30 * MEBIBYTE;

const giving = suite('give back');
let directory = '';
giving.before.each(() => {
  directory = mkdtempSync(join(tmpdir(), 'raftkv-storage-'));
});
giving.after.each(() => rmSync(directory, { recursive: true, force: true }));

/** Returns the remaining size of a deleted file, or null if no process has it open. */
function heldBytes(path: string): number | null {
  for (const descriptor of readdirSync(DESCRIPTORS)) {
    const link = join(DESCRIPTORS, descriptor);
    try {
      if (readlinkSync(link) === `${path} (deleted)`) return statSync(link).size;
    } catch {
      // The descriptor of readdir itself is already closed.
    }
  }
  return null;
}

const withProc = existsSync(DESCRIPTORS) ? giving : giving.skip;
if (!existsSync(DESCRIPTORS)) process.stdout.write('skipped: tests that need /proc\n');

withProc('shrinks a removed file step by step and lets go of it', async () => {
  const disk = new RealDisk(directory);
  const path = join(directory, 'large');
  writeFileSync(path, Buffer.alloc(LARGE_BYTES));
  disk.remove('large');
  assert.equal(disk.list(), []);
  const sizes = new Set<number>();
  for (let size = heldBytes(path); size !== null; size = heldBytes(path)) {
    sizes.add(size);
    await setTimeout(1);
  }
  // The last piece is smaller, and leaves the file empty.
  sizes.delete(0);
  assert.ok(sizes.size > 1, `seen ${[...sizes]}`);
  for (const size of sizes) assert.is((LARGE_BYTES - size) % (8 * MEBIBYTE), 0);
});

withProc('several files shrink one after the other', async () => {
  const disk = new RealDisk(directory);
  const names = ['one', 'two', 'three'];
  for (const name of names) writeFileSync(join(directory, name), Buffer.alloc(LARGE_BYTES));
  for (const name of names) disk.remove(name);
  const held = (): (number | null)[] => names.map(name => heldBytes(join(directory, name)));
  for (let sizes = held(); sizes.some(size => size !== null); sizes = held()) {
    const begun = sizes.filter(size => size !== null && size < LARGE_BYTES);
    assert.ok(begun.length <= 1, `${sizes}`);
    await setTimeout(1);
  }
});

giving('a small file goes as a whole', () => {
  const disk = new RealDisk(directory);
  writeFileSync(join(directory, 'small'), 'x');
  disk.remove('small');
  assert.equal(disk.list(), []);
  if (existsSync(DESCRIPTORS)) assert.is(heldBytes(join(directory, 'small')), null);
});

giving.run();
