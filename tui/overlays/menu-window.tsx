import { fit, printable } from '../../src/base/display/text.ts';
import { Clickable } from '../components/clickable.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { FRAME_HEIGHT } from '../layout/frame-size.ts';
import { windowStart } from '../layout/window-start.ts';
import { type Row, span } from '../pictures/rows.ts';
import { type Examples, menuLines, type Play } from '../state/play.ts';
import type { OverlayProps } from './overlay-props.ts';
import { ScrollWindow } from './scroll-window.tsx';
import { withoutSlivers } from './window.tsx';

const WIDTH = 100;
const NAME_WIDTH = 24;

function playRow({ name, about }: Play | Examples, mark: string | null): Row {
  const isSelected = mark !== null;
  return [
    span(`${mark ?? ' '} `, 'focus'),
    ...(name === '' ? [] : [span(`${fit(printable(name), NAME_WIDTH)} `, isSelected ? 'focus' : 'key')]),
    span(printable(about), isSelected ? 'focus' : name === '' ? 'bold' : 'plain'),
  ];
}

/** The menu of the tour, its scenes and the scripts. */
export function MenuWindow({ mode, area }: OverlayProps<'menu'>) {
  const { plays, facts } = useAppState();
  const { glyphs } = useTheme();
  const lines = menuLines(plays, mode.isInExamples === true);
  const where =
    facts.isTraced === true && !mode.isInExamples
      ? 'scenes run on your own cluster'
      : 'each on a new cluster';
  return (
    <ScrollWindow
      title={`${mode.isInExamples ? 'Example scripts' : 'What to watch'}: ${where}`}
      rows={lines.map((line, at) => playRow(line, at === mode.at ? glyphs.selected : null))}
      scroll={windowStart(mode.at, lines.length, area.height - FRAME_HEIGHT)}
      width={withoutSlivers(WIDTH, area.width)}
      height={area.height}
    >
      {(row, at) => (
        <Clickable key={at} click={{ select: { mode: { ...mode, at } } }}>
          <Spans row={row} />
        </Clickable>
      )}
    </ScrollWindow>
  );
}
