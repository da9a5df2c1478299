import { fit, printable } from '../../src/base/display/text.ts';
import { Clickable } from '../components/clickable.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { FRAME_HEIGHT } from '../layout/frame-size.ts';
import { windowStart } from '../layout/window-start.ts';
import { type Row, span } from '../pictures/rows.ts';
import type { Play } from '../state/play.ts';
import type { OverlayProps } from './overlay-props.ts';
import { ScrollWindow } from './scroll-window.tsx';
import { withoutSlivers } from './window.tsx';

const WIDTH = 100;
const NAME_WIDTH = 24;
const HEADS: Readonly<Record<Play['group'], string>> = {
  tour: '',
  scene: 'Scenes, each on five new nodes',
  lesson: 'Lessons, each on a new cluster',
  script: 'Scripts, each on a new cluster',
  own: 'Scripts in this folder, each on a new cluster',
};

function playRow({ name, about }: Play, mark: string | null): Row {
  const isSelected = mark !== null;
  return [
    span(`${mark ?? ' '} `, 'focus'),
    ...(name === '' ? [] : [span(`${fit(printable(name), NAME_WIDTH)} `, isSelected ? 'focus' : 'key')]),
    span(printable(about), name === '' ? 'bold' : isSelected ? 'focus' : 'plain'),
  ];
}

/** The menu of the tour, its scenes and the scripts. */
export function MenuWindow({ mode, area }: OverlayProps<'menu'>) {
  const { plays, facts } = useAppState();
  const { glyphs } = useTheme();
  const heads = facts.isTraced === true ? { ...HEADS, scene: 'Scenes, on your own cluster' } : HEADS;
  const lines = plays.flatMap((play, at): { readonly row: Row; readonly at?: number }[] => {
    const isFirst = play.group !== (plays[at - 1]?.group ?? 'tour');
    const head = isFirst ? [{ row: [] }, { row: [span(heads[play.group], 'bold')] }] : [];
    return [...head, { row: playRow(play, at === mode.at ? glyphs.selected : null), at }];
  });
  const selected = lines.findIndex(({ at }) => at === mode.at);
  return (
    <ScrollWindow
      title="What to watch"
      rows={lines.map(({ row }) => row)}
      scroll={windowStart(selected, lines.length, area.height - FRAME_HEIGHT)}
      width={withoutSlivers(WIDTH, area.width)}
      height={area.height}
    >
      {(row, line) => {
        const at = lines[line]?.at;
        return (
          <Clickable key={line} click={{ select: at === undefined ? {} : { mode: { kind: 'menu', at } } }}>
            <Spans row={row} />
          </Clickable>
        );
      }}
    </ScrollWindow>
  );
}
