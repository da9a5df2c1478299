/**
 * Decides who may use a store that serves the data of another server: a proxy in front of it, or a copy. If that server asks for a login,
 * the store does too.
 *
 * @module
 */
import { createHash, randomBytes } from 'node:crypto';
import { addSecret } from '../../../src/base/text/secrets.ts';
import { DEFAULT_USER, type UserAccount } from '../../../src/cluster/gateway/config/users.ts';
import type { TargetServer } from './open-server.ts';

export interface StoreLock {
  /** A new password of the user `default`, for the tested program. It is worthless at the server. */
  readonly password: string;
  /** They accept that password, and the login with which raftkv reaches the server. */
  readonly users: readonly UserAccount[];
}

const digestOf = (password: string): string => createHash('sha256').update(password).digest('hex');

export const randomPassword = (): string => addSecret(randomBytes(16).toString('hex'));

/** Returns null if raftkv reaches the server without a password or a client certificate. */
export function lockFor({ username, password: own, tls }: TargetServer): StoreLock | null {
  if (own === undefined && tls?.cert === undefined) return null;
  const password = randomPassword();
  const owner = username || DEFAULT_USER;
  const users = [...new Set([DEFAULT_USER, owner])].map(name => ({
    name,
    role: 'admin' as const,
    passwordSha256: digestOf(password),
    otherSha256: own !== undefined && name === owner ? [digestOf(own)] : [],
  }));
  return { password, users };
}
