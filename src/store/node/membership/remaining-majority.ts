/**
 * The rule for removing a voter: a majority of the remaining voters must work. Otherwise the cluster could commit nothing after the
 * change, not even the change that adds the voter again.
 *
 * @module
 */

import type { LeavingHost } from '../control.ts';

export const isMajority = (working: number, voters: number): boolean => 2 * working > voters;

export type Leaving = { readonly node: number; readonly isStop?: boolean } | LeavingHost;

/** Returns the message for the operator. @param silent the nodes among the remaining voters that do not work */
export function noMajorityText(leaving: Leaving, remaining: number, silent: readonly number[]): string {
  const needed = Math.floor(remaining / 2) + 1;
  const { removed, broken, force } =
    'node' in leaving ? nodeWords(leaving.node, silent) : hostWords(leaving, silent);
  return (
    `without ${removed}, only ${remaining - silent.length} of ${remaining} voters would work, and a majority is ${needed}: ` +
    `first repair or remove ${broken}, which did not store a new entry. \`${force}\` skips this check, and stops all writes`
  );
}

/** Returns the message for a refused stop. @param working the number of other voters that work */
export function neededText(
  leaving: Leaving,
  voters: number,
  working: number,
  silent: readonly number[],
): string {
  const { removed, broken } =
    'node' in leaving ? nodeWords(leaving.node, silent) : hostWords(leaving, silent);
  const cause = silent.length === 0 ? '' : `: ${broken} did not store a new entry`;
  return `a majority is ${Math.floor(voters / 2) + 1} voters, and only ${working} would work without ${removed}${cause}`;
}

const listed = (noun: string, names: readonly (number | string)[]): string =>
  `${noun}${names.length === 1 ? '' : 's'} ${names.join(', ')}`;

interface Words {
  readonly removed: string;
  readonly broken: string;
  readonly force: string;
}

const nodeWords = (node: number, silent: readonly number[]): Words => ({
  removed: `node ${node}`,
  broken: listed('node', silent),
  force: `remove ${node} force`,
});

function hostWords({ host, residences }: LeavingHost, silent: readonly number[]): Words {
  const hosts = new Set(residences.filter(({ node }) => silent.includes(node)).map(each => each.host));
  return {
    removed: `host ${host}`,
    broken: `${listed('host', [...hosts])} (${listed('node', silent)})`,
    force: '--force',
  };
}
