/** @module Tests what the reader of a snapshot returns, what it reads for that, and which damage it notices. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import {
  BLOCK_BYTES,
  encodeSnapshotFooter,
  type SnapshotFooter,
} from '../../../src/store/storage/snapshot-format.ts';
import { SnapshotReader } from '../../../src/store/storage/snapshot-reader.ts';
import { id } from '../../helpers/stubs.ts';
import { stateBytes } from './fixture.ts';
import {
  buildSnapshot,
  flipped,
  SNAPSHOT_HEADER_BYTES as HEADER,
  joined,
  OWNER,
  putFile,
  refusalOf,
  snapshotOf,
} from './stored-files.ts';
import { TracedDisk } from './traced-disk.ts';

const SNAPSHOT = snapshotOf(5, 2);
const STATE = stateBytes(2 * BLOCK_BYTES + 100).map((byte, at) => byte ^ (at >> 16));
const FILE = buildSnapshot(SNAPSHOT, STATE);

const startOfBlock = (number: number): number => HEADER + number * (BLOCK_BYTES + 4);
const damageAt = (offset: number) => ({ code: 'snapshot-damaged', file: 'snap', offset, index: 5 });

function diskWith(bytes: Uint8Array): TracedDisk {
  const disk = new TracedDisk();
  putFile(disk.memory, 'snap', bytes);
  return disk;
}

const readerOf = (bytes: Uint8Array): SnapshotReader => SnapshotReader.open(diskWith(bytes), 'snap', OWNER);

/** Returns a file of `state` with an intact footer that says something else. */
function withFooter(state: Uint8Array, change: Partial<SnapshotFooter>): Uint8Array {
  const blocks = buildSnapshot(SNAPSHOT, state).subarray(0, -24);
  const lastBlockChecksum = Buffer.from(blocks).readUInt32LE(blocks.length - 4);
  const footer = { dataBytes: state.length, lastBlockChecksum, dataChecksum: checksum(state) };
  return joined(blocks, encodeSnapshotFooter({ ...footer, ...change }));
}

test('a reader describes its snapshot from the two ends of the file', () => {
  const disk = diskWith(FILE);
  const reader = SnapshotReader.open(disk, 'snap', OWNER);
  assert.equal(
    [reader.snapshot, reader.dataBytes, reader.dataChecksum],
    [SNAPSHOT, STATE.length, checksum(STATE)],
  );
  assert.is(disk.take(), `open snap bulk; read snap 0+65536; read snap ${FILE.length - 24}+24`);
  reader.close();
  assert.is(disk.take(), 'close snap');
});

test('the file of another node is refused and closed, unless any owner is welcome', () => {
  const disk = diskWith(buildSnapshot(SNAPSHOT, new Uint8Array(1), { ...OWNER, raftId: id(7) }));
  assert.equal(
    refusalOf(() => SnapshotReader.open(disk, 'snap', OWNER)),
    { code: 'wrong-node', file: 'snap' },
  );
  assert.equal(disk.openNames, []);
  const { owner } = SnapshotReader.open(disk, 'snap', null);
  assert.equal([owner.clusterId, owner.raftId], [OWNER.clusterId, 7]);
});

test('a file with a wrong header, footer or size is refused and closed', () => {
  const empty = buildSnapshot(SNAPSHOT, new Uint8Array(0));
  for (const bytes of [
    flipped(FILE, 20),
    flipped(FILE, FILE.length - 1),
    flipped(empty, empty.length - 1),
    empty.subarray(-24),
    joined(FILE.subarray(0, 1000), FILE.subarray(1001)),
    joined(FILE.subarray(0, 1001), FILE.subarray(1000)),
    FILE.subarray(0, 10),
    new Uint8Array(0),
  ]) {
    const disk = diskWith(bytes);
    const refusal = refusalOf(() => SnapshotReader.open(disk, 'snap', OWNER));
    assert.equal([refusal, disk.openNames], [{ code: 'snapshot-damaged', file: 'snap' }, []]);
    assert.not.match(disk.take(), 'read snap -');
  }
});

