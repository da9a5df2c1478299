import { useTheme } from '../hooks/use-app-state.ts';
import { Cell } from './cell.tsx';

/** The first cell of a row in a list. */
export function SelectionMark({ isSelected }: { readonly isSelected: boolean }) {
  const { glyphs } = useTheme();
  return (
    <Cell width={1} as="focus">
      {isSelected ? glyphs.selected : ''}
    </Cell>
  );
}
