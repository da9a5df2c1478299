/**
 * Users with their roles and the digests of their passwords.
 *
 * @module
 */

import { createHash, timingSafeEqual } from 'node:crypto';
import { toWire } from '../wire-text.ts';

/** Each role includes the rights of the roles before it. CHAOS, RAFT and commands that affect other clients require `admin`. */
export type UserRole = 'read-only' | 'read-write' | 'admin';

export interface UserAccount {
  readonly name: string;
  readonly role: UserRole;
  /** SHA-256 digest of the password, in hexadecimal. */
  readonly passwordSha256: string;
  /**
   * Digest of the password exactly as it is written in the file, if the file probably means another text. Passwords that were accepted
   * before still work this way.
   */
  readonly formerSha256?: string;
  /** Digests of further passwords, which are accepted while a password is being changed. */
  readonly otherSha256?: readonly string[];
}

/** Returns the digests of all passwords of the account. */
export const digestsOf = ({
  passwordSha256,
  formerSha256 = '',
  otherSha256 = [],
}: UserAccount): readonly string[] =>
  [passwordSha256, formerSha256, ...otherSha256].filter(digest => digest !== '');

export const DEFAULT_USER = 'default';

/** The account of every client if no passwords are configured. */
export const OPEN_ACCOUNT: UserAccount = { name: DEFAULT_USER, role: 'admin', passwordSha256: '' };

const RANKS: Readonly<Record<UserRole, number>> = { 'read-only': 0, 'read-write': 1, admin: 2 };

export const roleSuffices = (role: UserRole, needed: UserRole): boolean => RANKS[role] >= RANKS[needed];

export class Users {
  readonly #accounts: ReadonlyMap<string, UserAccount>;
  /** Each login makes this many comparisons, whoever the user is. */
  readonly #mostDigests: number;

  /** @param accounts if there are none, clients need no password */
  constructor(accounts: readonly UserAccount[]) {
    // Clients send a name as UTF-8 bytes.
    const named = accounts.map(account => ({ ...account, name: toWire(account.name) }));
    this.#accounts = new Map(named.map(account => [account.name, account]));
    this.#mostDigests = accounts.reduce((most, account) => Math.max(most, digestsOf(account).length), 0);
  }

  /** Whether clients need no password. */
  get isOpen(): boolean {
    return this.#accounts.size === 0;
  }

  get names(): readonly string[] {
    return this.accounts.map(({ name }) => name);
  }

  /** All accounts. Without passwords, this is the one account that every client has. */
  get accounts(): readonly UserAccount[] {
    return this.isOpen ? [OPEN_ACCOUNT] : [...this.#accounts.values()];
  }

  /** The account of a connection before it authenticates; null if it must authenticate first. */
  get initial(): UserAccount | null {
    return this.isOpen ? OPEN_ACCOUNT : null;
  }

  /**
   * Returns the account if the password is correct, otherwise null. The duration does not depend on where two passwords differ, on their
   * lengths, or on whether the user exists.
   *
   * @param password bytes as latin1 text
   */
  logIn(name: string, password: string): UserAccount | null {
    const given =
      this.#mostDigests === 0 ? NO_DIGEST : createHash('sha256').update(password, 'latin1').digest();
    const account = this.#accounts.get(name);
    const digests = account === undefined ? [] : digestsOf(account);
    const matches = Array.from({ length: this.#mostDigests }, (_, at) => isDigest(given, digests[at]));
    if (this.isOpen) return name === DEFAULT_USER ? OPEN_ACCOUNT : null;
    return matches.includes(true) && account !== undefined ? account : null;
  }
}

const NO_DIGEST = Buffer.alloc(32);

function isDigest(given: Buffer, digest = ''): boolean {
  const expected = Buffer.from(digest, 'hex');
  return timingSafeEqual(given, expected.length === given.length ? expected : NO_DIGEST);
}
