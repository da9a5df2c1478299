/**
 * Options of the etcd engine.
 *
 * @module
 */
import type { ScriptLimits } from '../../kv/limits.ts';

export interface EtcdTls {
  /** PEM texts. Without `ca`, the certificate authorities of Node are trusted. */
  readonly ca?: string;
  /** Certificate and key of this client, for servers that require them. */
  readonly cert?: string;
  readonly key?: string;
}

export interface EtcdOptions {
  /** Addresses of the members' client ports, as `host:port`. */
  readonly endpoints: readonly string[];
  /** Prefix of every key, one character per byte. If empty, the store uses all of etcd. Default `raftkv/`. */
  readonly prefix?: string;
  readonly username?: string;
  readonly password?: string;
  readonly tls?: EtcdTls;
  /** Returns the credentials that their files hold now. It throws if a file cannot be read. */
  readonly reread?: () => EtcdCredentials;
  /** Receives problems that the operator should fix. */
  readonly report?: (text: string) => void;
  /** Timeout of one transaction including its retries. Default 5000. */
  readonly timeoutMs?: number;
  /** Value of `--max-txn-ops` on the members. Default 128, as in etcd. */
  readonly maxOperations?: number;
  /** Value of `--max-request-bytes` on the members. Default 1.5 MiB, as in etcd. */
  readonly maxRequestBytes?: number;
  /** Limits of read-only scripts. Default: `DEFAULT_SCRIPT_LIMITS`. */
  readonly readLimits?: ScriptLimits;
  /** Whether the engine removes expired keys from etcd on its own and for reads. If false, reads only hide them. Default true. */
  readonly removesExpired?: boolean;
}

export type EtcdCredentials = Pick<EtcdOptions, 'username' | 'password' | 'tls'>;

export const DEFAULT_PREFIX = 'raftkv/';

export const ETCD_DEFAULTS = {
  timeoutMs: 5_000,
  maxOperations: 128,
  maxRequestBytes: 1_572_864,
  removesExpired: true,
} as const;
