/**
 * Lets the runtime list the clients of this gateway, disconnect them, and set faults for them.
 *
 * @module
 */

import type { ClientPattern } from '../../contract/calls/client-fault.ts';
import type { ConnectedClient } from '../control/clients/client-api.ts';
import type { NodeClients, SharedClientFault } from '../control/clients/node-clients.ts';
import { WriteCounts } from '../control/clients/write-counts.ts';
import type { ClientState } from './client-state.ts';
import { selectorOf } from './faults/client-faults.ts';
import type { GatewayServices } from './gateway-command.ts';

/** A client connection of any gateway. */
export interface RegisteredConnection {
  readonly state: Readonly<
    Pick<
      ClientState,
      | 'id'
      | 'name'
      | 'address'
      | 'database'
      | 'connectedAtMs'
      | 'lastCommandAtMs'
      | 'lastCommand'
      | 'calls'
      | 'isWaiting'
      | 'isListening'
      | 'isOperator'
    >
  > & { readonly user: { readonly name: string } | null };
  /** Whether a command of the client is running, or a reply has not been sent yet. */
  readonly isServed: boolean;
  readonly trouble: 'held' | 'silent' | null;
  endAfterReply(): void;
  breakOff(): void;
  reset(): void;
  faultsChanged(): void;
}

export class ClientRegistry implements NodeClients {
  readonly #node: number;
  readonly #connections: ReadonlyMap<number, RegisteredConnection>;
  readonly #services: Pick<GatewayServices, 'faults' | 'calls'>;
  readonly #resetSettings: () => void | Promise<void>;

  /** @param resetSettings undoes what clients have changed for the whole gateway */
  constructor(
    node: number,
    connections: ReadonlyMap<number, RegisteredConnection>,
    services: Pick<GatewayServices, 'faults' | 'calls'>,
    resetSettings: () => void | Promise<void>,
  ) {
    this.#node = node;
    this.#connections = connections;
    this.#services = services;
    this.#resetSettings = resetSettings;
    services.faults.events.peers = () => connections.values();
  }

  setClientFaults(faults: readonly SharedClientFault[]): void {
    this.#services.faults.replace(faults);
    for (const connection of [...this.#connections.values()]) connection.faultsChanged();
  }

  clients(): readonly ConnectedClient[] {
    return [...this.#connections.values()].map(connection => this.#describe(connection));
  }

  disconnectClients(which: ClientPattern): number {
    if ((which.node ?? this.#node) !== this.#node) return 0;
    const selects = selectorOf(which);
    const chosen = [...this.#connections.values()].filter(({ state }) => selects(state));
    // If the operator's own connection is among them, the reply to the command is sent before that connection closes.
    for (const connection of chosen) {
      if (connection.state.isOperator && connection.isServed) connection.endAfterReply();
      else connection.breakOff();
    }
    return chosen.length;
  }

  async resetClients(): Promise<void> {
    const reset = this.#resetSettings();
    for (const connection of [...this.#connections.values()]) connection.reset();
    await reset;
  }

  recordCalls(isOn: boolean): void {
    const { calls } = this.#services;
    if (isOn && !calls.isOn) {
      for (const { state } of this.#connections.values()) calls.connection('opened', state);
    }
    calls.isOn = isOn;
  }

  countWritesIn(shared: SharedArrayBuffer | undefined): void {
    this.#services.calls.writes = shared === undefined ? null : new WriteCounts(shared);
  }

  markCalls(mark: number): void {
    this.#services.calls.mark(mark);
  }

  #describe(connection: RegisteredConnection): ConnectedClient {
    const { state } = connection;
    const heldCall = this.#services.faults.events.heldCallOf(state);
    return {
      node: this.#node,
      id: state.id,
      name: state.name,
      address: state.address,
      user: state.user?.name ?? '',
      database: state.database,
      connectedAtMs: state.connectedAtMs,
      lastCommandAtMs: state.lastCommandAtMs,
      lastCommand: state.lastCommand === 'NULL' ? '' : state.lastCommand.toLowerCase(),
      calls: state.calls,
      state: connection.trouble ?? activityOf(connection),
      faults: this.#services.faults.of(state),
      ...(heldCall === undefined ? {} : { heldCall }),
    };
  }
}

function activityOf({ state, isServed }: RegisteredConnection): ConnectedClient['state'] {
  if (state.isWaiting) return 'waits';
  if (isServed) return 'busy';
  return state.isListening ? 'listens' : 'idle';
}
