/**
 * The loads with which `compare` measures two builds.
 *
 * @module
 */
import type { BenchFlags } from '../flags.ts';
import { measureJobs, type QueueRun, type Run } from '../run-load.ts';
import type { Served, ServeOptions } from '../serve.ts';
import { IDLE_WORKERS, measureIdleWorkers, measureWakeUps } from './blocked-workers.ts';
import { measureSidekiq } from './sidekiq-jobs.ts';

interface Fault {
  readonly name: string;
  /** Lines of the command language that inject the fault. */
  readonly inject: readonly string[];
  readonly repair: readonly string[];
}

export interface ClientLoad {
  readonly name: string;
  readonly command: 'set' | 'get';
  readonly pipeline: number;
  readonly connections: number;
  /**
   * Positions of the followers to which the clients connect, in the order of their node numbers. Absent: the clients connect to the leader.
   * The position matters, because an idle leader chooses the first followers for its majority.
   */
  readonly followers?: readonly number[];
  readonly fault?: Fault;
  /** Whether a reply takes so long that a short run would contain too few. */
  readonly isSlow?: boolean;
}

/** A load of a job queue, which brings its own clients. */
export interface QueueLoad {
  readonly name: string;
  readonly run: (served: Served, leaderPort: number, durationMs: number) => Promise<QueueRun>;
  readonly isSlow?: boolean;
}

export type ComparedLoad = ClientLoad | QueueLoad;

export interface LoadSuite {
  readonly cluster: Pick<ServeOptions, 'nodes' | 'durable'>;
  readonly loads: readonly ComparedLoad[];
  /** The figure per operation that decides the result. `speed` stands for both CPU time and wall time. */
  readonly judged: 'speed' | 'cpu' | 'time' | 'messages';
}

/** Returns the loads of `--loads` and `--connections`. */
export const loadsAtLeader = ({ loads, connections }: BenchFlags): readonly ClientLoad[] =>
  loads.map(([command, pipeline]) => ({
    name: `${command} pipeline ${pipeline}`,
    command,
    pipeline,
    connections,
  }));

const THREE_DURABLE = { nodes: 3, durable: true } as const;
const FOUR_CLIENTS = { pipeline: 1, connections: 4 } as const;
const COMMANDS = ['set', 'get'] as const;
const ALL_FOLLOWERS = [0, 1, 2, 3];

export const usualSuite = (flags: BenchFlags): LoadSuite => ({
  cluster: THREE_DURABLE,
  loads: loadsAtLeader(flags),
  judged: 'speed',
});

export const SET_AT_ALL_FOLLOWERS: ClientLoad = {
  name: 'set at all followers',
  command: 'set',
  ...FOUR_CLIENTS,
  followers: ALL_FOLLOWERS,
};

/** Clients that wait for each reply at followers, whose resend timers then start and stop with every call. */
export const FOLLOWERS: LoadSuite = {
  cluster: { nodes: 5, durable: false },
  loads: [
    ...COMMANDS.flatMap(command => [
      { name: `${command} at the first follower`, command, ...FOUR_CLIENTS, followers: [0] },
      { name: `${command} at the last follower`, command, ...FOUR_CLIENTS, followers: [3] },
    ]),
    SET_AT_ALL_FOLLOWERS,
    { name: 'set pipeline 16 at the leader', command: 'set', pipeline: 16, connections: 64 },
  ],
  judged: 'speed',
};

const FIVE_NODES = [0, 1, 2, 3, 4];
const DELAY: Fault = { name: 'delay of 10 ms', inject: ['delay * * 10'], repair: ['heal'] };
const JITTER: Fault = { name: 'delay of 2 to 22 ms', inject: ['delay * * 2 20'], repair: ['heal'] };
const SLOW_DISKS: Fault = {
  name: 'syncs of 20 ms',
  inject: FIVE_NODES.map(node => `disk ${node} slow 20`),
  repair: FIVE_NODES.map(node => `disk ${node} ok`),
};

const atAllFollowers = (command: ClientLoad['command'], fault: Fault): ClientLoad => ({
  name: `${command}, ${fault.name}`,
  command,
  ...FOUR_CLIENTS,
  followers: ALL_FOLLOWERS,
  fault,
  isSlow: true,
});

/** Replies are late but never lost, so every resend is needless. */
const RESENDS: LoadSuite = {
  cluster: { nodes: 5, durable: true },
  loads: [
    ...COMMANDS.map(command => atAllFollowers(command, DELAY)),
    ...COMMANDS.map(command => atAllFollowers(command, JITTER)),
    atAllFollowers('set', SLOW_DISKS),
    ...COMMANDS.map(command => ({
      name: `${command}, overload`,
      command,
      pipeline: 16,
      connections: 512,
      isSlow: true,
      followers: ALL_FOLLOWERS,
    })),
  ],
  judged: 'messages',
};

/** A run of a library has a fixed number of jobs, which take about the wanted time. */
function jobsOf(
  name: string,
  jobsPerMs: number,
  measure: (served: Served, leaderPort: number, jobs: number) => Promise<Run>,
): QueueLoad {
  const run: QueueLoad['run'] = async (served, port, durationMs) => {
    const jobs = Math.ceil(durationMs * jobsPerMs);
    return { ...(await measure(served, port, jobs)), operations: jobs };
  };
  return { name, run, isSlow: true };
}

const followerPort = ({ ports }: Served, leaderPort: number): number =>
  ports.find(port => port !== leaderPort) ?? leaderPort;

export const BULLMQ: LoadSuite = {
  cluster: THREE_DURABLE,
  loads: [jobsOf('BullMQ jobs', 3, ({ pid }, port, jobs) => measureJobs([pid], { port, jobs }))],
  judged: 'speed',
};

const SIDEKIQ: LoadSuite = {
  cluster: THREE_DURABLE,
  loads: [
    jobsOf('Sidekiq jobs', 2, ({ pid }, port, jobs) =>
      measureSidekiq(pid, { producer: port, worker: port }, jobs),
    ),
    jobsOf('Sidekiq jobs from a follower', 2, (served, port, jobs) =>
      measureSidekiq(served.pid, { producer: followerPort(served, port), worker: port }, jobs),
    ),
  ],
  judged: 'speed',
};

const WAKE_UPS: LoadSuite = {
  cluster: THREE_DURABLE,
  loads: [
    {
      name: 'from a push to its waiter at the leader',
      run: ({ pid }, port, durationMs) => measureWakeUps(pid, { producer: port, worker: port }, durationMs),
    },
    {
      name: 'from a push to its waiter at a follower',
      run: (served, port, durationMs) =>
        measureWakeUps(served.pid, { producer: port, worker: followerPort(served, port) }, durationMs),
    },
  ],
  judged: 'time',
};

const IDLE: LoadSuite = {
  cluster: THREE_DURABLE,
  loads: [
    {
      name: `one second of ${IDLE_WORKERS} idle workers`,
      run: ({ pid, ports }, _port, durationMs) => measureIdleWorkers(pid, ports, durationMs),
      isSlow: true,
    },
  ],
  judged: 'cpu',
};

/** The suites that a word after `compare` selects. */
export const NAMED_SUITES: ReadonlyMap<string, LoadSuite> = new Map([
  ['bullmq', BULLMQ],
  ['sidekiq', SIDEKIQ],
  ['wake-ups', WAKE_UPS],
  ['idle-workers', IDLE],
  ['followers', FOLLOWERS],
  ['resends', RESENDS],
]);
