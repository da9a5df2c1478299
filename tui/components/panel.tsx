import type { PropsWithChildren } from 'react';
import { useAppState } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from '../layout/frame-size.ts';
import { type Span, span } from '../pictures/rows.ts';
import { digitOf, PANEL_TITLES } from '../state/state.ts';
import { Frame } from './frame.tsx';

interface PanelProps {
  /** Text after the title that says what the panel shows. */
  readonly about?: string;
  /** Text after that for the user's own choices, such as a filter or an order. */
  readonly chosen?: string;
  /** Text at the right end of the upper edge. */
  readonly note?: Span | false;
}

/** The frame of a panel, with its title and the digit that focuses it. */
export function Panel({ about = '', chosen = '', note, children }: PropsWithChildren<PanelProps>) {
  const { id, width, height } = usePanel();
  const { focus, mode } = useAppState();
  // In all other modes, the prompt or a window receives the keys.
  const isFocused = focus === id && (mode.kind === 'panels' || mode.kind === 'filter');
  const title = [
    span(PANEL_TITLES[id], isFocused ? 'key' : 'bold'),
    span(about && ` ${about}`, 'dim'),
    span(chosen && ` ${chosen}`, 'accent'),
  ];
  return (
    <Frame
      width={width + FRAME_WIDTH}
      height={height + FRAME_HEIGHT}
      title={title}
      note={note}
      corner={digitOf(id)}
      edge={isFocused ? 'key' : 'border'}
      isHeavy={isFocused}
    >
      {children}
    </Frame>
  );
}
