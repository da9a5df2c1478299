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
import { commandNamed } from '../../../store/kv/commands/all-commands.ts';
import type { EndedCall } from '../../control/handle.ts';
import { printItems } from '../language/reply-condition.ts';

/** A longer reply would make the script unreadable. */
const MAX_REPLY_CHARACTERS = 10_000;
/** Two runs may agree on these replies by luck. */
const readsClock = (name: string): boolean =>
  CLOCK_COMMANDS.includes(name.toLowerCase()) ||
  /^(?:time|lastsave|info|client|hello|role|object|memory|slowlog|latency)$/i.test(name);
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
  readonly key: string | undefined;
  readonly mayWrite: boolean;
  /** `served`: the store has executed or rejected the command. */
  readonly outcome: 'served' | 'unavailable' | 'unknown';
  /** The words after `reply`. Null: the success of the line says everything. */
  readonly test: string | null;
  readonly doubt: string | null;
}

function valueTest(name: string, reply: RecordedReply): Pick<CallReply, 'test' | 'doubt'> {
  if (reply.type === 'status' && ['OK', 'QUEUED'].includes(reply.value)) return { test: null, doubt: null };
  const items = printItems(itemsOf(reply));
  if (!isWholeReply(reply) || items.length > MAX_REPLY_CHARACTERS)
    return { test: 'is …', doubt: 'the reply is too long' };
  const doubt = readsClock(name)
    ? 'depends on timing'
    : RANDOM_COMMANDS.includes(name.toLowerCase())
      ? 'depends on chance'
      : null;
  return { test: `is ${items}`, doubt };
}

export function callReplyOf({ args: [name = '', key], node, outcome }: EndedCall): CallReply {
  const call = { node, key, mayWrite: commandNamed(name)?.access !== 'read' };
  if (outcome?.ok === true)
    return {
      ...call,
      outcome: 'served',
      ...(outcome.reply === null ? { test: null, doubt: null } : valueTest(name, outcome.reply)),
    };
  const code = errorCodeOf(outcome?.reply ?? null);
  if (!UNAVAILABLE.has(code)) return { ...call, outcome: 'served', test: `is error ${code}`, doubt: null };
  return { ...call, outcome: outcome === null ? 'unknown' : 'unavailable', test: 'is error', doubt: null };
}
