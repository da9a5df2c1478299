import { Box } from 'ink';
import { count } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import { useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { span } from '../pictures/rows.ts';

/**
 * Names the active faults for as long as they last. Events only say when a fault began, and scroll away. The line lies on the lower edge
 * of the panels, so that a fault takes no row from them.
 */
export function FaultLine({ faults }: { readonly faults: readonly string[] }) {
  const { glyphs } = useTheme();
  const label = { ...span(` ${count(faults.length, 'fault')} `, 'warning'), inverse: true };
  const names = faults.map(printable).join(` ${glyphs.separator} `);
  return (
    <Box height={1} width="100%" paddingX={2}>
      <Spans row={[label, span(` ${names} `, 'warning')]} />
    </Box>
  );
}
