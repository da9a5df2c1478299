import { Box } from 'ink';
import { count } from '../../src/base/display/format.ts';
import { reportsRaft } from '../../src/explain/view/status-facts.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { windowStart } from '../layout/window-start.ts';
import { leaderRow, roleRows, timeAxis } from '../pictures/roles.ts';
import { span } from '../pictures/rows.ts';
import { listedNodes } from '../state/lists/node-list.ts';
import { STEP_MS } from '../state/samples.ts';
import { shownSamples } from '../state/shown-samples.ts';

const LABEL_WIDTH = 4;
/** Height of each node's band in a tall panel. */
const TALL = 3;

/** The roles of each node over the last two minutes: elections, failures, and periods without a leader. */
export function RolesPanel() {
  const state = useAppState();
  const theme = useTheme();
  const { width, height } = usePanel();
  const { status, node: selected } = state;
  if (status === null) return <Panel />;
  const samples = shownSamples(state).slice(LABEL_WIDTH - width);
  const isLed = reportsRaft(status) || status.leaderSource === 'inferred';
  const nodes = listedNodes(state, status);
  const hasLeaders = isLed && height >= nodes.length + 2;
  const room = Math.max(1, height - (hasLeaders ? 2 : 1));
  const thickness = room >= TALL * nodes.length ? TALL : 1;
  const at = nodes.findIndex(({ node }) => node === selected);
  const start = windowStart(at, nodes.length, room);
  const unknown = samples.filter(({ isUnknown }) => isUnknown).length;
  const gaps = samples.filter(({ leader }) => leader === null).length - unknown;
  const elections = Math.max(0, new Set(samples.map(sample => sample.term)).size - 1);
  const summary = [
    count(elections, 'new term'),
    `${(gaps * STEP_MS) / 1000}s without a leader`,
    ...(unknown === 0 ? [] : [`${(unknown * STEP_MS) / 1000}s unknown`]),
  ].join(', ');
  return (
    <Panel note={isLed && span(summary, gaps > 0 ? 'warning' : 'dim')}>
      <Box height={1} flexShrink={0} paddingLeft={LABEL_WIDTH}>
        <Styled as="dim">{timeAxis(width - LABEL_WIDTH)}</Styled>
      </Box>
      {nodes.slice(start, start + room).map(({ node }) => (
        <Clickable
          key={node}
          click={{ select: { node } }}
          height={thickness}
          alignItems="center"
          justifyContent="space-between"
        >
          <Cell width={LABEL_WIDTH} as={node === selected ? 'focus' : 'plain'}>{`n${node}`}</Cell>
          <Box flexDirection="column">
            <Picture rows={roleRows(samples, node, thickness, theme)} />
          </Box>
        </Clickable>
      ))}
      {hasLeaders && (
        <Box height={1} flexShrink={0} justifyContent="space-between">
          <Cell width={LABEL_WIDTH} as="dim">
            led
          </Cell>
          <Spans row={leaderRow(samples, theme)} />
        </Box>
      )}
    </Panel>
  );
}
