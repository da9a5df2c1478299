/**
 * Selects clients, such as `named worker-*`, `from 10.0.0.7`, `as app` or `at leader`. Several conditions can follow each other; without any, all
 * clients are selected.
 *
 * @module
 */
import type { ArgumentReader } from './argument-reader.ts';
import { quoteBytes } from './quote.ts';
import { type NodePick, printPick, readPick } from './selector.ts';

/** Conditions that a client must meet. Patterns are byte strings, one character per byte. */
export interface ClientPick {
  readonly name?: string;
  readonly address?: string;
  readonly user?: string;
  /** The node to which the client is connected. */
  readonly node?: NodePick;
}

export const readClientPick = (reader: ArgumentReader): ClientPick => {
  let pick: ClientPick = {};
  for (;;) {
    if (pick.name === undefined && reader.keyword('named')) {
      pick = { ...pick, name: reader.bytes('a name, or a pattern such as worker-*') };
    } else if (pick.address === undefined && reader.keyword('from')) {
      pick = { ...pick, address: reader.bytes('an address, or a pattern such as 10.0.0.*') };
    } else if (pick.user === undefined && reader.keyword('as')) {
      pick = { ...pick, user: reader.bytes('a user') };
    } else if (pick.node === undefined && reader.keyword('at')) {
      pick = { ...pick, node: readPick(reader) };
    } else return pick;
  }
};

export const printClientPick = ({ name, address, user, node }: ClientPick): string =>
  [
    name === undefined ? '' : `named ${quoteBytes(name)}`,
    address === undefined ? '' : `from ${quoteBytes(address)}`,
    user === undefined ? '' : `as ${quoteBytes(user)}`,
    node === undefined ? '' : `at ${printPick(node)}`,
  ]
    .filter(part => part !== '')
    .join(' ');
