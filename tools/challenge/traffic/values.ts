/**
 * Recognises the values that the clients of a scene write inside messages of any format.
 *
 * @module
 */

/** Written values have so many digits that no term, index or id in a message looks like one. They fit into 32 bits. */
export const FIRST_VALUE = 731_900_000;
const VALUE_COUNT = 100_000;

/** For a program that large values break. These values fit into 16 bits, and only their digits can be recognised. */
export const FIRST_SMALL_VALUE = 27_000;
const SMALL_VALUE = /(?<![\w.])(?:2[7-9]|3[0-2])\d{3}(?!\w|\.\d*[1-9])/g;

const isValue = (value: number): boolean =>
  Number.isInteger(value) && value > FIRST_VALUE && value < FIRST_VALUE + VALUE_COUNT;

/** Plain digits, or the exponent form of a float. */
const AS_TEXT = /7319\d{5}|7\.319\d{1,5}e\+?0?8/gi;
/** Base64 and hexadecimal texts. */
const ENCODED = /[\w+/-]{8,}/g;
const BYTE_LIST = /\[\d{1,3}(?:, ?\d{1,3}){3,}\]/g;

/** Returns the values in a text. They may be digits or binary numbers, also inside Base64, hexadecimal or a list of bytes. */
export function valuesIn(text: string, areSmall = false): ReadonlySet<number> {
  if (areSmall) return new Set(text.match(SMALL_VALUE)?.map(Number));
  const values = new Set<number>();
  addFromText(text, values);
  if (values.size > 0) return values;
  for (const [encoded] of text.matchAll(ENCODED)) {
    if (/^\d+$/.test(encoded)) continue;
    addFromBytes(Buffer.from(encoded, /^(?:[\da-f]{2})+$/i.test(encoded) ? 'hex' : 'base64'), values);
  }
  for (const [list] of text.matchAll(BYTE_LIST))
    addFromBytes(Buffer.from(list.slice(1, -1).split(',').map(Number)), values);
  return values;
}

function addFromText(text: string, values: Set<number>): void {
  for (const [digits] of text.matchAll(AS_TEXT)) if (isValue(Number(digits))) values.add(Number(digits));
}

function addFromBytes(bytes: Buffer, values: Set<number>): void {
  addFromText(bytes.toString('latin1'), values);
  const add = (value: number): void => {
    if (isValue(value)) values.add(value);
    // Protocol Buffers and gob store a signed number as its double.
    else if (isValue(value / 2)) values.add(value / 2);
  };
  for (let at = 0; at + 4 <= bytes.length; at++) {
    add(bytes.readUInt32LE(at));
    add(bytes.readUInt32BE(at));
    add(varintAt(bytes, at));
    if (at + 8 > bytes.length) continue;
    add(bytes.readDoubleLE(at));
    add(bytes.readDoubleBE(at));
  }
}

/** Reads a varint of five bytes, the length of all values. Returns 0 for any other length. */
function varintAt(bytes: Buffer, at: number): number {
  let value = 0;
  for (let place = 0; place < 5; place++) {
    const byte = bytes[at + place];
    if (byte === undefined || byte >= 128 !== place < 4) return 0;
    value += (byte % 128) * 128 ** place;
  }
  return value;
}
