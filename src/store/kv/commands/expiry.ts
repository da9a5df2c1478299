/**
 * Commands for the TTL of keys. Keys expire by log time only.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS, KEY_EXPIRY } from '../execution/costs.ts';
import { ONE_KEY } from '../execution/key-places.ts';
import { type ErrorReply, error, type Reply } from '../replies/reply.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import { wholeDeadline } from '../store/unix-deadline.ts';
import {
  MILLISECONDS,
  parseDeadline,
  SECONDS,
  type TimeUnit,
  UNIX_MILLISECONDS,
  UNIX_SECONDS,
} from './deadline.ts';

const NX_WITH_OTHERS = error('ERR NX and XX, GT or LT options at the same time are not compatible');
const GT_WITH_LT = error('ERR GT and LT options at the same time are not compatible');
const MISSING = -2;
const NEVER = -1;

function parseConditions(args: readonly string[]): ReadonlySet<string> | ErrorReply {
  const conditions = new Set<string>();
  for (const word of args.slice(2)) {
    const condition = word.toUpperCase();
    if (!['NX', 'XX', 'GT', 'LT'].includes(condition)) {
      return error(`ERR Unsupported option ${word}`);
    }
    conditions.add(condition);
  }
  if (conditions.has('NX') && conditions.size > 1) return NX_WITH_OTHERS;
  if (conditions.has('GT') && conditions.has('LT')) return GT_WITH_LT;
  return conditions;
}

function mayExpire(presentMs: number, deadlineMs: number, conditions: ReadonlySet<string>): boolean {
  const current = presentMs === NO_DEADLINE ? Number.POSITIVE_INFINITY : wholeDeadline(presentMs);
  const wanted = wholeDeadline(deadlineMs);
  const expires = presentMs !== NO_DEADLINE;
  if (conditions.has('NX') && expires) return false;
  if (conditions.has('XX') && !expires) return false;
  if (conditions.has('GT') && wanted <= current) return false;
  return !(conditions.has('LT') && wanted >= current);
}

function expireWith(name: string, unit: TimeUnit): Command['execute'] {
  return (context, args) => {
    const conditions = parseConditions(args);
    if ('kind' in conditions) return conditions;
    const deadlineMs = parseDeadline(name, args[1] ?? '', unit, context);
    if (typeof deadlineMs !== 'number') return deadlineMs;
    const [key = ''] = args;
    const entry = context.store.headForWrite(key);
    if (entry === undefined) {
      // A deadline of 0 would mean that the key does not expire.
      const wantedMs = deadlineMs === NO_DEADLINE ? -1 : deadlineMs;
      context.store.expireMissing(key, presentMs =>
        mayExpire(presentMs, deadlineMs, conditions) ? wantedMs : presentMs,
      );
      return 0;
    }
    if (!mayExpire(entry.deadlineMs, deadlineMs, conditions)) return 0;
    if (deadlineMs <= context.nowMs) context.store.remove(entry);
    else {
      context.store.setDeadline(entry, deadlineMs);
      context.locks.expires(key, deadlineMs - context.nowMs);
    }
    return 1;
  };
}

function persist(context: Context, args: readonly string[]): Reply {
  const [key = ''] = args;
  const entry = context.store.headForWrite(key);
  if (entry === undefined) context.store.expireMissing(key, () => NO_DEADLINE);
  if (entry === undefined || entry.deadlineMs === NO_DEADLINE) return 0;
  context.store.setDeadline(entry, NO_DEADLINE);
  return 1;
}

function remainingWith(millisecondsPerUnit: number): Command['execute'] {
  return (context, args) => {
    const entry = context.store.head(args[0] ?? '');
    if (entry === undefined) return MISSING;
    if (entry.deadlineMs === NO_DEADLINE) return NEVER;
    return inUnits(Math.max(0, wholeDeadline(entry.deadlineMs) - context.clockMs), millisecondsPerUnit);
  };
}

function deadlineWith(millisecondsPerUnit: number): Command['execute'] {
  return (context, args) => {
    const entry = context.store.head(args[0] ?? '');
    if (entry === undefined) return MISSING;
    if (entry.deadlineMs === NO_DEADLINE) return NEVER;
    return inUnits(wholeDeadline(entry.deadlineMs) - context.aheadMs, millisecondsPerUnit);
  };
}

/** Rounds to the nearest unit, as Redis does. */
function inUnits(milliseconds: number, millisecondsPerUnit: number): number {
  return Math.floor((milliseconds + millisecondsPerUnit / 2) / millisecondsPerUnit);
}

const reads = { access: 'read', family: 'generic', keys: ONE_KEY, arity: 2 } as const;
const writes = { access: 'write', family: 'generic', keys: ONE_KEY, arity: -3 } as const;
const clock = 'The key expires at the same moment on all nodes.';

export const EXPIRY_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'expire',
    opcode: 80,
    cost: KEY_EXPIRY,
    keyFlags: 'RW update',
    growth: 'never',
    traits: ['sets-expiry'],
    ttlMs: args => Number(args[1]) * 1000,
    summary: 'Sets the TTL of a key in seconds',
    difference: clock,
    execute: expireWith('expire', SECONDS),
  },
  {
    ...writes,
    name: 'pexpire',
    opcode: 81,
    cost: KEY_EXPIRY,
    keyFlags: 'RW update',
    growth: 'never',
    events: ['expire'],
    traits: ['sets-expiry'],
    ttlMs: args => Number(args[1]),
    summary: 'Sets the TTL of a key in milliseconds',
    difference: clock,
    execute: expireWith('pexpire', MILLISECONDS),
  },
  {
    ...writes,
    name: 'expireat',
    opcode: 82,
    cost: KEY_EXPIRY,
    keyFlags: 'RW update',
    growth: 'never',
    events: ['expire'],
    traits: ['sets-expiry'],
    summary: 'Sets the time at which a key expires, as Unix time in seconds',
    difference: clock,
    execute: expireWith('expireat', UNIX_SECONDS),
  },
  {
    ...writes,
    name: 'pexpireat',
    opcode: 83,
    cost: KEY_EXPIRY,
    keyFlags: 'RW update',
    growth: 'never',
    events: ['expire'],
    traits: ['sets-expiry'],
    summary: 'Sets the time at which a key expires, as Unix time in milliseconds',
    difference: clock,
    execute: expireWith('pexpireat', UNIX_MILLISECONDS),
  },
  {
    ...reads,
    name: 'ttl',
    traits: ['shows-time'],
    opcode: 84,
    cost: BY_ARGUMENTS,
    summary: 'Returns the TTL of a key in seconds',
    execute: remainingWith(1000),
  },
  {
    ...reads,
    name: 'pttl',
    traits: ['shows-time'],
    opcode: 85,
    cost: BY_ARGUMENTS,
    summary: 'Returns the TTL of a key in milliseconds',
    execute: remainingWith(1),
  },
  {
    ...reads,
    name: 'expiretime',
    traits: ['shows-deadline'],
    opcode: 86,
    cost: BY_ARGUMENTS,
    summary: 'Returns the Unix time in seconds at which a key expires',
    execute: deadlineWith(1000),
  },
  {
    ...reads,
    name: 'pexpiretime',
    traits: ['shows-deadline'],
    opcode: 87,
    cost: BY_ARGUMENTS,
    summary: 'Returns the Unix time in milliseconds at which a key expires',
    execute: deadlineWith(1),
  },
  {
    ...writes,
    name: 'persist',
    opcode: 88,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RW update',
    growth: 'never',
    summary: 'Removes the TTL of a key',
    execute: persist,
  },
];
