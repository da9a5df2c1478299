/**
 * Turns the reply to a recorded call into an expectation, and notices the replies that no second run can repeat.
 *
 * @module
 */
import { CLOCK_COMMANDS, RANDOM_COMMANDS } from '../../../base/command-names.ts';
import {
  errorCodeOf,
  isWholeReply,
  itemsOf,
  type RecordedReply,
} from '../../../contract/calls/recorded-reply.ts';
import { keysTouchedBy, UNNAMED_KEYS } from '../../../contract/calls/touched-keys.ts';
import type { WriteFate } from '../../common/actions/write-fate.ts';
import type { EndedCall } from '../../control/handle.ts';
import { printItems } from '../language/conditions/reply-syntax.ts';

/** A longer reply would make the script unreadable. */
const MAX_REPLY_CHARACTERS = 10_000;
/** Two runs may agree on these replies by luck. */
const readsClock = (name: string): boolean =>
  CLOCK_COMMANDS.includes(name.toLowerCase()) ||
  /^(?:time|lastsave|info|client|hello|role|object|memory|slowlog|latency)$/i.test(name);
export const BY_CHANCE = 'depends on chance';
/** These errors say that the cluster could not serve the call. All others depend on the command and the data. */
const UNAVAILABLE: ReadonlySet<string | null> = new Set([
  null,
  'CLUSTERDOWN',
  'LOADING',
  'TIMEOUT',
  'MOVED',
  'READONLY',
]);

/** What a script needs to know about an ended call. */
export interface CallReply {
  readonly node: number | null;
  readonly args: readonly string[];
  readonly keys: readonly string[];
  readonly written: readonly string[];
  readonly mayBeStale: boolean;
  /** `served`: the store has executed or rejected the command. */
  readonly outcome: 'served' | 'unavailable' | 'unknown';
  /** Set for a write with an unknown outcome, if its node tracks what becomes of it. */
  readonly fate?: WriteFate;
  /** The words after `reply`. Null: the success of the line says everything. */
  readonly test: string | null;
  readonly doubt: string | null;
}

export function valueTest(args: readonly string[], reply: RecordedReply): Pick<CallReply, 'test' | 'doubt'> {
  const [name = ''] = args;
  if (reply.type === 'status' && ['OK', 'QUEUED'].includes(reply.value)) return { test: null, doubt: null };
  const items = printItems(itemsOf(reply));
  if (!isWholeReply(reply) || items.length > MAX_REPLY_CHARACTERS)
    return { test: 'is …', doubt: 'the reply is too long' };
  const isTimed = readsClock(name) || (/^xadd$/i.test(name) && args.includes('*'));
  const doubt = isTimed
    ? 'depends on timing'
    : RANDOM_COMMANDS.includes(name.toLowerCase())
      ? BY_CHANCE
      : null;
  return { test: `is ${items}`, doubt };
}

export function callReplyOf({ args, node, mayBeStale, outcome }: EndedCall, fate?: WriteFate): CallReply {
  const { keys, written } = keysTouchedBy(args);
  const call = { node, args, keys, written: written.filter(key => key !== UNNAMED_KEYS), mayBeStale };
  if (outcome?.ok === true)
    return {
      ...call,
      outcome: 'served',
      ...(outcome.reply === null ? { test: null, doubt: null } : valueTest(args, outcome.reply)),
    };
  const code = errorCodeOf(outcome?.reply ?? null);
  if (!UNAVAILABLE.has(code)) return { ...call, outcome: 'served', test: `is error ${code}`, doubt: null };
  if (outcome !== null) return { ...call, outcome: 'unavailable', test: 'is refused', doubt: null };
  return { ...call, outcome: 'unknown', test: 'is unknown', doubt: null, ...(fate && { fate }) };
}
