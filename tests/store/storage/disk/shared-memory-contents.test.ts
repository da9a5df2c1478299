/** @module Tests the buffers of the shared-memory disk: what the owner learns, how they grow, and when they are used again. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type FileUse, readWholeFile } from '../../../../src/store/storage/disk/disk.ts';
import {
  applySharedChange,
  type SharedFileChange,
  SharedMemoryDisk,
} from '../../../../src/store/storage/disk/shared-memory-disk.ts';
import { needsPosix } from '../../../helpers/needs-posix.ts';
import { Calls } from '../../../helpers/stubs.ts';
import { codeOf } from '../fixture.ts';
import { ascii, putFile } from '../stored-files.ts';

const KIB = 1024;
const SIZES = { fileBytesMax: 1024 * KIB };
const FEW_ADDRESSES = { ...SIZES, firstReserveBytes: 64 * KIB };

/** The owner numbers the buffers from 1, in the order in which it first sees them. */
function setUp(sizes: ConstructorParameters<typeof SharedMemoryDisk>[2] = SIZES) {
  const files = new Map<string, SharedArrayBuffer>();
  const seen: SharedArrayBuffer[] = [];
  const told = new Calls();
  const onChange = (change: SharedFileChange): void => {
    applySharedChange(files, change);
    if (change.kind !== 'put') {
      told.add(...Object.values(change));
      return;
    }
    if (!seen.includes(change.content)) seen.push(change.content);
    told.add('put', change.name, seen.indexOf(change.content) + 1);
  };
  const nextDisk = (): SharedMemoryDisk => new SharedMemoryDisk(files, onChange, sizes);
  const disk = nextDisk();
  /** Creates a file, and returns the number of its buffer. */
  const bufferFor = (name: string, use: FileUse = 'log', on = disk): number => {
    on.create(name, use).close();
    return Number(told.take().split(' ').at(-1));
  };
  return { files, told, disk, nextDisk, bufferFor };
}

test('the owner learns of each change of a name, and the next thread finds the files', () => {
  const { told, disk, nextDisk } = setUp();
  for (const name of ['c', 'b', 'a']) putFile(disk, name, ascii(`in ${name}`));
  disk.rename('a', 'd');
  disk.rename('d', 'a');
  disk.remove('b');
  disk.syncDirectory();
  assert.is(told.take(), 'put c 1; put b 2; put a 3; rename a d; rename d a; remove b');
  assert.equal(
    [disk.list(), nextDisk().list()],
    [
      ['a', 'c'],
      ['a', 'c'],
    ],
  );
  assert.equal(readWholeFile(nextDisk(), 'a'), ascii('in a'));
});

test('a call with a wrong name fails, and the owner learns nothing', () => {
  const { told, disk, bufferFor } = setUp();
  bufferFor('a');
  assert.is(
    codeOf(() => disk.create('a', 'log')),
    'already-exists',
  );
  for (const call of [() => disk.open('b', 'log'), () => disk.rename('b', 'a'), () => disk.remove('b')])
    assert.is(codeOf(call), 'not-found');
  assert.equal([told.take(), disk.list()], ['', ['a']]);
});

test('the rename of a file that the owner does not know creates none', () => {
  const files = new Map<string, SharedArrayBuffer>();
  applySharedChange(files, { kind: 'rename', from: 'a', to: 'b' });
  assert.is(files.size, 0);
});

test('a buffer is used again only after its file is removed and its last handle is closed', () => {
  const { disk, bufferFor } = setUp();
  bufferFor('a');
  const [first, second] = [disk.open('a', 'log'), disk.open('a', 'log')];
  assert.is(bufferFor('b'), 2);
  disk.remove('a');
  first.close();
  first.close();
  assert.is(bufferFor('c'), 3);
  second.close();
  assert.equal([bufferFor('d'), bufferFor('e')], [1, 4]);
});

test('a buffer that is used again belongs to its new file, which begins empty', () => {
  const { disk, bufferFor } = setUp();
  putFile(disk, 'a', ascii('old'));
  disk.remove('a');
  assert.equal([bufferFor('b'), bufferFor('c'), readWholeFile(disk, 'b').length], [1, 2, 0]);
});

