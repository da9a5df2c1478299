/** @module Makes dumps as a future version of Redis would write them. */
import { Crc64 } from '../../../../src/store/kv/rdb/crc64.ts';

/** Returns the encoded value with the version and the checksum of a dump. */
export function dumpOfVersion(encoded: string, version: number): string {
  const body = `${encoded}${String.fromCharCode(version)}\0`;
  const crc = new Crc64();
  crc.add(Buffer.from(body, 'latin1'));
  return body + crc.sum().toString('latin1');
}
