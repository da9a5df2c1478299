/**
 * Commands that kill, revive, pause and resume nodes, and inject clock and disk faults.
 *
 * @module
 */

import type { NodeState, NodeStatus } from '../../../../contract/status/status.ts';
import type { ActionKind, ClusterAction, DiskFault } from '../../../common/actions/action.ts';
import { ControlError, type ControlErrorCode } from '../../../common/rpc/control-error.ts';
import { type ArgumentReader, printDuration } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { faultTargets } from '../execution/fault-targets.ts';
import { CANDIDATES, resolveSet } from '../execution/resolve-nodes.ts';
import { words } from '../quote.ts';
import { type NodeSet, printNodeSet, readNodeSet, readNodeWord } from '../selector.ts';
import { command, takesLong } from './command-row.ts';
import { letTimeGoOn } from './time.ts';

/** An action of one node, as it is typed for several. */
type OnEach<Kind extends ActionKind> = Omit<ClusterAction<Kind>, 'node'> & { readonly nodes: NodeSet };

type DiskAction = OnEach<'disk'> | OnEach<'damage'>;

const readDiskAction = (reader: ArgumentReader): DiskAction => {
  const nodes = readNodeSet(reader);
  const kind = reader.choice(
    ['ok', 'full', 'eio', 'slow', 'corrupt', 'lose'] as const,
    'a disk state: ok, full, eio, slow MS, corrupt or lose',
  );
  if (kind === 'corrupt' || kind === 'lose') return { kind: 'damage', nodes, damage: kind };
  if (kind !== 'slow') return { kind: 'disk', nodes, fault: { kind } };
  const delayMs = reader.durationMs({ bareUnitMs: 1, what: 'a time in milliseconds' });
  return { kind: 'disk', nodes, fault: { kind, delayMs } };
};

/** Returns the members on which it has acted. @param prefers the nodes that chance chooses first */
async function performOnEach(
  { nodes: set, ...action }: DiskAction | OnEach<'clock'>,
  context: ExecutionContext,
  prefers: (node: NodeStatus) => boolean,
): Promise<readonly number[]> {
  const nodes = resolveSet(set, context, 'member', prefers);
  if (nodes.length === 0) throw new ControlError('bad-node', 'there is no follower');
  for (const node of nodes) await context.control.perform({ ...action, node });
  return nodes;
}

const printDiskFault = (fault: DiskFault): string =>
  words(fault.kind, fault.kind === 'slow' ? printDuration(fault.delayMs) : '');

const printDiskState = (action: DiskAction): string =>
  action.kind === 'damage' ? action.damage : printDiskFault(action.fault);

function diskStateText(action: DiskAction): string {
  if (action.kind === 'damage') return action.damage === 'lose' ? 'lost' : 'corrupted';
  return action.fault.kind === 'slow' ? `slow ${action.fault.delayMs} ms` : action.fault.kind;
}

type Verb = 'kill' | 'revive' | 'pause' | 'resume';

export interface OnNodes<Kind extends string> {
  readonly kind: Kind;
  readonly nodes: NodeSet;
}

const printOnNodes = ({ kind, nodes }: OnNodes<string>): string => words(kind, printNodeSet(nodes));

interface VerbRule {
  /** Node states in which the command is allowed. */
  readonly from: readonly NodeState[];
  readonly otherwise: ControlErrorCode;
  readonly done: string;
}

const VERBS: Readonly<Record<Verb, VerbRule>> = {
  kill: { from: CANDIDATES.kill, otherwise: 'node-down', done: 'killed' },
  revive: { from: CANDIDATES.revive, otherwise: 'node-up', done: 'revived' },
  pause: { from: CANDIDATES.pause, otherwise: 'node-down', done: 'paused' },
  resume: { from: CANDIDATES.resume, otherwise: 'node-up', done: 'resumed' },
};

