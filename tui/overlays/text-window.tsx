import { useMemo } from 'react';
import { textWidth } from '../../src/base/display/clusters.ts';
import { clockTime } from '../../src/base/display/format.ts';
import { verdictAtStart } from '../../src/base/display/result-lines.ts';
import { printable, wrap } from '../../src/base/display/text.ts';
import { useAppState } from '../hooks/use-app-state.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from '../layout/frame-size.ts';
import { windowRoom } from '../layout/screen-layout.ts';
import { type Row, span } from '../pictures/rows.ts';
import type { OverlayProps } from './overlay-props.ts';
import { ScrollWindow } from './scroll-window.tsx';
import { withoutSlivers } from './window.tsx';

const MIN_WIDTH = 40;
/** An emoji of several parts has the most UTF-16 code units for each cell. */
const MAX_UNITS_PER_CELL = 8;
const VERDICT_STYLES = { PASS: 'good', FAIL: 'bad', UNDECIDED: 'warning' } as const;

function resultRow(line: string): Row {
  const verdict = verdictAtStart(line);
  return verdict === null
    ? [span(line)]
    : [span(verdict, VERDICT_STYLES[verdict]), span(line.slice(verdict.length))];
}

/** Whether a line contains columns. Such lines are not wrapped, because wrapping would destroy their alignment. */
const isTabular = (line: string): boolean => /\S {2,}\S/.test(line) || line.startsWith('  ');

/** Returns the rows of one line. Nobody sees the part of a table that lies beyond the screen. */
const rowsOf = (line: string, room: number, screenWidth: number): readonly string[] =>
  isTabular(line)
    ? [printable(line.slice(0, MAX_UNITS_PER_CELL * screenWidth))]
    : wrap(printable(line), room);

/** An explanation or a long reply. A reply can have megabytes, so a frame touches only the visible rows. */
export function TextWindow({ mode, area }: OverlayProps<'text'>) {
  const { lines, scroll, isResult, asOfMs } = mode;
  const title = asOfMs === undefined || isResult ? mode.title : `${mode.title} (as of ${clockTime(asOfMs)})`;
  const room = windowRoom(useAppState()).columns;
  const { rows, widest } = useMemo(() => {
    const texts = lines.flatMap(line => rowsOf(line, room, area.width));
    return {
      rows: texts.map(text => (isResult ? resultRow(text) : [span(text)])),
      widest: texts.reduce((max, text) => Math.max(max, textWidth(text)), 0),
    };
  }, [lines, room, area.width, isResult]);
  const needed = Math.max(widest, textWidth(title) + 2);
  return (
    <ScrollWindow
      title={printable(title)}
      rows={rows}
      scroll={scroll}
      width={withoutSlivers(Math.max(MIN_WIDTH, needed + FRAME_WIDTH), area.width)}
      height={Math.min(area.height, rows.length + FRAME_HEIGHT)}
    />
  );
}
