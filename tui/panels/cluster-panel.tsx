import { storedText } from '../../src/base/display/text.js';
import { Clickable } from '../components/clickable.js';
import { Panel } from '../components/panel.js';
import { Picture } from '../components/picture.js';
import { useAppState, useTheme } from '../hooks/use-app-state.js';
import { usePanel } from '../hooks/use-panel.js';
import { clusterRing, ringKey } from '../pictures/cluster-ring.js';
import { span } from '../pictures/rows.js';
import { NODE_ORDERS } from '../state/lists/node-list.js';
import { orderText } from '../state/ordering.js';
import { isOverview } from '../state/overview.js';
import { stageOf } from '../state/write-replay.js';
import { NodesPanel } from './nodes-panel.js';

const MAX_KEY_LENGTH = 20;
const WIDE_NOTE_WIDTH = 60;

/** The nodes: a ring in the overview, and a table if the user filters or sorts them, or if the ring has no room. */
export function ClusterPanel() {
  const view = { state: useAppState(), theme: useTheme() };
  const size = usePanel();
  const { state } = view;
  const isPlain = state.filters.nodes === '' && orderText(NODE_ORDERS, state.nodeOrder) === '';
  const ring =
    isOverview(state) && isPlain && state.status !== null ? clusterRing(view, state.status, size) : null;
  if (ring === null) return <NodesPanel />;
  const key = (stageOf(state) === null ? ringKey(state)?.key : state.followedKey) ?? undefined;
  const click = (column: number, row: number) => {
    const node = ring.nodeAt(column, row);
    return { select: node === undefined ? {} : { node } };
  };
  return (
    <Panel
      about={key === undefined ? '' : `and their value of ${storedText(key.slice(0, MAX_KEY_LENGTH))}`}
      note={
        stageOf(state) !== null && span(size.width < WIDE_NOTE_WIDTH ? 'replay' : 'slow replay', 'accent')
      }
    >
      <Clickable click={click} height={size.height} flexDirection="column">
        <Picture rows={ring.rows} />
      </Clickable>
    </Panel>
  );
}
