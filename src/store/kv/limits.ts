/**
 * Limits on the size of client data. They are checked before a command is proposed. The limits that matter while a command is applied are part of
 * the batch header, so that all replicas apply the same ones.
 *
 * @module
 */
import { limitError } from './replies/limit-errors.ts';
import type { ErrorReply } from './replies/reply.ts';

export interface Limits {
  readonly keyBytes: number;
  /** Maximum length of an argument that is not a key, and of a string that APPEND, SETRANGE and SETBIT may create. */
  readonly valueBytes: number;
  /** Limits for scripts. Default: `DEFAULT_SCRIPT_LIMITS`. */
  readonly script?: ScriptLimits;
}

/** Resource limits of one script. */
export interface ScriptLimits {
  /** Number of steps. One step is one iteration of an empty loop. Longer operations count as several steps. */
  readonly steps: number;
  /** Memory in bytes of all strings and tables that a script creates. */
  readonly bytes: number;
}

/** Limit on the size of all data, as the node that encoded a batch knew it. */
export interface DataLimit {
  /** 0: no limit. In a full store: the size at which the reserve begins. */
  readonly bytes: number;
  /** Whether the node rejected new data at that time. It may have measured more than the size of the data, or know of another node that is full. */
  readonly isFull: boolean;
  /** Whether a node has measured that it has no memory left for the reserve above the limit. Levels below `DATA_COST_LEVEL` ignore this. */
  readonly isReserveSpent?: true;
}

export const NO_DATA_LIMIT: DataLimit = { bytes: 0, isFull: false };

/** The data limit, for those who admit the commands of clients. */
export interface StoreLimit {
  /** 0: no limit. */
  readonly bytes: number;
  /** Returns the error for a command that could add data, or null if there is room. */
  refusal(): ErrorReply | null;
  /** Returns the limit for the header of a batch. */
  forBatch(): DataLimit;
}

export const NO_STORE_LIMIT: StoreLimit = { bytes: 0, refusal: () => null, forBatch: () => NO_DATA_LIMIT };

export const DEFAULT_SCRIPT_LIMITS: ScriptLimits = { steps: 30_000_000, bytes: 128 * 1024 * 1024 };
/** The default limits below level 6. */
export const OLD_SCRIPT_LIMITS: ScriptLimits = { steps: 3_000_000, bytes: 64 * 1024 * 1024 };

export const DEFAULT_LIMITS: Limits = { keyBytes: 64 * 1024, valueBytes: 8 * 1024 * 1024 };

/**
 * Maximum length of the name of a consumer group, a consumer, a library or a function. A stream hashes these names for each entry that it delivers,
 * and the engine's `Map` needs linear time to find a much longer name.
 */
export const MAX_NAME_BYTES = 4096;
export const NAME_TOO_LONG = `name exceeds the limit of ${MAX_NAME_BYTES} bytes`;

export function keyTooLong(bytes: number, limits: Limits): ErrorReply {
  return limitError(`ERR key of ${bytes} bytes exceeds the limit of ${limits.keyBytes} bytes`);
}

export function valueTooLong(bytes: number, limits: Limits): ErrorReply {
  return limitError(`ERR value of ${bytes} bytes exceeds the limit of ${limits.valueBytes} bytes`);
}

/** Memory of the open collections of all databases. The running command may open more, and they close before the next command. */
export const OPEN_BYTES = 4 * 1024 * 1024;
