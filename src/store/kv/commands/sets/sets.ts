/**
 * Commands for sets.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { BY_ARGUMENTS, byElements } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { wholeReach } from '../../execution/reach.ts';
import { gather, inSteps } from '../../execution/steps.ts';
import { FIRST_LEVEL } from '../../level.ts';
import { LONG_ELEMENTS } from '../../pausing.ts';
import { WRONG_TYPE } from '../../replies/error-replies.ts';
import type { Reply } from '../../replies/reply.ts';
import { inAnswerOrder, SetValue } from '../../values/set-value.ts';

function sadd(context: Context, args: readonly string[]): Reply {
  const key = args[0] ?? '';
  const { store } = context;
  const entry = store.getForWrite(key);
  const set = entry?.value ?? new SetValue();
  if (typeof set === 'string' || set.type !== 'set') return WRONG_TYPE;
  const fresh = args.slice(1).filter(member => !set.has(member));
  if (fresh.length === 0) return 0;
  if (entry !== undefined) store.beforeChange(entry);
  let added = 0;
  for (const member of fresh) if (set.add(member)) added++;
  if (entry === undefined) store.put(key, set);
  else store.afterElementsChange(entry);
  return added;
}

function srem(context: Context, args: readonly string[]): Reply {
  const { store } = context;
  const entry = store.getForWrite(args[0] ?? '');
  if (entry === undefined) return 0;
  const set = entry.value;
  if (typeof set === 'string' || set.type !== 'set') return WRONG_TYPE;
  const present = args.slice(1).filter(member => set.has(member));
  if (present.length === 0) return 0;
  store.beforeChange(entry);
  let removed = 0;
  for (const member of present) if (set.delete(member)) removed++;
  store.afterElementsChange(entry);
  return removed;
}

function smembers(context: Context, args: readonly string[]): Reply | PausingReply {
  const set = context.set(args[0] ?? '');
  if (set === WRONG) return WRONG_TYPE;
  const isSorted = context.level > FIRST_LEVEL;
  const reply = (items: readonly string[]): Reply => ({
    kind: 'set',
    items: isSorted ? inAnswerOrder(items) : items,
  });
  if (set !== undefined && set.size > LONG_ELEMENTS) return gather(set.frozenTexts(), reply);
  return reply(set?.members() ?? []);
}

function sismember(context: Context, args: readonly string[]): Reply {
  const set = context.set(args[0] ?? '');
  if (set === WRONG) return WRONG_TYPE;
  return set?.has(args[1] ?? '') === true ? 1 : 0;
}

function scard(context: Context, args: readonly string[]): Reply {
  const set = context.set(args[0] ?? '');
  return set === WRONG ? WRONG_TYPE : (set?.size ?? 0);
}

const reads = { access: 'read', family: 'set', keys: ONE_KEY } as const;
const writes = { access: 'write', family: 'set', keys: ONE_KEY } as const;

export const SET_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'sadd',
    opcode: 160,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW insert',
    traits: ['adds-elements'],
    stores: () => ({ value: null }),
    summary: 'Adds members',
    execute: sadd,
  },
  {
    ...writes,
    name: 'srem',
    traits: ['removes-named-elements'],
    opcode: 161,
    arity: -3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW delete',
    growth: 'never',
    summary: 'Removes members',
    execute: srem,
  },
  {
    ...reads,
    name: 'smembers',
    opcode: 162,
    arity: 2,
    cost: byElements(wholeReach),
    traits: ['returns-elements'],
    summary: 'Returns all members',
    difference:
      'Members come in the order in which they were added, those of a small set of integers by value, as in Redis.',
    ...inSteps(smembers),
  },
  {
    ...reads,
    name: 'sismember',
    opcode: 163,
    arity: 3,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    traits: ['looks-up'],
    summary: 'Returns whether a member is in the set',
    execute: sismember,
  },
  {
    ...reads,
    name: 'scard',
    traits: ['counts-elements'],
    opcode: 164,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    summary: 'Returns the number of members',
    execute: scard,
  },
];
