/**
 * Changes of hashes whose fields may have a TTL.
 *
 * @module
 */
import type { Context } from '../../execution/command.ts';
import { type Pausing, resultOf } from '../../pausing.ts';
import type { Entry } from '../../store/entry.ts';
import type { Store } from '../../store/store.ts';
import { ExpiringHash } from '../../values/expiring-hash.ts';
import type { HashValue } from '../../values/hash-value.ts';

/** Returns the entry of a key for a change of the fields in `words`. Removes those of the fields that have expired. */
export function withoutDue(
  store: Store,
  entry: Entry | undefined,
  words: readonly string[],
): Entry | undefined {
  const hash = entry?.value;
  if (!(hash instanceof ExpiringHash) || entry === undefined) return entry;
  const due = hash.dueCount(store.nowMs);
  if (due === 0) return entry;
  if (due === hash.size) {
    store.fields.removeKey(entry);
    return undefined;
  }
  const fields = words.filter(word => hash.isDue(word, store.nowMs));
  if (fields.length > 0) store.fields.remove(entry, fields);
  return entry;
}

export interface FieldsChange<Result> {
  readonly change: (hash: ExpiringHash) => Pausing<Result>;
  /**
   * Returns whether a long change has changed anything. It is called only after a long change: a short one is started only if it changes something.
   */
  readonly hasChanged: () => boolean;
  /** Keyspace events that Redis publishes for the change, at least one. */
  readonly events: readonly string[];
  readonly isLong: boolean;
}

/** Changes the TTL of fields in the hash at `key`. Removes the key if the hash is empty afterwards. `hash` is undefined if the key is missing. */
export function* changeFields<Result>(
  { store }: Context,
  key: string,
  hash: HashValue | undefined,
  { change, hasChanged, events: [event = '', ...otherEvents], isLong }: FieldsChange<Result>,
): Pausing<Result> {
  const inPlace = hash instanceof ExpiringHash && !isLong ? store.getForWrite(key) : undefined;
  if (inPlace !== undefined) store.beforeChange(inPlace);
  const changed =
    inPlace !== undefined ? (hash as ExpiringHash) : ExpiringHash.of(hash ?? new ExpiringHash());
  const steps = change(changed);
  const result = isLong ? yield* steps : resultOf(steps);
  if (isLong && !hasChanged()) return result;
  store.fields.notifyAs(event, () => {
    const entry = inPlace ?? store.getForWrite(key);
    store.fields.watch(key, changed);
    if (inPlace !== undefined) store.afterChange(inPlace);
    else if (entry === undefined) store.put(key, changed);
    else store.replaceValue(entry, changed);
  });
  for (const other of otherEvents) store.notify(key, other);
  const left = changed.size === 0 ? store.getForWrite(key) : undefined;
  if (left !== undefined) store.remove(left);
  return result;
}
