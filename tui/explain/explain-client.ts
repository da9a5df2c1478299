/**
 * Explains a client: its identity, its activity, and the faults that can affect it.
 *
 * @module
 */

import { compact, duration } from '../../src/base/display/format.ts';
import { storedText } from '../../src/base/display/text.ts';
import { faultText } from '../../src/cluster/chaos/language/commands/print-clients.ts';
import type { Explanation } from '../../src/explain/texts/explanation.ts';
import type { ClientsView, ShownClient } from '../../src/explain/view/activity-views.ts';

const STATES: Readonly<Record<ShownClient['state'], string>> = {
  idle: 'It has received a reply to every command.',
  busy: 'A command is being executed, or a reply has not been sent yet.',
  waits: 'It waits in a blocking command.',
  listens: 'It has subscribed to channels.',
  held: 'A fault holds back all its commands. They continue in order when the fault ends.',
  silent:
    'A fault has lost one of its commands or replies. Redis clients match replies to commands by their order, so this connection stays ' +
    'silent: further commands are not executed. The connection closes when the fault ends, or when the client gives up.',
};

export function explainClient(client: ShownClient, { atMs, faults }: ClientsView): Explanation {
  const name = client.name === '' ? client.address : storedText(client.name);
  const since = duration(atMs - client.connectedAtMs);
  const last = client.lastCommand === '' ? 'nothing yet' : client.lastCommand.toUpperCase();
  const own = faults.filter(({ id }) => client.faults.includes(id));
  return {
    title: `Client ${name}`,
    lines: [
      `It is connected to n${client.node} from ${client.address} for ${since}, as ${client.user || 'no user: it has not logged in'}, in database ${client.database}.`,
      `It has sent ${compact(client.calls)} commands, currently ${compact(client.callsPerSecond)} per second. The last one, ${duration(atMs - client.lastCommandAtMs)} ago: ${last}.`,
      STATES[client.state],
      own.length === 0 ? 'No fault affects it.' : 'Faults that affect it:',
      ...own.map(fault => `  ${faultText(fault)}`),
    ],
  };
}
