import type { ReactNode } from 'react';
import { count } from '../../src/base/display/format.ts';
import { Picture } from '../components/picture.tsx';
import { useTheme } from '../hooks/use-app-state.ts';
import { FRAME_HEIGHT, type Size } from '../layout/frame-size.ts';
import type { Row } from '../pictures/rows.ts';
import { Window } from './window.tsx';

interface ScrollWindowProps extends Size {
  readonly title: string;
  readonly rows: readonly Row[];
  /** Number of rows above the visible ones. */
  readonly scroll?: number;
  /** Renders the row with this index. Default: as it is. */
  readonly children?: (row: Row, index: number) => ReactNode;
}

/** A window that shows a part of its rows. The title says how many follow. */
export function ScrollWindow({ title, rows, scroll = 0, width, height, children }: ScrollWindowProps) {
  const { glyphs } = useTheme();
  const room = height - FRAME_HEIGHT;
  const start = Math.max(0, Math.min(scroll, rows.length - room));
  const rest = rows.length - start - room;
  const shown = rows.slice(start, start + room);
  const more = rest > 0 ? ` ${glyphs.more} ${count(rest, 'more line')}` : '';
  return (
    <Window title={title + more} width={width} height={height}>
      {children === undefined ? <Picture rows={shown} /> : shown.map((row, at) => children(row, start + at))}
    </Window>
  );
}
