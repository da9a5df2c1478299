import { Box } from 'ink';
import { Cell } from '../components/cell.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { newestText, SERIES, seriesValues } from '../pictures/load-series.ts';
import { span } from '../pictures/rows.ts';
import { barChart } from '../pictures/sparkline.ts';
import { shownSamples } from '../state/shown-samples.ts';

const SHOWN = [SERIES.writes, SERIES.p99, SERIES.dropped];
const VALUE_WIDTH = 8;

/** The three most important series in one row, for screens without room for the load panel. */
export function LoadLine() {
  const state = useAppState();
  const { columns } = state;
  const samples = shownSamples(state);
  const { glyphs } = useTheme();
  const each = Math.floor((columns - 1) / SHOWN.length);
  return (
    <Box height={1} flexShrink={0} paddingLeft={1}>
      {SHOWN.map(series => {
        const size = { width: each - series.name.length - VALUE_WIDTH - 2, height: 1 };
        const values = seriesValues(samples.slice(-size.width), series);
        return (
          <Box key={series.name} width={each} columnGap={1}>
            <Styled as="dim">{series.name}</Styled>
            <Spans row={barChart(values, size, glyphs, series.top).map(bar => span(bar, series.style))} />
            <Cell width={VALUE_WIDTH} as="bold">
              {newestText(samples, series)}
            </Cell>
          </Box>
        );
      })}
    </Box>
  );
}
