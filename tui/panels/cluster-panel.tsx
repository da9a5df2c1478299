import { useMemo } from 'react';
import { fit, storedText } from '../../src/base/display/text.ts';
import { electionStages } from '../../src/explain/view/election-stages.ts';
import { Clickable } from '../components/clickable.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { useAppState, useMovingState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { clusterRing, ringScene } from '../pictures/cluster-ring.ts';
import { ringKey } from '../pictures/node-label.ts';
import { span } from '../pictures/rows.ts';
import { isOverview } from '../state/overview.ts';
import { type ReplayMoment, replayMomentOf } from '../state/replay-moment.ts';
import type { State } from '../state/state.ts';
import { NodesPanel } from './nodes-panel.tsx';

/** Share of the panel's width that the name of the key may take in the title. */
const KEY_SHARE = 0.3;
const WIDE_NOTE_WIDTH = 70;

function valueTitle(key: string, width: number): string {
  const name = fit(storedText(key.slice(0, 4 * width)), Math.floor(width * KEY_SHARE)).trimEnd();
  return `${width < WIDE_NOTE_WIDTH ? 'and value of' : 'and their value of'} ${name}`;
}

function replayNote({ election }: ReplayMoment, { tour, cursor }: State, isNarrow: boolean): string {
  if (election === null) return isNarrow || cursor !== null ? 'replay' : 'slow replay of the write';
  const stages = electionStages(election.record);
  const place = tour === null ? ` ${stages.indexOf(election.stage) + 1}/${stages.length}` : '';
  if (cursor?.isPlaying === false && tour === null) return `${isNarrow ? '' : 'replay '}paused${place}`;
  return `${isNarrow ? '' : 'slow '}replay${place}`;
}

/** The nodes: a ring in the overview, and a table if the user filters them, or if the ring has no room. */
export function ClusterPanel() {
  const state = useAppState();
  const theme = useTheme();
  const size = usePanel();
  const movingState = useMovingState();
  const scene = useMemo(() => {
    const hasRing = isOverview(state) && state.filters.nodes === '';
    return hasRing && state.status !== null ? ringScene({ state, theme }, state.status, size) : null;
  }, [state, theme, size]);
  if (scene === null) return <NodesPanel />;
  const ring = clusterRing({ state: movingState, theme }, scene);
  const key = ringKey(state)?.key;
  const moment = replayMomentOf(state);
  const click = (column: number, row: number) => {
    const node = ring.nodeAt(column, row);
    return { select: node === undefined ? {} : { node } };
  };
  return (
    <Panel
      about={key === undefined ? '' : valueTitle(key, size.width)}
      note={
        moment !== null &&
        span(replayNote(moment, state, size.width < WIDE_NOTE_WIDTH && key !== undefined), 'accent')
      }
    >
      <Clickable click={click} height={size.height} flexDirection="column">
        <Picture rows={ring.rows} />
      </Clickable>
    </Panel>
  );
}