test('a rename frees the buffer of the file that it replaces, but not that of the file itself', () => {
  const { disk, bufferFor } = setUp();
  bufferFor('a');
  disk.rename('a', 'a');
  assert.is(bufferFor('b'), 2);
  disk.rename('b', 'a');
  assert.is(bufferFor('c'), 1);
});

test('at most eight buffers are kept, and only for files of the same use', () => {
  const { disk, bufferFor } = setUp();
  const names = [...'abcdefghi'];
  for (const name of names) bufferFor(name, 'bulk');
  for (const name of names) disk.remove(name);
  assert.is(bufferFor('log'), 10);
  assert.equal(
    names.map(name => bufferFor(name, 'bulk')).sort((a, b) => a - b),
    [1, 2, 3, 4, 5, 6, 7, 8, 11],
  );
});

test('the buffer of a file that this thread has never opened is not used again', () => {
  const { nextDisk, bufferFor } = setUp();
  bufferFor('a');
  const next = nextDisk();
  next.remove('a');
  assert.is(bufferFor('b', 'log', next), 2);
});

test('a buffer begins with 64 KiB and doubles, up to the largest size of a file', () => {
  const { files, disk } = setUp({ fileBytesMax: 500 * KIB });
  const file = disk.create('a', 'log');
  const bufferBytesFor = (size: number): number | undefined => {
    file.truncate(size);
    return files.get('a')?.byteLength;
  };
  const sizes = [1, 64 * KIB - 8, 64 * KIB - 7, 300 * KIB, 301 * KIB];
  assert.equal(sizes.map(bufferBytesFor), [64 * KIB, 64 * KIB, 128 * KIB, 300 * KIB + 8, 500 * KIB + 8]);
});

test('a file may have exactly the largest size, with any number of addresses at first', () => {
  for (const sizes of [SIZES, FEW_ADDRESSES, { ...SIZES, firstReserveBytes: 4096 * KIB }]) {
    const file = setUp(sizes).disk.create('a', 'log');
    file.write(ascii('x'), SIZES.fileBytesMax - 1);
    assert.is(
      codeOf(() => file.write(ascii('x'), SIZES.fileBytesMax)),
      'disk-full',
    );
    assert.is(
      codeOf(() => file.truncate(SIZES.fileBytesMax + 1)),
      'disk-full',
    );
    assert.is(file.size(), SIZES.fileBytesMax);
  }
});

test('a file that outgrows its addresses moves to a buffer for twice its size, and no other file moves', () => {
  const { told, disk, bufferFor } = setUp(FEW_ADDRESSES);
  for (const name of ['a', 'other']) bufferFor(name);
  const file = disk.open('a', 'log');
  const toldAt = (size: number): string => {
    file.truncate(size);
    return told.take();
  };
  assert.equal([64 * KIB, 64 * KIB + 1, 128 * KIB + 2, 128 * KIB + 3].map(toldAt), [
    '',
    'put a 3',
    '',
    'put a 4',
  ]);
});

test('all handles follow a file that has moved, and its new buffer is used again after the last of them', () => {
  const { disk, bufferFor } = setUp(FEW_ADDRESSES);
  const [writer, early] = [disk.create('a', 'log'), disk.open('a', 'log')];
  writer.write(ascii('old'), 0);
  writer.write(ascii('new'), 100 * KIB);
  const late = disk.open('a', 'log');
  early.write(ascii('O'), 0);
  const target = new Uint8Array(3);
  assert.equal([late.read(target, 0), target, early.size()], [3, ascii('Old'), 100 * KIB + 3]);
  disk.remove('a');
  late.close();
  early.close();
  assert.is(bufferFor('b'), 3);
  writer.close();
  assert.is(bufferFor('c'), 2);
});

test('a removed file that moves does not get its name back', () => {
  const { told, disk } = setUp(FEW_ADDRESSES);
  const file = disk.create('a', 'log');
  disk.remove('a');
  file.truncate(100 * KIB);
  assert.equal([told.take(), disk.list(), file.size()], ['put a 1; remove a', [], 100 * KIB]);
});

