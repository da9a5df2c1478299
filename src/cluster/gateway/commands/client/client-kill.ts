/**
 * CLIENT KILL at one node, in the old form with an address and in the new form with filters.
 *
 * @module
 */
import { SYNTAX_ERROR } from '../../../../store/kv/replies/error-replies.ts';
import { type ErrorReply, error } from '../../../../store/kv/replies/reply.ts';
import type { Caller } from '../../channels/client-request.ts';
import { nodeOfClient } from '../../client-state.ts';
import type { Client, GatewayServices } from '../../gateway-command.ts';
import { typeOfClient } from './client-line.ts';
import type { RunPart } from './node-part.ts';

const BAD_ID = error('ERR client-id should be greater than 0');
const BAD_AGE = error('ERR maxage is not an integer or out of range');

/** Client types that Redis accepts as a filter. No client of this gateway is a replica or a master. */
const TYPES: ReadonlySet<string> = new Set(['normal', 'master', 'replica', 'slave', 'pubsub']);

type Selects = (other: Client) => boolean;

export function unknownType(type: string): ErrorReply | null {
  return TYPES.has(type) ? null : error(`ERR Unknown client type '${type}'`);
}

function filterOf(name: string, value: string, { settings }: GatewayServices): Selects | ErrorReply {
  switch (name) {
    case 'ID':
      return /^[1-9]\d{0,15}$/.test(value) ? ({ state }) => state.id === Number(value) : BAD_ID;
    case 'ADDR':
      return ({ state }) => state.address === value;
    case 'LADDR':
      return ({ state }) => state.localAddress === value;
    case 'TYPE':
      return unknownType(value.toLowerCase()) ?? (other => typeOfClient(other) === value.toLowerCase());
    case 'USER':
      if (!settings.users.names.includes(value)) return error(`ERR No such user '${value}'`);
      return ({ state }) => state.user?.name === value;
    case 'MAXAGE':
      if (!/^\d{1,15}$/.test(value)) return BAD_AGE;
      return ({ state }) => Date.now() - state.connectedAtMs >= Number(value) * 1000;
    default:
      return SYNTAX_ERROR;
  }
}

function filtersOf(
  caller: Caller,
  args: readonly string[],
  gateway: GatewayServices,
): readonly Selects[] | ErrorReply {
  if (args.length % 2 === 1) return SYNTAX_ERROR;
  const filters: Selects[] = [];
  let sparesMe = true;
  for (let at = 0; at < args.length; at += 2) {
    const name = (args[at] ?? '').toUpperCase();
    const value = args[at + 1] ?? '';
    if (name === 'SKIPME') {
      const answer = value.toLowerCase();
      if (answer !== 'yes' && answer !== 'no') return SYNTAX_ERROR;
      sparesMe = answer === 'yes';
      continue;
    }
    const filter = filterOf(name, value, gateway);
    if (typeof filter !== 'function') return filter;
    filters.push(filter);
  }
  if (sparesMe) filters.push(({ state }) => state.id !== caller.id);
  return filters;
}

/** Returns the value of a filter. The old form has only an address. */
export function filterValue(args: readonly string[], name: 'ID' | 'ADDR'): string | undefined {
  if (args.length === 1) return name === 'ADDR' ? args[0] : undefined;
  return args.find((_, at) => at % 2 === 1 && args[at - 1]?.toUpperCase() === name);
}

/** The result is the number of closed connections. */
export const kill: RunPart = (caller, args, gateway) => {
  const filters = filtersOf(caller, args.length === 1 ? ['ADDR', ...args, 'SKIPME', 'no'] : args, gateway);
  if ('kind' in filters) return filters;
  const victims = [...gateway.clients.values()].filter(other => filters.every(selects => selects(other)));
  for (const victim of victims) {
    if (victim.state.id === caller.id) victim.endAfterReply();
    else victim.destroy();
  }
  const result = String(victims.length);
  const id = filterValue(args, 'ID');
  if (id !== undefined) return { result, nodes: [nodeOfClient(Number(id))] };
  return victims.length > 0 && filterValue(args, 'ADDR') !== undefined ? { result, nodes: [] } : { result };
};
