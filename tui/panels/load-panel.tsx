import { Box } from 'ink';
import { Cell } from '../components/cell.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { newestText, SERIES, type Series, seriesValues } from '../pictures/load-series.ts';
import { span } from '../pictures/rows.ts';
import { barChart } from '../pictures/sparkline.ts';
import { isRecorded } from '../state/cursor.ts';
import { shownSamples } from '../state/shown-samples.ts';

const NAME_WIDTH = 8;
const VALUE_WIDTH = 9;
/** Width of a text such as `max 1204/s`. */
const SCALE_WIDTH = 13;
const MIN_SCALED_WIDTH = 44;
const ALL: readonly Series[] = Object.values(SERIES);

interface ChartProps {
  readonly series: Series;
  readonly height: number;
  /** Whether the scale stands above the value. Otherwise it stands beside it, if there is room. */
  readonly isStacked: boolean;
}

function Chart({ series, height, isStacked }: ChartProps) {
  const samples = shownSamples(useAppState());
  const { glyphs } = useTheme();
  const room = usePanel().width;
  const hasScale = isStacked || room >= MIN_SCALED_WIDTH;
  const textWidth = (isStacked ? 0 : VALUE_WIDTH) + (hasScale ? SCALE_WIDTH : 0);
  const width = Math.max(4, room - NAME_WIDTH - textWidth);
  const values = seriesValues(samples.slice(-width), series);
  // A blank row separates a tall chart from the one above.
  const bars = barChart(
    values,
    { width: values.length, height: height > 1 ? height - 1 : height },
    glyphs,
    series.top,
  );
  return (
    <Box height={height} flexShrink={0} alignItems="flex-end">
      <Cell width={NAME_WIDTH} as="dim">
        {series.name}
      </Cell>
      <Box width={width} flexDirection="column" alignItems="flex-end">
        <Picture rows={bars.map(bar => [span(bar, series.style)])} />
      </Box>
      <Box width={textWidth} flexDirection={isStacked ? 'column-reverse' : 'row'} alignItems="flex-end">
        <Cell width={VALUE_WIDTH} align="right" as="bold">
          {newestText(samples, series)}
        </Cell>
        {hasScale && (
          <Cell width={SCALE_WIDTH} align="right" as="dim">
            {`max ${series.show(Math.max(series.top, ...values.map(Number)))}`}
          </Cell>
        )}
      </Box>
    </Box>
  );
}

/** Load and latency of the last two minutes. The charts share the height of the panel. */
export function LoadPanel() {
  const { height } = usePanel();
  if (isRecorded(useAppState())) {
    return (
      <Panel>
        <Line as="dim">a recording contains no load</Line>
      </Panel>
    );
  }
  const each = Math.floor(height / ALL.length);
  return (
    <Panel>
      {ALL.slice(0, height).map((series, at) => (
        <Chart
          key={series.name}
          series={series}
          isStacked={each > 1}
          height={each + (at < height % ALL.length ? 1 : 0)}
        />
      ))}
    </Panel>
  );
}
