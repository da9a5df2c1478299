import { Box } from 'ink';
import { Spans } from '../ink-workarounds/spans.tsx';
import type { Row } from '../pictures/rows.ts';

/** Shows rows of styled text below each other. */
export function Picture({ rows }: { readonly rows: readonly Row[] }) {
  return rows.map((row, at) => (
    <Box key={at} height={1} flexShrink={0}>
      <Spans row={row} />
    </Box>
  ));
}
