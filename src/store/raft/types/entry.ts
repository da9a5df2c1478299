/**
 * One entry of the replicated log.
 *
 * A `normal` entry carries opaque bytes; it is empty if it is the no-op with which a leader starts its term. `conf-change` and
 * `conf-change-v2` entries carry an encoded membership change (`conf-change.ts`).
 *
 * @module
 */
export type EntryType = 'normal' | 'conf-change' | 'conf-change-v2';

export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly type: EntryType;
  readonly data: Uint8Array;
}

export const EMPTY_DATA: Uint8Array = new Uint8Array(0);
