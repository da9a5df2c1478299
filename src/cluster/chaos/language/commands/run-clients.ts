/**
 * Lists clients, closes their connections, and sets and removes faults between clients and nodes.
 *
 * @module
 */

import { tableLines } from '../../../../base/display/table.ts';
import { printBytes } from '../../../../base/stored-text.ts';
import { plainCount } from '../../../../base/text/count.ts';
import type { ClientPattern } from '../../../../contract/calls/client-fault.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClientsStatus, ConnectedClient } from '../../../control/clients/client-api.ts';
import { type ClientPick, printClientPick } from '../client-pick.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { resolvePick } from '../execution/resolve-nodes.ts';
import { type ClientAction, faultText, printClients } from './print-clients.ts';

/** @throws ControlError */
export const runClients = async (action: ClientAction, context: ExecutionContext): Promise<CommandAnswer> => {
  const { clients } = context.control;
  switch (action.kind) {
    case 'show-clients': {
      const status = await clients.status();
      return { text: clientsText(status, Date.now()), data: status };
    }
    case 'clients-heal': {
      await clients.heal(action.fault ?? undefined);
      return { text: action.fault === null ? 'no faults of clients' : `fault ${action.fault} is over` };
    }
    case 'clients-break': {
      const closed = await clients.disconnect(patternOf(action.clients, context));
      if (closed === 0) throw new ControlError('refused', `${nobody(action.clients)} is connected`);
      return { text: `${plainCount(closed, 'connection')} closed`, data: closed };
    }
    case 'clients-fault': {
      const { kind: _, clients: pick, ...words } = action;
      const fault = await clients.add({ ...words, clients: patternOf(pick, context) });
      const text = `fault ${fault.id}: ${printClients(action)}`;
      const isNew = words.effect.kind === 'no-connections' || (await isAffected(fault.id, context));
      return { text: isNew ? text : `${text}; ${nobody(pick)} is connected now`, data: fault };
    }
  }
};

const patternOf = ({ node, ...texts }: ClientPick, context: ExecutionContext): ClientPattern =>
  node === undefined ? texts : { ...texts, node: resolvePick(node, context, { among: 'member' }) };

const nobody = (pick: ClientPick): string => `no client ${printClientPick(pick)}`.trimEnd();

/** Returns whether the fault applies to a connected client, or has already applied to one. */
const isAffected = async (id: number, { control }: ExecutionContext): Promise<boolean> => {
  const { clients, faults } = await control.clients.status();
  const hits = faults.find(fault => fault.id === id)?.hits ?? 0;
  return hits > 0 || clients.some(client => client.faults.includes(id));
};

const clientsText = ({ clients, faults }: ClientsStatus, nowMs: number): string => {
  const rows = clients.map(client => rowOf(client, nowMs));
  const table = rows.length === 0 ? ['no clients'] : tableLines([HEADINGS, ...rows]);
  return [...table, ...faults.map(faultText)].join('\n');
};

const HEADINGS = ['node', 'address', 'name', 'last command', 'idle', 'calls', 'state', 'faults'] as const;

const rowOf = (client: ConnectedClient, nowMs: number): readonly string[] => [
  String(client.node),
  client.address,
  printBytes(client.name) || '-',
  printBytes(client.lastCommand) || '-',
  `${Math.max(0, Math.round((nowMs - client.lastCommandAtMs) / 1000))}s`,
  String(client.calls),
  client.state,
  client.faults.join(',') || '-',
];
