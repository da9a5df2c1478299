/**
 * Decides whether a node is well. The inputs are the node's own signs, and the stalls that `ProgressWatch` finds.
 * The log, the status, `/health`, the metrics and `INFO` all show this one state.
 *
 * @module
 */

/** Problems of a running node. With `state-differs`, it rejects all commands if it is known to be the wrong node. With `stalled`, its clients get no replies, or late ones. With the others, it rejects writes. */
export type HealthProblem = DiskProblem | 'memory-full' | 'state-differs' | 'stalled';
const DISK_PROBLEMS = ['disk-full', 'data-missing', 'etcd-full', 'etcd-corrupt'] as const;
export type DiskProblem = (typeof DISK_PROBLEMS)[number];

export interface NodeHealth {
  readonly state: 'ok' | HealthProblem | 'down';
  /** Empty if the state is `ok`. */
  readonly cause: string;
}

const CAUSES: Readonly<Record<HealthProblem, string>> = {
  'disk-full': 'the disk of this node is full',
  'data-missing':
    'the data files of this node were deleted, moved, replaced or truncated; take a backup before you stop it',
  'etcd-full':
    'etcd has reached its space quota (alarm NOSPACE); compact and defragment it, then run etcdctl alarm disarm',
  'etcd-corrupt':
    'the members of etcd have different data (alarm CORRUPT); replace the corrupt member, then run etcdctl alarm disarm',
  'memory-full': 'the data has reached its memory limit',
  'state-differs': 'the data of this node differs from that of its peers; remove the node and add it again',
  stalled: 'this node makes no progress; check its disk, its processor and its links',
};

/** A problem that the node has reported may be the cause of its stall. Only a full memory never is. */
export function healthOf(own: HealthProblem | undefined, isStalled = false): NodeHealth {
  const state = isStalled && (own === undefined || own === 'memory-full') ? 'stalled' : own;
  return state === undefined ? { state: 'ok', cause: '' } : { state, cause: CAUSES[state] ?? state };
}

/** A stalled node refuses nothing: the outcome of its writes is unknown. */
export const healthText = ({ state, cause }: Record<'state' | 'cause', string>): string =>
  `health ${state}${cause === '' ? '' : `${state === 'stalled' ? '' : ', writes are refused'}: ${cause}`}`;

export const isDiskProblem = (state: unknown): state is DiskProblem =>
  DISK_PROBLEMS.some(problem => problem === state);

/** What a node knows about itself. */
type OwnSigns = Readonly<Record<'lacksFiles' | 'isDiskFull' | 'differs' | 'isMemoryFull', boolean>>;

/** Returns the most serious problem. */
export function ownProblem(signs: OwnSigns): HealthProblem | undefined {
  if (signs.lacksFiles) return 'data-missing';
  if (signs.isDiskFull) return 'disk-full';
  if (signs.differs) return 'state-differs';
  return signs.isMemoryFull ? 'memory-full' : undefined;
}

interface Judged {
  readonly state: string;
  /** Other programs, and the traces of older versions, have neither a health nor a phase. */
  readonly health?: NodeHealth;
  readonly phase?: string;
}

export const hasProblem = (health: NodeHealth | undefined): health is NodeHealth =>
  health !== undefined && health.state !== 'ok';

/** Whether the node runs without a problem of its own. In a full store, a node still catches up, votes and serves. */
export const isWell = ({ state, health }: Judged): boolean =>
  state === 'up' && (!hasProblem(health) || health.state === 'memory-full');

const isAdvancing = ({ state, health }: Judged): boolean => state === 'up' && health?.state !== 'stalled';

/** Whether the node can store an entry, and so counts for a majority. */
export const canStore = (node: Judged): boolean => isAdvancing(node) && !isDiskProblem(node.health?.state);

/** Whether the node can answer clients: it has caught up since its start, does not drain, is not stalled, and has the right data. */
export const isFit = (node: Judged): boolean => isAdvancing(node) && (node.phase ?? 'serving') === 'serving';
