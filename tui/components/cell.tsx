import { Box } from 'ink';
import { memo } from 'react';
import { Spans } from '../ink-workarounds/spans.tsx';
import type { StyleName } from '../theme/theme.ts';

interface CellProps {
  readonly width: number;
  readonly align?: 'left' | 'right';
  readonly as?: StyleName | undefined;
  readonly inverse?: boolean;
  readonly children?: string | number | undefined;
}

/** A cell of a table. */
export const Cell = memo(function Cell(props: CellProps) {
  const { width, align = 'left', as = 'plain', inverse = false, children = '' } = props;
  return (
    <Box
      width={width}
      height={1}
      flexShrink={0}
      justifyContent={align === 'left' ? 'flex-start' : 'flex-end'}
    >
      <Spans row={[{ text: String(children), style: as, inverse }]} />
    </Box>
  );
});
