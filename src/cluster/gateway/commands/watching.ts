/**
 * SLOWLOG and MONITOR: tools for operators who investigate slow or wrong clients.
 *
 * @module
 */
import { error, OK, type Reply } from '../../../store/kv/replies/reply.ts';
import type { Client, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import type { SlowCommand } from '../slow-log.ts';
import { dispatch } from './subcommands.ts';

const ANOTHER_MONITOR = error('ERR another client is monitoring this node');
const BAD_COUNT = error('ERR count should be greater than or equal to -1');
const DEFAULT_COUNT = 10;

const replyOf = ({ id, atSeconds, elapsedMicros, words, address, clientName }: SlowCommand): Reply => [
  id,
  atSeconds,
  elapsedMicros,
  [...words],
  address,
  clientName,
];

/** The arguments may be passwords or the commands of an admin. Monitoring tools need only the times. */
const redacted = (command: SlowCommand): SlowCommand => ({
  ...command,
  words: command.words.slice(0, 1),
  address: '',
  clientName: '',
});

function get({ state }: Client, args: readonly string[], { slowLog }: GatewayServices): Reply {
  const [count = String(DEFAULT_COUNT)] = args;
  if (!/^(-1|\d{1,9})$/.test(count)) return BAD_COUNT;
  const newest = slowLog.newest(count === '-1' ? slowLog.length : Number(count));
  return (state.user?.role === 'admin' ? newest : newest.map(redacted)).map(replyOf);
}

function monitor(client: Client, _args: readonly string[], { tap }: GatewayServices): Reply {
  return tap.open(client) ? OK : ANOTHER_MONITOR;
}

export const WATCHING_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'slowlog',
    arity: -2,
    group: 'server',
    role: 'read-write',
    summary: 'GET [count], LEN, RESET: commands that took longer than slowlog-log-slower-than',
    difference:
      'Measures from arrival to outcome, replication and waiting included. A pipeline appears as its first command. Default threshold: 100 ms. Only an admin sees the arguments and the client.',
    order: 'exclusive',
    run: dispatch('slowlog', {
      GET: { arity: -2, summary: 'Returns the newest slow commands; -1: all', run: get },
      LEN: {
        arity: 2,
        summary: 'Returns the number of entries',
        run: (_client, _args, { slowLog }) => slowLog.length,
      },
      RESET: {
        arity: 2,
        role: 'admin',
        summary: 'Removes all entries',
        run: (_client, _args, { slowLog }) => {
          slowLog.clear();
          return OK;
        },
      },
    }),
  },
  {
    name: 'monitor',
    inTransaction: 'never',
    arity: 1,
    group: 'server',
    role: 'admin',
    summary: 'Prints the commands of other clients and of scripts, until RESET or QUIT',
    difference:
      'One client per node. Hides commands that take passwords, shortens long arguments, and reports how many commands a slow reader missed. Commands of scripts (`[0 lua]`) and writes at other nodes (`[0 node:2]`) appear when this node applies them, with the name of a write in lower case. Most reads at other nodes do not appear.',
    order: 'exclusive',
    run: monitor,
  },
];
