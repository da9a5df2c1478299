/**
 * Commands that change the membership of the cluster, or that concern it as a whole.
 *
 * @module
 */

import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClientsControl } from '../../../control/clients/clients-control.ts';
import type { CallLife, RecentList } from '../../../control/clients/recent-calls.ts';
import type { EntryTimes } from '../../../control/status/log-times.ts';
import { isVoter } from '../../../control/status/votes.ts';
import { statusText } from '../../status-text.ts';
import { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { awaitFreshStatus } from '../execution/fresh-status.ts';
import { leaderOf, type Picked, resolvePick, resolveSet } from '../execution/resolve-nodes.ts';
import { quoteText, words } from '../quote.ts';
import { type NodePick, type NodeSet, printNodeSet, printPick, readNodeSet, readPick } from '../selector.ts';
import { type Change, command, takesLong, whileProgressing } from './command-row.ts';

const MEMBERS: Change = { stays: 'members come and go with their data' };

/** Reads the number of any node in the config, even if the node is not a member yet. */
const readAnyNode = (reader: ArgumentReader): NodePick => {
  const token = reader.next(reader.nodeExpectation());
  const names = reader.context.names;
  return readPick(new ArgumentReader([token], names === undefined ? {} : { names }));
};

/** `node` is null for the next new number. */
export type AddAction = Omit<Picked<'add'>, 'node'> & { readonly node: NodePick | null };

/** Returns the number that `add` gives to a new node. It never reuses the number of a removed node. */
export const nextNode = ({ control }: ExecutionContext): number =>
  Math.max(...control.status().nodes.map(({ node }) => node)) + 1;

/** After this time, `add` ends although the new voter has not heard of its promotion, for example over a cut link. */
const PROMOTION_LIMIT_MS = 5_000;
const PROMOTION_INTERVAL_MS = 10;

/** The leader reports the promotion first. The next line of a script must also find it in the report of the node itself. */
async function untilItVotes(added: number, context: ExecutionContext): Promise<void> {
  const isLearning = (): boolean => {
    const status = context.control.status();
    return status.nodes.some(one => one.node === added && one.state === 'up' && !isVoter(status, one));
  };
  const endMs = context.now() + PROMOTION_LIMIT_MS;
  while (isLearning() && context.now() < endMs) {
    await awaitFreshStatus(context);
    if (isLearning()) await context.sleep(PROMOTION_INTERVAL_MS);
  }
}

async function takeSnapshot(node: number, context: ExecutionContext): Promise<CommandAnswer> {
  const index = await context.control.perform({ kind: 'request', node, request: { kind: 'snapshot' } });
  await awaitFreshStatus(context);
  const raft = context.control.status().nodes[node]?.raft;
  const keepsEntries = raft != null && raft.snapshotIndex === index && raft.firstIndex <= index;
  const kept = keepsEntries ? `, but keeps its log from ${raft.firstIndex} on` : '';
  return { text: `node ${node} has a snapshot at ${index}${kept}`, data: { node, index } };
}

export const CLUSTER_COMMANDS = {
  add: command<AddAction>({
    group: 'cluster',
    forms: {
      '[NODE [HOST]]':
        'Adds a node, by default with the next new number. With several hosts, HOST runs the node.',
    },
    examples: ['add', 'add 5', 'add 5 10.0.0.3'],
    change: MEMBERS,
    parse: reader => ({
      kind: 'add',
      node: reader.atEnd ? null : readAnyNode(reader),
      host: reader.atEnd ? null : reader.text('a server of the config'),
    }),
    print: ({ node, host }) =>
      words('add', node === null ? '' : printPick(node), host === null ? '' : quoteText(host)),
    run: async (action, context) => {
      // The node may not exist yet, so its number is not checked against the existing nodes.
      const pick = action.node ?? { kind: 'node', node: nextNode(context) };
      const node = pick.kind === 'node' ? pick.node : resolvePick(pick, context, { among: 'add' });
      await context.control.perform({ ...action, node });
      await untilItVotes(node, context);
      return { text: `node ${node} is a member` };
    },
    logs: { add: 'command' },
    isOnceOnly: true,
    takesMs: whileProgressing,
  }),
  remove: command<Picked<'remove'>>({
    group: 'cluster',
    forms: {
      'NODE [force]':
        'Removes a node from the cluster. Refused if no working majority would remain, unless `force` follows.',
    },
    examples: ['remove 4', 'remove leader', 'remove 1 force'],
    change: MEMBERS,
    parse: reader => {
      const node = readAnyNode(reader);
      return reader.keyword('force') ? { kind: 'remove', node, force: true } : { kind: 'remove', node };
    },
    print: ({ node, force }) => words('remove', printPick(node), force === true ? 'force' : ''),
    run: async (action, context) => {
      const node = resolvePick(action.node, context, { among: 'member' });
      await context.control.perform({ ...action, node });
      return { text: `node ${node} is removed` };
    },
    logs: { remove: 'command' },
    isOnceOnly: true,
    takesMs: takesLong,
  }),
  transfer: command<Picked<'transfer'>>({
    group: 'cluster',
    forms: { NODE: 'Transfers leadership to a node.' },
    examples: ['transfer 2', 'transfer follower'],
    change: 'leader',
    parse: reader => ({ kind: 'transfer', node: readPick(reader) }),
    print: ({ node }) => words('transfer', printPick(node)),
    run: async (action, context) => {
      const node = resolvePick(action.node, context);
      await context.control.perform({ ...action, node });
      return { text: `node ${node} leads` };
    },
    logs: { transfer: 'command' },
    takesMs: whileProgressing,
  }),
  snapshot: command<{ readonly kind: 'snapshot'; readonly nodes: NodeSet }>({
    group: 'cluster',
    forms: {
      NODES:
        'Makes a node take a snapshot. The log keeps up to 5,000 earlier entries, so only a follower that is further behind gets the snapshot. With a data directory and `history_mb: 0`, the log keeps none.',
    },
    examples: ['snapshot 0', 'snapshot leader'],
    change: { stays: null },
    parse: reader => ({ kind: 'snapshot', nodes: readNodeSet(reader) }),
    print: ({ nodes }) => words('snapshot', printNodeSet(nodes)),
    run: async ({ nodes }, context) => {
      const chosen = resolveSet(nodes, context);
      const down = chosen.find(node => context.control.status().nodes[node]?.state === 'down');
      if (down !== undefined) throw new ControlError('node-down', `node ${down} is down`);
      const answers = await Promise.all(chosen.map(node => takeSnapshot(node, context)));
      const [first] = answers;
      if (first === undefined) throw new ControlError('node-down', 'none of these nodes is up');
      return answers.length === 1
        ? first
        : { text: answers.map(({ text }) => text).join('\n'), data: answers.map(({ data }) => data) };
    },
    logs: { snapshot: 'command' },
    takesMs: whileProgressing,
  }),
  debug: command<{ readonly kind: 'debug'; readonly variable: string; readonly node: NodePick | null }>({
    group: 'cluster',
    forms: { 'VARIABLE [NODE]': 'Prints a variable of a node (default: the leader) as JSON.' },
    examples: ['debug matchIndex', 'debug all 2'],
    change: 'nothing',
    parse: reader => ({
      kind: 'debug',
      variable: reader.text('a variable such as all, log, matchIndex'),
      node: reader.atEnd ? null : readPick(reader),
    }),
    print: ({ variable, node }) => words('debug', quoteText(variable), node === null ? '' : printPick(node)),
    run: async ({ variable, node: pick }, context) => {
      const { control } = context;
      if (variable === 'clients') {
        const data = await control.clients.status();
        return { text: JSON.stringify(data, null, 2), data };
      }
      const calls = await recentCalls(variable, control.clients);
      if (calls !== undefined) return { text: JSON.stringify(calls, null, 2), data: calls };
      const node = pick === null ? leaderOf(context) : resolvePick(pick, context);
      const data = await control.perform({ kind: 'debug', node, variable });
      return { text: JSON.stringify(data, null, 2) ?? 'null', data };
    },
    logs: { debug: null },
  }),
  status: command<{ readonly kind: 'status' }>({
    group: 'cluster',
    forms: { '': 'Prints one line per node.' },
    examples: ['status'],
    change: 'nothing',
    parse: () => ({ kind: 'status' }),
    print: () => 'status',
    run: (_, { control }) => {
      const status = control.status();
      return { text: statusText(status), data: status };
    },
    logs: { status: null },
  }),
};

const SHOWN = 50;
const CALL = /^call:(\d{1,12})$/;
const TIMES = /^times:(\d{1,15})(?::(\d{1,15}))?$/;

/**
 * The `debug` variables about client calls. `debug calls` lists the latest calls, `debug call:ID` shows the life of one call,
 * and `debug times:INDEX[:TERM]` shows which nodes store a log entry. Returns undefined if the variable is not one of these.
 *
 * @throws ControlError
 */
async function recentCalls(
  variable: string,
  clients: ClientsControl,
): Promise<RecentList | CallLife | EntryTimes | null | undefined> {
  const [, index, term] = TIMES.exec(variable) ?? [];
  if (index !== undefined)
    return (await clients.entryTimes?.(Number(index), term === undefined ? term : Number(term))) ?? null;
  const [, id] = CALL.exec(variable) ?? [];
  if (variable !== 'calls' && id === undefined) return undefined;
  if (clients.recent === undefined || clients.life === undefined)
    throw new ControlError('unsupported', 'calls are followed only where all nodes run on one host');
  if (id === undefined) return clients.recent(SHOWN);
  const life = await clients.life(Number(id));
  if (life === null)
    throw new ControlError('refused', `no call ${id} is known; \`debug calls\` lists the last ones`);
  return life;
}
