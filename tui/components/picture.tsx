import { Box } from 'ink';
import { Spans } from '../ink-workarounds/spans.js';
import type { Row } from '../pictures/rows.js';

/** Shows rows of styled text below each other. */
export function Picture({ rows }: { readonly rows: readonly Row[] }) {
  return rows.map((row, at) => (
    <Box key={at} height={1} flexShrink={0}>
      <Spans row={row} />
    </Box>
  ));
}
