/**
 * Commands that concern the whole node.
 *
 * @module
 */
import type { Engine } from '../../../store/engine/engine.ts';
import { TIME, timeReply } from '../../../store/kv/commands/time.ts';
import { toMicros } from '../../../store/kv/numbers/microseconds.ts';
import { error, type Reply } from '../../../store/kv/replies/reply.ts';
import type { GatewayCommand } from '../gateway-command.ts';
import { dispatch } from './subcommands.ts';

/** Answers TIME while it is no read of the store: without a leader, below its format level, or in front of a store without a log. */
const ownTime = (engine: Engine): Reply =>
  engine.look?.([TIME.name], 0) ?? timeReply(toMicros(engine.unixMs()));

export const SERVER_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'time',
    arity: 1,
    group: 'server',
    summary: 'Returns the Unix time in seconds and microseconds',
    difference:
      'A read of the leader’s clock, which follows the clocks of a majority. See [the guarantees](guarantee-details.md#time).',
    readAs: TIME,
    order: 'inline',
    run: (_client, _args, { engine }) => ownTime(engine),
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
