/**
 * Prints a reply of a node as the command language does. RESP2 sends a double as a string, so a table says which strings are doubles.
 *
 * @module
 */
import { type ClientReply, plain } from '../../base/client/index.js';
import { replyText } from '../../cluster/node-worker/reply-text.js';
import type { Reply } from '../../store/kv/replies/reply.js';

/** @param path index of the string in each of the arrays around it */
type IsDouble = (path: readonly number[]) => boolean;

const isSecondOfPair: IsDouble = path => (path.at(-1) ?? 0) % 2 === 1;

const DOUBLES: readonly (readonly [line: RegExp, IsDouble])[] = [
  [/^(?:zm?score|zincrby|zadd|z(?:rev)?rank|geopos|increx) /, () => true],
  [/^(?:zpopm(?:in|ax)|b?zmpop) /, isSecondOfPair],
  [/^z(?:(?:rev)?range(?:byscore)?|randmember|union|inter|diff) .* withscores\b/s, isSecondOfPair],
  [/^bzpopm/, ([index]) => index === 2],
  [/^geo(?:radius|search)/, path => path.length === 3],
];

export function printedReply(words: readonly string[], reply: ClientReply): string {
  const line = words.join(' ').toLowerCase();
  const isDouble = DOUBLES.find(([pattern]) => pattern.test(line))?.[1];
  const typed = (part: ClientReply, path: readonly number[]): Reply => {
    if (part.kind === 'simple' || part.kind === 'error') return part;
    if (part.kind === 'array') return part.items.map((item, index) => typed(item, [...path, index]));
    if (part.kind !== 'bulk' || isDouble?.(path) !== true) return plain(part);
    return line.startsWith('geo') || line.startsWith('increx')
      ? { kind: 'decimal', text: part.text }
      : { kind: 'double', value: Number(part.text.replace('inf', 'Infinity')) };
  };
  return replyText(typed(reply, []));
}
