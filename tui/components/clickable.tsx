import { Box, type BoxProps } from 'ink';
import type { PropsWithChildren } from 'react';
import type { Click } from '../state/pointed.ts';
import { useMouseArea } from './use-mouse-area.ts';

interface ClickableProps extends BoxProps {
  /** The effect of a click. A function receives the clicked column and row within the box. */
  readonly click: Click | ((column: number, row: number) => Click);
}

/** A `Box` of one row that reacts to the mouse. */
export function Clickable({ click, ...box }: PropsWithChildren<ClickableProps>) {
  const ref = useMouseArea(typeof click === 'function' ? click : () => click);
  return <Box ref={ref} height={1} flexShrink={0} {...box} />;
}
