/**
 * Computes the same CRC-32 as zlib, several times as fast for long data. The zlib of Node.js 26 uses no vector instructions for it.
 *
 * x^300 + x^155 + x^117 + x^89 + 1 is a multiple of the CRC's polynomial, and so is its 128th power. The checksum therefore stays the same if
 * a word of 128 bits is added to the words 145, 183, 211 and 300 places after it, and then becomes zero. That leaves zlib only the last 300
 * words (Russell, "Chorba: A novel CRC32 implementation", 2024).
 *
 * @module
 */
import { crc32 } from 'node:zlib';
import { loadVectorModule } from '../vector-module.ts';

/** `vector-checksum.wat` as a binary module, in base64; a test compares the two. */
export const MODULE =
  'AGFzbQEAAAABBgFgAn9/AAMCAQAFBAEBAQEHEAIGbWVtb3J5AgADcnVuAAAKSwFJAQF/A0AgACAA/QAEACAC/QAEACAC/QAE' +
  'kAv9USAC/QAE0A4gAv0ABLAT/VH9Uf1R/QsEACACQRBqIQIgAEEQaiIAIAFJDQALCw==';

const WORD_BYTES = 16;
/** The room begins with the last 300 words that were added to later ones. */
const REACH = 300 * WORD_BYTES;
/** A piece fits into the processor's first cache. */
const PIECE_BYTES = 24 * 1024;
/** Size from which this is faster than zlib, as measured. */
const LONG_BYTES = 16 * 1024;

const { room, run: fold } = loadVectorModule<(at: number, end: number) => void>(MODULE);

/** CRC-32 of bytes, continued from `seed`. */
export function vectorChecksum(bytes: Uint8Array, seed: number): number {
  if (fold === null || bytes.length < LONG_BYTES) return crc32(bytes, seed);
  const folded = bytes.length - REACH - (bytes.length % WORD_BYTES);
  room.fill(0, 0, REACH);
  // The CRC's register acts like a word that is added to the first one.
  for (let byte = 0; byte < 4; byte++) room[byte] = ~seed >>> (8 * byte);
  for (let at = 0; at < folded; at += PIECE_BYTES) {
    const length = Math.min(PIECE_BYTES, folded - at);
    room.set(bytes.subarray(at, at + length), REACH);
    fold(REACH, REACH + length);
    room.copyWithin(0, length, length + REACH);
  }
  // The last words are not added to each other, so zeros take their place.
  room.fill(0, REACH, 2 * REACH);
  room.set(bytes.subarray(folded), 2 * REACH);
  fold(2 * REACH, 3 * REACH);
  // With this seed, zlib begins with an empty register.
  return crc32(room.subarray(2 * REACH, 2 * REACH + bytes.length - folded), 0xffff_ffff);
}
