import { Box } from 'ink';
import { textWidth } from '../../src/base/display/clusters.js';
import { compact, count } from '../../src/base/display/format.js';
import { printable, storedText } from '../../src/base/display/text.js';
import type { StoreView } from '../../src/explain/view/activity-views.js';
import { Cell } from '../components/cell.js';
import { Clickable } from '../components/clickable.js';
import { Line } from '../components/line.js';
import { Panel } from '../components/panel.js';
import { SelectionMark } from '../components/selection-mark.js';
import { Styled } from '../components/styled.js';
import { useAppState, useTheme } from '../hooks/use-app-state.js';
import { usePanel } from '../hooks/use-panel.js';
import { Spans } from '../ink-workarounds/spans.js';
import { windowStart } from '../layout/window-start.js';
import { span } from '../pictures/rows.js';
import { KEY_ORDERS, listedKeys } from '../state/lists/key-list.js';
import { orderText } from '../state/ordering.js';

const MIN_KEY_WIDTH = 12;
const BYTES_WIDTH = 8;
const APPLIED_WIDTH = 16;

/** The watched key's value on each node. Values that differ from the leader's are marked. */
function Replicas({ watch: { key, replicas } }: { readonly watch: NonNullable<StoreView['watch']> }) {
  const { status, node: selected } = useAppState();
  const { glyphs } = useTheme();
  const leader = replicas.find(({ node }) => node === status?.leader);
  return (
    <Box flexDirection="column" flexShrink={0} marginBottom={1}>
      <Line>
        <Styled as="dim">watching</Styled> <Styled as="bold">{storedText(key)}</Styled>
      </Line>
      {replicas.map(({ node, value, problem }) => {
        const isStale = leader?.problem === '' && problem === '' && value !== leader.value;
        return (
          <Box key={node} height={1}>
            <Cell width={4} as={node === selected ? 'focus' : 'plain'}>{`n${node}`}</Cell>
            <Cell width={2} as={isStale ? 'warning' : 'leader'}>
              {node === leader?.node ? glyphs.leader : isStale ? glyphs.differs : ''}
            </Cell>
            <Box flexGrow={1} flexBasis={0}>
              <Spans
                row={[
                  span(
                    problem || (value === null ? '(none)' : storedText(value)),
                    problem !== '' ? 'dim' : isStale ? 'warning' : 'plain',
                  ),
                ]}
              />
            </Box>
            <Cell
              width={APPLIED_WIDTH}
              as="dim"
            >{` applied ${compact(status?.nodes[node]?.raft?.applied ?? 0)}`}</Cell>
          </Box>
        );
      })}
    </Box>
  );
}

/** The keys of the store with the beginnings of their values. */
export function StorePanel() {
  const state = useAppState();
  const { width, height } = usePanel();
  const { store, filters, keyOrder, storeScroll } = state;
  if (store === null) {
    return (
      <Panel>
        <Line as="dim">reading …</Line>
      </Panel>
    );
  }
  const about = [
    store.database !== 0 && `database ${store.database}`,
    store.prefix && `${storedText(store.prefix)}…`,
  ];
  const chosen = [filters.store && `/${printable(filters.store)}`, orderText(KEY_ORDERS, keyOrder)];
  const room = Math.max(0, height - 1 - (store.watch === null ? 0 : store.watch.replicas.length + 2));
  const keys = listedKeys(state);
  const start = windowStart(storeScroll, keys.length, room);
  const shown = keys.slice(start, start + room);
  const longest = Math.max(MIN_KEY_WIDTH, ...shown.map(({ key }) => textWidth(storedText(key))));
  const keyWidth = Math.min(longest, Math.floor(width * 0.4));
  return (
    <Panel
      about={about.filter(Boolean).join(' ')}
      chosen={chosen.filter(Boolean).join(' ')}
      note={store.node !== null && span(`${count(store.total, 'key')} on n${store.node}`, 'dim')}
    >
      {store.watch !== null && <Replicas watch={store.watch} />}
      <Box height={1} flexShrink={0} paddingLeft={1}>
        <Cell width={keyWidth + 2} as="dim">
          key
        </Cell>
        <Cell width={BYTES_WIDTH} as="dim">
          size
        </Cell>
        <Cell width={8} as="dim">
          value
        </Cell>
        <Styled as="bad">{store.problem}</Styled>
      </Box>
      {shown.map(({ key, value, bytes }, at) => (
        <Clickable key={key} click={{ select: { storeScroll: start + at } }}>
          <SelectionMark isSelected={start + at === storeScroll} />
          <Cell width={keyWidth} as={start + at === storeScroll ? 'focus' : 'plain'}>
            {storedText(key)}
          </Cell>
          <Cell width={BYTES_WIDTH + 2} as="dim">{`  ${bytes === null ? '-' : `${compact(bytes)} B`}`}</Cell>
          <Spans row={[span(storedText(value))]} />
        </Clickable>
      ))}
      {store.keys.length === 0 && <Line as="dim">{' no such key'}</Line>}
    </Panel>
  );
}
