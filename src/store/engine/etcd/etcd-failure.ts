/**
 * Reason why etcd did not execute a request, and whether this is certain.
 *
 * @module
 */
import { messageOf } from '../../../base/text/errors.ts';
import type { RefusalCode } from '../engine.ts';
import type { Failure } from '../outcome-replies.ts';
import { ETCD_ERRORS, type FailureKind } from './etcd-errors.ts';

export class EtcdFailure extends Error {
  override readonly name = 'EtcdFailure';
  readonly code: FailureKind;
  readonly refusal: RefusalCode;

  constructor(code: FailureKind, message: string, refusal: RefusalCode = 'no-quorum') {
    super(message);
    this.code = code;
    this.refusal = refusal;
  }

  /** Whether nothing was executed and a retry may succeed. */
  get isHarmless(): boolean {
    return this.code === 'never-sent' || this.code === 'elsewhere' || this.code === 'token-old';
  }
}

/** Converts an error. Errors that are not in the table may come from any point on the way, so their outcome is unknown. */
export function failureOf(error: unknown): EtcdFailure {
  if (error instanceof EtcdFailure) return error;
  const text = messageOf(error);
  const known = ETCD_ERRORS.find(row => text.includes(row.text));
  return new EtcdFailure(known?.kind ?? 'unknown', plainText(text), known?.refusal);
}

export function outcomeOf({ code, message, refusal }: EtcdFailure): Failure {
  return code === 'unknown' ? { kind: 'unknown', message } : { kind: 'refused', code: refusal, message };
}

/** Returns the first line, without the text that gRPC adds. */
function plainText(text: string): string {
  // etcd3 closes a connection after one of its calls has failed. gRPC then ends the waiting calls with this text.
  if (text.includes('Channel closed before call started')) return 'the connection to etcd has failed';
  const [line = ''] = text.split('\n', 1);
  return line.replace(/^(\w+: )?\d+ [A-Z_]+: /, '').replace(/\. Resolution note:.*$/, '');
}
