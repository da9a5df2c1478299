/**
 * The last known addresses of other hosts, so that a link reconnects while DNS is slow or down.
 *
 * @module
 */
import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';

/** A working name server answers within this time, so a host that has moved is dialled at its new address at once. */
const FRESH_WITHIN_MS = 250;

export type Addresses = readonly LookupAddress[];

export class AddressBook {
  readonly #lookUp: (name: string) => Promise<Addresses>;
  readonly #known = new Map<string, Addresses>();
  /** At most one lookup runs for each name, because each occupies a thread of the pool that also syncs the logs. */
  readonly #lookups = new Map<string, Promise<Addresses>>();

  constructor(lookUp: (name: string) => Promise<Addresses> = name => lookup(name, { all: true })) {
    this.#lookUp = lookUp;
  }

  known(name: string): Addresses | undefined {
    return this.#known.get(name);
  }

  /** Takes addresses from the book of another thread. */
  remember(name: string, addresses: Addresses): void {
    this.#known.set(name, addresses);
  }

  /** Looks a name up before a connection needs it. */
  prepare(name: string): void {
    if (isIP(name) === 0) this.#refresh(name).catch(() => {});
  }

  /**
   * Resolves with the last known addresses if the lookup is slow or fails. The first lookup of a name has only the time limit of the system.
   * @throws the error of the first lookup
   */
  resolve(name: string): Promise<Addresses> {
    const fresh = this.#refresh(name);
    const known = this.#known.get(name);
    if (known === undefined) return fresh;
    return new Promise(resolve => {
      const timer = setTimeout(() => resolve(known), FRESH_WITHIN_MS);
      void fresh
        .catch(() => known)
        .then(addresses => {
          clearTimeout(timer);
          resolve(addresses);
        });
    });
  }

  #refresh(name: string): Promise<Addresses> {
    const running =
      this.#lookups.get(name) ??
      this.#lookUp(name)
        .then(addresses => {
          this.remember(name, addresses);
          return addresses;
        })
        .finally(() => this.#lookups.delete(name));
    this.#lookups.set(name, running);
    return running;
  }
}
