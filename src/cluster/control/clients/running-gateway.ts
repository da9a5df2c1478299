/**
 * Gives access to a gateway in the same thread, in the form in which gateways of other threads are called.
 *
 * @module
 */
import type { RunningGateway } from './client-board.ts';
import type { NodeClients } from './node-clients.ts';

export const runningGateway = (clients: NodeClients): RunningGateway => ({
  isPaused: false,
  gateway: {
    setClientFaults: async faults => clients.setClientFaults(faults),
    clients: async () => clients.clients(),
    disconnectClients: async which => clients.disconnectClients(which),
    resetClients: async () => clients.resetClients(),
    recordCalls: async isOn => clients.recordCalls(isOn),
    markCalls: async mark => clients.markCalls(mark),
  },
});
