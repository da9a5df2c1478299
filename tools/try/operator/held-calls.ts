/**
 * The calls that the gateway holds while `raftkv try` carries out a fault.
 *
 * @module
 */

import type { ConnectedClient, HeldCall } from '../../../src/cluster/control/clients/client-api.ts';
import { isCommandWith } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';

export type Held = ConnectedClient & { readonly heldCall: HeldCall };

export const keysOf = ({ heldCall }: Held): readonly string[] => [
  ...new Set(heldCall.commands.flatMap(({ keys }) => keys)),
];

export const writes = ({ heldCall }: Held): boolean =>
  heldCall.commands.some(({ name }) => commandNamed(name)?.access === 'write');

export const deletesKey = ({ heldCall }: Held): boolean =>
  heldCall.commands.some(({ name }) => isCommandWith(name, 'deletes-key'));

export const isWait = ({ heldCall }: Held): boolean => /^wait/.test(heldCall.commands[0]?.name ?? '');

/** Whether the call is one read that depends only on the keys that it names, and does not return their names. */
export function isPlainRead(call: Held): boolean {
  const [only, other] = call.heldCall.commands;
  const { access, family, name = '', waiting } = commandNamed(only?.name ?? '') ?? {};
  const isPlain = family !== 'scripting' && waiting === undefined && !isCommandWith(name, 'looks-up-keys');
  return other === undefined && access === 'read' && isPlain && keysOf(call).length > 0;
}

/** Whether the call is a read that `isPlainRead` leaves out, such as SCAN or a transaction. */
export const isOtherRead = (call: Held): boolean =>
  !isPlainRead(call) && call.heldCall.commands.some(({ name }) => commandNamed(name)?.access === 'read');
