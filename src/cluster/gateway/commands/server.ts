/**
 * Commands that concern the whole node.
 *
 * @module
 */
import type { Engine } from '../../../store/engine/engine.ts';
import { error, type Reply } from '../../../store/kv/replies/reply.ts';
import type { GatewayCommand } from '../gateway-command.ts';
import { dispatch } from './subcommands.ts';

function time(engine: Engine): Reply {
  const microseconds = Math.floor(engine.unixMs() * 1000);
  return [String(Math.floor(microseconds / 1_000_000)), String(microseconds % 1_000_000)];
}

export const SERVER_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'time',
    arity: 1,
    group: 'server',
    summary: 'Returns the Unix time in seconds and microseconds',
    difference: 'The time on which the clocks of a majority agree. EXPIREAT uses the same time.',
    order: 'inline',
    run: (_client, _args, { engine }) => time(engine),
  },
  {
    name: 'module',
    arity: -2,
    group: 'server',
    summary: 'LIST: returns an empty list',
    difference: 'Modules are not supported.',
    order: 'inline',
    run: dispatch('module', {
      LIST: { arity: 2, summary: 'Returns an empty list, because modules are not supported', run: () => [] },
    }),
  },
  {
    name: 'debug',
    arity: -2,
    hasSubcommands: true,
    group: 'server',
    summary: 'Rejected',
    difference: 'Use `RAFT DEBUG`, or `CHAOS pause` to stop a node.',
    order: 'inline',
    run: (_client, args) =>
      error(`ERR DEBUG ${(args[0] ?? '').toUpperCase()} is refused; see RAFT DEBUG and CHAOS`),
  },
];
