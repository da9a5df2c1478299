/**
 * Options with which a command of this program connects to an etcd cluster.
 *
 * @module
 */
import { statSync } from 'node:fs';
import type { Command } from 'commander';
import { systemAuthorities } from '../../base/config/system-authorities.ts';
import { readPassword } from '../../base/config/users.ts';
import { InvalidOperation } from '../../base/console/cli-error.ts';
import type { StoreCredentials } from '../../base/console/store-credentials.ts';
import { readText } from '../../base/text/read-text.ts';
import { wholeNumber } from '../../flags/arguments.ts';
import {
  DEFAULT_PREFIX,
  type EtcdCredentials,
  type EtcdOptions,
  type EtcdTls,
} from '../../store/engine/etcd/options.ts';

export interface EtcdAccessFlags {
  readonly etcdPrefix?: string;
  readonly etcdUser?: string;
  readonly etcdTls?: true;
  readonly etcdCa?: string;
  readonly etcdCert?: string;
  readonly etcdKey?: string;
  readonly etcdMaxOperations?: number;
}

export const withEtcdAccess = (command: Command): Command =>
  command
    .option('--etcd-prefix <text>', `prefix of every key in etcd (default: ${DEFAULT_PREFIX})`)
    .option(
      '--etcd-user <name>',
      'user for etcd; password in RAFTKV_ETCD_PASSWORD or RAFTKV_ETCD_PASSWORD_FILE',
    )
    .option('--etcd-tls', 'encrypt the connections to etcd, as an endpoint with https:// does')
    .option('--etcd-ca <file>', 'PEM file of the authority that signed etcd’s certificates')
    .option('--etcd-cert <file>', 'client certificate for etcd, with --etcd-key')
    .option('--etcd-key <file>', 'private key of --etcd-cert')
    .option(
      '--etcd-max-operations <count>',
      "value of etcd's --max-txn-ops (default: 128)",
      wholeNumber(1, 100_000),
    );

export const ETCD_PASSWORD_VARIABLE = 'RAFTKV_ETCD_PASSWORD';

/**
 * @param endpoints `host:port,host:port`, each with an optional `http://` or `https://`
 * @param own credentials of this store alone, which take precedence
 * @throws InvalidOperation for invalid flags, OperationFailed for a file that cannot be read
 */
export const etcdAccessOf = (
  endpoints: string,
  flags: EtcdAccessFlags,
  environment: NodeJS.ProcessEnv,
  own: StoreCredentials = {},
): EtcdOptions => {
  const username = own.username ?? flags.etcdUser;
  if (username === undefined && own.password !== undefined) {
    throw new InvalidOperation(
      'a password at etcd needs a user: --etcd-user, RAFTKV_FROM_USER or RAFTKV_TO_USER',
    );
  }
  const read = (): EtcdCredentials => {
    const tls = tlsOf(endpoints, flags, environment);
    return {
      ...(username === undefined ? {} : { username, password: own.password ?? passwordOf(environment) }),
      ...(tls === null ? {} : { tls }),
    };
  };
  const credentials = read();
  const files = [
    flags.etcdCa,
    flags.etcdCert,
    flags.etcdKey,
    environment.RAFTKV_ETCD_PASSWORD_FILE,
    environment.SSL_CERT_FILE,
    environment.NODE_EXTRA_CA_CERTS,
  ];
  // A pipe can be read only once.
  const hasPipe = files.some(
    file => file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile() === false,
  );
  return {
    endpoints: endpointsOf(endpoints),
    ...(flags.etcdPrefix === undefined ? {} : { prefix: Buffer.from(flags.etcdPrefix).toString('latin1') }),
    ...credentials,
    ...(hasPipe || Object.keys(credentials).length === 0 ? {} : { reread: read }),
    ...(flags.etcdMaxOperations === undefined ? {} : { maxOperations: flags.etcdMaxOperations }),
  };
};

/** Parses `host:port,host:port`. @throws InvalidOperation */
const endpointsOf = (text: string): readonly string[] => {
  const endpoints = text.split(',').map(part => part.trim().replace(/^https?:\/\//, ''));
  for (const endpoint of endpoints) {
    // Endpoints appear in messages and files, so they must not contain credentials.
    if (endpoint.includes('@')) {
      throw new InvalidOperation(
        'endpoints of etcd: expected HOST:PORT, found a user or a password; use --etcd-user instead',
      );
    }
    const port = Number(/^[^\s/]+:(\d{1,5})$/.exec(endpoint)?.[1]);
    if (!(port >= 1 && port <= 65_535)) {
      throw new InvalidOperation(`endpoints of etcd: expected HOST:PORT, found ${JSON.stringify(endpoint)}`);
    }
  }
  return endpoints;
};

/** Returns whether an endpoint begins with `https://`. All members then use TLS. @throws InvalidOperation if another begins with `http://` */
const asksForTls = (endpoints: string): boolean => {
  const hasScheme = (scheme: string): boolean =>
    endpoints.split(',').some(part => part.trim().startsWith(scheme));
  if (!hasScheme('https://')) return false;
  if (!hasScheme('http://')) return true;
  throw new InvalidOperation('endpoints of etcd: use either https:// or http:// for all members');
};

const passwordOf = (environment: NodeJS.ProcessEnv): string => {
  const password =
    environment[ETCD_PASSWORD_VARIABLE] || readPassword(environment.RAFTKV_ETCD_PASSWORD_FILE ?? '');
  if (password !== null) return password;
  throw new InvalidOperation(
    '--etcd-user needs a password in RAFTKV_ETCD_PASSWORD or RAFTKV_ETCD_PASSWORD_FILE',
  );
};

const tlsOf = (
  endpoints: string,
  { etcdTls, etcdCa, etcdCert, etcdKey }: EtcdAccessFlags,
  environment: NodeJS.ProcessEnv,
): EtcdTls | null => {
  if ((etcdCert === undefined) !== (etcdKey === undefined)) {
    throw new InvalidOperation('--etcd-cert and --etcd-key must be used together');
  }
  const hasTlsFlag = etcdTls !== undefined || etcdCa !== undefined || etcdCert !== undefined;
  if (!hasTlsFlag && !asksForTls(endpoints)) return null;
  return {
    ca: etcdCa === undefined ? systemAuthorities(environment) : readText(etcdCa),
    ...(etcdCert === undefined ? {} : { cert: readText(etcdCert) }),
    ...(etcdKey === undefined ? {} : { key: readText(etcdKey) }),
  };
};
