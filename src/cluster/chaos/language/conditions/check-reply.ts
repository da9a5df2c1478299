/**
 * Checks the conditions on replies, messages and variables.
 *
 * @module
 */

import { errorCodeOf, isWholeReply, itemsOf } from '../../../../contract/calls/recorded-reply.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import type { Call, SessionClients } from '../execution/session-clients.ts';
import { compare } from '../operator.ts';
import { type Observation, undecided } from './observation.ts';
import { isNumber, printItems, type ReplyCondition, type StateTest, type ValueTest } from './reply-syntax.ts';

type Items = readonly (string | null)[];

export const MAX_SHOWN_BYTES = 10_000;

/** @throws ControlError if the client or the variable does not exist */
export function checkReply(
  condition: ReplyCondition,
  context: ExecutionContext,
  clients: SessionClients,
): Observation {
  switch (condition.kind) {
    case 'reply':
      return checkCall(clients.lastCallOf(condition.client), condition.test, context);
    case 'messages': {
      const { test } = condition;
      const client = clients.named(condition.client);
      if (client?.hasListened !== true) return undecided(`${condition.client} has not subscribed`);
      const found = checkItems('the messages are', client.messages, test, context);
      const hasFoundOne = test.kind === 'contains' && found.holds !== test.negated;
      return client.deafBecause === null || hasFoundOne
        ? found
        : undecided(`${condition.client} has stopped listening: ${client.deafBecause}`);
    }
    case 'variable':
      return checkItems(`$${condition.name} is`, [context.bytesOf(condition)], condition.test, context);
  }
}

/** Whether a `lacks` names a part of one item that has several words or lines, such as a line of `INFO`. */
export function lacksOnlyAsItem(
  condition: ReplyCondition,
  context: ExecutionContext,
  clients: SessionClients,
): boolean {
  const { test } = condition;
  if (test.kind !== 'contains' || !test.negated) return false;
  const sought = test.items.map(word => (word === null ? 'nil' : context.bytesOf(word))).join(' ');
  const items =
    condition.kind === 'variable'
      ? [context.bytesOf(condition)]
      : condition.kind === 'reply'
        ? itemsOfCall(clients.lastCallOf(condition.client))
        : clients.named(condition.client)?.messages;
  return items?.some(item => item?.includes(sought) === true && /\W/.test(item.replace(sought, ''))) === true;
}

/** Returns null unless the call has succeeded, and its whole reply is known. */
const itemsOfCall = ({ result }: Call): Items | null =>
  result?.ok === true && result.reply !== undefined && isWholeReply(result.reply)
    ? itemsOf(result.reply)
    : null;

/** A check may run every 25 ms, so it quotes only the beginning of a reply that has megabytes. */
function shownItems(items: Items): string {
  let left = MAX_SHOWN_BYTES;
  const shown: (string | null)[] = [];
  for (const item of items) {
    if (left <= 0) break;
    shown.push(item?.slice(0, left) ?? null);
    left -= (item?.length ?? 0) + 1;
  }
  return `${printItems(shown)}${left < -1 || shown.length < items.length ? '…' : ''}`;
}

function callText(call: Call): string {
  const { result } = call;
  if (result === null) return 'the reply is pending';
  const items = itemsOfCall(call);
  if (items !== null) return `the reply is ${shownItems(items)}`;
  if (result.ok) return 'the reply is too long for a line without `as NAME`';
  const cause = result.reply?.type === 'error' ? `error ${result.reply.value}` : result.text;
  return `${result.unknown ? 'the outcome is unknown' : 'the command was refused'}: ${cause}`;
}

function checkCall(call: Call, test: ValueTest | StateTest, context: ExecutionContext): Observation {
  const { result } = call;
  const seen = callText(call);
  if (test.kind === 'state') {
    // An open call may still end in any way.
    if (result === null && test.negated && test.state !== 'pending') return undecided(seen);
    return { holds: isInState(call, test) !== test.negated, seen };
  }
  const items = itemsOfCall(call);
  if (items !== null)
    return checkItems(
      'the reply is',
      items,
      result?.reply?.type === 'status' ? inCaseOf(items, test) : test,
      context,
    );
  // The client certainly lacks the value that it expects. But only a value shows that the store has another one.
  const asksForOther = test.kind === 'compare' ? test.operator === '!=' : test.negated;
  return asksForOther || result?.ok === true ? undecided(seen) : { holds: false, seen };
}

/** `ok` means the status `OK`. */
function inCaseOf([status]: Items, test: ValueTest): ValueTest {
  if (test.kind === 'compare') return test;
  return {
    ...test,
    items: test.items.map(item =>
      typeof item === 'string' && item.toUpperCase() === status ? status : item,
    ),
  };
}

function isInState({ result }: Call, { state, code }: StateTest): boolean {
  switch (state) {
    case 'pending':
      return result === null;
    case 'unknown':
      return result?.unknown === true;
    case 'refused':
      return result?.ok === false && !result.unknown;
    case 'error':
      return (
        result?.ok === false && (code === null || errorCodeOf(result.reply ?? null)?.toUpperCase() === code)
      );
  }
}

function checkItems(subject: string, items: Items, test: ValueTest, context: ExecutionContext): Observation {
  const given = test.kind === 'compare' ? [test.operand] : test.items;
  const wanted = given.map(word => (word === null ? null : context.bytesOf(word)));
  const variables = given.flatMap(word =>
    word === null || typeof word === 'string'
      ? []
      : `$${word.name} is ${shownItems([context.bytesOf(word)])}`,
  );
  const seen = [`${subject} ${shownItems(items)}`, ...variables].join(', ');
  if (test.kind === 'compare') {
    const order = items.length === 1 ? orderOf(items[0] ?? '', wanted[0] ?? '') : null;
    if (order === null)
      return { holds: false, seen: `${seen}; ${test.operator} needs two numbers, and \`is\` compares texts` };
    return { holds: compare(order, test.operator, 0), seen };
  }
  const standsAt = (start: number): boolean => wanted.every((item, place) => items[start + place] === item);
  const isFound =
    test.kind === 'is'
      ? items.length === wanted.length && standsAt(0)
      : items.some((_, start) => standsAt(start));
  return { holds: isFound !== test.negated, seen };
}

/** Returns a number with the sign of the difference, or null unless both are numbers. Integers may have 64 bits. */
function orderOf(one: string, other: string): number | null {
  if (!isNumber(one) || !isNumber(other)) return null;
  return /[.e]/i.test(one + other) ? Number(one) - Number(other) : Number(BigInt(one) - BigInt(other));
}

/** Returns the value that `let` stores. @param item counts from 1; null: the only one @throws ControlError `bad-value` */
export function valueOfCall(call: Call, item: number | null): string {
  const items = itemsOfCall(call) ?? [];
  if (item === null && items.length > 1)
    throw new ControlError('bad-value', `${callText(call)}: choose one value with \`item N\``);
  const value = items[(item ?? 1) - 1] ?? null;
  if (value === null)
    throw new ControlError('bad-value', `there is no such value to store: ${callText(call)}`);
  return value;
}
