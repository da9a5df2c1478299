/**
 * Options that select a real Redis server: one that already runs, or a private one.
 *
 * @module
 */
import { InvalidOperation } from '../../base/console/cli-error.js';
import { type TargetAddress, targetAddressOf } from './target-address.js';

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
