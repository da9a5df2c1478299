/**
 * What the parts of one connection share.
 *
 * @module
 */
import type { ReadConsistency } from '../../../store/engine/engine.ts';
import type { Client, GatewayServices } from '../gateway-command.ts';
import type { Input } from './input.ts';
import type { Output } from './output.ts';

/**
 * The life of a connection, which only moves forward. `ending`: the gateway accepts no more commands, and closes the connection after the
 * replies that are already written. `closed`: the socket is gone, but a segment may still be in flight.
 */
export type Phase = 'open' | 'ending' | 'closed';

export interface ConnectedClient extends Client {
  readonly phase: Phase;
  readonly consistency: ReadConsistency;
}

export interface ConnectionContext {
  readonly client: ConnectedClient;
  readonly services: GatewayServices;
  readonly input: Input;
  readonly output: Output;
}
