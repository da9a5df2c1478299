/**
 * Raises one register of a sparse HyperLogLog (`registers.ts`). The resulting bytes are the same as in Redis 7.0.
 *
 * @module
 */

const HEAD_BYTES = 16;
/** Default of Redis's setting `hll-sparse-max-bytes`. */
export const MAX_SPARSE_BYTES = 3000;
const HIGHEST_RANK = 32;
const LONGEST_ZERO = 64;
const LONGEST_VALUE = 4;
/** Number of codes that are checked for merging, starting with the code before the change. */
const MERGE_REACH = 5;

interface Code {
  /** Value of the registers; 0 if they are not set. */
  readonly rank: number;
  readonly length: number;
  readonly bytes: number;
}

function codeAt(value: string, at: number): Code {
  const byte = value.charCodeAt(at);
  if (byte >= 0x80) return { rank: ((byte >> 2) & 31) + 1, length: (byte & 3) + 1, bytes: 1 };
  if (byte < 0x40) return { rank: 0, length: byte + 1, bytes: 1 };
  return { rank: 0, length: (((byte & 0x3f) << 8) | value.charCodeAt(at + 1)) + 1, bytes: 2 };
}

function encode(rank: number, length: number): string {
  if (length === 0) return '';
  if (rank > 0) return String.fromCharCode(0x80 | ((rank - 1) << 2) | (length - 1));
  const rest = length - 1;
  return length > LONGEST_ZERO
    ? String.fromCharCode(0x40 | (rest >> 8), rest & 0xff)
    : String.fromCharCode(rest);
}

/** The code at which the next search begins, so that raising registers in their order passes the string once. */
export interface Cursor {
  at: number;
  /** Index of the code's first register. */
  first: number;
}

export const firstCode = (): Cursor => ({ at: HEAD_BYTES, first: 0 });

/** Returns the same string if the register is already as high, or null if the string is damaged. Moves `cursor` to the code before the register's. */
export function setSparse(
  value: string,
  index: number,
  rank: number,
  cursor = firstCode(),
): string | null | 'too large' {
  if (rank > HIGHEST_RANK) return 'too large';
  // The last change may have merged the register into the cursor's code.
  if (index < cursor.first + codeAt(value, cursor.at).length) Object.assign(cursor, firstCode());
  let { at, first } = cursor;
  let code = codeAt(value, at);
  while (index >= first + code.length) {
    cursor.at = at;
    cursor.first = first;
    at += code.bytes;
    first += code.length;
    if (at >= value.length) return null;
    code = codeAt(value, at);
  }
  if (code.rank >= rank) return value;
  const changed =
    encode(code.rank, index - first) + encode(rank, 1) + encode(code.rank, first + code.length - 1 - index);
  const added = changed.length - code.bytes;
  if (added > 0 && value.length + added > MAX_SPARSE_BYTES) return 'too large';
  return merged(value.slice(0, at) + changed + value.slice(at + code.bytes), cursor.at);
}

/** Merges neighbouring codes with the same rank near `start`. */
function merged(value: string, start: number): string {
  let result = value;
  let at = start;
  for (let left = MERGE_REACH; left > 0 && at < result.length; left--) {
    const code = codeAt(result, at);
    const next = at + code.bytes < result.length ? codeAt(result, at + code.bytes) : null;
    const length = code.length + (next?.length ?? 0);
    if (code.rank > 0 && next?.rank === code.rank && length <= LONGEST_VALUE) {
      result = result.slice(0, at) + encode(code.rank, length) + result.slice(at + 2);
    } else at += code.bytes;
  }
  return result;
}
