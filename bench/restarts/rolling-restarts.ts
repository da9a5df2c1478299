/**
 * Runs real job queues through rolling restarts with SIGTERM, and counts lost jobs and workers that gave up.
 * The store is three hosts with the default config and one worker of each queue at each host. New jobs arrive just before each stop.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { hasProgram } from '../../tests/helpers/serve.ts';
import { type Child, startChild } from '../child.ts';
import { say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';
import { THIS_BUILD } from '../serve.ts';
import type { QueueProgram } from './queue-programs.ts';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
/** Time without a finished job after which the others count as lost. BullMQ recovers a stalled job within a minute. */
const QUIET_MS = 90_000;

/** Number of restarts for which a program states its number of jobs. */
export const USUAL_RESTARTS = 10;

export interface RestartPlan {
  /** Whether the store is one Redis with an append-only file, which is stopped as often as all hosts together. */
  readonly onRedis: boolean;
  readonly restarts: number;
  readonly firstHost: number;
  readonly port: number;
  readonly programs: readonly QueueProgram[];
}

interface Site extends RestartPlan {
  readonly folder: string;
  readonly stops: number;
}

const hostOf = ({ onRedis, firstHost }: Site, at: number): string =>
  HOSTS[onRedis ? 0 : (firstHost + at) % HOSTS.length] ?? '';

export const isInstalled = ({ needs }: QueueProgram): boolean => needs === null || hasProgram(needs);

function startServer(site: Site, at: number): Promise<Child> {
  const host = hostOf(site, at);
  // Each worker has a session. In one shared session, the hosts together would get as much processor time as one worker.
  const times = { readyWithinMs: 300_000, stopWithinMs: 60_000, lifetimeMs: 7_200_000, detached: true };
  if (site.onRedis) {
    const args = ['--bind', host, '--port', String(site.port), '--dir', site.folder, '--appendonly', 'yes'];
    return startChild({ command: 'redis-server', args, readyText: /Ready to accept/, ...times });
  }
  const args = [
    THIS_BUILD,
    'serve',
    join(site.folder, 'config.txt'),
    '--host',
    host,
    '--data',
    join(site.folder, host),
  ];
  return startChild({ command: process.execPath, args, readyText: /^ready/m, ...times });
}

class Queue {
  readonly program: QueueProgram;
  readonly jobs: number;
  /** Number of workers that ended by themselves. Each is started again. */
  gaveUp = 0;
  readonly #site: Site;
  readonly #database: number;
  readonly #folder: string;
  readonly #children = new Set<ChildProcess>();
  readonly #producer: ChildProcess;
  #isOver = false;

