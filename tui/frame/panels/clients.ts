/**
 * Draws the connected clients of each node, their activity, and the client faults.
 *
 * @module
 */

import { compact, count, duration } from '../../../src/base/display/format.js';
import { fit, fitRight, printable, storedText } from '../../../src/base/display/text.js';
import { faultText } from '../../../src/cluster/chaos/language/commands/print-clients.js';
import type { ClientsView, ShownClient } from '../../../src/explain/view/activity-views.js';
import { CLIENT_ORDERS, listedClients, selectedClient } from '../../state/lists/clients.js';
import { orderText } from '../../state/ordering.js';
import { type Row, span } from '../rows.js';
import type { StyleName } from '../theme.js';
import { PANEL_TITLES, type PanelDrawer, selecting, type View, windowStart } from '../view.js';

const NODE_WIDTH = 4;
const ADDRESS_WIDTH = 16;
const COMMAND_WIDTH = 11;
const RATE_WIDTH = 7;
const STATE_WIDTH = 12;
const FIXED_WIDTH = 1 + NODE_WIDTH + ADDRESS_WIDTH + COMMAND_WIDTH + RATE_WIDTH + 1 + STATE_WIDTH;
const MIN_NAME_WIDTH = 8;
const MAX_NAME_WIDTH = 30;
/** Maximum share of the lines that list faults. */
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

function stateText({ state, lastCommandAtMs }: ShownClient, { atMs }: ClientsView): string {
  return state === 'idle' ? `idle ${duration(atMs - lastCommandAtMs)}` : state;
}

function clientRow(client: ShownClient, all: ClientsView, view: View, width: number): Row {
  const isSelected = selectedClient(view.state) === client;
  const faults = client.faults.length === 0 ? '' : `${view.glyphs.failed} ${client.faults.join(',')}`;
  const name = nameWidth(width);
  return [
    span(isSelected ? view.glyphs.selected : ' ', 'focus'),
    span(fit(`n${client.node}`, NODE_WIDTH), isSelected ? 'focus' : 'plain'),
    span(fit(storedText(client.name) || '-', name - 1), isSelected ? 'focus' : 'plain'),
    span(' '),
    span(fit(shortAddress(client.address), ADDRESS_WIDTH), 'dim'),
    span(fit(printable(client.lastCommand) || '-', COMMAND_WIDTH)),
    span(fitRight(`${compact(client.callsPerSecond)}/s`, RATE_WIDTH), 'dim'),
    span(' '),
    span(fit(stateText(client, all), STATE_WIDTH), STYLES[client.state]),
    span(faults, 'bad'),
  ];
}

/** Returns the width of the name column. The remaining cells are for the faults. */
const nameWidth = (width: number): number =>
  Math.max(MIN_NAME_WIDTH, Math.min(MAX_NAME_WIDTH, Math.floor((width - FIXED_WIDTH) * 0.6)));

function headings(width: number): Row {
  const name = nameWidth(width);
  const cells = [
    fit('node', NODE_WIDTH + 1),
    fit('name', name),
    fit('from', ADDRESS_WIDTH),
    fit('last', COMMAND_WIDTH),
    fitRight('calls', RATE_WIDTH),
    ' ',
    fit('now', STATE_WIDTH),
    'faults',
  ];
  return [span(cells.join(''), 'dim')];
}

function emptyText({ state }: View): string {
  if (state.replay !== null) return 'a recording contains no clients';
  if (state.clients === null) return 'reading …';
  return state.clients.problem || 'no clients; any Redis client can connect to the ports of the nodes';
}

export const drawClients: PanelDrawer = (view, width, height) => {
  const all = view.state.clients;
  const order = orderText(CLIENT_ORDERS, view.state.clientOrder);
  const title: Row = [span(PANEL_TITLES.clients, 'bold'), span(order === '' ? '' : ` ${order}`, 'accent')];
  const faults = (all?.faults ?? []).map((fault): Row => {
    const isOver = fault.left === 0;
    return [span(` ${printable(faultText(fault))}`, isOver ? 'dim' : 'warning')];
  });
  const max = Math.max(1, Math.floor((height - 1) * FAULTS_SHARE));
  // The newest faults are at the end of the list.
  const reported = faults.slice(-max);
  if (all === null || all.clients.length === 0) {
    return { title, rows: [[span(` ${emptyText(view)}`, 'dim')], ...reported] };
  }
  const room = Math.max(1, height - 1 - reported.length);
  const start = windowStart(view.state.client, all.clients.length, room);
  const rows = listedClients(view.state)
    .slice(start, start + room)
    .map((client, at) => selecting(view, clientRow(client, all, view, width), width, { client: start + at }));
  const filler: readonly Row[] = Array.from({ length: Math.max(0, room - rows.length) }, () => []);
  const note: Row = [span(`${count(all.clients.length, 'client')}, ${count(faults.length, 'fault')}`, 'dim')];
  return { title, note, rows: [headings(width), ...rows, ...filler, ...reported] };
};
