/**
 * Encodes the leader's own batches, which have no client.
 *
 * @module
 */
import { BatchBuilder } from './batch/batch-builder.ts';
import { OPCODE_CLOCK, OPCODE_LIMITS } from './commands/log-commands.ts';

function encodeRecord(opcode: number, argument: string, level: number): Uint8Array {
  const batch = new BatchBuilder();
  batch.append(opcode, [argument]);
  return batch.finish(0, 0, 0, level);
}

/** @param aheadMs log time minus Unix time, in whole ms */
export const encodeClockRecord = (aheadMs: number, level: number): Uint8Array =>
  encodeRecord(OPCODE_CLOCK, String(aheadMs), level);

export const encodeLimitsRecord = (memberLimits: string, level: number): Uint8Array =>
  encodeRecord(OPCODE_LIMITS, memberLimits, level);
