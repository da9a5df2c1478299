/**
 * Converts between messages and the frames of the wire.
 *
 * @module
 */
import { nodeOf } from '../../../../src/store/node/peer-id.ts';
import { ByteWriter } from '../../../../src/store/node/wire/byte-writer.ts';
import { decodeMessage, encodeMessage, kindNumber } from '../../../../src/store/node/wire/codec.ts';
import type { Frame } from '../../../../src/store/node/wire/frame.ts';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';

export type MessageType = NodeMessage['type'];
export type MessageOf<Type extends MessageType> = NodeMessage & { readonly type: Type };

/** A message without its sender and receiver. The term is that of the receiver, unless the body has one. */
export type MessageBody<Message = NodeMessage> = Message extends unknown
  ? Omit<Message, 'from' | 'to' | 'term'> & { readonly term?: number }
  : never;

export const messagesIn = ({ kinds, ends, body }: Frame): readonly NodeMessage[] =>
  kinds.map((kind, at) => decodeMessage(kind, body.subarray(ends[at - 1] ?? 0, ends[at])));

export function frameOf(first: NodeMessage, ...others: readonly NodeMessage[]): Frame {
  const messages = [first, ...others];
  const writer = new ByteWriter();
  const ends = messages.map(message => {
    encodeMessage(writer, message);
    return writer.length;
  });
  const kinds = messages.map(({ type }) => kindNumber(type));
  return { from: nodeOf(first.from), to: nodeOf(first.to), kinds, ends, body: writer.take() };
}
