/**
 * The errors with which a fault refuses a command or leaves the outcome unknown. The gateway also sends the same errors for real reasons.
 *
 * @module
 */

import type { ErrorCode } from '../../../contract/calls/client-fault.ts';
import { type ErrorReply, error } from '../../../store/kv/replies/reply.ts';

const REASONS: Readonly<Record<Exclude<ErrorCode, 'MOVED'>, string>> = {
  CLUSTERDOWN: 'no leader is known; not executed (a fault set for clients)',
  LOADING: 'the node is starting; not executed (a fault set for clients)',
  READONLY: 'nothing can be written here; not executed (a fault set for clients)',
  OOM: 'too much is in flight; not executed (a fault set for clients)',
  TIMEOUT: 'outcome unknown: no answer in time (a fault set for clients)',
  // The words of Redis, because clients such as Sidekiq look for them.
  UNBLOCKED: 'force unblock from blocking operation, instance state changed (master -> replica?)',
};

/** @param place slot and address, used only for MOVED */
export const faultReply = (code: ErrorCode, place: string): ErrorReply =>
  error(code === 'MOVED' ? `MOVED ${place}` : `${code} ${REASONS[code]}`);
