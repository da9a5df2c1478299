/**
 * The types of values: strings, and one row for each collection type (`collection.ts`).
 *
 * @module
 */
import { EXPIRING_HASH_TYPE, ExpiringHash } from './expiring-hash.ts';
import { HASH_TYPE } from './hash-value.ts';
import { LIST_TYPE } from './list-value.ts';
import { SET_TYPE } from './set-value.ts';
import { SORTED_SET_TYPE } from './sorted-set-value.ts';
import { STREAM_TYPE } from './stream/stream-value.ts';

export const COLLECTION_TYPES = [LIST_TYPE, HASH_TYPE, SET_TYPE, SORTED_SET_TYPE, STREAM_TYPE] as const;

type AnyCollectionType = (typeof COLLECTION_TYPES)[number];
export type CollectionValue = ReturnType<AnyCollectionType['create']>;
export type CollectionName = CollectionValue['type'];

/** Strings are latin1: one char is one byte. */
export type Value = string | CollectionValue;
export type ValueType = 'string' | CollectionName;
export const VALUE_TYPES: readonly ValueType[] = ['string', ...COLLECTION_TYPES.map(({ name }) => name)];

/** All types in their stored form. A hash has two stored forms. */
export const STORED_TYPES: readonly AnyCollectionType[] = [...COLLECTION_TYPES, EXPIRING_HASH_TYPE];

const byName = new Map<string, AnyCollectionType>(COLLECTION_TYPES.map(type => [type.name, type]));

/** Returns undefined if no collection type has this name. */
export function collectionTypeNamed(name: string): AnyCollectionType | undefined {
  return byName.get(name);
}

/** Returns undefined if no collection type has this number in snapshots. */
export function collectionTypeNumbered(number: number): AnyCollectionType | undefined {
  return STORED_TYPES.find(type => type.snapshotNumber === number);
}

/** Returns the type in which a collection is stored. */
export function typeOfCollection(value: CollectionValue): AnyCollectionType {
  if (value instanceof ExpiringHash && value.isExpiring) return EXPIRING_HASH_TYPE;
  const type = byName.get(value.type);
  if (type === undefined) throw new TypeError(`no row for the type ${value.type}`);
  return type;
}

export function typeOf(value: Value): ValueType {
  return typeof value === 'string' ? 'string' : value.type;
}

/** Returns a value as readers see it at this log time, without expired fields. Returns undefined if nothing is left. */
export function livingAt<Seen extends Value | undefined>(value: Seen, nowMs: number): Seen | undefined {
  return value instanceof ExpiringHash ? (value.livingAt(nowMs) as Seen | undefined) : value;
}

export function copyOf(value: Value): Value {
  return typeof value === 'string' ? value : value.copy();
}
