/**
 * The health of a node. The log, the status, `/health`, the metrics and `INFO` all show this one state.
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

export const healthOf = (trouble: HealthProblem | undefined): NodeHealth =>
  trouble === undefined ? { state: 'ok', cause: '' } : { state: trouble, cause: CAUSES[trouble] ?? trouble };

/** A stalled node refuses nothing: the outcome of its writes is unknown. */
export const healthText = ({ state, cause }: Record<'state' | 'cause', string>): string =>
  `health ${state}${cause === '' ? '' : `${state === 'stalled' ? '' : ', writes are refused'}: ${cause}`}`;

export const isDiskProblem = (state: unknown): state is DiskProblem =>
  DISK_PROBLEMS.some(problem => problem === state);
