import { Box } from 'ink';
import { count, duration, latency } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import type { ScriptStepView, ScriptView } from '../../src/explain/view/activity-views.ts';
import { Cell } from '../components/cell.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Styled } from '../components/styled.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { windowStart } from '../layout/window-start.ts';
import { type Span, span } from '../pictures/rows.ts';
import type { Glyphs, StyleName } from '../theme/theme.ts';

const MARKS: Readonly<Record<ScriptStepView['state'], readonly [keyof Glyphs, StyleName] | null>> = {
  waiting: null,
  running: ['selected', 'accent'],
  done: ['ok', 'good'],
  failed: ['failed', 'bad'],
};

function StepRow({ step }: { readonly step: ScriptStepView }) {
  const { glyphs } = useTheme();
  const { line, state, depth, command, runs, elapsedMs, answer } = step;
  const mark =
    step.isUnknown === true && state !== 'running' ? (['unknown', 'warning'] as const) : MARKS[state];
  return (
    <Box height={1} flexShrink={0}>
      <Cell width={4} as="dim">
        {line}
      </Cell>
      <Cell width={2 + 2 * depth} as={mark?.[1]}>
        {mark === null ? '' : glyphs[mark[0]]}
      </Cell>
      <Spans
        row={[
          span(printable(command), state === 'running' ? 'bold' : 'plain'),
          span(runs > 0 ? `  ${latency(elapsedMs)}${runs > 1 ? ` ×${runs}` : ''}` : '', 'dim'),
          span(answer && `  ${printable(answer)}`, state === 'failed' ? 'bad' : 'dim'),
        ]}
      />
    </Box>
  );
}

function progressOf({ state, isPaused, elapsedMs }: ScriptView): Span {
  if (isPaused) return span('paused: n runs a step, p continues', 'accent');
  const style = state === 'failed' ? 'bad' : state === 'done' ? 'good' : 'dim';
  return span(elapsedMs < 1000 ? state : `${state} ${duration(elapsedMs)}`, style);
}

/** The steps of the running script, and the result of each step. */
export function SessionPanel() {
  const { script } = useAppState();
  const { height } = usePanel();
  if (script === null) {
    return (
      <Panel>
        <Line>
          <Styled as="dim">no script;</Styled> <Styled as="key">run FILE</Styled>{' '}
          <Styled as="dim">starts one</Styled>
        </Line>
      </Panel>
    );
  }
  const { name, steps } = script;
  const done = steps.filter(step => step.runs > 0).length;
  const running = steps.findIndex(step => step.state === 'running');
  const current = running >= 0 ? running : steps.findLastIndex(step => step.runs > 0);
  const start = windowStart(current, steps.length, height);
  return (
    <Panel about={`${printable(name)}  ${done}/${count(steps.length, 'step')}`} note={progressOf(script)}>
      {steps.slice(start, start + height).map((step, at) => (
        <StepRow key={start + at} step={step} />
      ))}
    </Panel>
  );
}
