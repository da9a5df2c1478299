/**
 * CRC-64 as Redis computes it: Jones polynomial, reflected bits, initial value 0.
 *
 * @module
 */

const POLYNOMIAL = 0x95ac9329ac4bc9b5n;

/** Lookup tables with the high and the low word for each byte. */
const HIGH = new Int32Array(256);
const LOW = new Int32Array(256);
for (let byte = 0; byte < 256; byte++) {
  let rest = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) rest = (rest & 1n) === 1n ? (rest >> 1n) ^ POLYNOMIAL : rest >> 1n;
  HIGH[byte] = Number(BigInt.asIntN(32, rest >> 32n));
  LOW[byte] = Number(BigInt.asIntN(32, rest));
}

export class Crc64 {
  static readonly BYTES = 8;
  #high = 0;
  #low = 0;

  /** Adds `bytes` to the checksum. */
  add(bytes: Uint8Array): void {
    let high = this.#high;
    let low = this.#low;
    for (let at = 0; at < bytes.length; at++) {
      const index = (low ^ (bytes[at] ?? 0)) & 0xff;
      low = ((low >>> 8) | (high << 24)) ^ (LOW[index] ?? 0);
      high = (high >>> 8) ^ (HIGH[index] ?? 0);
    }
    this.#high = high;
    this.#low = low;
  }

  /** Returns the checksum as eight bytes, lowest byte first. */
  sum(): Buffer {
    const sum = Buffer.alloc(Crc64.BYTES);
    sum.writeInt32LE(this.#low, 0);
    sum.writeInt32LE(this.#high, 4);
    return sum;
  }
}
