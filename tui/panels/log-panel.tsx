import { Box } from 'ink';
import { compact } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { STATE_LINE } from '../../src/contract/status/status.ts';
import { type RepairMark, repairMark } from '../../src/explain/view/repair-stages.ts';
import { reportsRaft } from '../../src/explain/view/status-facts.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { MIN_TALL_WIDTH } from '../layout/bands.ts';
import { FRAME_WIDTH } from '../layout/frame-size.ts';
import { MIN_BOXED_WIDTH } from '../layout/overview-bands.ts';
import { windowStart } from '../layout/window-start.ts';
import { BOX_SIZE, LogPicture, logRemark } from '../pictures/log.ts';
import { lookOf } from '../pictures/node-look.ts';
import { span } from '../pictures/rows.ts';
import { followedCopies } from '../state/following.ts';
import { isGuided } from '../state/guided.ts';
import { listedNodes } from '../state/lists/node-list.ts';
import { entryCursor } from '../state/lists/selection.ts';
import { shownFacts } from '../state/log-place.ts';
import { isOverview } from '../state/overview.ts';
import { activityOf } from '../state/samples.ts';
import { ownEntries } from '../state/write-fates.ts';

/** Width of the selection mark, the name, the role glyph, and a space. */
const LABEL_WIDTH = 7;
const REMARK_WIDTH = 20;
/** Minimum width of a panel with remarks. In narrower panels, the entries use this space. */
const MIN_REMARKED_WIDTH = 50;
const MIN_EXPLAINED_WIDTH = 44;
/** Minimum width of a row whose cells have commands. A caption speaks of many entries, which must all stay in view. */
const MIN_TEXT_ROOM = 28;
const MIN_GUIDED_TEXT_ROOM = 60;
const MIN_ERROR_LINES = 3;
const HINT = ['a Raft shows role, term and log by lines like this:', STATE_LINE];

/** The standard error of a node whose program reports no log entries. */
function StandardError({ node }: { readonly node: NodeStatus | undefined }) {
  const { height } = usePanel();
  const { lines = [] } = node ?? {};
  // The hint leaves room for the newest lines.
  const hint = height - HINT.length < Math.min(lines.length, MIN_ERROR_LINES) ? [] : HINT;
  return (
    <Panel about={`standard error of n${node?.node ?? 0}`}>
      {hint.map(text => (
        <Line key={text} as="dim">
          {text}
        </Line>
      ))}
      {lines.length === 0 && <Line as="dim">nothing so far</Line>}
      <Picture rows={lines.slice(hint.length - height).map(line => [span(printable(line))])} />
    </Panel>
  );
}

function legendOf(isWide: boolean, mark: string | null, hasTexts: boolean): string {
  if (hasTexts)
    return isWide && mark !== null ? `term and command, ${mark} = your write` : 'term and command';
  if (mark !== null) return isWide ? `digit = term, ${mark} = your write` : `${mark} your write`;
  return isWide ? 'one cell per entry, digit = term' : 'digit = term';
}

const markText = (mark: RepairMark | null): string =>
  mark === null ? '' : `${mark.kind}: ${mark.from}${mark.from === mark.to ? '' : `–${mark.to}`}`;

