/**
 * TIME as a command of the store. The gateway uses this row for reads and inside transactions.
 *
 * @module
 */
import type { Command } from '../execution/command.ts';
import { BY_ARGUMENTS } from '../execution/costs.ts';
import { NO_KEYS } from '../execution/key-places.ts';
import type { Reply } from '../replies/reply.ts';

const MICROS_PER_SECOND = 1_000_000;

export const timeReply = (unixMicros: number): Reply => [
  String(Math.floor(unixMicros / MICROS_PER_SECOND)),
  String(unixMicros % MICROS_PER_SECOND),
];

export const TIME: Command = {
  name: 'time',
  opcode: 929,
  arity: 1,
  cost: BY_ARGUMENTS,
  access: 'read',
  family: 'server',
  keys: NO_KEYS,
  traits: ['shows-time'],
  summary: 'Returns the Unix time in seconds and microseconds',
  execute: context => timeReply(context.readTime()),
};
