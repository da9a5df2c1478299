import { Box } from 'ink';
import { compact } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import type { NodeStatus } from '../../src/contract/status/status.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { windowStart } from '../layout/window-start.ts';
import { span } from '../pictures/rows.ts';
import { listedNodes, NODE_ORDERS } from '../state/lists/node-list.ts';
import { orderText } from '../state/ordering.ts';
import { NAME_WIDTH } from './node-columns.ts';
import { NodeName } from './node-name.tsx';
import { NodeTable } from './node-table.tsx';

const MIN_PAIRS_WIDTH = 45;

/** Sorts the nodes by importance: the selected node, the leader, then nodes that are not up, then nodes that are behind. */
function noteworthy(
  nodes: readonly NodeStatus[],
  leader: number | null,
  selected: number,
): readonly NodeStatus[] {
  const end = Math.max(...nodes.map(({ raft }) => raft?.lastIndex ?? 0));
  const rank = (node: NodeStatus): number => {
    if (node.node === selected) return 0;
    if (node.node === leader) return 1;
    if (node.state !== 'up') return 2;
    return (node.raft?.lastIndex ?? end) < end ? 3 : 4;
  };
  return [...nodes].sort((one, other) => rank(one) - rank(other));
}

/** Two nodes in each row, with their terms and, if there is room, the ends of their logs. */
function NodePairs({ nodes }: { readonly nodes: readonly NodeStatus[] }) {
  const half = Math.floor((usePanel().width - 1) / 2);
  const room = half - NAME_WIDTH;
  const numbers = ({ raft }: NodeStatus, hasLog: boolean): string =>
    raft === null ? '' : compact(raft.term) + (hasLog ? ` ${compact(raft.lastIndex)}` : '');
  const hasLogs = nodes.every(node => numbers(node, true).length < room);
  const middle = Math.ceil(nodes.length / 2);
  return (
    <Box columnGap={1} flexShrink={0}>
      {[nodes.slice(0, middle), nodes.slice(middle)].map((part, side) => (
        <Box key={side} width={half} flexDirection="column">
          <Box paddingLeft={5} justifyContent="space-between">
            <Styled as="dim">role</Styled>
            <Styled as="dim">{hasLogs ? 'term log' : 'term'}</Styled>
          </Box>
          {part.map(node => (
            <Clickable key={node.node} click={{ select: { node: node.node } }}>
              <NodeName node={node} />
              <Cell width={room} align="right" as={node.state === 'up' ? 'plain' : 'dim'}>
                {numbers(node, hasLogs)}
              </Cell>
            </Clickable>
          ))}
        </Box>
      ))}
    </Box>
  );
}

/** The table of nodes: role, log position, and time until the next election. */
export function NodesPanel() {
  const state = useAppState();
  const { glyphs } = useTheme();
  const { width, height } = usePanel();
  const { status, filters, nodeOrder, node: selected } = state;
  const chosen = [filters.nodes && `/${printable(filters.nodes)}`, orderText(NODE_ORDERS, nodeOrder)]
    .filter(Boolean)
    .join(' ');
  const nodes = status === null ? [] : listedNodes(state, status);
  if (status === null || nodes.length === 0) {
    return (
      <Panel chosen={chosen}>
        <Line as="dim">{status === null ? 'starting' : ' no node matches'}</Line>
      </Panel>
    );
  }
  const room = height - 1;
  const spare = room - Math.ceil(nodes.length / 2);
  if (nodes.length > room && spare >= 0 && width >= MIN_PAIRS_WIDTH) {
    return (
      <Panel chosen={chosen}>
        <NodePairs nodes={nodes} />
        {spare >= 2 && (
          <NodeTable status={status} nodes={noteworthy(nodes, status.leader, selected).slice(0, spare - 1)} />
        )}
      </Panel>
    );
  }
  const at = nodes.findIndex(({ node }) => node === selected);
  const start = windowStart(at, nodes.length, room);
  const range = `${start + 1}–${start + room} of ${nodes.length} ${glyphs.more}`;
  return (
    <Panel chosen={chosen} note={nodes.length > room && span(range, 'dim')}>
      <NodeTable status={status} nodes={nodes.slice(start, start + room)} />
    </Panel>
  );
}
