import { Spacer } from 'ink';
import { compact, count, duration } from '../../src/base/display/format.ts';
import { printable, storedText } from '../../src/base/display/text.ts';
import { faultText } from '../../src/cluster/chaos/language/commands/print-clients.ts';
import type { ShownClient } from '../../src/explain/view/activity-views.ts';
import { Cell } from '../components/cell.tsx';
import { Clickable } from '../components/clickable.tsx';
import { FitRow } from '../components/fit-row.tsx';
import { Line } from '../components/line.tsx';
import { Panel } from '../components/panel.tsx';
import { Picture } from '../components/picture.tsx';
import { SelectionMark } from '../components/selection-mark.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import { usePanel } from '../hooks/use-panel.ts';
import { windowStart } from '../layout/window-start.ts';
import { span } from '../pictures/rows.ts';
import { isRecorded } from '../state/cursor.ts';
import { CLIENT_ORDERS, listedClients, selectedClient } from '../state/lists/clients.ts';
import { orderText } from '../state/ordering.ts';
import type { State } from '../state/state.ts';
import type { StyleName } from '../theme/theme.ts';

/** Width of all columns except for the name and the faults. */
const FIXED_WIDTH = 52;
const MIN_NAME_WIDTH = 8;
const MAX_NAME_WIDTH = 30;
/** Maximum share of the rows that list faults. */
const FAULTS_SHARE = 0.4;

const STYLES: Readonly<Record<ShownClient['state'], StyleName>> = {
  idle: 'dim',
  busy: 'good',
  waits: 'follower',
  listens: 'follower',
  held: 'warning',
  silent: 'bad',
};

/** Shortens local addresses, because the port alone distinguishes clients on this machine. */
const shortAddress = (address: string): string =>
  address.replace(/^(127\.0\.0\.1|::1|::ffff:127\.0\.0\.1)(?=:\d+$)/, 'local');

/** One client. Without a client, the row has the headings. */
function ClientRow({ client }: { readonly client?: ShownClient }) {
  const state = useAppState();
  const { glyphs } = useTheme();
  const { width } = usePanel();
  const nameWidth = Math.max(
    MIN_NAME_WIDTH,
    Math.min(MAX_NAME_WIDTH, Math.floor((width - FIXED_WIDTH) * 0.6)),
  );
  const isSelected = client !== undefined && selectedClient(state) === client;
  const own = isSelected ? 'focus' : 'plain';
  const idleMs = (state.clients?.atMs ?? 0) - (client?.lastCommandAtMs ?? 0);
  const cell = (head: string, cellWidth: number, text: string | undefined, style: StyleName) => (
    <Cell
      width={cellWidth}
      align={head === 'calls' ? 'right' : 'left'}
      as={client === undefined ? 'dim' : style}
    >
      {text ?? head}
    </Cell>
  );
  return (
    <>
      <SelectionMark isSelected={isSelected} />
      <FitRow flexGrow={1} flexBasis={0} columnGap={1}>
        {cell('node', 4, client && `n${client.node}`, own)}
        {cell('name', nameWidth - 1, client && (storedText(client.name) || '-'), own)}
        {cell('from', 15, client && shortAddress(client.address), 'dim')}
        {cell('last', 10, client && (printable(client.lastCommand) || '-'), 'plain')}
        {cell('calls', 6, client && `${compact(client.callsPerSecond)}/s`, 'dim')}
        {cell(
          'now',
          10,
          client?.state === 'idle' ? `idle ${duration(idleMs)}` : client?.state,
          STYLES[client?.state ?? 'idle'],
        )}
        {cell(
          'faults',
          Math.max(6, width - FIXED_WIDTH - nameWidth + 1),
          client && (client.faults.length === 0 ? '' : `${glyphs.failed} ${client.faults.join(',')}`),
          'bad',
        )}
      </FitRow>
    </>
  );
}

function emptyText(state: State): string {
  const { clients, facts } = state;
  if (isRecorded(state)) return 'a recording contains no clients';
  if (facts.hasGateway === false) return 'no clients: the nodes have no ports (--no-gateway)';
  if (clients === null) return 'reading …';
  return clients.problem || 'no clients; any Redis client can connect to the ports of the nodes';
}

/** The connected clients of each node, and below them the newest client faults. */
export function ClientsPanel() {
  const state = useAppState();
  const { height } = usePanel();
  const { clients = [], faults = [] } = state.clients ?? {};
  const reported = faults.slice(-Math.max(1, Math.floor((height - 1) * FAULTS_SHARE)));
  const room = Math.max(1, height - 1 - reported.length);
  const start = windowStart(state.client, clients.length, room);
  const note = `${count(clients.length, 'client')}, ${count(faults.length, 'fault')}`;
  return (
    <Panel
      chosen={orderText(CLIENT_ORDERS, state.clientOrder)}
      note={clients.length > 0 && span(note, 'dim')}
    >
      {clients.length === 0 ? (
        <Line as="dim">{` ${emptyText(state)}`}</Line>
      ) : (
        <>
          <Clickable click={{ select: {} }}>
            <ClientRow />
          </Clickable>
          {listedClients(state)
            .slice(start, start + room)
            .map((client, at) => (
              <Clickable key={`${client.node} ${client.address}`} click={{ select: { client: start + at } }}>
                <ClientRow client={client} />
              </Clickable>
            ))}
          <Spacer />
        </>
      )}
      <Picture
        rows={reported.map(fault => [
          span(` ${printable(faultText(fault))}`, fault.left === 0 ? 'dim' : 'warning'),
        ])}
      />
    </Panel>
  );
}
