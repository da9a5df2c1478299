import { count } from '../../src/base/display/format.ts';
import type { StoreView } from '../../src/explain/view/activity-views.ts';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { windowStart } from '../layout/window-start.ts';
import { replicaRows } from '../pictures/replica-table.ts';
import { span } from '../pictures/rows.ts';
import { isRecorded } from '../state/cursor.ts';
import { listedKeys } from '../state/lists/key-list.ts';
import { isOverview } from '../state/overview.ts';
import { type Replicas, storedKeyOf } from '../state/replicas.ts';
import type { State } from '../state/state.ts';
import { choiceText, isFiltered, listRemark, scopeText } from './key-list-texts.ts';
import { StorePanel, WatchedKey, watchedRows } from './store-panel.tsx';

/** A narrower panel has no room for both its explanation and its note. */
const MIN_EXPLAINED_WIDTH = 50;

/** Says how to write the first key. */
function NoKeys() {
  const { status, facts, check } = useAppState();
  const hasLoad = check?.isApart === true;
  const node = status?.nodes.find(({ state, port }) => state === 'up' && port !== 0);
  return (
    <>
      {hasLoad && <Line as="dim">The load writes a hidden key.</Line>}
      <Line as="dim">{`${hasLoad ? 'You have no keys yet.' : 'The store is empty.'}${facts.isReadOnly ? '' : ' Type'}`}</Line>
      {!facts.isReadOnly && <Line as="key">{'  :set greeting hello'}</Line>}
      {node !== undefined && (
        <>
          <Line as="dim">Any Redis client can connect:</Line>
          <Line>
            <Styled as="bold">{`  redis-cli${node.host === 'localhost' ? '' : ` -h ${node.host}`} -p ${node.port}`}</Styled>
          </Line>
        </>
      )}
    </>
  );
}

/** The past has only the first keys. */
function keysAtCursor({ store, replicas, present, pastReplicas }: State): Pick<State, 'store' | 'replicas'> {
  if (present === null || store === null) return { store, replicas };
  const { listed = [], total = 0, reference: node = null } = pastReplicas ?? {};
  const keys = listed.map(key => storedKeyOf(key, node ?? 0));
  return {
    store: { prefix: store.prefix, database: store.database, keys, total, node, watch: null, problem: '' },
    replicas: pastReplicas && { ...pastReplicas, keys: listed },
  };
}

function ComparedKeys({ store, replicas }: { readonly store: StoreView; readonly replicas: Replicas }) {
  const view = { state: { ...useAppState(), store }, theme: useTheme() };
  const { width, height } = usePanel();
  const { focus, present } = view.state;
  const isFocused = focus === 'store' && present === null;
  const storeScroll = present === null ? view.state.storeScroll : 0;
  const remark = store.problem || listRemark(store);
  const keys = listedKeys(view.state);
  const room = Math.max(0, height - 1 - watchedRows(store) - Number(remark !== null));
  const start = windowStart(storeScroll, keys.length, room);
  const shown = keys.slice(start, start + room);
  const [heading = [], ...rows] = replicaRows(view, replicas, shown, width - Number(isFocused));
  const isCut = shown.length < store.total;
  const scope = scopeText(store);
  const isPlain = scope === '' && !isFiltered(store);
  const isEmpty =
    isPlain && keys.length === 0 && store.total === 0 && store.watch === null && store.problem === '';
  return (
    <Panel
      about={isPlain && (!isCut || width >= MIN_EXPLAINED_WIDTH) ? 'on each replica' : scope}
      chosen={choiceText(view.state)}
      note={isCut && span(`${shown.length} of ${count(store.total, 'key')}`, 'dim')}
    >
      {isEmpty ? (
        <NoKeys />
      ) : (
        <>
          {store.watch !== null && <WatchedKey watch={store.watch} />}
          <Picture rows={[isFocused ? [span(' '), ...heading] : heading]} />
          {rows.map((row, at) => (
            <Clickable key={shown[at]?.key} click={{ select: { storeScroll: start + at } }}>
              {isFocused && <SelectionMark isSelected={start + at === storeScroll} />}
              <Spans row={row} />
            </Clickable>
          ))}
          {remark !== null && <Picture rows={[[span(remark, store.problem === '' ? 'dim' : 'bad')]]} />}
        </>
      )}
    </Panel>
  );
}

/** The keys: in the overview, compared on all replicas; in the tables, as one node has them. */
export function KeysPanel() {
  const state = useAppState();
  const { status } = state;
  const { store, replicas } = keysAtCursor(state);
  if (!isOverview(state) && !isRecorded(state)) return <StorePanel />;
  if (store === null || replicas === null || (store.problem !== '' && status?.term === 0)) {
    const reason = state.present === null ? 'reading …' : 'not recorded in the past';
    return (
      <Panel>
        <Line as="dim">{isRecorded(state) ? 'a trace contains no keys' : reason}</Line>
      </Panel>
    );
  }
  return <ComparedKeys store={store} replicas={replicas} />;
}
