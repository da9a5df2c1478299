/**
 * The command that lists and changes the hosts of a cluster.
 *
 * @module
 */

import { plainCount } from '../../../../base/text/count.ts';
import { hostNamed } from '../../../../store/kv/host-list.ts';
import type { ClusterAction } from '../../../common/actions/action.ts';
import { hostRows } from '../../../control/status/host-states.ts';
import { hostsText } from '../../status-text.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { quoteText, words } from '../quote.ts';
import { command } from './command-row.ts';

type HostsAction = ClusterAction<'hosts'>;

/** A removal lets each node of the host drain. The cluster has timeouts of its own for each step. */
export const CHANGE_LIMIT_MS = 600_000;

function readChange(reader: ArgumentReader): HostsAction {
  const verb = reader.choice(['add', 'remove', 'replace', 'readdress']);
  const remove = verb === 'add' ? null : reader.text('a host of the cluster');
  const add =
    verb === 'remove'
      ? null
      : reader.text(verb === 'readdress' ? 'its new address' : 'the address of the new host');
  const force = remove !== null && reader.keyword('force');
  return { kind: 'hosts', remove, add, force, ...(verb === 'readdress' ? { keepsData: true } : {}) };
}

function printChange({ remove, add, force, keepsData }: HostsAction): string {
  const names = [remove, add].flatMap(name => (name === null ? [] : [quoteText(name)]));
  const verb = remove === null ? 'add' : add === null ? 'remove' : 'replace';
  return words('host', keepsData ? 'readdress' : verb, ...names, force ? 'force' : '');
}

async function runChange(action: HostsAction, { control }: ExecutionContext): Promise<CommandAnswer> {
  const reached = (control.status().hosts ?? []).filter(({ isReached }) => isReached);
  const list = await control.perform(action);
  if (action.keepsData) {
    return {
      text: `host ${action.remove} has the address ${action.add}. Start it there with its data directory:\n  raftkv serve CONFIG --host ${action.add} --data DIRECTORY`,
      data: { from: action.remove, to: action.add },
    };
  }
  const lines = action.remove === null ? [] : [`host ${action.remove} is removed`];
  const added = action.add === null ? undefined : hostNamed(list, action.add);
  if (added !== undefined) {
    const member = reached.find(({ name }) => name !== action.remove)?.name ?? list.hosts[0]?.name;
    const nodes = added.nodes.length === 1 ? 'node' : `${plainCount(added.nodes.length, 'node')}:`;
    lines.push(
      `host ${added.name} is added, with ${nodes} ${added.nodes.join(', ')}. Start it with an empty data directory:`,
      `  raftkv serve CONFIG --host ${added.name} --join ${member} --data DIRECTORY`,
    );
  }
  return {
    text: lines.join('\n'),
    data: { removed: action.remove, added: action.add, nodes: added?.nodes ?? [] },
  };
}

export const HOST_COMMANDS = {
  hosts: command<{ readonly kind: 'list-hosts' }>({
    group: 'cluster',
    forms: { '': 'Prints one line per host.' },
    examples: ['hosts'],
    change: 'nothing',
    parse: () => ({ kind: 'list-hosts' }),
    print: () => 'hosts',
    run: (_, { control }) => {
      const rows = hostRows(control.status());
      return { text: hostsText(rows), data: rows };
    },
    logs: { 'list-hosts': null },
  }),
  host: command<HostsAction>({
    group: 'cluster',
    forms: {
      'add HOST': 'Allows a new host to join.',
      'remove HOST [force]': 'Removes a host and its nodes. Without `force`, a working majority must remain.',
      'replace HOST HOST [force]':
        'Removes the first host, and gives its node numbers to the second. Without `force`, a working majority must remain.',
      'readdress HOST HOST [force]':
        'Moves a host with its data to the second address. Without `force`, a majority must work while the host is stopped.',
    },
    examples: [
      'host add 10.0.0.4',
      'host remove 10.0.0.2',
      'host replace 10.0.0.3 10.0.0.6',
      'host readdress 10.0.0.4 10.1.0.4',
    ],
    change: { stays: 'hosts come and go with their data' },
    parse: readChange,
    print: printChange,
    run: runChange,
    logs: { hosts: 'command' },
    isOnceOnly: true,
    takesMs: () => CHANGE_LIMIT_MS,
  }),
};
