/**
 * The options with which `backup` and `undo` find a cluster, and log in.
 *
 * @module
 */
import type { Command } from 'commander';
import { type ClientAccess, clientAccess } from '../../base/config/client-access.ts';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { wholeNumber } from '../../flags/arguments.ts';

/** Passwords are never accepted on the command line. */
export interface AccessFlags {
  readonly connect?: string;
  readonly port?: number;
  readonly config?: string;
  readonly user?: string;
  readonly passwordFile?: string;
  readonly tls?: true;
  readonly ca?: string;
}

export const withAccessOptions = (command: Command): Command =>
  command
    .option('--connect <host:port>', 'node to connect to')
    .option('--port <port>', 'the same as --connect localhost:PORT', wholeNumber(1, 65_535))
    .option('--config <file>', 'config file of the cluster (default: ./config.txt)')
    .option('--user <name>', 'log in as this user (default: RAFTKV_USER, else default)')
    .option('--password-file <file>', 'file with the password (default: RAFTKV_PASSWORD, else the config)')
    .option('--tls', 'encrypt the connection and check the certificate')
    .option('--ca <file>', "PEM file of the authority that signed the cluster's certificate; implies --tls");

/**
 * Options take precedence over environment variables, and these over the config.
 * @throws ConfigError if a named file cannot be read
 */
export function accessOf(
  flags: AccessFlags,
  config: ClusterConfig | null,
  environment: NodeJS.ProcessEnv = process.env,
): ClientAccess {
  const { user, passwordFile, tls, ca } = flags;
  return clientAccess(config, {
    ...environment,
    ...(user === undefined ? {} : { RAFTKV_USER: user }),
    ...(passwordFile === undefined ? {} : { RAFTKV_PASSWORD: '', RAFTKV_PASSWORD_FILE: passwordFile }),
    ...(tls === undefined ? {} : { RAFTKV_TLS: '1' }),
    ...(ca === undefined ? {} : { RAFTKV_TLS_CA: ca }),
  });
}
