/**
 * Decodes as much of a reply as the record of calls shows. A long reply is therefore never held in memory.
 *
 * @module
 */
import { type DecodeOptions, decodeReply } from '../../../../src/base/client/decode-reply.ts';
import { QUEUED, type Reply } from '../../../../src/store/kv/replies/reply.ts';

/** Bytes of a reply that are kept for `shownReply`. */
export const SHOWN_BYTES = 64 * 1024;
/** Both limits are higher than what the record shows. */
const SHOWN: DecodeOptions = { encoding: 'latin1', maxBytes: 1024, maxItems: 16 };
const QUEUED_BYTES = Buffer.from('+QUEUED\r\n');

/**
 * The gateway's code knows `QUEUED` by its identity.
 *
 * @param bytes the beginning of a reply, at least `SHOWN_BYTES` of it or the whole reply
 */
export const shownReply = (bytes: Buffer): Reply =>
  bytes.equals(QUEUED_BYTES) ? QUEUED : decodeReply(bytes, SHOWN);
