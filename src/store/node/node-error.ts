/**
 * Errors of the driver. Programs may rely on `code`, across threads and TCP too; the message is for people.
 *
 * @module
 */
export type NodeErrorCode =
  /** Bytes from a link are not a valid message. */
  | 'malformed-message'
  /** An option has an invalid value. */
  | 'invalid-option'
  /** The state of the core, or its request, contradicts itself. The replica must stop. */
  | 'core-failed'
  /** The state machine threw while it applied an entry. It will do so again at each start. */
  | 'entry-crashes'
  /** The disk lacks a start or an acknowledged entry of this node, so it is an older copy. */
  | 'disk-outdated'
  /** The leader contradicts an entry that this node knows to be committed. */
  | 'history-differs'
  /** The disk cannot be trusted any more: a write or a sync failed for another reason than a full disk. */
  | 'disk-io';

export class NodeError extends Error {
  override readonly name = 'NodeError';
  readonly code: NodeErrorCode;

  constructor(code: NodeErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