test('a file has zeros where nothing was written since it was cut, and grows only at its end', () => {
  const { disk } = setUp();
  const file = disk.create('a', 'log');
  const text = (): string => new TextDecoder().decode(readWholeFile(disk, 'a')).replaceAll('\0', '.');
  file.write(ascii('abcdefgh'), 0);
  file.write(ascii('B'), 1);
  file.write(new Uint8Array(0), 20);
  assert.is(text(), 'aBcdefgh');
  file.truncate(2);
  file.write(ascii('E'), 4);
  assert.is(text(), 'aB..E');
  file.truncate(7);
  assert.is(text(), 'aB..E..');
});

test('a read ends with its target or with the file', () => {
  const file = setUp().disk.create('a', 'log');
  file.write(ascii('abcdefgh'), 0);
  file.truncate(5);
  const readAt = (position: number): unknown[] => {
    const target = ascii('...');
    return [file.read(target, position), new TextDecoder().decode(target)];
  };
  assert.equal([1, 3, 5, 6].map(readAt), [
    [3, 'bcd'],
    [2, 'de.'],
    [0, '...'],
    [0, '...'],
  ]);
});

test('a sync succeeds at once, and a closed file refuses each call', () => {
  const file = setUp().disk.create('a', 'log');
  const results: unknown[] = [];
  const sync = (): void => file.sync(error => results.push(error));
  sync();
  file.close();
  const bytes = new Uint8Array(0);
  const calls = [
    () => file.size(),
    () => file.read(bytes, 0),
    () => file.write(bytes, 0),
    () => file.truncate(1),
  ];
  for (const call of [...calls, sync, () => file.syncNow()]) assert.is(codeOf(call), 'disk-io');
  assert.equal([file.name, results], ['a', [null]]);
});

test('a new disk takes the memory of an earlier one, but none of its data and no open file', () => {
  const { files, told, disk, nextDisk, bufferFor } = setUp();
  for (const name of ['kept', 'removed']) putFile(disk, name, ascii('old data'));
  const open = disk.create('open', 'log');
  open.write(ascii('in use'), 0);
  disk.remove('removed');
  files.clear();
  told.take();
  const next = nextDisk();
  next.inherit(disk);
  assert.equal(next.list(), []);
  const buffers = ['a', 'b', 'c'].map(name => bufferFor(name, 'log', next));
  assert.equal(buffers.toSorted(), [1, 2, 4]);
  const file = next.open('a', 'log');
  file.write(ascii('x'), 3);
  assert.equal(readWholeFile(next, 'a'), ascii('\0\0\0x'));
  assert.is(open.size(), 'in use'.length);
});

test('the owner learns which buffers are reused, so that it counts their memory once', () => {
  const reused: boolean[] = [];
  const disk = new SharedMemoryDisk(new Map(), change => {
    if (change.kind === 'put') reused.push(change.isReused === true);
  });
  disk.create('a', 'log').close();
  disk.remove('a');
  for (const name of ['b', 'c']) disk.create(name, 'log').close();
  assert.equal(reused, [false, true, false]);
});

needsPosix(test, 'Windows reserves memory for untouched pages')('a file can exceed 4 GiB', () => {
  const size = 2 ** 32 + KIB;
  // A file that the test has not filled takes no memory.
  const content = new SharedArrayBuffer(size, { maxByteLength: size + KIB });
  new Float64Array(content, 0, 1)[0] = size;
  const file = new SharedMemoryDisk(new Map([['snapshot', content]]), () => {}).open('snapshot', 'bulk');
  file.write(ascii('end'), size);
  const read = new Uint8Array(3);
  assert.equal([file.read(read, size), [...read], file.size()], [3, [...ascii('end')], size + 3]);
});

test('a file that gets no memory to grow reports a full disk, and keeps its data', () => {
  const content = new SharedArrayBuffer(KIB, { maxByteLength: 8 * KIB });
  content.grow = () => {
    throw new RangeError('Out of memory');
  };
  const disk = new SharedMemoryDisk(new Map([['a', content]]), () => {});
  const file = disk.open('a', 'log');
  file.write(ascii('kept'), 0);
  assert.is(
    codeOf(() => file.write(ascii('x'), 2 * KIB)),
    'disk-full',
  );
  assert.equal(readWholeFile(disk, 'a'), ascii('kept'));
});

test.run();
