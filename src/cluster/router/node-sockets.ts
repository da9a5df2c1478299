/**
 * The sockets of a node to the nodes of other hosts, as the node and its host see them. `hosts/direct-sockets.ts` implements them.
 *
 * @module
 */
import type { LookupAddress } from 'node:dns';
import type { Frame } from '../../store/node/wire/frame.ts';
import type { Generation } from './forwarding-table.ts';

export type SocketTls = Readonly<Record<'cert' | 'key' | 'ca', string>>;

/** Plain data, because it crosses threads. */
export interface SocketSettings {
  readonly host: string;
  /** Address on which the port opens. Default: `host`. */
  readonly listen?: string | undefined;
  /** 0: any free port. */
  readonly port: number;
  /** Names this run of the node in the whole cluster. */
  readonly run: string;
  readonly secret: Uint8Array;
  readonly acceptedSecrets: readonly Uint8Array[];
  readonly tls: SocketTls | null;
  /** Timeout of a connection without incoming data. */
  readonly silenceMs: number;
}

/** One run of a node on another host that this host has admitted. */
export interface RemoteRun {
  readonly node: number;
  readonly run: string;
  /** The number of the run in this host's forwarding table. */
  readonly generation: Generation;
  readonly host: string;
  readonly port: number;
  /** The last known addresses of `host`, if it is a name. */
  readonly addresses?: readonly LookupAddress[];
}

export interface NodeSockets {
  /** Resolves with the port. @throws an error with the code `port-in-use` or `cannot-listen` */
  listen(settings: SocketSettings): Promise<number>;
  /** New connections get these certificates. */
  renew(tls: SocketTls): void;
  /** Closes the sockets to all other runs. */
  setRemoteRuns(runs: readonly RemoteRun[]): void;
  /** Returns false if the frame must go through the router's thread. */
  forward(frame: Frame): boolean;
  /** The nodes to which the sockets are open. */
  readonly linked: readonly number[];
  close(): void;
}

export interface SocketParts {
  readonly node: number;
  readonly forwarding: SharedArrayBuffer;
  readonly receive: (frame: Frame) => void;
  /** Called once for a run whose port stays out of reach. */
  readonly onUnreached: (remote: RemoteRun) => void;
}

export type OpenNodeSockets = (parts: SocketParts) => NodeSockets;
