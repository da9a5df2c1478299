/**
 * Names of client faults for the texts of findings.
 *
 * @module
 */
import type { ClientFault } from './client-fault.ts';

export const faultNames = (faults: readonly ClientFault[]): ReadonlyMap<number, string> =>
  new Map(
    faults.map(({ id, effect, commands }) => [
      id,
      [effect.kind, ...(commands?.name == null ? [] : ['of', commands.name])].join(' '),
    ]),
  );
