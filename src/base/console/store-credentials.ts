/**
 * Credentials for stores that a command names. Each store has its own variables, so that no store gets the password of another.
 *
 * @module
 */

import { readPassword } from '../config/users.ts';
import { addSecret, percentDecoded } from '../text/secrets.ts';
import { InvalidOperation } from './cli-error.ts';
import { printError } from './terminal.ts';
import { withoutPassword } from './without-password.ts';

/** Stores in `migrate FROM TO` and `test --target TARGET`. */
export type NamedStore = 'FROM' | 'TO' | 'TARGET';

export interface StoreCredentials {
  readonly username?: string;
  readonly password?: string;
}

/**
 * Reads `RAFTKV_FROM_USER`, `RAFTKV_FROM_PASSWORD` or `RAFTKV_FROM_PASSWORD_FILE`, or the same variables of the other stores.
 *
 * @throws InvalidOperation for a user without a password, ConfigError for a file that cannot be read
 */
export function credentialsFor(store: NamedStore, environment: NodeJS.ProcessEnv): StoreCredentials {
  const variable = `RAFTKV_${store}_PASSWORD`;
  const username = environment[`RAFTKV_${store}_USER`] || null;
  const password = addSecret(environment[variable]) || readPassword(environment[`${variable}_FILE`] ?? '');
  if (password !== null) return { password, ...(username === null ? {} : { username }) };
  if (username === null) return {};
  throw new InvalidOperation(`RAFTKV_${store}_USER needs a password in ${variable} or ${variable}_FILE`);
}

/** Returns the credentials in an address on the command line. Removes the password from the title of this process, which other users can see. */
export function credentialsIn(url: URL, store: NamedStore): StoreCredentials {
  if (url.password !== '') {
    process.title = ['raftkv', ...process.argv.slice(2).map(withoutPassword)].join(' ');
    printError(
      `other users of this machine can read passwords on a command line: use RAFTKV_${store}_PASSWORD instead`,
    );
  }
  return {
    ...(url.username === '' ? {} : { username: percentDecoded(url.username) }),
    ...(url.password === '' ? {} : { password: addSecret(percentDecoded(url.password)) }),
  };
}
