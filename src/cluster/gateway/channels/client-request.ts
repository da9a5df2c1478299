/**
 * A subcommand of CLIENT, or WAIT, on its way to the other nodes.
 *
 * @module
 */

/** The names travel between nodes, which may run different versions. */
const SUBCOMMANDS = ['list', 'kill', 'unblock', 'pause', 'unpause', 'wait'] as const;

/** The client that has sent the subcommand. It may be connected to another node. */
export interface Caller {
  readonly id: number;
  readonly user: string;
  readonly role: string;
}

export interface ClientRequest {
  readonly subcommand: (typeof SUBCOMMANDS)[number];
  readonly caller: Caller;
  readonly args: readonly string[];
}

/** A node stops resending a request to a node that has been silent for this time, in milliseconds. */
export const CLIENT_TIMEOUT_MS = 1000;

export const requestWords = ({ subcommand, caller, args }: ClientRequest): readonly string[] => [
  subcommand,
  String(caller.id),
  caller.user,
  caller.role,
  ...args,
];

/** Returns null for the subcommand of a newer version. */
export function requestOf([
  name,
  id,
  user = '',
  role = '',
  ...args
]: readonly string[]): ClientRequest | null {
  const subcommand = SUBCOMMANDS.find(each => each === name);
  return subcommand === undefined ? null : { subcommand, caller: { id: Number(id), user, role }, args };
}
