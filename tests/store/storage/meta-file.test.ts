/** @module Tests the two slots of the meta file: which one counts, and which one is overwritten. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checksum } from '../../../src/store/storage/checksum.ts';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { type Meta, MetaFile } from '../../../src/store/storage/meta-file.ts';
import { MEMBERS } from './fixture.ts';
import { ascii, flipped, joined, OWNER, putFile, refusalOf, thrownBy } from './stored-files.ts';
import { diskFull, TracedDisk } from './traced-disk.ts';

const META: Meta = { ...OWNER, starts: 1, initialMembers: MEMBERS };

function slotOf(change: object = {}): Uint8Array {
  const line = JSON.stringify({ version: 1, ...META, ...change });
  return ascii(`${line}\n${checksum(ascii(line)).toString(16).padStart(8, '0')}\n`.padEnd(4096));
}

const DAMAGED = flipped(slotOf(), 20);

function setUp(first: Uint8Array, second: Uint8Array) {
  const disk = new TracedDisk();
  putFile(disk.memory, 'meta', joined(first, second));
  const file = MetaFile.read(disk);
  assert.ok(file);
  assert.equal([disk.takeChanges(), disk.openNames], ['', []]);
  const update = (starts: number): string => {
    file.update({ starts });
    return disk.takeChanges();
  };
  return { disk, file, update };
}

const durableWrite = (slot: number): string => `write meta ${slot * 4096}+4096; syncNow meta`;

test('a directory without the file has no meta data', () => {
  const disk = new TracedDisk();
  putFile(disk.memory, 'meta.tmp', slotOf());
  assert.is(MetaFile.read(disk), null);
});

test('a new file has two equal slots, and is durable before it gets its name', () => {
  const disk = new TracedDisk();
  const file = MetaFile.create(disk, META);
  assert.equal(disk.take().split('; '), [
    'create meta.tmp log',
    'write meta.tmp 0+4096',
    'write meta.tmp 4096+4096',
    'syncNow meta.tmp',
    'close meta.tmp',
    'rename meta.tmp meta',
    'syncDirectory',
  ]);
  assert.equal(readWholeFile(disk.memory, 'meta'), joined(slotOf(), slotOf()));
  assert.equal([file.meta, file.isSlotDamaged], [META, false]);
  file.update({ starts: 2 });
  assert.is(disk.takeChanges(), durableWrite(0));
});

test('a new file that cannot be written is closed, and does not get its name', () => {
  const disk = new TracedDisk();
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => MetaFile.create(disk, META)),
    error,
  );
  assert.equal([disk.names, disk.openNames], [['meta.tmp'], []]);
});

test('the data may fill a slot, but not exceed it', () => {
  const spareBytes = 4096 - JSON.stringify({ version: 1, ...META, clusterId: '' }).length - 10;
  const create = (length: number) =>
    MetaFile.create(new TracedDisk(), { ...META, clusterId: 'x'.repeat(length) });
  assert.is(create(spareBytes).meta.clusterId.length, spareBytes);
  assert.throws(() => create(spareBytes + 1), /too large/);
});

test('the slot with more starts counts, then the one with the later segment, and the other is overwritten', () => {
  for (const [newer, older] of [
    [
      { starts: 3, segment: 1 },
      { starts: 2, segment: 5 },
    ],
    [
      { starts: 2, segment: 6 },
      { starts: 2, segment: 5 },
    ],
    [{ starts: 2, segment: 1 }, { starts: 2 }],
  ] as const) {
    for (const [first, second, olderSlot] of [
      [newer, older, 1],
      [older, newer, 0],
    ] as const) {
      const { file, update } = setUp(slotOf(first), slotOf(second));
      assert.equal([file.meta, file.isSlotDamaged], [{ ...META, ...newer }, false]);
      assert.is(update(9), durableWrite(olderSlot));
    }
  }
});

test('updates take turns with the slots, and keep the other fields', () => {
  const { disk, file, update } = setUp(slotOf(), slotOf());
  assert.equal([2, 3, 4].map(update), [0, 1, 0].map(durableWrite));
  file.update({ segment: 7 });
  assert.equal([file.meta, disk.openNames], [{ ...META, starts: 4, segment: 7 }, []]);
  assert.equal(readWholeFile(disk, 'meta'), joined(slotOf({ starts: 4 }), slotOf({ starts: 4, segment: 7 })));
});

test('a failed update changes nothing, and the next one takes the same slot', () => {
  const { disk, file, update } = setUp(slotOf(), slotOf());
  const error = diskFull();
  disk.failAt('write', error);
  assert.is(
    thrownBy(() => update(2)),
    error,
  );
  assert.equal([file.meta, disk.openNames, disk.takeChanges()], [META, [], 'write meta 0+4096']);
  assert.is(update(2), durableWrite(0));
});

test('a damaged slot counts as one more start, and is repaired before the intact slot is overwritten', () => {
  const intact = slotOf({ starts: 5 });
  for (const [first, second, damagedSlot] of [
    [DAMAGED, intact, 0],
    [intact, DAMAGED, 1],
    [intact, new Uint8Array(0), 1],
  ] as const) {
    const { file, update } = setUp(first, second);
    assert.equal([file.meta, file.isSlotDamaged], [{ ...META, starts: 6 }, true]);
    assert.is(update(7), `${durableWrite(damagedSlot)}; ${durableWrite(1 - damagedSlot)}`);
    assert.is(file.isSlotDamaged, false);
    assert.is(update(8), durableWrite(1 - damagedSlot));
  }
});

test('two damaged slots are refused', () => {
  assert.equal(
    refusalOf(() => setUp(DAMAGED, DAMAGED)),
    { code: 'meta-damaged', file: 'meta' },
  );
});

test('an intact slot of another version is refused', () => {
  assert.equal(
    refusalOf(() => setUp(slotOf(), slotOf({ version: 2 }))),
    { code: 'format-unknown', file: 'meta' },
  );
});

test.run();
