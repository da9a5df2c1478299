/**
 * Settings of `cjson` that a program can change.
 *
 * @module
 */
import type { Machine } from '../machine.ts';
import { Userdata } from '../value.ts';

export interface JsonSettings {
  sparseConvert: boolean;
  sparseRatio: number;
  sparseSafe: number;
  encodeDepth: number;
  decodeDepth: number;
  precision: number;
  encodeInvalidNumbers: 'on' | 'off' | 'null';
  decodeInvalidNumbers: boolean;
  /** Whether a decoded array gets a metatable, so that it is encoded as an array also when it is empty. */
  marksArrays: boolean;
  /** Whether a program may have changed a setting. */
  isChanged: boolean;
}

export const DEFAULT_JSON_SETTINGS: JsonSettings = {
  sparseConvert: false,
  sparseRatio: 2,
  sparseSafe: 10,
  encodeDepth: 1000,
  decodeDepth: 1000,
  precision: 14,
  encodeInvalidNumbers: 'off',
  decodeInvalidNumbers: true,
  marksArrays: false,
  isChanged: false,
};

/** The field of a metatable that makes its table an array. */
export const ARRAY_MARK = '__is_cjson_array';

/** The value for null in JSON, because a table cannot contain nil. */
export const JSON_NULL = new Userdata('(nil)');

const MAX_NESTING = 10_000;
/** Legacy runs had no limit. The stack of a node overflowed before this depth. */
const MAX_LEGACY_NESTING = 100_000;

/**
 * Throws if `depth` exceeds what a program has set, or what the store allows.
 *
 * @param problem error text without the depth
 */
export function checkNesting(machine: Machine, depth: number, wanted: number, problem: string): void {
  if (depth > wanted) throw machine.error(`${problem} (${depth})`);
  if (depth > (machine.isLegacy ? MAX_LEGACY_NESTING : MAX_NESTING))
    throw machine.stackOverflow(`${problem} (${depth})`);
}
