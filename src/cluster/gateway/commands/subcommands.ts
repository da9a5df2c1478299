/**
 * Commands with subcommands, such as `CLIENT ID`, `CONFIG GET` and `CLUSTER SLOTS`.
 *
 * @module
 */
import { hasRightArity } from '../../../store/kv/execution/command.ts';
import { unknownSubcommand } from '../../../store/kv/replies/error-replies.ts';
import { error, simple } from '../../../store/kv/replies/reply.ts';
import type { UserRole } from '../config/users.ts';
import type { Client, CommandEntry, CommandResultReply, GatewayServices } from '../gateway-command.ts';
import { permissionRefusal } from '../permission.ts';

export interface Subcommand {
  /** Number of words including the command and the subcommand. A negative number is a minimum. */
  readonly arity: number;
  readonly summary: string;
  /** Role that the subcommand needs in addition to the role of the command. */
  readonly role?: UserRole;
  /** `args` excludes the command and the subcommand. */
  readonly run: (
    client: Client,
    args: readonly string[],
    gateway: GatewayServices,
  ) => CommandResultReply | Promise<CommandResultReply>;
}

type Run = (
  client: Client,
  args: readonly string[],
  gateway: GatewayServices,
) => CommandResultReply | Promise<CommandResultReply>;

type Summary = Pick<Subcommand, 'summary'>;

/** Subcommands by the name of their command, for COMMAND INFO and COMMAND LIST. */
const FAMILIES = new Map<string, Readonly<Record<string, Subcommand>>>();

/** Returns the subcommands with their names in lower case. Returns an empty list if the command has no subcommands. */
export function subcommandsOf(command: string): readonly (readonly [string, Subcommand])[] {
  return Object.entries(FAMILIES.get(command) ?? {}).map(([name, each]) => [name.toLowerCase(), each]);
}

/** Whether the first argument names a subcommand of the gateway or the store. */
export const hasSubcommands = ({ command }: CommandEntry): boolean =>
  command.hasSubcommands === true || FAMILIES.has(command.name);

/** Returns `config|get` for a subcommand, otherwise the name of the command. */
export function fullName(command: string, subcommand = ''): string {
  const family = FAMILIES.get(command);
  if (family === undefined || !Object.hasOwn(family, subcommand.toUpperCase())) return command;
  return `${command}|${subcommand.toLowerCase()}`;
}

/**
 * @param table subcommands by their name in upper case; HELP is added automatically
 * @param elsewhere further subcommands that HELP lists but other code runs
 */
export function dispatch(
  command: string,
  table: Readonly<Record<string, Subcommand>>,
  elsewhere: Readonly<Record<string, Summary>> = {},
): Run {
  FAMILIES.set(command, table);
  const byName = new Map(Object.entries(table));
  return (client, args, gateway) => {
    const [name = '', ...rest] = args;
    if (name.toUpperCase() === 'HELP') return helpOf(command, { ...elsewhere, ...table });
    const subcommand = byName.get(name.toUpperCase());
    if (subcommand === undefined) return unknownSubcommand(command, name);
    if (!hasRightArity(subcommand, args.length)) {
      return error(`ERR wrong number of arguments for '${command}|${name.toLowerCase()}' command`);
    }
    const refused = permissionRefusal(
      client.state,
      subcommand.role ?? 'read-only',
      `${command}|${name.toLowerCase()}`,
    );
    return refused ?? subcommand.run(client, rest, gateway);
  };
}

function helpOf(command: string, table: Readonly<Record<string, Summary>>): CommandResultReply {
  const lines = Object.entries(table).flatMap(([name, { summary }]) => [name, `    ${summary}.`]);
  return [`${command.toUpperCase()} <subcommand> [<arg> ...]. Subcommands are:`, ...lines].map(simple);
}
