/**
 * The certificates in use, as the ports of one thread see them. Only a `CertificateHolder` decides which ones these are.
 *
 * @module
 */

/** PEM texts. */
export interface TlsMaterial {
  readonly cert: string;
  readonly key: string;
  /** The authorities of the peers. Absent if peers need no certificate. */
  readonly ca?: string;
}

/** Plain data, so that it can travel to the thread of a node. */
export interface CertificateState<Material extends TlsMaterial = TlsMaterial> {
  readonly material: Material;
  /** Time from which handshakes fail, in milliseconds since the epoch. */
  readonly expiresAtMs: number;
  readonly reloads: number;
  readonly reloadFailures: number;
}

export class SharedCertificates<Material extends TlsMaterial = TlsMaterial> {
  #state: CertificateState<Material>;
  readonly #listeners = new Set<(isRenewal: boolean) => void>();

  constructor(state: CertificateState<Material>) {
    this.#state = state;
  }

  get state(): CertificateState<Material> {
    return this.#state;
  }

  set(state: CertificateState<Material>): void {
    const isRenewal = state.reloads !== this.#state.reloads;
    this.#state = state;
    for (const listener of this.#listeners) listener(isRenewal);
  }

  /** Calls the listener after each change of the state. Returns the function that unsubscribes. */
  subscribe(listener: (isRenewal: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
