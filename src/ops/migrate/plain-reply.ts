/** @module Converts a reply of the state machine, for the stores that a migration reads without a gateway. */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { isArrayReply, pairsOf, type Reply } from '../../store/kv/replies/reply.ts';
import { type PlainReply, ValueTooLarge } from './store-end.ts';

/** Matches the replies of the etcd engine, of etcd and of gRPC to a request above their limit. */
const TOO_LARGE = /etcd takes up to|request is too large|message larger than max/;

/** @param name name of the store @throws OperationFailed if the reply is an error */
export function plainReply(name: string, reply: Reply): PlainReply {
  if (reply === null || typeof reply !== 'object') return reply;
  if (isArrayReply(reply)) return reply.map(item => plainReply(name, item));
  switch (reply.kind) {
    case 'map':
    case 'set':
    case 'pairs':
      return reply.items.map(item => plainReply(name, item));
    case 'named':
      return pairsOf(reply.items).map(pair => plainReply(name, pair));
    case 'error': {
      const message = `${name}: ${reply.text.replace(/^ERR /, '')}`;
      throw TOO_LARGE.test(reply.text) ? new ValueTooLarge(message) : new OperationFailed(message);
    }
    case 'simple':
    case 'verbatim':
    case 'decimal':
      return reply.text;
    case 'null-array':
      return null;
    case 'double':
    case 'boolean':
      return String(reply.value);
  }
}
