/**
 * ACL: lists the users and what each role may do. Users come from the config, so ACL cannot change them.
 *
 * @module
 */

import { commandNamed } from '../../../store/kv/commands/all-commands.ts';
import { error, type Reply } from '../../../store/kv/replies/reply.ts';
import type { UserAccount, UserRole } from '../config/users.ts';
import { digestsOf, roleSuffices } from '../config/users.ts';
import type { Client, CommandTable, GatewayCommand, GatewayServices } from '../gateway-command.ts';
import { roleOf } from '../permission.ts';
import { categoriesOf } from './categories.ts';
import { dispatch, subcommandsOf } from './subcommands.ts';

const FROM_A_FILE = error(
  'ERR users come from the config (users_file); nothing changes them while a node runs',
);

/** Returns the rights of a role as ACL rules. The rules name each command, because no category of Redis matches a role. */
function commandsOf(role: UserRole, table: CommandTable): string {
  const exceptions = table.all.flatMap(entry => {
    const { name } = entry.command;
    if (!roleSuffices(role, roleOf(entry)))
      return [`-${name}`, ...(commandNamed(name)?.readingSubcommands ?? []).map(each => `+${name}|${each}`)];
    return subcommandsOf(name)
      .filter(([, subcommand]) => !roleSuffices(role, subcommand.role ?? 'read-only'))
      .map(([each]) => `-${name}|${each}`);
  });
  return ['+@all', ...exceptions].join(' ');
}

/** Command categories, as in COMMAND INFO. */
const CATEGORIES =
  'keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub admin fast slow blocking ' +
  'dangerous connection transaction scripting';

const DEFAULT_BITS = 256;

const passwordOf = (user: UserAccount): string =>
  user.passwordSha256 === ''
    ? 'nopass'
    : digestsOf(user)
        .map(digest => `#${digest}`)
        .join(' ');

const rule = (user: UserAccount, table: CommandTable): string =>
  `user ${user.name} on ${passwordOf(user)} ~* &* ${commandsOf(user.role, table)}`;

function getUser(
  _client: Client,
  [name = '']: readonly string[],
  { settings, table }: GatewayServices,
): Reply {
  const user = settings.users.accounts.find(each => each.name === name);
  if (user === undefined) return null;
  const isOpen = user.passwordSha256 === '';
  return {
    kind: 'map',
    items: [
      'flags',
      { kind: 'set', items: isOpen ? ['on', 'nopass'] : ['on'] },
      'passwords',
      digestsOf(user),
      'commands',
      commandsOf(user.role, table),
      'keys',
      '~*',
      'channels',
      '&*',
      'selectors',
      [],
    ],
  };
}

function cat(_client: Client, args: readonly string[], { table }: GatewayServices): Reply {
  const [category] = args;
  if (category === undefined) return CATEGORIES.split(' ');
  const wanted = category.toLowerCase();
  if (!CATEGORIES.split(' ').includes(wanted)) return error(`ERR Unknown category '${category}'`);
  return table.all
    .filter(entry => categoriesOf(entry).includes(`@${wanted}`))
    .map(({ command }) => command.name);
}

function generatePassword(_client: Client, [bits = String(DEFAULT_BITS)]: readonly string[]): Reply {
  if (!/^\d{1,4}$/.test(bits) || Number(bits) < 1 || Number(bits) > 4096) {
    return error(
      'ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to 4096',
    );
  }
  const characters = Math.ceil(Number(bits) / 4);
  // The lab runs this command in a browser, which has no `node:crypto`.
  return Buffer.from(crypto.getRandomValues(new Uint8Array(Math.ceil(characters / 2))))
    .toString('hex')
    .slice(0, characters);
}

export const ACL_COMMANDS: readonly GatewayCommand[] = [
  {
    name: 'acl',
    arity: -2,
    group: 'server',
    summary: 'WHOAMI, USERS, LIST, GETUSER, CAT, GENPASS',
    difference:
      'Users come from a file and cannot be changed here. LIST and GETUSER describe the roles in the syntax of Redis.',
    order: 'exclusive',
    run: dispatch('acl', {
      WHOAMI: {
        arity: 2,
        summary: 'Returns the user of this connection',
        run: client => client.state.user?.name ?? null,
      },
      USERS: {
        arity: 2,
        role: 'admin',
        summary: 'Returns the names of all users',
        run: (_client, _args, { settings }) => [...settings.users.names],
      },
      LIST: {
        arity: 2,
        role: 'admin',
        summary: 'Returns the permissions of each user',
        run: (_client, _args, { settings, table }) => settings.users.accounts.map(user => rule(user, table)),
      },
      GETUSER: { arity: 3, role: 'admin', summary: 'Returns the permissions of a user', run: getUser },
      CAT: {
        arity: -2,
        summary: 'Returns the categories of commands, or the commands of a category',
        run: cat,
      },
      GENPASS: { arity: -2, summary: 'A password at random', run: generatePassword },
      SETUSER: {
        arity: -3,
        role: 'admin',
        summary: 'Rejected: users come from a file',
        run: () => FROM_A_FILE,
      },
      DELUSER: {
        arity: -3,
        role: 'admin',
        summary: 'Rejected: users come from a file',
        run: () => FROM_A_FILE,
      },
    }),
  },
];
