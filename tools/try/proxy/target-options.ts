/**
 * Options that select a real Redis server: one that already runs, or a private one.
 *
 * @module
 */

import { type TargetAddress, targetAddressOf } from '../../../src/base/client/target-address.ts';
import { InvalidOperation } from '../../../src/base/console/cli-error.ts';
import type { SourceOptions } from './source/source-data.ts';

export interface TargetFlags {
  readonly target?: string;
  readonly database?: number;
  readonly restartCommand?: string;
}

/** Options with which `raftkv try` starts a real server of its own. */
export interface SpawnFlags {
  readonly spawn?: string;
  readonly rdb?: string;
}

/** Options with which a private store begins with the data of a running server. */
export interface SourceFlags {
  readonly from?: string;
  readonly database?: number;
  readonly match?: string;
  /** The user's promise that the program does not connect to the source. */
  readonly programUsesUrl?: true;
}

/** @throws InvalidOperation if there is no valid address */
export function sourceOptionsOf({ from = '', database, match }: SourceFlags): SourceOptions {
  const server = targetAddressOf(from, 'FROM');
  return { server, database: database ?? databaseIn(from), match: match ?? null };
}

/** Returns the database that a valid address names, or null. */
export const databaseIn = (url: string): number | null => {
  const digits = new URL(url).pathname.slice(1);
  return digits === '' ? null : Number(digits);
};

/** @throws InvalidOperation if there is no valid address */
export function targetOptionsOf({ target, database, restartCommand }: TargetFlags): {
  readonly target: TargetAddress;
  readonly restartCommand?: string;
} {
  if (target === undefined) throw new InvalidOperation('--engine redis needs --target redis://HOST:PORT');
  const address = targetAddressOf(target);
  return {
    target: { ...address, database: database ?? address.database },
    ...(restartCommand === undefined ? {} : { restartCommand }),
  };
}
