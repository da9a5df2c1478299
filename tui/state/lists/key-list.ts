/**
 * The keys of the store, as the key browser lists them.
 *
 * @module
 */
import type { StoredKey, StoreView } from '../../../src/explain/view/activity-views.ts';
import { ordered, type SortColumn } from '../ordering.ts';
import type { State } from '../state.ts';

export const KEY_ORDERS: readonly SortColumn<StoredKey>[] = [
  { name: 'key', value: ({ key }) => key },
  { name: 'size', value: ({ bytes }) => bytes ?? -1, isDescending: true },
  { name: 'value', value: ({ value }) => value },
];

export const listedKeys = ({ store, keyOrder }: Pick<State, 'store' | 'keyOrder'>): readonly StoredKey[] =>
  ordered(store?.keys ?? [], KEY_ORDERS, keyOrder);

/** Shown instead of the value if the selected key was deleted. Its line stays until another key is selected. */
const GONE = '(gone)';

/**
 * Applies a new list of keys. The selection stays on its key, even if new keys come before it. With another database,
 * prefix or filter, the selection moves to the top. While the panel has no focus, the selection follows the key that the user wrote last.
 */
export function withSelectedKey(state: State, store: StoreView): Pick<State, 'store' | 'storeScroll'> {
  const { store: before, keyOrder } = state;
  const written =
    state.focus === 'store' ? undefined : store.keys.find(({ key }) => key === state.followedKey);
  const selected = written ?? selectedKey(state);
  const isOther =
    before?.prefix !== store.prefix ||
    before.database !== store.database ||
    before.contained !== store.contained;
  if (selected === null || isOther) return { store, storeScroll: 0 };
  // Only a user who looks at the selection needs the line of a deleted key.
  if (state.focus !== 'store' && !store.keys.some(({ key }) => key === selected.key))
    return { store, storeScroll: 0 };
  const isThere = store.keys.some(({ key }) => key === selected.key);
  const gone = { key: selected.key, value: GONE, bytes: null };
  const keys = isThere
    ? store.keys
    : [...store.keys, gone].sort((one, other) => (one.key < other.key ? -1 : 1));
  const shown = isThere ? store : { ...store, keys };
  return {
    store: shown,
    storeScroll: listedKeys({ store: shown, keyOrder }).findIndex(({ key }) => key === selected.key),
  };
}

export const selectedKey = (state: State): StoredKey | null => listedKeys(state)[state.storeScroll] ?? null;

/** The key that the user can open or copy. The past lists other keys, so it has none. */
export const markedKey = (state: State): StoredKey | null =>
  state.present === null ? selectedKey(state) : null;
