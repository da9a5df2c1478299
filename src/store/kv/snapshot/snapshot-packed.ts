/**
 * Writes a packed collection to a snapshot without creating objects. The records equal those of any other collection.
 *
 * @module
 */
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { formatDouble } from '../numbers/double.ts';
import type { KeyTable } from '../store/key-table.ts';
import { PACKED_HEAD_BYTES, sizeAt, typeAt } from '../store/packed-value.ts';
import { readScore } from '../values/packed-scores.ts';
import { PackedReader } from '../values/packed-texts.ts';
import { RECORD, writeEntryHead, writeRecord } from './snapshot-format.ts';

/** Writes the entry in `slot`, whose packed bytes must be up to date. */
export function writePacked(out: ByteWriter, table: KeyTable, slot: number): void {
  const ref = table.slots.get(slot);
  const { bytes } = table.log.chunkOf(ref);
  const start = table.log.valueStart(ref);
  const type = typeAt(bytes, start);
  const size = sizeAt(bytes, start);
  writeRecord(out, RECORD.collection, () => {
    writeEntryHead(out, table, slot);
    out.u8(type.snapshotNumber);
    out.u32(size);
  });
  writeRecord(out, RECORD.elements, () => {
    const count = size * type.textsPerElement;
    out.u32(slot);
    out.u32(count);
    const reader = new PackedReader(bytes, start + PACKED_HEAD_BYTES);
    for (let at = 0; at < count; at++) {
      if (type.name === 'zset' && at % 2 === 1) out.text(formatDouble(readScore(reader)));
      else {
        reader.skip();
        out.bytes(bytes, reader.start, reader.end);
      }
    }
  });
}
