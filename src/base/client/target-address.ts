/**
 * Reads `--target` and `--from`: the address of a Redis server that runs on its own, and the credentials for it.
 *
 * @module
 */

import { parseRedisUrl } from '../addresses/redis-url.ts';
import { clientAccess } from '../config/client-access.ts';
import { InvalidOperation } from '../console/cli-error.ts';
import { credentialsFor, credentialsIn } from '../console/store-credentials.ts';
import { withoutPassword } from '../console/without-password.ts';
import type { ConnectOptions } from './connection.ts';

export type TargetAddress = Omit<ConnectOptions, 'timeoutMs' | 'encoding' | 'signal'> & {
  readonly database: number;
};

/**
 * The credentials come from the address or from the target's own variables. Other servers must not get the password of this cluster.
 *
 * @param text `redis://HOST[:PORT][/DATABASE]`; `rediss:` uses encryption
 * @throws InvalidOperation
 */
export function targetAddressOf(text: string, store: 'TARGET' | 'FROM' = 'TARGET'): TargetAddress {
  const found = parseRedisUrl(text);
  if (found === null) {
    throw new InvalidOperation(
      `--${store.toLowerCase()}: expected redis://HOST:PORT, found ${withoutPassword(text)}`,
    );
  }
  const { tls = {} } = found.isEncrypted ? clientAccess(null, process.env) : {};
  return {
    host: found.host,
    port: found.port,
    database: found.database,
    ...credentialsFor(store, process.env),
    ...credentialsIn(new URL(text), store),
    ...(found.isEncrypted ? { tls } : {}),
  };
}
