import type { PropsWithChildren } from 'react';
import { Frame } from '../components/frame.tsx';
import { useAppState } from '../hooks/use-app-state.ts';
import { span } from '../pictures/rows.ts';

/** Narrower remains of the panels on both sides of a window would be unreadable. */
const MIN_MARGINS = 20;

export const withoutSlivers = (width: number, columns: number): number =>
  columns - width < MIN_MARGINS ? columns : width;

interface WindowProps {
  readonly title: string;
  readonly width: number;
  /** Default: the height of the content. */
  readonly height?: number;
}

/** A window over the panels. */
export function Window({ title, children, ...size }: PropsWithChildren<WindowProps>) {
  const { columns } = useAppState();
  return (
    <Frame
      {...size}
      marginLeft={Math.floor((columns - size.width) / 2)}
      // Ink fills a box with spaces if it has a background. The name of no colour keeps the terminal's own.
      backgroundColor="default"
      title={[span(title, 'focus')]}
      edge="focus"
      isHeavy
    >
      {children}
    </Frame>
  );
}
