/**
 * Generates inputs that are almost valid: samples with changed, missing or repeated bytes, or mixed with another sample. The seed
 * determines all changes.
 *
 * @module
 */

/** Returns a random integer from 0 to `bound - 1`. */
export type Random = (bound: number) => number;

/** Uses mulberry32, because neighbouring seeds give unrelated numbers. */
export function randomFrom(seed: number): Random {
  let state = seed >>> 0;
  return bound => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % bound;
  };
}

/** Inputs that often cause errors in parsers of any kind. */
const ODD = [
  '',
  '\0',
  '\r\n',
  '\n',
  ' ',
  '"',
  "'",
  '\\',
  '-1',
  '0',
  '1e999',
  '99999999999999999999',
  '4294967295',
  'NaN',
  'null',
  '__proto__',
  'constructor',
  '[',
  '{',
  '(',
  '\u202e',
  '\ufeff',
  '\xff\xfe',
  '\x1b]0;x\x07',
].map(text => Buffer.from(text));

const MAX_BYTES = 16 * 1024;

const pick = <T>(items: readonly T[], random: Random): T => items[random(items.length)] as T;

export function mutated(samples: readonly Buffer[], random: Random): Buffer {
  let bytes = pick(samples, random);
  for (let changes = random(5); changes >= 0; changes -= 1) {
    const at = random(bytes.length + 1);
    const end = Math.min(bytes.length, at + 1 + random(random(4) === 0 ? 200 : 8));
    const [before, part, after] = [bytes.subarray(0, at), bytes.subarray(at, end), bytes.subarray(end)];
    const between = (): readonly Buffer[] => {
      switch (random(7)) {
        case 0:
          return [];
        case 1:
          return [Buffer.from([random(256)])];
        case 2:
          return [pick(ODD, random), part];
        case 3:
          return Array.from({ length: 1 + random(random(10) === 0 ? 500 : 4) }, () => part);
        case 4:
          return [pick(ODD, random)];
        case 5: {
          const other = pick(samples, random);
          return [other.subarray(random(other.length + 1)), part];
        }
        default:
          return [Buffer.from(part).reverse()];
      }
    };
    bytes = Buffer.concat([before, ...between(), after]).subarray(0, MAX_BYTES);
  }
  return bytes;
}

/** Divides the bytes into chunks, as a network can deliver them. */
export function chunksOf(bytes: Buffer, random: Random): readonly Buffer[] {
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length;) {
    const size = 1 + random(random(2) === 0 ? 3 : bytes.length);
    chunks.push(Buffer.from(bytes.subarray(at, at + size)));
    at += size;
  }
  return chunks;
}
