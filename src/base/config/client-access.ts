/**
 * Reads the credentials of clients from the environment and from the files of the config. Passwords never come from the command line, because every
 * user of the machine can read it.
 *
 * @module
 */
import { TextError } from '../text/text-error.ts';
import type { ClusterConfig } from './cluster-config.ts';
import { ConfigError } from './config-error.ts';
import { readCertificates, readPrivateKey } from './pem-files.ts';
import { systemAuthorities } from './system-authorities.ts';
import { PASSWORD_VARIABLE, readMeantPassword } from './users.ts';

/** A subset of the options of `connect`. */
export interface ClientAccess {
  readonly username?: string;
  readonly password?: string;
  /** PEM texts. If present, the connection is encrypted. Without `ca`, the certificate authorities of Node.js are trusted. */
  readonly tls?: Tls;
}

interface Tls {
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
}

type AccessConfig = Pick<ClusterConfig, 'passwordFile' | 'tlsCertFile' | 'tlsCaFile'>;

/**
 * Reads `RAFTKV_USER`, and the password from `RAFTKV_PASSWORD` or the file `RAFTKV_PASSWORD_FILE`. `RAFTKV_TLS=1` enables TLS, and `RAFTKV_TLS_CA`,
 * `RAFTKV_TLS_CERT` and `RAFTKV_TLS_KEY` name files. Settings missing in the environment come from the config.
 *
 * @param config null: use only the environment
 * @throws ConfigError if a named file cannot be read
 */
export function clientAccess(config: AccessConfig | null, environment: NodeJS.ProcessEnv): ClientAccess {
  const username = environment.RAFTKV_USER || null;
  const password = passwordOf(config, environment, username);
  const tls = tlsOf(config, environment);
  return {
    ...(username === null ? {} : { username }),
    ...(password === null ? {} : { password }),
    ...(tls === null ? {} : { tls }),
  };
}

function passwordOf(
  config: AccessConfig | null,
  environment: NodeJS.ProcessEnv,
  username: string | null,
): string | null {
  const given = environment[PASSWORD_VARIABLE] || readMeantPassword(environment.RAFTKV_PASSWORD_FILE ?? '');
  if (given !== null || config === null || (username !== null && username !== 'default')) return given;
  try {
    return readMeantPassword(config.passwordFile);
  } catch {
    // Only the servers may be allowed to read this file. The client then connects without a password, and the cluster asks for one.
    return null;
  }
}

function tlsOf(config: AccessConfig | null, environment: NodeJS.ProcessEnv): Tls | null {
  const caFile = environment.RAFTKV_TLS_CA || config?.tlsCaFile || '';
  const certFile = environment.RAFTKV_TLS_CERT || '';
  const isOn = environment.RAFTKV_TLS === '1' || caFile !== '' || certFile !== '';
  if (!isOn && (config === null || config.tlsCertFile === '')) return null;
  const ca = caFile === '' ? systemAuthorities(environment) : readPem(caFile, readCertificates);
  if (certFile === '') return { ca };
  const cert = readPem(certFile, readCertificates);
  const key = readPem(environment.RAFTKV_TLS_KEY || certFile, file => readPrivateKey(file, cert));
  return { ca, cert, key };
}

function readPem(file: string, read: (file: string) => string): string {
  try {
    return read(file);
  } catch (error) {
    if (!(error instanceof TextError)) throw error;
    throw new ConfigError('file-unreadable', file, error.line, error.problem);
  }
}
