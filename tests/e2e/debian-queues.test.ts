/**
 * Tests the job queues of Debian for Python and Ruby: Celery, RQ and Sidekiq. A producer adds jobs and a worker runs them while the leader
 * is killed and revived. Every accepted job must run.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { freePorts } from '../helpers/free-ports.ts';
import { ProgramCluster } from '../helpers/program-cluster.ts';
import { eventually, hasProgram } from '../helpers/serve.ts';

const JOBS = 15;
const NUMBERS = Array.from({ length: JOBS }, (_, number) => number);

const test = suite('job queues of Debian');
const cluster = new ProgramCluster(await freePorts(10));
let folder = '';
const children: ChildProcess[] = [];

test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-jobs-'));
  await cluster.start();
});
test.after(async () => {
  for (const child of children) child.kill('SIGKILL');
  await cluster.end();
  rmSync(folder, { recursive: true, force: true });
});

const sorted = (numbers: readonly number[]): number[] => [...new Set(numbers)].toSorted((a, b) => a - b);

/** Returns the numbers that the jobs have written, one per line. */
const written = (file: string): number[] =>
  existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean).map(Number) : [];

interface Foreign {
  readonly name: string;
  /** Returns the files of the program with their contents. */
  readonly files: (output: string, url: (node: number) => string) => Readonly<Record<string, string>>;
  readonly worker: (url: string) => readonly string[];
  readonly producer: (url: string) => readonly string[];
  /** Set if the jobs must run in the order of their numbers. */
  readonly isOrdered?: true;
}

function start(
  [program = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
): ChildProcess {
  const child = spawn(program, args, { cwd: folder, env: { ...process.env, ...env }, stdio: 'pipe' });
  children.push(child);
  return child;
}

async function play({ name, files, worker, producer, isOrdered }: Foreign): Promise<void> {
  await cluster.whileLeaderDies(async (one, other) => {
    const output = join(folder, `${name}.txt`);
    const url = (node: number): string => `${cluster.urlOf(node)}/0`;
    for (const [file, text] of Object.entries(files(output, url))) writeFileSync(join(folder, file), text);
    const working = start(worker(url(other)), { REDIS_URL: url(other), LANG: 'C.UTF-8' });
    const producing = start(producer(url(one)), { REDIS_URL: url(one), LANG: 'C.UTF-8' });
    let said = '';
    for (const child of [working, producing]) {
      for (const stream of [child.stdout, child.stderr]) {
        stream?.on('data', (chunk: Buffer) => {
          said += chunk.toString();
        });
      }
    }
    const produced = new Promise<number | null>(resolve => producing.once('exit', resolve));
    try {
      assert.is(await produced, 0, 'every job was accepted');
      await eventually('all jobs', async () => (new Set(written(output)).size === JOBS ? true : undefined));
    } catch (error) {
      throw new Error(
        `${String(error)}; ${written(output).length} jobs done; it said:\n${said.slice(-4000)}`,
      );
    } finally {
      working.kill('SIGTERM');
    }
    assert.equal(isOrdered ? [...new Set(written(output))] : sorted(written(output)), NUMBERS);
  });
}

const PYTHON = '/usr/bin/python3';

const sidekiqWorker = (output: string): string =>
  [
    "require 'sidekiq'",
    'class Note',
    '  include Sidekiq::Worker',
    '  def perform(number)',
    `    File.open(${JSON.stringify(output)}, 'a') { |file| file.puts(number) }`,
    '  end',
    'end',
  ].join('\n');

const FOREIGN: readonly (Foreign & { readonly needs: string })[] = [
  {
    name: 'Celery',
    needs: 'celery',
    files: output => ({
      'tasks.py': [
        'import os',
        'from celery import Celery',
        "app = Celery('tasks', broker=os.environ['REDIS_URL'])",
        '@app.task',
        'def note(number):',
        `    with open(${JSON.stringify(output)}, 'a') as file: file.write(f'{number}\\n')`,
      ].join('\n'),
      'send.py': [
        'import time',
        'from tasks import note',
        `for number in range(${JOBS}):`,
        '    note.delay(number)',
        '    time.sleep(0.02)',
      ].join('\n'),
    }),
    worker: () => [
      PYTHON,
      '/usr/bin/celery',
      '-A',
      'tasks',
      'worker',
      '--concurrency',
      '1',
      '--loglevel',
      'warning',
    ],
    producer: () => [PYTHON, 'send.py'],
  },
  {
    name: 'RQ',
    needs: 'rq',
    files: output => ({
      'rq_tasks.py': [
        'def note(number):',
        `    with open(${JSON.stringify(output)}, 'a') as file: file.write(f'{number}\\n')`,
      ].join('\n'),
      'rq_send.py': [
        'import os, time',
        'from redis import Redis',
        'from rq import Queue',
        'from rq_tasks import note',
        "queue = Queue('numbers', connection=Redis.from_url(os.environ['REDIS_URL']))",
        `for number in range(${JOBS}):`,
        '    queue.enqueue(note, number)',
        '    time.sleep(0.02)',
      ].join('\n'),
    }),
    worker: url => [
      PYTHON,
      '/usr/bin/rq',
      'worker',
      '--url',
      url,
      '--worker-class',
      'rq.SimpleWorker',
      'numbers',
    ],
    producer: () => [PYTHON, 'rq_send.py'],
  },
  {
    name: 'Sidekiq',
    needs: 'sidekiq',
    files: output => ({
      'worker.rb': sidekiqWorker(output),
      'send.rb': [
        "require './worker'",
        `${JOBS}.times do |number|`,
        '  Note.perform_async(number)',
        '  sleep 0.02',
        'end',
      ].join('\n'),
    }),
    worker: () => ['sidekiq', '-r', './worker.rb', '-c', '1'],
    producer: () => ['ruby', 'send.rb'],
  },
  {
    name: 'Sidekiq, with strict priorities',
    needs: 'sidekiq',
    isOrdered: true,
    files: output => ({
      'worker.rb': sidekiqWorker(output),
      'send.rb': [
        "require './worker'",
        "job = ->(number) { Sidekiq.dump_json('class' => 'Note', 'args' => [number], 'jid' => number.to_s) }",
        'Sidekiq.redis do |redis|',
        '  redis.multi do |transaction|',
        `    transaction.lpush('queue:low', (8...${JOBS}).map(&job))`,
        "    transaction.lpush('queue:critical', (0...8).map(&job))",
        '  end',
        'end',
      ].join('\n'),
    }),
    worker: () => ['sidekiq', '-r', './worker.rb', '-c', '1', '-q', 'critical', '-q', 'low'],
    producer: () => ['ruby', 'send.rb'],
  },
];

for (const program of FOREIGN) {
  const title = `${program.name}: every job that was accepted is worked on`;
  if (hasProgram(program.needs)) test(title, () => play(program));
  else test.skip(title);
}

test.run();
