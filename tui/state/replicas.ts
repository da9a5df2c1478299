/**
 * The listed keys with their values on every node.
 *
 * @module
 */

import type { StoredKey } from '../../src/explain/view/activity-views.ts';
import type { ValueSummary } from '../../src/store/node/status/key-sample.ts';

/** The digest is null if the node provides none. */
export type ReadValue = Omit<ValueSummary, 'digest'> & { readonly digest: string | null };

/** Null: the node has no such key. Undefined: the key has never been read from the node. */
export type ReplicaValue = ReadValue | null | undefined;

export interface ReplicatedKey {
  readonly key: string;
  /** One value for each node. A node that does not reply keeps its last value. */
  readonly values: readonly ReplicaValue[];
}

export interface Replicas {
  readonly keys: readonly ReplicatedKey[];
  /** Number of all keys in the database. */
  readonly total: number;
  /** For each node, whether it replied to the last read. */
  readonly isRead: readonly boolean[];
  /** The node that has applied the most, with which the others are compared; null: no node replied. */
  readonly reference: number | null;
  /** Beside the ring's key: the first listed keys, which the Keys panel shows in the past. */
  readonly listed?: readonly ReplicatedKey[];
}

export type Standing = 'same' | 'differs' | 'unknown';

/** Without digests, only a string that was read to its end can be called the same. */
function compare(one: ReadValue, other: ReadValue): Standing {
  if (one.digest !== null && other.digest !== null) return one.digest === other.digest ? 'same' : 'differs';
  if (one.type !== other.type || one.size !== other.size) return 'differs';
  if (one.type !== 'string') return 'unknown';
  if (one.preview !== other.preview) return 'differs';
  return one.preview.length === one.size ? 'same' : 'unknown';
}

/** Compares the value of a node with that of the reference node. */
export function standingOf(
  { isRead, reference }: Replicas,
  { values }: ReplicatedKey,
  node: number,
): Standing {
  const own = values[node];
  const newest = values[reference ?? -1];
  if (isRead[node] !== true || own === undefined || newest === undefined) return 'unknown';
  if (own === newest) return 'same';
  return own === null || newest === null ? 'differs' : compare(own, newest);
}

export function storedKeyOf({ key, values }: ReplicatedKey, node: number): StoredKey {
  const value = values[node];
  if (value == null) return { key, value: value === null ? '(none)' : '?', bytes: null };
  const { type, size, preview } = value;
  return type === 'string'
    ? { key, value: preview, bytes: size }
    : { key, value: preview, bytes: null, type, elements: size };
}

const KEPT_KEYS = 12;

const knownRings = new WeakMap<Replicas, { readonly key: string | null; readonly ring: Replicas }>();

/** Keeps only the key that the ring shows: the followed one, or else the first. The same arguments give the same object. */
export function ringReplicas(replicas: Replicas | null, key: string | null): Replicas | null {
  if (replicas === null) return null;
  const known = knownRings.get(replicas);
  if (known?.key === key) return known.ring;
  const keys = key === null ? replicas.keys.slice(0, 1) : replicas.keys.filter(one => one.key === key);
  const ring = { ...replicas, keys, listed: [...new Set([...replicas.keys.slice(0, KEPT_KEYS), ...keys])] };
  knownRings.set(replicas, { key, ring });
  return ring;
}
