/**
 * Errors of the client. Each error tells whether the command certainly had no effect.
 *
 * @module
 */

import { noteBug, withVerdict } from '../text/bug-log.ts';
import { bugText } from '../text/bug-text.ts';

/**
 * - `refused`, `unreachable`, `not-connected`: the command was never sent.
 * - `untrusted`: the command was never sent, because the server's certificate or the client's was rejected.
 * - `timeout`, `closed`, `protocol`: the command was sent, and its outcome is unknown.
 * - `bug`: the client has a bug, and the outcome is unknown.
 * - `bad-argument`: the client rejected the command and did not send it.
 * - `reply`: the server replied with an error; `replyCode` is its first word.
 */
export type ClientErrorCode =
  | 'refused'
  | 'unreachable'
  | 'untrusted'
  | 'not-connected'
  | 'timeout'
  | 'closed'
  | 'protocol'
  | 'bug'
  | 'bad-argument'
  | 'reply';

const NEVER_SENT: ReadonlySet<ClientErrorCode> = new Set([
  'refused',
  'unreachable',
  'untrusted',
  'not-connected',
  'bad-argument',
]);

/** Error codes for which the server does not know the outcome. After all other errors, the command was certainly not executed. */
const UNKNOWN_OUTCOMES: ReadonlySet<string> = new Set(['TIMEOUT', 'UNKNOWN']);

/** Thrown if a command gets no reply, or an error reply. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  /** First word of the server's error, such as `CLUSTERDOWN`. Null unless `code` is `reply`. */
  readonly replyCode: string | null;
  /** True if the command certainly had no effect. False if it may have had an effect, or may still have one. */
  readonly certain: boolean;

  /** @param cause why a connection could not be opened */
  constructor(code: ClientErrorCode, message: string, cause?: Error) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.replyCode = code === 'reply' ? (message.split(' ', 1)[0] ?? '') : null;
    this.certain = this.replyCode === null ? NEVER_SENT.has(code) : !UNKNOWN_OUTCOMES.has(this.replyCode);
  }
}

/** Returns a caught error as a `ClientError`. A bug keeps its name, and any other error gets `code`. */
export function asClientError(error: unknown, code: ClientErrorCode): ClientError {
  if (error instanceof ClientError) return error;
  const bug = noteBug(error);
  return bug === null
    ? new ClientError(code, String(error))
    : withVerdict(new ClientError('bug', bugText(bug)), bug);
}
