/**
 * Turns the events of a conversation into lines of a history, and back. The model sees only these lines, so a saved history gets the same verdict.
 *
 * @module
 */

import type { DecodedReply } from '../../base/client/decode-reply.ts';
import { type Operation, stepOf } from '../history/history.ts';
import { ENDING_KINDS, type Ending, type TimedEnding } from './endings.ts';
import type { Reply } from './model/replies.ts';
import type { Command, TalkEvent } from './turns.ts';

export const CONVERSATION_SCENE = 'conversation';
const NOTES = ['blocked', 'in-line', 'leave', 'gone', 'lapse', 'caught-up', 'all-present'] as const;

function simplified(reply: DecodedReply): Reply {
  if (typeof reply === 'bigint') return Number(reply);
  if (typeof reply !== 'object' || reply === null) return reply;
  if (!('kind' in reply)) return reply.map(simplified);
  if (reply.kind === 'error') return { error: reply.text };
  if (reply.kind === 'null-array') return null;
  if (reply.kind === 'boolean') return Number(reply.value);
  return 'items' in reply ? reply.items.map(simplified) : reply.text;
}

/**
 * `value` has the commands, with spaces between their words. `output` has each reply as JSON.
 *
 * @param prefix of the keys and channels, which the line leaves out
 */
export function operationOf(event: TalkEvent, key: string, prefix: string): Operation {
  const { kind, client, node, callNs, returnNs } = event;
  const line = { client, op: `probe/${CONVERSATION_SCENE}/${kind}`, key, ok: true, callNs, returnNs, node };
  const textsFor = (commands: readonly Command[]) =>
    commands.map(words => words.join(' ').replaceAll(prefix, ''));
  const outputOf = (replies: readonly DecodedReply[]) =>
    replies.map(reply => JSON.stringify(simplified(reply)).replaceAll(prefix, ''));
  if (kind === 'wait') return { ...line, value: textsFor([event.command]) };
  if (kind === 'wake' || kind === 'push') return { ...line, output: outputOf([event.reply]) };
  if (kind !== 'send') return line;
  const [first] = event.replies;
  const isGreeting =
    typeof first === 'object' && first !== null && 'items' in first && event.commands[0]?.[0] === 'HELLO';
  return { ...line, value: textsFor(event.commands), output: outputOf(isGreeting ? ['…'] : event.replies) };
}

const textsOf = (field: Operation['value'] | Operation['output']): readonly string[] =>
  Array.isArray(field) ? field.map(String) : [];

/** Returns null for a line that is no event. @throws SyntaxError if a reply is no JSON */
export function eventOf(operation: Operation): TalkEvent<Reply> | null {
  const { client, node = 0, callNs } = operation;
  const when = { client, node, callNs, returnNs: operation.returnNs ?? callNs };
  const commands = textsOf(operation.value).map(text => text.split(' '));
  const replies = textsOf(operation.output).map(text => JSON.parse(text) as Reply);
  const kind = stepOf(operation);
  if (kind === 'send') return { kind, commands, replies, ...when };
  if (kind === 'wait') return { kind, command: commands[0] ?? [], ...when };
  if (kind === 'wake' || kind === 'push') return { kind, reply: replies[0] ?? null, ...when };
  const note = NOTES.find(each => each === kind);
  return note === undefined ? null : { kind: note, ...when };
}

const END = `probe/${CONVERSATION_SCENE}/end`;
const MAX_ERROR_LENGTH = 100;

/** The last line of a conversation. Its times span the whole conversation. */
export function endingLine(
  { kind, command = '', error = '' }: Ending,
  key: string,
  callNs: number,
  returnNs: number,
): Operation {
  return {
    client: 0,
    op: END,
    key,
    value: [kind, command, error.slice(0, MAX_ERROR_LENGTH)],
    ok: true,
    callNs,
    returnNs,
  };
}

/** Returns null for any other line. */
export function endingOf({ op, value, callNs, returnNs }: Operation): TimedEnding | null {
  const [name, command, error] = op === END ? textsOf(value) : [];
  const kind = ENDING_KINDS.find(each => each === name);
  if (kind === undefined) return null;
  return {
    kind,
    command: command || undefined,
    error: error || undefined,
    fromMs: callNs / 1e6,
    toMs: (returnNs ?? callNs) / 1e6,
  };
}

/** Whether a proof is a conversation. Its commands have one order, so it shows a wrong reply and no race. */
export const isConversation = ({ operations }: { readonly operations: readonly Operation[] }): boolean =>
  operations[0]?.op.startsWith(`probe/${CONVERSATION_SCENE}/`) === true;
