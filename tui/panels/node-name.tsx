import type { NodeStatus } from '../../src/contract/status/status.ts';
import { nodeFaults } from '../../src/explain/view/faults.ts';
import { Cell } from '../components/cell.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { nodeLook } from '../pictures/node-look.ts';

/** The first cells of a node's row: the selection, the name and the role. The name of a node with a fault has the colour of errors. */
export function NodeName({ node }: { readonly node: NodeStatus }) {
  const state = useAppState();
  const { glyphs } = useTheme();
  const look = nodeLook(node, state.phase.kind === 'silent');
  const isSelected = state.node === node.node;
  const hasFault = nodeFaults(node).length > 0;
  return (
    <>
      <SelectionMark isSelected={isSelected} />
      <Cell
        width={4}
        as={hasFault ? 'bad' : isSelected ? 'bold' : 'plain'}
        inverse={isSelected && state.focus === 'nodes'}
      >
        {`n${node.node}`.padEnd(4)}
      </Cell>
      <Cell width={11} as={look.style}>{`${glyphs[look.glyph]} ${look.word}`}</Cell>
    </>
  );
}
