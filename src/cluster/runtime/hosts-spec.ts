/**
 * Settings for the links from one host to the others.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';

export interface HostsSpec {
  /** Name of this host in the list of hosts. */
  readonly self: string;
  /** A member from which this host learns the list. If it is given, this host never creates a cluster. */
  readonly join?: string;
  /** The files with which the operator states that the cluster exists. With any of them, this host never creates a cluster. */
  readonly statedBy?: readonly string[];
  /** Null: no secret is required. */
  readonly secret: string | null;
  /** Other secrets that a peer may prove. */
  readonly acceptedSecrets?: readonly string[];
  readonly tls: LinkTlsFiles | null;
  readonly times?: LinkTimes;
}

/** What a cluster of one host needs to accept further hosts. */
export interface GrowthSpec {
  /** Whether the host was started under its name. Its nodes then expect peers with other timeouts from the start. */
  readonly isExpected: boolean;
  /** The link settings are read from this file and the environment at the first `hosts add`. Null: those of the start count. */
  readonly configFile: string | null;
  /** Absent: the secret from the file in the config. */
  readonly secret?: string | null;
}

export interface LinkTimes {
  /** Timeout for the connection and the greeting together. */
  readonly greetingMs: number;
  /** Interval at which an idle side sends a keep-alive message. */
  readonly keepAliveMs: number;
  /** Timeout after which a connection without incoming data counts as broken. */
  readonly silenceMs: number;
}

export interface LinkTlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}

export const linkTlsOf = ({
  linkTlsCertFile,
  linkTlsKeyFile,
  linkTlsCaFile,
}: ClusterConfig): LinkTlsFiles | null =>
  linkTlsCertFile === ''
    ? null
    : { certFile: linkTlsCertFile, keyFile: linkTlsKeyFile, caFile: linkTlsCaFile };
