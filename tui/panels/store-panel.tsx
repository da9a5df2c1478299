import { Box } from 'ink';
import { textWidth } from '../../src/base/display/clusters.ts';
import { compact, count } from '../../src/base/display/format.ts';
import { shortNames } from '../../src/base/display/short-names.ts';
import { storedText } from '../../src/base/display/text.ts';
import type { StoreView } from '../../src/explain/view/activity-views.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { sizeText } from '../layout/key-columns.ts';
import { windowStart } from '../layout/window-start.ts';
import { span } from '../pictures/rows.ts';
import { listedKeys } from '../state/lists/key-list.ts';
import { choiceText, listRemark, scopeText } from './key-list-texts.ts';

const MIN_KEY_WIDTH = 12;
const BYTES_WIDTH = 8;
const APPLIED_WIDTH = 16;

/** Returns the number of rows that the watched key takes. */
export const watchedRows = ({ watch }: StoreView): number => (watch === null ? 0 : watch.replicas.length + 2);

/** The watched key's value on each node. Values that differ from the newest replica's are marked. */
export function WatchedKey({
  watch: { key, replicas },
}: {
  readonly watch: NonNullable<StoreView['watch']>;
}) {
  const { status, node: selected } = useAppState();
  const { glyphs } = useTheme();
  const leader = replicas.find(({ node }) => node === status?.leader);
  return (
    <Box flexDirection="column" flexShrink={0} marginBottom={1}>
      <Line>
        <Styled as="dim">watching</Styled> <Styled as="bold">{storedText(key)}</Styled>
      </Line>
      {replicas.map(({ node, value, problem, isDifferent: isStale = false }) => {
        return (
          <Box key={node} height={1}>
            <Cell width={4} as={node === selected ? 'focus' : 'plain'}>{`n${node}`}</Cell>
            <Cell width={2} as={isStale ? 'warning' : 'leader'}>
              {isStale ? glyphs.differs : node === leader?.node ? glyphs.leader : ''}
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
  const { store, storeScroll } = state;
  if (store === null) {
    return (
      <Panel>
        <Line as="dim">reading …</Line>
      </Panel>
    );
  }
  const remark = listRemark(store);
  const room = Math.max(0, height - 1 - watchedRows(store) - Number(remark !== null));
  const keys = listedKeys(state);
  const start = windowStart(storeScroll, keys.length, room);
  const shown = keys.slice(start, start + room);
  const longest = Math.max(MIN_KEY_WIDTH, ...shown.map(({ key }) => textWidth(storedText(key))));
  const keyWidth = Math.min(longest, Math.floor(width * 0.4));
  const names = shortNames(
    shown.map(({ key }) => storedText(key)),
    keyWidth,
  );
  const sizeWidth = Math.max(BYTES_WIDTH, ...shown.map(key => sizeText(key).length + 1));
  return (
    <Panel
      about={scopeText(store)}
      chosen={choiceText(state)}
      note={store.node !== null && span(`${count(store.total, 'key')} on n${store.node}`, 'dim')}
    >
      {store.watch !== null && <WatchedKey watch={store.watch} />}
      <Box height={1} flexShrink={0} paddingLeft={1}>
        <Cell width={keyWidth + 2} as="dim">
          key
        </Cell>
        <Cell width={sizeWidth} as="dim">
          size
        </Cell>
        <Cell width={8} as="dim">
          value
        </Cell>
        <Styled as="bad">{store.problem}</Styled>
      </Box>
      {shown.map((stored, at) => (
        <Clickable key={stored.key} click={{ select: { storeScroll: start + at } }}>
          <SelectionMark isSelected={start + at === storeScroll} />
          <Cell width={keyWidth} as={start + at === storeScroll ? 'focus' : 'plain'}>
            {names[at] ?? ''}
          </Cell>
          <Cell width={sizeWidth + 2} as="dim">{`  ${sizeText(stored)}`}</Cell>
          <Spans row={[span(storedText(stored.value))]} />
        </Clickable>
      ))}
      {remark !== null && <Picture rows={[[span(` ${remark}`, 'dim')]]} />}
    </Panel>
  );
}
