import type { PropsWithChildren } from 'react';
import { ThemeContext, useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from '../layout/frame-size.ts';
import { type Span, span } from '../pictures/rows.ts';
import { isOverview } from '../state/overview.ts';
import { digitOf, PANEL_TITLES, type PanelId } from '../state/state.ts';
import type { Theme } from '../theme/theme.ts';
import { Frame } from './frame.tsx';

/** Panels whose content is not recorded. They show the present while the other panels show the past. The overview has recorded keys. */
const ALWAYS_PRESENT: readonly PanelId[] = ['store', 'clients', 'session'];

const dimmedThemes = new WeakMap<Theme, Theme>();

function dimmed(theme: Theme): Theme {
  const styles = Object.keys(theme.styles).map(name => [name, theme.styles.dim]);
  const known = dimmedThemes.get(theme) ?? {
    ...theme,
    styles: Object.fromEntries(styles) as Theme['styles'],
  };
  dimmedThemes.set(theme, known);
  return known;
}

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
  const state = useAppState();
  const { focus, mode, present } = state;
  // In all other modes, the prompt or a window receives the keys.
  const isFocused = focus === id && (mode.kind === 'panels' || mode.kind === 'filter');
  const theme = useTheme();
  const lacksPast = present !== null && ALWAYS_PRESENT.includes(id) && !(id === 'store' && isOverview(state));
  const title = [
    span(PANEL_TITLES[id], isFocused ? 'key' : 'bold'),
    lacksPast ? span(' now, not in the past', 'warning') : span(about && ` ${about}`, 'dim'),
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
      <ThemeContext value={lacksPast ? dimmed(theme) : theme}>{children}</ThemeContext>
    </Frame>
  );
}
