/**
 * What the keys panel says about its list: what it has searched, and what it leaves out.
 *
 * @module
 */
import { count, grouped } from '../../src/base/display/format.ts';
import { printable, storedText } from '../../src/base/display/text.ts';
import type { StoreView } from '../../src/explain/view/activity-views.ts';
import { KEY_ORDERS } from '../state/lists/key-list.ts';
import { orderText } from '../state/ordering.ts';
import type { State } from '../state/state.ts';

export const isFiltered = ({ prefix, contained }: StoreView): boolean =>
  prefix !== '' || contained !== undefined;

export const scopeText = ({ database, prefix }: StoreView): string =>
  [database !== 0 && `database ${database}`, prefix && `${storedText(prefix)}…`].filter(Boolean).join(' ');

export const choiceText = ({ filters, keyOrder }: State): string =>
  [filters.store && `/${printable(filters.store)}`, orderText(KEY_ORDERS, keyOrder)]
    .filter(Boolean)
    .join(' ');

/** Returns the line below the list; null: the list is complete. */
export function listRemark(store: StoreView): string | null {
  const { search, keys, total, problem } = store;
  if (search === undefined) return problem === '' && keys.length === 0 ? 'no such key' : null;
  if (!search.isDone) return `searched ${grouped(search.searched)} of ${grouped(total)}; esc cancels`;
  if (keys.length === 0 && search.matches === 0) return `no such key among ${count(search.searched, 'key')}`;
  if (search.matches <= keys.length) return null;
  if (keys.length === 0) return `found ${count(search.matches, 'key')}; no values read yet`;
  const all = isFiltered(store) ? count(search.matches, 'match', 'matches') : count(total, 'key');
  return `lists ${grouped(keys.length)} of ${all}; / searches`;
}
