/**
 * Replies of the client (RESP2).
 *
 * @module
 */

import type { DecodedReply } from './decode-reply.ts';

/** Only a connection with `keepsTypes` adds `typed`: the whole reply as RESP3 has sent it. */
export type ClientReply = Resp2Reply & { readonly typed?: DecodedReply };

type Resp2Reply =
  | { readonly kind: 'simple'; readonly text: string }
  | { readonly kind: 'bulk'; readonly text: string }
  | { readonly kind: 'integer'; readonly value: bigint }
  | { readonly kind: 'nil' }
  | { readonly kind: 'error'; readonly text: string }
  | { readonly kind: 'array'; readonly items: readonly ClientReply[] };

/** A reply as plain data: strings, numbers (bigint above 2^53), null, and arrays. An error inside an array becomes its text. */
export type PlainReply = string | number | bigint | null | readonly PlainReply[];

export function plain(reply: ClientReply): PlainReply {
  switch (reply.kind) {
    case 'simple':
    case 'bulk':
    case 'error':
      return reply.text;
    case 'integer':
      return Number.isSafeInteger(Number(reply.value)) ? Number(reply.value) : reply.value;
    case 'nil':
      return null;
    case 'array':
      return reply.items.map(plain);
  }
}
