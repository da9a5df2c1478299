/**
 * Limits for the input that the parser holds.
 *
 * @module
 */

export interface ParserLimits {
  /** Longest single argument, in bytes. */
  readonly bulkBytes: number;
  /** Longest command: the sum of its arguments, each counted with `ARGUMENT_OVERHEAD_BYTES`. */
  readonly frameBytes: number;
  /** Most arguments of one command, its name included. */
  readonly arguments: number;
  /** Longest inline command, in bytes. */
  readonly inlineBytes: number;
  /**
   * The parser skips a command that exceeds one of the first three limits, unless an argument is longer than this. If this is absent, or the
   * argument is longer, the client loses its connection.
   */
  readonly skippedBulkBytes?: number;
}

/** Size that each argument counts in addition to its bytes, so that a million empty arguments also count. */
export const ARGUMENT_OVERHEAD_BYTES = 16;

export const DEFAULT_PARSER_LIMITS: ParserLimits = {
  bulkBytes: 8 * 1024 * 1024,
  frameBytes: 32 * 1024 * 1024,
  arguments: 1024 * 1024,
  inlineBytes: 64 * 1024,
  // Redis closes the connection at this size too.
  skippedBulkBytes: 512 * 1024 * 1024,
};

/** Limits for clients that have not authenticated yet. As in Redis, they are sufficient for AUTH and HELLO. */
export const UNAUTHENTICATED_PARSER_LIMITS: ParserLimits = {
  bulkBytes: 16 * 1024,
  frameBytes: 64 * 1024,
  arguments: 10,
  inlineBytes: 16 * 1024,
};
