import { Box } from 'ink';
import { count, probability } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { faultyLinks } from '../../src/explain/view/faults.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { Spans } from '../ink-workarounds/spans.tsx';
import { FRAME_HEIGHT } from '../layout/frame-size.ts';
import { LINKS_SUMMARY_HEIGHT } from '../layout/overview-bands.ts';
import { LABEL_WIDTH, linkDetail, linkMatrix } from '../pictures/link-matrix.ts';
import { span } from '../pictures/rows.ts';
import { isOverview } from '../state/overview.ts';
import type { LinkMetric } from '../state/state.ts';

const METRIC_TITLES: Readonly<Record<LinkMetric, string>> = {
  loss: 'loss',
  delay: 'delay ms',
  drops: 'drops/s',
  messages: 'messages/s',
};

/** Minimum width of a panel whose title explains the axes. */
const AXES_WIDTH = 38;

function Matrix({ status }: { readonly status: ClusterStatus }) {
  const view = { state: useAppState(), theme: useTheme() };
  const size = usePanel();
  const { link, focus, metric, symmetric, filters } = view.state;
  const { glyphs } = view.theme;
  const { head, rows, receivers, cellWidth, scale } = linkMatrix(view, status, size);
  const hasDetail = rows.length < size.height - 1;
  const isCut = filters.links === '' && Math.min(rows.length, receivers.length) < status.nodes.length;
  const drop = status.links[link.from * status.nodes.length + link.to]?.faults.drop ?? 0;
  const selected = `${link.from}${glyphs.arrow}${link.to} ${probability(drop)}`;
  return (
    <Panel
      about={
        METRIC_TITLES[metric] +
        (scale === 1 ? '' : ` x${scale}`) +
        (isOverview(view.state) && size.width >= AXES_WIDTH ? ' from row to column' : '')
      }
      chosen={[symmetric && glyphs.both, filters.links && `/${printable(filters.links)}`]
        .filter(Boolean)
        .join(' ')}
      note={
        !hasDetail && focus === 'links'
          ? span(selected, 'focus')
          : isCut && span(`${glyphs.ellipsis}of ${status.nodes.length}`, 'warning')
      }
    >
      {rows.length === 0 ? <Line as="dim">{' no link matches'}</Line> : <Picture rows={[head]} />}
      {rows.map(({ from, cells }) => {
        const isUp = status.nodes[from]?.state === 'up';
        const click = (column: number) => {
          const to = receivers[Math.floor(column / cellWidth)];
          return { select: to === undefined ? {} : { link: { from, to } } };
        };
        return (
          <Box key={from} flexShrink={0} columnGap={1}>
            <Cell
              width={LABEL_WIDTH - 1}
              align="right"
              as={focus === 'links' && link.from === from ? 'focus' : isUp ? 'plain' : 'down'}
            >
              {from}
            </Cell>
            <Clickable click={click}>
              <Spans row={cells} />
            </Clickable>
          </Box>
        );
      })}
      {hasDetail && rows.length > 0 && (
        <Picture rows={[[span(linkDetail(view, status, size.width), 'dim')]]} />
      )}
    </Panel>
  );
}

/** One line in place of the matrix. */
function Summary({ status }: { readonly status: ClusterStatus }) {
  const members = status.nodes.filter(({ state }) => state !== 'removed').length;
  const faulty = faultyLinks(status).length;
  const all = count(members * (members - 1), 'link');
  const row =
    faulty === 0 ? [span(`${all}, no faults`, 'dim')] : [span(`${faulty} of ${all} faulty`, 'warning')];
  return (
    <Panel>
      <Picture rows={[row]} />
    </Panel>
  );
}

/** The links as a matrix. */
export function LinksPanel() {
  const { status, metric } = useAppState();
  const { height } = usePanel();
  if (status === null) return <Panel about={METRIC_TITLES[metric]} />;
  return height + FRAME_HEIGHT <= LINKS_SUMMARY_HEIGHT ? (
    <Summary status={status} />
  ) : (
    <Matrix status={status} />
  );
}