const onNodes = async (verb: Verb, set: NodeSet, context: ExecutionContext): Promise<CommandAnswer> => {
  const { done } = VERBS[verb];
  const nodes = resolveSet(set, context, verb);
  if (nodes.length === 0) return { text: `no node to ${verb}` };
  await applyTo(verb, nodes, context);
  return { text: `${done}: ${nodes.join(',')}`, data: { ...faultTargets(verb, nodes), done } };
};

/** `resume all` also resumes stopped time. */
const resume = async ({ nodes }: OnNodes<'resume'>, context: ExecutionContext): Promise<CommandAnswer> => {
  const time = nodes.kind === 'all' ? await letTimeGoOn(context) : null;
  const isPaused = context.control.status().nodes.some(({ state }) => state === 'paused');
  return time === null || isPaused ? onNodes('resume', nodes, context) : { text: time };
};

/** A command checks all its nodes before it changes the first one, so that it changes nothing if it is rejected. */
const checkStates = (
  verb: string,
  { from, otherwise }: VerbRule,
  nodes: readonly number[],
  { control }: ExecutionContext,
): void => {
  const statuses = control.status().nodes;
  for (const node of nodes) {
    const state = statuses.find(status => status.node === node)?.state ?? 'removed';
    if (!from.includes(state)) {
      throw new ControlError(otherwise, `cannot ${verb} node ${node}: it is ${state}`);
    }
  }
};

