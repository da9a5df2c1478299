import { clockTime, latency } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import { callColumns, callLine } from '../../src/cluster/chaos/call-life.ts';
import { isNotable } from '../../src/cluster/control/clients/recent-calls.ts';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { FRAME_HEIGHT } from '../layout/frame-size.ts';
import { windowStart } from '../layout/window-start.ts';
import { type Row, span } from '../pictures/rows.ts';
import { outcomeWord } from '../state/event-lines.ts';
import type { OverlayProps } from './overlay-props.ts';
import { ScrollWindow } from './scroll-window.tsx';

/** The user's own calls, then those of clients, slow and unanswered ones first. */
export function CallsWindow({ mode: { calls, own = [], at, problem }, area }: OverlayProps<'calls'>) {
  const { glyphs } = useTheme();
  const { events } = useAppState();
  const lines = [
    ...own.map(listed => {
      const line = events.lines.find(({ id }) => id === listed.id) ?? listed;
      const { atMs, reply, outcome, fate, text } = line;
      const node = fate === undefined ? '' : `n${fate.origin}`;
      const took = reply === undefined ? 'waits' : latency(reply.elapsedMs);
      return {
        text: callColumns(['you', clockTime(atMs), node, took, outcomeWord(line), text]),
        isMarked: outcome !== 'done',
      };
    }),
    ...(calls ?? []).map(call => ({ text: callLine(call), isMarked: isNotable(call) })),
  ];
  const rows = lines.map(({ text, isMarked }, line): Row => {
    const style = line === at ? 'focus' : isMarked ? 'warning' : 'plain';
    return [span(line === at ? glyphs.selected : ' ', 'focus'), span(printable(text), style)];
  });
  const head: Row = [span(` ${callColumns(['call', 'time', 'node', 'took', 'outcome', 'command'])}`, 'dim')];
  const start = windowStart(at, rows.length, area.height - FRAME_HEIGHT - 1);
  const empty =
    calls === null ? 'reading …' : 'no calls yet from other clients: they are recorded from now on';
  const note: readonly Row[] =
    (calls ?? []).length === 0
      ? [[span(problem === undefined ? empty : printable(`other clients: ${problem}`), 'dim')]]
      : [];
  return <ScrollWindow title="Calls of clients" rows={[head, ...rows.slice(start), ...note]} {...area} />;
}
