/**
 * The gaps as bytes, for snapshots and for the hash of the state.
 *
 * ```
 * gaps  = u32 count, count × key
 * key   = u16 database, text key, f64 deadlineMs, u32 count, count × place, u32 count, count × f64 ordinal of a mover, items
 * place = f64 position, u32 count, count × gap
 * gap   = f64 ordinal, text type, f64 deadlineMs, f64 first, f64 count, items
 * items = u32 count, count × (f64 position, f64 ordinal)
 * ```
 *
 * @module
 */
import type { ByteReader } from '../bytes/byte-reader.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import type { Databases } from '../store/databases.ts';
import { type Gap, KeyGaps, type MovedItem } from './key-gaps.ts';
import { Positions } from './positions.ts';

function writeEach<Item>(out: ByteWriter, items: readonly Item[], write: (item: Item) => void): void {
  out.u32(items.length);
  for (const item of items) write(item);
}

function readEach<Item>(input: ByteReader, read: () => Item): Item[] {
  const items: Item[] = [];
  for (let left = input.u32(); left > 0; left--) items.push(read());
  return items;
}

export function writeGaps(out: ByteWriter, keys: readonly KeyGaps[]): void {
  writeEach(out, keys, owner => {
    out.u16(owner.store.database);
    out.text(owner.key);
    out.f64(owner.deadlineMs);
    writeEach(out, owner.gaps.entries(), ({ position, value }) => {
      out.f64(position);
      writeEach(out, value, gap => writeGap(out, gap));
    });
    writeEach(out, [...owner.movers], ordinal => out.f64(ordinal));
    writeItems(out, owner.movedItems.entries());
  });
}

function writeGap(out: ByteWriter, gap: Gap): void {
  out.f64(gap.ordinal);
  out.text(gap.type);
  out.f64(gap.deadlineMs);
  out.f64(gap.run.first);
  out.f64(gap.run.count);
  writeItems(out, gap.run.movedItems);
}

function writeItems(out: ByteWriter, items: readonly MovedItem[]): void {
  writeEach(out, items, ({ position, value }) => {
    out.f64(position);
    out.f64(value);
  });
}

/** @throws RangeError if the bytes are damaged */
export function readGaps(input: ByteReader, databases: Databases): readonly KeyGaps[] {
  return readEach(input, () => {
    const owner = new KeyGaps(databases.at(input.u16()), input.text());
    const readPlace = () => ({ position: input.f64(), value: readEach(input, () => readGap(input, owner)) });
    owner.deadlineMs = input.f64();
    owner.gaps = new Positions(readEach(input, readPlace));
    for (const ordinal of readEach(input, () => input.f64())) owner.movers.add(ordinal);
    owner.movedItems = new Positions(readItems(input));
    return owner;
  });
}

const readGap = (input: ByteReader, owner: KeyGaps): Gap => ({
  owner,
  ordinal: input.f64(),
  type: input.text(),
  deadlineMs: input.f64(),
  run: { first: input.f64(), count: input.f64(), movedItems: readItems(input) },
});

const readItems = (input: ByteReader): readonly MovedItem[] =>
  readEach(input, () => ({ position: input.f64(), value: input.f64() }));
