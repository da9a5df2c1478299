import { Box } from 'ink';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { NODE_ORDERS } from '../state/lists/node-list.ts';
import { orderText } from '../state/ordering.ts';
import { columnsFor } from './node-columns.ts';
import { NodeName } from './node-name.tsx';

interface HeadingProps {
  /** Name of the order that a click selects. */
  readonly name: string;
  readonly text?: string;
  readonly width: number;
  readonly align: 'left' | 'right';
}

/** A click on the heading of a sortable column sorts the nodes by it. A second click reverses the order. */
function Heading({ name, text = name, ...cell }: HeadingProps) {
  const { nodeOrder } = useAppState();
  const column = NODE_ORDERS.findIndex(order => order.name === name);
  const isSorted = nodeOrder.column === column;
  const select = column < 0 ? {} : { nodeOrder: { column, isReversed: isSorted && !nodeOrder.isReversed } };
  return (
    <Clickable click={{ select }}>
      <Cell {...cell} as={isSorted && orderText(NODE_ORDERS, nodeOrder) !== '' ? 'focus' : 'dim'}>
        {text}
      </Cell>
    </Clickable>
  );
}

interface NodeTableProps {
  readonly status: ClusterStatus;
  readonly nodes: readonly NodeStatus[];
}

/** The headings and one row for each node, with the columns that fit. */
export function NodeTable({ status, nodes }: NodeTableProps) {
  const state = useAppState();
  const { glyphs } = useTheme();
  const columns = columnsFor(usePanel().width, state);
  return (
    <>
      <Box flexShrink={0}>
        <Heading name="number" text="" width={5} align="left" />
        <Heading name="role" width={11} align="left" />
        {columns.map(({ head, width, align }) => (
          <Heading key={head} name={head} text={` ${head}`} width={width + 1} align={align} />
        ))}
      </Box>
      {nodes.map(node => (
        <Clickable key={node.node} click={{ select: { node: node.node } }}>
          <NodeName node={node} />
          {columns.map(({ head, width, align, cell }) => {
            const { text, style } = cell({ node, raft: node.raft, status, glyphs, state });
            return (
              <Cell
                key={head}
                width={width + 1}
                align={align}
                as={style ?? (node.state === 'up' ? 'plain' : 'dim')}
              >
                {align === 'left' ? ` ${text}` : text}
              </Cell>
            );
          })}
        </Clickable>
      ))}
    </>
  );
}