const applyTo = async (verb: Verb, nodes: readonly number[], context: ExecutionContext): Promise<void> => {
  const { control } = context;
  checkStates(verb, VERBS[verb], nodes, context);
  const outcomes = await Promise.allSettled(nodes.map(async node => control.perform({ kind: verb, node })));
  const failed = outcomes.find(outcome => outcome.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
};

export const NODE_COMMANDS = {
  kill: command<OnNodes<'kill'>>({
    group: 'nodes',
    forms: { NODES: 'Ends a node at once, as a crash does.' },
    examples: ['kill 1', 'kill leader', 'kill random 2', 'kill 0,3'],
    change: 'nodes',
    parse: reader => ({ kind: 'kill', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: ({ nodes }, context) => onNodes('kill', nodes, context),
    logs: { kill: 'fault' },
    isOnceOnly: true,
  }),
  revive: command<OnNodes<'revive'>>({
    group: 'nodes',
    forms: { NODES: 'Restarts a dead node from its disk.' },
    examples: ['revive 1', 'revive all'],
    change: 'nodes',
    parse: reader => ({ kind: 'revive', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: ({ nodes }, context) => onNodes('revive', nodes, context),
    logs: { revive: 'fault' },
    takesMs: takesLong,
  }),
  restart: command<OnNodes<'restart'>>({
    group: 'nodes',
    forms: { NODES: 'Kills and revives nodes, one after the other.' },
    examples: ['restart leader'],
    change: { stays: 'the node runs again already' },
    parse: reader => ({ kind: 'restart', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: async (action, context) => {
      const nodes = resolveSet(action.nodes, context, 'kill');
      if (nodes.length === 0) return { text: 'no node to restart' };
      checkStates('restart', VERBS.kill, nodes, context);
      for (const node of nodes) {
        await applyTo('kill', [node], context);
        await context.control.perform({ kind: 'revive', node });
      }
      return {
        text: `restarted: ${nodes.join(',')}`,
        data: { ...faultTargets('restart', nodes), done: 'restarted' },
      };
    },
    logs: { restart: 'fault' },
    isOnceOnly: true,
    takesMs: takesLong,
  }),
  pause: command<OnNodes<'pause'>>({
    group: 'nodes',
    forms: { NODES: 'Pauses a node. The node keeps its memory and connections.' },
    examples: ['pause leader', 'pause all'],
    change: 'nodes',
    parse: reader => ({ kind: 'pause', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: ({ nodes }, context) => onNodes('pause', nodes, context),
    logs: { pause: 'fault' },
    isOnceOnly: true,
  }),
  resume: command<OnNodes<'resume'>>({
    group: 'nodes',
    forms: { NODES: 'Resumes a paused node. `resume all` also resumes time after `speed 0` or `step`.' },
    examples: ['resume 2', 'resume all'],
    change: 'nodes',
    parse: reader => ({ kind: 'resume', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: resume,
    logs: { resume: 'fault' },
  }),
  timeout: command<OnNodes<'timeout'>>({
    group: 'nodes',
    forms: { NODES: 'Ends the election timeout of a node now, so that the node asks for votes.' },
    examples: ['timeout 2', 'timeout followers'],
    change: { stays: null },
    parse: reader => ({ kind: 'timeout', nodes: readNodeSet(reader) }),
    print: printOnNodes,
    run: async (action, context) => {
      const { control } = context;
      const { leader } = control.status();
      const nodes = resolveSet(action.nodes, context, 'timeout');
      if (leader !== null && nodes.includes(leader)) {
        throw new ControlError('refused', `node ${leader} leads: a leader has no election timeout`);
      }
      checkStates('time out', VERBS.pause, nodes, context);
      const request = { kind: 'campaign' } as const;
      await Promise.all(nodes.map(async node => control.perform({ kind: 'request', node, request })));
      return { text: nodes.length === 0 ? 'no node to time out' : `timed out: ${nodes.join(',')}` };
    },
    logs: { timeout: 'fault' },
  }),
  clock: command<OnEach<'clock'>>({
    group: 'nodes',
    forms: {
      'NODES OFFSET [RATE]':
        'Causes clock skew: shifts the clock of a node and changes its rate (1 is the real rate).',
    },
    examples: ['clock 2 +10s', 'clock leader -500ms 1.2', 'clock 2 0'],
    change: { stays: '`clock NODE 0` sets it right' },
    parse: reader => ({
      kind: 'clock',
      nodes: readNodeWord(reader),
      offsetMs: reader.durationMs({
        bareUnitMs: 1,
        signed: true,
        what: 'a time such as +10s or -500ms',
      }),
      rate: reader.atEnd ? 1 : reader.number('a rate 0–100', rate => rate >= 0 && rate <= 100),
    }),
    print: ({ nodes, offsetMs, rate }) =>
      words('clock', printNodeSet(nodes), printDuration(offsetMs), rate === 1 ? '' : rate),
    run: async (action, context) => {
      const isRepair = action.offsetMs === 0 && action.rate === 1;
      const nodes = await performOnEach(
        action,
        context,
        ({ clockOffsetMs, clockRate = 1 }) => isRepair && (clockOffsetMs !== 0 || clockRate !== 1),
      );
      return { text: `clock of ${nodes.join()}: offset ${action.offsetMs} ms, rate ${action.rate}` };
    },
    logs: { clock: 'fault' },
  }),
  disk: command<DiskAction>({
    group: 'nodes',
    forms: {
      'NODES ok': 'Ends `full`, `eio` and `slow`.',
      'NODES full': 'Makes the disk of a node full.',
      'NODES eio': 'Fails writes with an I/O error, which stops the node.',
      'NODES slow MS': 'Delays each fsync by MS.',
      'NODES corrupt': 'Overwrites bytes of a log in memory. The cluster rebuilds the node.',
      'NODES lose': 'Deletes all files of a disk in memory. The cluster rebuilds the node.',
    },
    examples: ['disk 1 full', 'disk leader slow 200ms', 'disk 1 ok', 'disk leader corrupt'],
    change: { stays: '`disk NODE ok` ends it, and the cluster rebuilds a corrupt or lost disk' },
    parse: readDiskAction,
    print: action => words('disk', printNodeSet(action.nodes), printDiskState(action)),
    run: async (action, context) => {
      const isRepair = action.kind === 'disk' && action.fault.kind === 'ok';
      const nodes = await performOnEach(action, context, ({ diskFault }) => isRepair && diskFault !== null);
      return {
        text: `disk of ${nodes.join()}: ${diskStateText(action)}`,
        data: { line: words('disk', nodes.join(), printDiskState(action)), groups: [nodes] },
      };
    },
    logs: { disk: 'fault', damage: 'fault' },
    isOnceOnly: ({ kind }) => kind === 'damage',
  }),
};
