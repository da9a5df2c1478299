/**
 * Collects the replies that a client receives. A reply in RESP3 becomes what RESP2 would have sent.
 *
 * @module
 */
import { ClientError } from './client-error.ts';
import { type DecodedReply, type DecodeOptions, decodeReply, type TextEncoding } from './decode-reply.ts';
import type { ClientReply } from './reply.ts';
import { ReplyFrames } from './reply-frames.ts';

export class ReplyParser {
  readonly #options: DecodeOptions;
  readonly #keepsTypes: boolean;
  readonly #frames = new ReplyFrames();
  /** The part of the current reply that arrived in earlier chunks. */
  readonly #begun: Buffer[] = [];

  constructor(encoding: TextEncoding = 'utf8', keepsTypes = false) {
    this.#keepsTypes = keepsTypes;
    this.#options = { encoding, lineEncoding: 'utf8' };
  }

  /**
   * Calls `receive` with each reply that ends in the chunk. A push of RESP3 answers no command.
   *
   * @throws ClientError `protocol`
   */
  read(chunk: Buffer, receive: (reply: ClientReply, isPush: boolean) => void): void {
    for (let start = 0; start < chunk.length;) {
      const end = this.#frames.next(chunk, start);
      if (this.#frames.invalid !== null) throw new ClientError('protocol', this.#frames.invalid);
      const part = chunk.subarray(start, end < 0 ? chunk.length : end);
      start += part.length;
      if (end < 0) this.#begun.push(part);
      else {
        const bytes = this.#begun.length === 0 ? part : Buffer.concat([...this.#begun.splice(0), part]);
        const typed = decodeReply(bytes, this.#options);
        const reply = toClientReply(typed);
        receive(this.#keepsTypes ? { ...reply, typed } : reply, bytes[0] === PUSH);
      }
    }
  }
}

const PUSH = 62;

function toClientReply(reply: DecodedReply): ClientReply {
  if (reply === null) return { kind: 'nil' };
  if (typeof reply === 'string') return { kind: 'bulk', text: reply };
  if (typeof reply === 'number' && !Number.isInteger(reply))
    throw new ClientError('protocol', 'an integer reply is not an integer');
  if (typeof reply !== 'object') return { kind: 'integer', value: BigInt(reply) };
  if (!('kind' in reply)) return { kind: 'array', items: reply.map(toClientReply) };
  switch (reply.kind) {
    case 'simple':
    case 'error':
      return reply;
    case 'decimal':
    case 'verbatim':
      return toClientReply(reply.text);
    case 'boolean':
      return toClientReply(Number(reply.value));
    case 'map':
    case 'set':
      return toClientReply(reply.items);
    case 'null-array':
      return toClientReply(null);
  }
}