  constructor(site: Site, program: QueueProgram, database: number) {
    this.#site = site;
    this.program = program;
    this.jobs = Math.round((program.jobs * site.restarts) / USUAL_RESTARTS);
    this.#database = database;
    this.#folder = join(site.folder, program.name);
    mkdirSync(this.#folder);
    for (const [file, text] of Object.entries({ ...program.files, done: '' }))
      writeFileSync(join(this.#folder, file), text);
    this.#producer = this.#start(program.producer, 0, said => {
      throw new Error(`the producer of ${program.name} has ended: ${said}`);
    });
    for (const at of HOSTS.keys()) this.#startWorker(at);
  }

  /** Numbers of the finished jobs, as often as they ran. */
  get done(): readonly string[] {
    return readFileSync(join(this.#folder, 'done'), 'utf8').split('\n').slice(0, -1);
  }

  /** Adds the jobs that belong to one stop. */
  async add(stop: number): Promise<void> {
    const [first, end] = [stop, stop + 1].map(at => Math.floor((at * this.jobs) / this.#site.stops));
    this.#producer.stdin?.write(`${this.#urlOf(stop + 1)} ${first} ${end}\n`);
    if (this.#producer.stdout !== null) await once(this.#producer.stdout, 'data');
  }

  end(): void {
    this.#isOver = true;
    for (const { pid } of this.#children) if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    this.#children.clear();
  }

  #urlOf(at: number): string {
    return `redis://${hostOf(this.#site, at)}:${this.#site.port}/${this.#database}`;
  }

  #startWorker(at: number): void {
    this.#start(this.program.worker, at, said => {
      if (this.gaveUp++ === 0) say(`a worker of ${this.program.name} has ended: …${said}`);
      setTimeout(() => this.#isOver || this.#startWorker(at), 5000);
    });
  }

  #start(
    [command = '', ...args]: readonly string[],
    at: number,
    ended: (said: string) => void,
  ): ChildProcess {
    const env = {
      ...process.env,
      REDIS_URL: this.#urlOf(at),
      OUTPUT: 'done',
      LANG: 'C.UTF-8',
      C_FORCE_ROOT: '1',
    };
    const child = spawn(command, args, { cwd: this.#folder, env, detached: true });
    let said = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text: Buffer) => {
        said = (said + text).slice(-1000);
      });
    }
    this.#children.add(child);
    child.once('exit', () => this.#children.delete(child) && ended(said));
    return child;
  }
}

async function restartAll(site: Site, servers: Child[], queues: readonly Queue[]): Promise<void> {
  const { stops } = site;
  const finished = (): number[] => queues.map(({ done }) => new Set(done).size);
  for (let stop = 0; stop < stops; stop++) {
    const before = finished();
    await Promise.all(queues.map(queue => queue.add(stop)));
    // The first stop waits until the workers have started.
    while (stop === 0 && finished().some((count, at) => count === before[at])) await delay(100);
    const at = stop % servers.length;
    await servers[at]?.stop();
    servers[at] = await startServer(site, at);
    say(`stop ${stop + 1} of ${stops}: ${finished().join(', ')} jobs done`);
  }
  for (let last = '', quietMs = 0; quietMs < QUIET_MS; quietMs += 1000) {
    const counts = finished();
    if (queues.every(({ jobs }, at) => counts[at] === jobs)) break;
    if (String(counts) !== last) [last, quietMs] = [String(counts), 0];
    await delay(1000);
  }
}

/** The result is sound if no job is lost and no worker has ended. */
export async function rollingRestarts(plan: RestartPlan): Promise<{ table: string; isSound: boolean }> {
  const site = { ...plan, folder: scratchFolder('restarts').path, stops: HOSTS.length * plan.restarts };
  writeFileSync(
    join(site.folder, 'config.txt'),
    `servers: ${HOSTS.join(' ')}\nnum_of_nodes_in_each_aws: 1\nport_start: ${plan.port}\n`,
  );
  const servers: Child[] = [];
  const queues: Queue[] = [];
  const end = (): Promise<unknown> => {
    process.off('exit', onExit);
    for (const queue of queues) queue.end();
    return Promise.all(servers.map(server => server.stop('SIGKILL')));
  };
  const onExit = (): void => void end();
  process.on('exit', onExit);
  try {
    const starts = Array.from({ length: plan.onRedis ? 1 : HOSTS.length }, async (_, at) => {
      servers[at] = await startServer(site, at);
    });
    await Promise.all(starts);
    queues.push(...plan.programs.map((program, database) => new Queue(site, program, database)));
    await restartAll(site, servers, queues);
  } finally {
    await end();
  }
  const lines = ['| queue | jobs | lost | ran twice | workers that gave up |', '|---|---|---|---|---|'];
  let isSound = true;
  for (const { program, jobs, done, gaveUp } of queues) {
    const { size } = new Set(done);
    lines.push(`| ${program.name} | ${jobs} | ${jobs - size} | ${done.length - size} | ${gaveUp} |`);
    isSound &&= program.failsOnRedis === true || (size === jobs && gaveUp === 0);
  }
  return { table: lines.join('\n'), isSound };
}
