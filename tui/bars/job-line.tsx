import { Box } from 'ink';
import { duration } from '../../src/base/display/format.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { KeyHint } from '../components/key-hint.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { jobsWithoutCall } from '../layout/reply-lines.ts';
import { type Row, span } from '../pictures/rows.ts';
import { bar } from '../pictures/sparkline.ts';
import { type Job, shownJobs } from '../state/jobs.ts';
import type { State } from '../state/state.ts';
import type { Glyphs } from '../theme/theme.ts';

const BAR_WIDTH = 8;
const MAX_NAME_LENGTH = 32;

function jobRow({ line, startedMs, takesMs, progress }: Job, { nowMs, status }: State, glyphs: Glyphs): Row {
  const elapsedMs = Math.max(0, nowMs - startedMs);
  const name = line.replace(/ --.*/, '');
  const isHeld = takesMs === null && status !== null && standsStill(status);
  return [
    span(name.length > MAX_NAME_LENGTH ? name.slice(0, MAX_NAME_LENGTH) + glyphs.ellipsis : name, 'bold'),
    span(takesMs === null ? '' : ` ${bar(elapsedMs / takesMs, BAR_WIDTH, glyphs)}`, 'accent'),
    span(` ${duration(elapsedMs)}${takesMs === null ? '' : ` of ${duration(takesMs)}`}`, 'dim'),
    span(isHeld ? '  waits for time: . steps, P goes on' : `  ${progress ?? ''}`),
  ];
}

/** The newest job with its progress, and the number of the others. */
export function JobLine() {
  const state = useAppState();
  const { glyphs } = useTheme();
  const jobs = shownJobs(state);
  const newest = jobsWithoutCall(state).at(-1);
  if (newest === undefined) return null;
  const others = jobs.length > 1 ? [span(`${jobs.length} :jobs ${glyphs.separator} `, 'warning')] : [];
  return (
    <Box height={1} flexShrink={0} paddingX={1} columnGap={2}>
      <Box flexGrow={1} flexBasis={0}>
        <Spans row={[...others, ...jobRow(newest, state, glyphs)]} />
      </Box>
      <KeyHint name="C" does="cancel" as="dim" />
    </Box>
  );
}
