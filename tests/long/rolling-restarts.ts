/**
 * Runs real job queues through rolling restarts with SIGTERM, and counts lost jobs and workers that gave up.
 *
 * `npm run test:restarts -- [--redis] [--restarts 10] [--share 1] [QUEUE…]`. The store is three hosts with the default config and one worker of
 * each queue at each host. With `--redis` it is one Redis with an append-only file, which is stopped as often as all hosts together. New jobs
 * arrive just before each stop. The exit code is 1 if a job is lost or a worker has ended.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Child, endChildrenWithProgram, startChild } from '../../bench/child.js';
import { scratchFolder } from '../../bench/scratch.js';
import { THIS_BUILD } from '../../bench/serve.js';
import { hasProgram } from '../helpers/serve.js';
import { QUEUE_PROGRAMS, type QueueProgram } from './queue-programs.js';

const HOSTS = ['127.0.0.1', '127.0.0.2', '127.0.0.3'];
/** Time without a finished job after which the others count as lost. BullMQ recovers a stalled job within a minute. */
const QUIET_MS = 90_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    redis: { type: 'boolean', default: false },
    restarts: { type: 'string', default: '10' },
    share: { type: 'string', default: '1' },
    port: { type: 'string', default: '21700' },
  },
});
const stops = HOSTS.length * Number(values.restarts);
const scratch = scratchFolder('restarts');
const config = join(scratch.path, 'config.txt');
const hostOf = (at: number): string => HOSTS[values.redis ? 0 : at % HOSTS.length] ?? '';
const say = (line: string): void => void process.stdout.write(`${line}\n`);

function startServer(host: string): Promise<Child> {
  // Each worker has a session. In one shared session, the hosts together would get as much processor time as one worker.
  const times = { readyWithinMs: 300_000, stopWithinMs: 60_000, lifetimeMs: 7_200_000, detached: true };
  if (values.redis) {
    const args = ['--bind', host, '--port', values.port, '--dir', scratch.path, '--appendonly', 'yes'];
    return startChild({ command: 'redis-server', args, readyText: /Ready to accept/, ...times });
  }
  const args = [THIS_BUILD, 'serve', config, '--host', host, '--data', join(scratch.path, host)];
  return startChild({ command: process.execPath, args, readyText: /^ready/m, ...times });
}

class Queue {
  readonly program: QueueProgram;
  readonly jobs: number;
  /** Number of workers that ended by themselves. Each is started again. */
  gaveUp = 0;
  readonly #database: number;
  readonly #folder: string;
  readonly #children = new Set<ChildProcess>();
  readonly #producer: ChildProcess;
  #isOver = false;

  constructor(program: QueueProgram, database: number) {
    this.program = program;
    this.jobs = Math.round(program.jobs * Number(values.share));
    this.#database = database;
    this.#folder = join(scratch.path, program.name);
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
    const [first, end] = [stop, stop + 1].map(at => Math.floor((at * this.jobs) / stops));
    this.#producer.stdin?.write(`${this.#urlOf(stop + 1)} ${first} ${end}\n`);
    if (this.#producer.stdout !== null) await once(this.#producer.stdout, 'data');
  }

  end(): void {
    this.#isOver = true;
    for (const { pid } of this.#children) if (pid !== undefined) process.kill(-pid, 'SIGKILL');
    this.#children.clear();
  }

  #urlOf(at: number): string {
    return `redis://${hostOf(at)}:${values.port}/${this.#database}`;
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

const wanted = QUEUE_PROGRAMS.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const programs = wanted.filter(({ needs }) => needs === null || hasProgram(needs));
for (const { name } of wanted.filter(each => !programs.includes(each)))
  say(`${name} is not installed: not tried`);
if (programs.length === 0)
  throw new Error(`expected some of ${QUEUE_PROGRAMS.map(({ name }) => name).join(', ')}`);

writeFileSync(
  config,
  `servers: ${HOSTS.join(' ')}\nnum_of_nodes_in_each_aws: 1\nport_start: ${values.port}\n`,
);
const servers: Child[] = [];
const queues: Queue[] = [];
process.once('exit', () => {
  for (const queue of queues) queue.end();
  for (const server of servers) void server?.stop('SIGKILL');
  scratch.remove();
});
endChildrenWithProgram();
const starts = (values.redis ? HOSTS.slice(0, 1) : HOSTS).map(async (host, at) => {
  servers[at] = await startServer(host);
});
await Promise.all(starts);
queues.push(...programs.map((program, database) => new Queue(program, database)));

const finished = (): number[] => queues.map(({ done }) => new Set(done).size);
for (let stop = 0; stop < stops; stop++) {
  const before = finished();
  await Promise.all(queues.map(queue => queue.add(stop)));
  // The first stop waits until the workers have started.
  while (stop === 0 && finished().some((count, at) => count === before[at])) await delay(100);
  const at = stop % servers.length;
  await servers[at]?.stop();
  servers[at] = await startServer(hostOf(at));
  say(`stop ${stop + 1} of ${stops}: ${finished().join(', ')} jobs done`);
}
for (let last = '', quietMs = 0; quietMs < QUIET_MS; quietMs += 1000) {
  const counts = finished();
  if (queues.every(({ jobs }, at) => counts[at] === jobs)) break;
  if (String(counts) !== last) [last, quietMs] = [String(counts), 0];
  await delay(1000);
}

say('| queue | jobs | lost | ran twice | workers that gave up |\n|---|---|---|---|---|');
let isSound = true;
for (const { program, jobs, done, gaveUp } of queues) {
  const { size } = new Set(done);
  say(`| ${program.name} | ${jobs} | ${jobs - size} | ${done.length - size} | ${gaveUp} |`);
  isSound &&= program.failsOnRedis === true || (size === jobs && gaveUp === 0);
}
process.exit(isSound ? 0 : 1);
