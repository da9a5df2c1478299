/**
 * Interface of a server's control port. The port stays open while nodes are down, so that clients can revive them.
 *
 * @module
 */
import type { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import type { ClusterHandle } from './handle.ts';

/** The error for a command on keys. `raftkv client` recognizes the port by this text. */
export const NO_KEYS = 'this port takes commands for the whole cluster; keys are at the ports of the nodes';

export interface ControlPort {
  close(): Promise<void>;
}

/** @param say receives a message for the user if the port cannot be opened */
export type OpenControlPort = (
  admin: Pick<ClusterHandle, 'execute' | 'status'>,
  say: (text: string) => void,
  tls: SharedCertificates | null,
) => Promise<ControlPort>;