function Logs({ status }: { readonly status: ClusterStatus }) {
  const state = useAppState();
  const theme = useTheme();
  const { width, height } = usePanel();
  const cursor = entryCursor(state) ?? state.tour?.entry ?? null;
  const nodes = listedNodes(state, status);
  const hasRemarks = width >= (isGuided(state) ? MIN_TALL_WIDTH : MIN_REMARKED_WIDTH);
  const room = width - LABEL_WIDTH - (hasRemarks ? REMARK_WIDTH : 0);
  // The logs of a scene are short.
  const isWide = width >= (isGuided(state) ? MIN_EXPLAINED_WIDTH : MIN_TALL_WIDTH - FRAME_WIDTH);
  const isBoxed =
    !theme.ascii &&
    (isWide || (isOverview(state) && width >= MIN_BOXED_WIDTH - FRAME_WIDTH)) &&
    height > BOX_SIZE * nodes.length;
  // While the user steps through a write, mark only that write's entries. Otherwise mark those of all typed writes.
  const followed = followedCopies(state).map(({ entry }) => entry);
  const marked = followed.length > 0 || isGuided(state) ? followed : ownEntries(state.events);
  const hasLoad = state.check !== null;
  const isSceneCursor = entryCursor(state) === null;
  const repair = repairMark(shownFacts(state));
  const hasTexts = room >= (isGuided(state) ? MIN_GUIDED_TEXT_ROOM : MIN_TEXT_ROOM);
  const digests = hasTexts && state.logDigests?.startedAtMs === status.startedAtMs ? state.logDigests : null;
  const picture = new LogPicture({
    status,
    theme,
    cursor,
    isSceneCursor,
    marked,
    repair,
    hasLoad,
    digests,
    width: room,
    isBoxed,
  });
  const at = nodes.findIndex(({ node }) => node === state.node);
  const start = windowStart(at, nodes.length, height - 1);
  const isCut = nodes.length >= height;
  // Captions name the commit index, and the title may have no room for it.
  const freeRows = height - 1 - nodes.length * (isBoxed ? BOX_SIZE : 1);
  const hasCommitLine = isGuided(state) && freeRows > 0;
  const hasSnapshots =
    state.tour === null
      ? nodes.some(({ raft }) => (raft?.firstIndex ?? 1) > 1)
      : state.tour.visible?.includes('snapshots');
  const meanings = hasSnapshots
    ? [`${theme.glyphs.none} = in the snapshot`, `${theme.glyphs.ellipsis} = not drawn`]
    : ['digit = term', ...(theme.level > 0 ? ['filled = uncommitted'] : [])];
  const footer = [`committed up to ${status.commit}`, ...(isWide ? [meanings.join(', ')] : meanings)];
  const legend = legendOf(
    width >= MIN_EXPLAINED_WIDTH,
    marked.length > 0 ? theme.glyphs.entry : null,
    digests !== null,
  );
  return (
    <Panel
      about={cursor === null && repair === null && !isCut ? legend : ''}
      chosen={cursor === null ? markText(repair) : `entry ${cursor.index} of n${cursor.node}`}
      note={
        isCut
          ? span(`${height - 1} of ${nodes.length} nodes`, 'dim')
          : status.commit > 0 && !hasCommitLine && span(`committed ${compact(status.commit)}`, 'dim')
      }
    >
      <Box height={1} flexShrink={0} paddingLeft={LABEL_WIDTH}>
        <Spans row={picture.scale()} />
      </Box>
      {nodes.slice(start, start + height - 1).map(node => {
        const look = lookOf(state.phase.kind === 'silent' ? 'unknown' : activityOf(node));
        const isSelected = node.node === (cursor ?? state).node;
        const rows = picture.rows(node);
        return (
          <Box key={node.node} flexShrink={0} alignItems="center">
            <Clickable click={{ select: { node: node.node } }}>
              <SelectionMark isSelected={isSelected && cursor !== null} />
              <Cell width={4} as={isSelected ? 'focus' : 'plain'}>{`n${node.node}`}</Cell>
              <Cell width={2} as={look.style}>
                {theme.glyphs[look.glyph]}
              </Cell>
            </Clickable>
            <Clickable
              click={column => ({ select: { node: node.node, entry: picture.indexAt(column) } })}
              width={room}
              height={rows.length}
              flexDirection="column"
            >
              <Picture rows={rows} />
            </Clickable>
            {hasRemarks && (
              <Box height={1} marginLeft={1}>
                <Spans row={[logRemark(node, status)]} />
              </Box>
            )}
          </Box>
        );
      })}
      {hasCommitLine && <Picture rows={footer.slice(0, freeRows).map(text => [span(` ${text}`, 'dim')])} />}
    </Panel>
  );
}

/** The logs of all nodes below each other. The places where they differ stay in view. */
export function LogPanel() {
  const { status, node } = useAppState();
  if (status === null) return <Panel />;
  return reportsRaft(status) ? <Logs status={status} /> : <StandardError node={status.nodes[node]} />;
}
