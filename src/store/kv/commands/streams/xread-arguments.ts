/**
 * Arguments of XREAD and XREADGROUP.
 *
 * @module
 */

import type { KeyPositions } from '../../execution/key-places.ts';
import { REDIS_8_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../replies/error-replies.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';

export interface ReadArguments {
  /** Timeout of BLOCK in ms; 0: no timeout; null: BLOCK was not given. */
  blockMs: number | null;
  count: number;
  /** CLAIM: the read first takes the pending entries that have been idle for this long. Null: CLAIM was not given. */
  claimMs: number | null;
  group: { readonly name: string; readonly consumer: string } | null;
  /** NOACK: delivered entries do not become pending. */
  acknowledgesItself: boolean;
  streams: readonly { readonly key: string; readonly after: string }[];
}

const UNBALANCED = error(
  "ERR Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.",
);
const NO_GROUP_OPTION = error('ERR Missing GROUP option for XREADGROUP');
const TIMEOUT_INVALID = error('ERR timeout is not an integer or out of range');
const TIMEOUT_NEGATIVE = error('ERR timeout is negative');
const IDLE_INVALID = error('ERR min-idle-time is not an integer or out of range');
const IDLE_NEGATIVE = error('ERR min-idle-time must be a positive integer');

const groupOnly = (option: string): ErrorReply =>
  error(`ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`);

function unbalanced(ofGroup: boolean): ErrorReply {
  const [name, ids] = ofGroup ? ['xreadgroup', "ID or '>'"] : ['xread', "ID, '+', or '$'"];
  return error(`ERR Unbalanced '${name}' list of streams: for each stream key an ${ids} must be specified.`);
}

/** @param args arguments without the command name */
export function parseReadArguments(
  args: readonly string[],
  ofGroup: boolean,
  level: number,
): ReadArguments | ErrorReply {
  const parsed: ReadArguments = {
    blockMs: null,
    count: Number.POSITIVE_INFINITY,
    claimMs: null,
    group: null,
    acknowledgesItself: false,
    streams: [],
  };
  let at = 0;
  for (; at < args.length; at++) {
    const option = (args[at] ?? '').toUpperCase();
    const next = args[at + 1];
    if (option === 'STREAMS' && next !== undefined) break;
    if (option === 'NOACK') {
      if (!ofGroup) return groupOnly('NOACK');
      parsed.acknowledgesItself = true;
    } else if (option === 'GROUP' && next !== undefined && at + 2 < args.length) {
      if (!ofGroup) return groupOnly('GROUP');
      parsed.group = { name: next, consumer: args[at + 2] ?? '' };
      at += 2;
    } else if (option === 'CLAIM' && next !== undefined && level >= REDIS_8_LEVEL) {
      if (!ofGroup) return groupOnly('CLAIM');
      parsed.claimMs = parsePosition(next);
      if (parsed.claimMs === null) return IDLE_INVALID;
      if (parsed.claimMs < 0) return IDLE_NEGATIVE;
      at++;
    } else if ((option === 'BLOCK' || option === 'COUNT') && next !== undefined) {
      const value = parsePosition(next);
      if (option === 'COUNT') {
        if (value === null) return NOT_AN_INTEGER;
        parsed.count = value > 0 ? value : Number.POSITIVE_INFINITY;
      } else {
        if (value === null) return TIMEOUT_INVALID;
        if (value < 0) return TIMEOUT_NEGATIVE;
        parsed.blockMs = value;
      }
      at++;
    } else return SYNTAX_ERROR;
  }
  if (at >= args.length) return SYNTAX_ERROR;
  const words = args.slice(at + 1);
  const half = words.length / 2;
  if (!Number.isInteger(half)) return level < REDIS_8_LEVEL ? UNBALANCED : unbalanced(ofGroup);
  if (ofGroup && parsed.group === null) return NO_GROUP_OPTION;
  parsed.streams = words.slice(0, half).map((key, i) => ({ key, after: words[half + i] ?? '' }));
  return parsed;
}

/** The keys are the first half of the words after STREAMS. */
export const KEYS_BEHIND_STREAMS: KeyPositions = {
  first: 0,
  last: 0,
  step: 0,
  others: (wordAt, count) => {
    for (let at = 1; at < count; at++) {
      const option = wordAt(at)?.toUpperCase();
      if (option === 'GROUP') at += 2;
      else if (option === 'BLOCK' || option === 'COUNT') at++;
      else if (option === 'STREAMS') {
        const words = count - at - 1;
        if (words < 2 || words % 2 === 1) return [];
        return Array.from({ length: words / 2 }, (_, i) => at + 1 + i);
      }
    }
    return [];
  },
  specification: 'STREAMS:1 -1,1,2',
};
