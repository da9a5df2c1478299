/**
 * CLIENT: lists, names, pauses and closes connections, and configures their replies.
 *
 * @module
 */
import { SYNTAX_ERROR } from '../../../../store/kv/replies/error-replies.ts';
import { error, OK, type Reply, verbatim } from '../../../../store/kv/replies/reply.ts';
import {
  type Client,
  type CommandResultReply,
  type GatewayCommand,
  NO_REPLY,
} from '../../gateway-command.ts';
import { detached } from '../../wire-text.ts';
import { isGoodName } from '../connection.ts';
import { dispatch } from '../subcommands.ts';
import { describeClient } from './client-line.ts';
import { TRACKING_SUBCOMMANDS } from './client-tracking.ts';
import { CLUSTER_SUBCOMMANDS } from './cluster-wide.ts';

const BAD_NAME = error('ERR Client names cannot contain spaces, newlines or special characters.');

function setName(client: Client, args: readonly string[]): Reply {
  const name = args[0] ?? '';
  if (!isGoodName(name)) return BAD_NAME;
  client.state.name = detached(name);
  return OK;
}

function setInfo(client: Client, args: readonly string[]): Reply {
  const [attribute = '', value = ''] = args;
  const isName = attribute.toLowerCase() === 'lib-name';
  if (!isName && attribute.toLowerCase() !== 'lib-ver') {
    return error(`ERR Unrecognized option '${attribute}'`);
  }
  if (!isGoodName(value)) {
    return error(`ERR ${attribute.toLowerCase()} cannot contain spaces, newlines or special characters.`);
  }
  if (isName) client.state.libraryName = detached(value);
  else client.state.libraryVersion = detached(value);
  return OK;
}

function reply(client: Client, args: readonly string[]): CommandResultReply {
  switch ((args[0] ?? '').toUpperCase()) {
    case 'ON':
      client.state.replyMode = 'on';
      return OK;
    case 'OFF':
      client.state.replyMode = 'off';
      return NO_REPLY;
    case 'SKIP':
      if (client.state.replyMode === 'on') client.state.replyMode = 'skip';
      return NO_REPLY;
    default:
      return SYNTAX_ERROR;
  }
}

const onOff =
  (set: (client: Client, on: boolean) => void) =>
  (client: Client, args: readonly string[]): Reply => {
    const value = (args[0] ?? '').toUpperCase();
    if (value !== 'ON' && value !== 'OFF') return SYNTAX_ERROR;
    set(client, value === 'ON');
    return OK;
  };

export const CLIENT_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'client',
    arity: -2,
    group: 'connection',
    summary:
      'ID, INFO, LIST, GETNAME, SETNAME, SETINFO, KILL, UNBLOCK, PAUSE, UNPAUSE, REPLY, TRACKING, CACHING, TRACKINGINFO, GETREDIR, NO-EVICT, NO-TOUCH',
    difference:
      'LIST, KILL, UNBLOCK, PAUSE and UNPAUSE cover [all nodes](guarantee-details.md#commands-about-clients). PAUSE does not delay commands that the node answers by itself. TRACKING may send too many invalidations, never too few.',
    order: 'exclusive',
    run: dispatch('client', {
      ID: { arity: 2, summary: 'Returns the id of this connection', run: client => client.state.id },
      INFO: {
        arity: 2,
        summary: 'Returns information about this connection',
        run: client => verbatim(`${describeClient(client)}\n`),
      },
      GETNAME: {
        arity: 2,
        summary: 'Returns the name of this connection',
        run: client => client.state.name || null,
      },
      SETNAME: { arity: 3, summary: 'Sets the name of this connection', run: setName },
      SETINFO: { arity: 4, summary: 'Sets name and version of the client library', run: setInfo },
      ...TRACKING_SUBCOMMANDS,
      ...CLUSTER_SUBCOMMANDS,
      REPLY: { arity: 3, summary: 'ON, OFF or SKIP: which commands are answered', run: reply },
      'NO-EVICT': {
        arity: 3,
        summary: 'Has no effect, because keys are never evicted',
        run: onOff((client, on) => {
          client.state.noEvict = on;
        }),
      },
      'NO-TOUCH': {
        arity: 3,
        summary: 'Has no effect, because access times are not stored',
        run: onOff((client, on) => {
          client.state.noTouch = on;
        }),
      },
    }),
  },
];
