/**
 * What the probes must know about a store, so that they send only commands that it has, and allow its documented exceptions.
 *
 * @module
 */

export interface StoreTraits {
  /** `gateway`: a gateway of raftkv in front of another engine, such as etcd. `other`: Redis, or a store that imitates it. */
  readonly kind: 'raftkv' | 'gateway' | 'other';
  readonly hasScripts: boolean;
  readonly hasResp3: boolean;
  /** The commands of conversations that the store does not have (`featureOf`). */
  readonly lacks?: readonly string[];
  /** Longest time from a client's write until the node reads the command. Only a simulated network has such a bound. */
  readonly arrivalMs: number | null;
  /** Whether probes may use a second database, and writes may use up the work of a whole log entry, which causes a snapshot. */
  readonly mayStrain: boolean;
  /** Whether the test has started the store. Probes may then use other databases. */
  readonly isOwn?: boolean;
}

export const RAFTKV: StoreTraits = {
  kind: 'raftkv',
  hasScripts: true,
  hasResp3: true,
  arrivalMs: null,
  mayStrain: false,
};
