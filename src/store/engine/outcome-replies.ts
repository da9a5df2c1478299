/**
 * Error replies: the text that a client gets when its command was refused or its outcome is unknown.
 *
 * `-TIMEOUT` is the only reply for an unknown outcome. Every other error means that the command was certainly not executed.
 *
 * @module
 */

import { type ErrorReply, error } from '../kv/replies/reply.ts';
import type { Outcome, RefusalCode } from './engine.ts';

const REFUSAL_WORDS: Readonly<Record<RefusalCode, string>> = {
  'no-leader': 'CLUSTERDOWN',
  'no-quorum': 'CLUSTERDOWN',
  'not-leader': 'CLUSTERDOWN',
  stopping: 'CLUSTERDOWN',
  differs: 'CLUSTERDOWN',
  'read-only': 'READONLY',
  overloaded: 'OOM',
  'too-large': 'ERR',
  'not-offered': 'ERR',
  loading: 'LOADING',
};

export function refusal(code: RefusalCode, message: string): ErrorReply {
  return error(`${REFUSAL_WORDS[code]} ${message}`);
}

/** Outcome of a batch without results, either refused or unknown. */
export type Failure =
  | Omit<Extract<Outcome, { readonly kind: 'refused' }>, 'id'>
  | Omit<Extract<Outcome, { readonly kind: 'unknown' }>, 'id'>;

/** Returns the reply that every command of a failed batch gets. */
export function failureReply(outcome: Failure): ErrorReply {
  return outcome.kind === 'refused'
    ? refusal(outcome.code, outcome.message)
    : error(`TIMEOUT outcome unknown: ${outcome.message}`);
}
