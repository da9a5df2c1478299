/**
 * Producers and workers of four job queues. A job appends its number to the file `OUTPUT`.
 *
 * A producer reads lines `URL FROM TO`, adds the jobs with these numbers, and prints `added`. A worker connects to `REDIS_URL`.
 *
 * @module
 */
import { createRequire } from 'node:module';

export interface QueueProgram {
  readonly name: string;
  /** Program that must be installed, or null. */
  readonly needs: string | null;
  readonly jobs: number;
  /** Present if its workers give up at any closed connection, also on Redis. Its result does not decide the exit code. */
  readonly failsOnRedis?: true;
  readonly files: Readonly<Record<string, string>>;
  readonly producer: readonly string[];
  readonly worker: readonly string[];
}

const PYTHON = '/usr/bin/python3';
const BULLMQ = JSON.stringify(createRequire(new URL('../../tests/', import.meta.url)).resolve('bullmq'));

const NOTE = `def note(number):
    with open(os.environ['OUTPUT'], 'a') as file: file.write(f'{number}\\n')`;

const pythonProducer = (imports: string, add: string): string => `import sys
${imports}
for line in sys.stdin:
    url, first, end = line.split()
    numbers = range(int(first), int(end))
    ${add}
    print('added', flush=True)`;

const rqWorker = (options: string): string => `import os, rq
from redis import Redis
from redis.backoff import ConstantBackoff
from redis.retry import Retry
rq.Worker(['jobs'], connection=Redis.from_url(os.environ['REDIS_URL']${options})).work(logging_level='WARNING')`;

const rq = (name: string, needs: string, python: string, options: string): QueueProgram => ({
  name,
  needs,
  jobs: 2000,
  files: {
    'tasks.py': `import os\n${NOTE}`,
    'add.py': pythonProducer(
      'import redis, rq',
      "rq.Queue('jobs', connection=redis.from_url(url)).enqueue_many([rq.Queue.prepare_data('tasks.note', [n]) for n in numbers])",
    ),
    'work.py': rqWorker(options),
  },
  producer: [python, 'add.py'],
  worker: [python, 'work.py'],
});

export const QUEUE_PROGRAMS: readonly QueueProgram[] = [
  {
    name: 'sidekiq',
    needs: 'sidekiq',
    jobs: 100_000,
    files: {
      'jobs.rb': `require 'sidekiq'
Sidekiq.logger.level = Logger::WARN
class Note
  include Sidekiq::Worker
  def perform(number) = File.write(ENV['OUTPUT'], "#{number}\\n", mode: 'a')
end`,
      'add.rb': `require './jobs'
STDOUT.sync = true
STDIN.each_line do |line|
  url, first, last = line.split
  pool = ConnectionPool.new { Redis.new(url: url, timeout: 60) }
  Sidekiq::Client.new(pool).push_bulk('class' => Note, 'args' => (first.to_i...last.to_i).map { |n| [n] })
  pool.shutdown(&:close)
  puts 'added'
end`,
    },
    producer: ['ruby', 'add.rb'],
    worker: ['sidekiq', '-r', './jobs.rb', '-c', '10'],
  },
  {
    name: 'bullmq',
    needs: null,
    jobs: 100_000,
    files: {
      'add.cjs': `const { Queue } = require(${BULLMQ});
(async () => {
  for await (const line of require('node:readline').createInterface({ input: process.stdin })) {
    const [url, first, end] = line.split(' ');
    const queue = new Queue('jobs', { connection: { url } });
    await queue.addBulk(Array.from({ length: end - first }, (_, at) => ({ name: 'note', data: +first + at })));
    await queue.close();
    console.log('added');
  }
})();`,
      'work.cjs': `const { Worker } = require(${BULLMQ});
const note = async ({ data }) => require('node:fs').appendFileSync(process.env.OUTPUT, data + '\\n');
const options = { connection: { url: process.env.REDIS_URL }, concurrency: 32, removeOnComplete: { count: 0 } };
new Worker('jobs', note, options).on('error', () => {});`,
    },
    producer: [process.execPath, 'add.cjs'],
    worker: [process.execPath, 'work.cjs'],
  },
  {
    name: 'celery',
    needs: 'celery',
    jobs: 2000,
    files: {
      'tasks.py': `import os, celery
app = celery.Celery('tasks', broker=os.environ['REDIS_URL'])
@app.task
${NOTE}`,
      'add.py': pythonProducer(
        'from tasks import app, note',
        'with app.connection_for_write(url) as link: [note.apply_async([n], connection=link) for n in numbers]',
      ),
    },
    producer: [PYTHON, 'add.py'],
    worker: [PYTHON, '-m', 'celery', '-A', 'tasks', 'worker', '-c', '1', '--without-mingle'],
  },
  { ...rq('rq', 'rq', PYTHON, ''), failsOnRedis: true },
  // `python-rq` is a Python with RQ and redis-py 7. Debian's redis-py 4.3 does not retry a pipeline.
  rq('rq-retry', 'python-rq', 'python-rq', ', retry=Retry(ConstantBackoff(0.5), 240)'),
];
