import { count } from '../../src/base/display/format.js';
import { Line } from '../components/line.js';
import { Panel } from '../components/panel.js';
import { Picture } from '../components/picture.js';
import { Styled } from '../components/styled.js';
import { useAppState, useTheme } from '../hooks/use-app-state.js';
import { usePanel } from '../hooks/use-panel.js';
import { replicaRows } from '../pictures/replica-table.js';
import { span } from '../pictures/rows.js';
import { showsReplicas } from '../state/overview.js';
import { StorePanel } from './store-panel.js';

/** Says how to write the first key. */
function NoKeys() {
  const { status, facts } = useAppState();
  const node = status?.nodes.find(({ state, port }) => state === 'up' && port !== 0);
  return (
    <>
      <Line as="dim">{facts.isReadOnly ? 'The store is empty.' : 'The store is empty. Type'}</Line>
      {!facts.isReadOnly && <Line as="key">{'  :set greeting hello'}</Line>}
      {node !== undefined && (
        <>
          <Line as="dim">Any Redis client can connect:</Line>
          <Line>
            <Styled as="bold">{`  redis-cli${node.host === 'localhost' ? '' : ` -h ${node.host}`} -p ${node.port}`}</Styled>
          </Line>
        </>
      )}
    </>
  );
}

/** The keys: in the overview, compared on all replicas; otherwise the key browser. */
export function KeysPanel() {
  const view = { state: useAppState(), theme: useTheme() };
  const size = usePanel();
  const { replicas, status } = view.state;
  if (!showsReplicas(view.state)) return <StorePanel />;
  if (replicas === null || (replicas.reference === null && replicas.keys.length === 0)) {
    return (
      <Panel>
        <Line as="dim">
          {replicas === null || status?.term === 0 ? 'reading …' : 'unknown: no node reports keys'}
        </Line>
      </Panel>
    );
  }
  const rows = replicaRows(view, replicas, size);
  const isCut = replicas.total > rows.length - 1;
  return (
    <Panel
      about={isCut && size.width < 50 ? '' : 'on each replica'}
      note={isCut && span(`${rows.length - 1} of ${count(replicas.total, 'key')}`, 'dim')}
    >
      {replicas.keys.length === 0 && replicas.total === 0 ? <NoKeys /> : <Picture rows={rows} />}
    </Panel>
  );
}
