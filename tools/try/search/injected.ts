/**
 * Tells which client faults have struck in a run.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClientFaultStatus, ClientsStatus } from '../../../src/cluster/control/clients/client-api.ts';
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';

const LOOK_EVERY_MS = 5;

/**
 * Returns the faults that are set at the end of a run. A program may end as soon as a held call is overtaken, so this waits until the
 * gateway has let that call go, and the record contains it.
 */
export async function faultsAtEnd(
  status: () => Promise<ClientsStatus>,
): Promise<readonly ClientFaultStatus[]> {
  for (;;) {
    const { clients, faults } = await status();
    const isDue = ({ id, isOvertaken }: ClientFaultStatus): boolean =>
      isOvertaken === true && clients.some(({ heldCall }) => heldCall?.fault === id);
    if (!faults.some(isDue)) return faults;
    await sleep(LOOK_EVERY_MS);
  }
}

/** @param left the faults that are still set at the end of the run */
export function hasInjected(
  { id, commands, effect }: ClientFault,
  events: readonly RecordedEvent[],
  left: readonly ClientFaultStatus[],
): boolean {
  if (commands === null) return true;
  const status = left.find(fault => fault.id === id);
  const calls = events.filter(event => event.kind === 'call');
  const hasOvertaker = calls.some(({ held }) => held?.fault === id && held.isOvertaken);
  if (effect.kind === 'cause' && effect.event === 'second-request') return hasOvertaker;
  if (effect.kind === 'hold' && effect.until !== null) {
    return status?.isOvertaken ?? hasOvertaker;
  }
  if (calls.some(({ fault, held }) => fault === id || held?.fault === id)) return true;
  // The record does not show `silence`, and the count of a fault ends with the fault.
  return status === undefined ? effect.kind === 'silence' || effect.kind === 'cause' : status.hits > 0;
}

/** Whether the result of a command describes a client fault that it has set. */
export const isFault = (data: unknown): data is ClientFault =>
  typeof data === 'object' && data !== null && 'id' in data && 'effect' in data;
