/**
 * Formats a reply for a terminal. The format is that of redis-cli in interactive mode, but valid text is not escaped.
 *
 * @module
 */

import { printBytes } from '../../base/stored-text.ts';
import { isArrayReply, pairsOf, type Reply } from '../../store/kv/replies/reply.ts';

export function replyText(reply: Reply, indent = ''): string {
  if (reply === null) return '(nil)';
  if (typeof reply === 'string') return `"${printBytes(reply)}"`;
  if (typeof reply !== 'object') return `(integer) ${reply}`;
  if (isArrayReply(reply)) return itemsText(reply, indent);
  switch (reply.kind) {
    case 'simple':
      return reply.text;
    case 'error':
      return `(error) ${reply.text}`;
    case 'null-array':
      return '(nil)';
    case 'double':
      return `(double) ${reply.value}`;
    case 'decimal':
      return `(double) ${reply.text}`;
    case 'boolean':
      return reply.value ? '(true)' : '(false)';
    case 'verbatim':
      return reply.text;
    case 'map':
    case 'set':
    case 'pairs':
      return itemsText(reply.items, indent);
    case 'named':
      return itemsText(pairsOf(reply.items), indent);
  }
}

function itemsText(items: readonly Reply[], indent: string): string {
  if (items.length === 0) return '(empty array)';
  const width = String(items.length).length;
  const inner = `${indent}${' '.repeat(width + 2)}`;
  return items
    .map((item, place) => {
      const number = `${String(place + 1).padStart(width)}) `;
      return `${place === 0 ? '' : indent}${number}${replyText(item, inner)}`;
    })
    .join('\n');
}