test('any range of the state can be read, and ends with the state', () => {
  const reader = readerOf(FILE);
  for (const offset of [
    0,
    1,
    BLOCK_BYTES - 1,
    BLOCK_BYTES,
    2 * BLOCK_BYTES + 7,
    STATE.length,
    STATE.length + 9,
  ]) {
    for (const length of [0, 1, 2, BLOCK_BYTES, STATE.length]) {
      const difference = Buffer.compare(reader.read(offset, length), STATE.subarray(offset, offset + length));
      assert.is(difference, 0, `${offset}+${length}`);
    }
  }
});

test('a block is read once, together with the checksum before it', () => {
  const disk = diskWith(FILE);
  const reader = SnapshotReader.open(disk, 'snap', OWNER);
  disk.take();
  const readsFor = (offset: number, length: number): string => {
    reader.read(offset, length);
    return disk.take();
  };
  assert.is(
    readsFor(BLOCK_BYTES, 5),
    `read snap ${startOfBlock(1) - 4}+4; read snap ${startOfBlock(1)}+65540`,
  );
  assert.is(readsFor(0, BLOCK_BYTES), `read snap ${HEADER}+65540`);
  assert.is(readsFor(10, 10), '');
  assert.is(
    readsFor(2 * BLOCK_BYTES, 5),
    `read snap ${startOfBlock(2) - 4}+4; read snap ${startOfBlock(2)}+104`,
  );
});

test('an intact file of any size passes the check', () => {
  for (const size of [0, 1, BLOCK_BYTES, BLOCK_BYTES + 1, 2 * BLOCK_BYTES])
    assert.is(
      refusalOf(() => readerOf(buildSnapshot(SNAPSHOT, STATE.subarray(0, size))).verify()),
      null,
    );
});

test('a damaged block is refused with its offset each time, and the other blocks stay readable', () => {
  for (const [damaged, intact] of [
    [0, 1],
    [1, 0],
    [2, 1],
  ] as const) {
    const reader = readerOf(flipped(FILE, startOfBlock(damaged) + 50));
    const readFrom = (number: number): Uint8Array => reader.read(number * BLOCK_BYTES, 60);
    assert.equal(
      refusalOf(() => reader.verify()),
      damageAt(startOfBlock(damaged)),
    );
    for (let round = 0; round < 2; round++) {
      assert.equal(readFrom(intact), STATE.slice(intact * BLOCK_BYTES, intact * BLOCK_BYTES + 60));
      assert.equal(
        refusalOf(() => readFrom(damaged)),
        damageAt(startOfBlock(damaged)),
      );
    }
  }
});

test('the last block must be the one that the footer names', () => {
  for (const size of [BLOCK_BYTES + 1, 2 * BLOCK_BYTES]) {
    const reader = readerOf(withFooter(STATE.subarray(0, size), { lastBlockChecksum: 1 }));
    assert.is(reader.read(0, BLOCK_BYTES).length, BLOCK_BYTES);
    assert.equal(
      refusalOf(() => reader.read(BLOCK_BYTES, 1)),
      damageAt(startOfBlock(1)),
    );
  }
});

test('the check compares the whole state with the checksum in the footer', () => {
  assert.equal(
    refusalOf(() => readerOf(withFooter(STATE, { dataChecksum: 1 })).verify()),
    damageAt(0),
  );
});

test('the blocks are the state, and a damaged block is never yielded', () => {
  const copies = readerOf(FILE)
    .blocks()
    .map(block => block.slice());
  assert.equal(joined(...copies), STATE);
  const blocks = readerOf(flipped(FILE, startOfBlock(1) + 7)).blocks();
  assert.equal(blocks.next().value, STATE.subarray(0, BLOCK_BYTES));
  assert.equal(
    refusalOf(() => blocks.next()),
    damageAt(startOfBlock(1)),
  );
});

test.run();
