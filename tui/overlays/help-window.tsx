import { printable } from '../../src/base/display/text.ts';
import { useAppState, useLanguage, useTheme } from '../hooks/use-app-state.ts';
import { FRAME_HEIGHT, FRAME_WIDTH } from '../layout/frame-size.ts';
import { helpRows, shortHelpRows } from './help-rows.ts';
import type { OverlayProps } from './overlay-props.ts';
import { ScrollWindow } from './scroll-window.tsx';
import { withoutSlivers } from './window.tsx';

const WIDTH = 110;

/** The keys of the focused panel, or all keys and commands that match a filter. */
export function HelpWindow({ mode: { filter, isFull, scroll }, area }: OverlayProps<'help'>) {
  const view = { state: useAppState(), theme: useTheme() };
  const language = useLanguage();
  const width = withoutSlivers(WIDTH, area.width);
  if (isFull !== true && filter.text === '') {
    const rows = shortHelpRows(view, width - FRAME_WIDTH);
    const height = Math.min(area.height, rows.length + FRAME_HEIGHT);
    const title = 'Help: tab shows all keys and commands';
    return <ScrollWindow title={title} rows={rows} scroll={scroll} width={width} height={height} />;
  }
  const rows = helpRows(view, language, filter.text, width - FRAME_WIDTH);
  const title = `Help: ${filter.text === '' ? 'type to filter' : `/${printable(filter.text)}`}`;
  return <ScrollWindow title={title} rows={rows} scroll={scroll} width={width} height={area.height} />;
}
