import { Box } from 'ink';
import { count } from '../../src/base/display/format.js';
import { printable } from '../../src/base/display/text.js';
import { Styled } from '../components/styled.js';
import { useTheme } from '../hooks/use-app-state.js';
import { Spans } from '../ink-workarounds/spans.js';
import { span } from '../pictures/rows.js';

/** Names the active faults for as long as they last. Events only say when a fault began, and scroll away. */
export function FaultLine({ faults }: { readonly faults: readonly string[] }) {
  const { glyphs } = useTheme();
  return (
    <Box height={1} flexShrink={0} paddingX={1} columnGap={1}>
      <Box flexShrink={0}>
        <Styled as="warning" inverse>{` ${count(faults.length, 'fault')} `}</Styled>
      </Box>
      <Spans row={[span(faults.map(printable).join(` ${glyphs.separator} `), 'warning')]} />
    </Box>
  );
}
