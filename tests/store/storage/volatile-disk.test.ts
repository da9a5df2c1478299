/** The owner of a `VolatileDisk` has exactly what was synced. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { applySharedChange, SharedMemoryDisk } from '../../../src/store/storage/disk/shared-memory-disk.ts';
import { VolatileDisk } from '../../../src/store/storage/disk/volatile-disk.ts';

function open() {
  const files = new Map<string, SharedArrayBuffer>();
  const disk = new VolatileDisk(
    onChange => new SharedMemoryDisk(files, onChange, { firstReserveBytes: 1 << 16 }),
    change => applySharedChange(files, change),
  );
  const put = (name: string, text: string) => {
    const file = disk.create(name, 'log');
    file.write(Buffer.from(text), 0);
    file.syncNow();
    return file;
  };
  const afterPowerCut = () => {
    const left = new SharedMemoryDisk(files, () => {});
    return Object.fromEntries(
      left.list().map(name => [name, Buffer.from(readWholeFile(left, name)).toString()]),
    );
  };
  return { disk, put, afterPowerCut };
}

test('a power cut loses the bytes that were written after a sync began', () => {
  const { disk, put, afterPowerCut } = open();
  const file = put('log', 'old');
  disk.syncDirectory();
  file.write(Buffer.from('new'), 2);
  const sync = file.prepareSync?.();
  file.truncate(1);
  assert.equal(afterPowerCut(), { log: 'old' });
  sync?.(() => {});
  assert.equal([afterPowerCut(), file.size()], [{ log: 'olnew' }, 1]);
});

test('a power cut undoes unsynced names, and a removed file returns with its own bytes', () => {
  const { disk, put, afterPowerCut } = open();
  for (const name of ['a', 'b']) put(name, name).close();
  disk.syncDirectory();
  disk.remove('a');
  put('new', 'c').close();
  disk.rename('new', 'b');
  put('d', 'd').close();
  assert.equal(afterPowerCut(), { a: 'a', b: 'b' });
  disk.syncDirectory();
  assert.equal(afterPowerCut(), { b: 'c', d: 'd' });
});

test('a file that outgrows its buffer keeps its synced bytes', () => {
  const { disk, put, afterPowerCut } = open();
  const file = put('log', '');
  disk.syncDirectory();
  file.write(Buffer.alloc(1 << 17, 'x'), 0);
  file.syncNow();
  assert.is(afterPowerCut().log?.length, 1 << 17);
});

test.run();
