/**
 * Runs jobs through Sidekiq with ten threads. Half of the jobs are in the queue at the start. A producer then adds the others one by one, so the
 * workers block between them.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { usageOf } from '../process-usage.ts';
import type { Run } from '../run-load.ts';
import { scratchFolder } from '../scratch.ts';

export interface QueuePorts {
  readonly producer: number;
  readonly worker: number;
}

const JOBS_WITHIN_MS = 600_000;

/** Prints the jobs per second in its last line. */
const PROGRAM = `require 'sidekiq'
Sidekiq.logger.level = Logger::ERROR
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)
JOBS = Integer(ENV['JOBS'])
DONE = Queue.new
PRODUCER = Sidekiq::RedisConnection.create(url: ENV['PRODUCER_URL'])
class Note
  include Sidekiq::Worker
  def perform = DONE << true
end
def now = Process.clock_gettime(Process::CLOCK_MONOTONIC)
Sidekiq.configure_server do |config|
  config.on(:startup) do
    Sidekiq::Client.push_bulk('class' => Note, 'args' => Array.new(JOBS / 2) { [] })
    Thread.new do
      DONE.pop
      started = now
      (JOBS / 2 - 1).times { DONE.pop }
      Sidekiq::Client.via(PRODUCER) { (JOBS - JOBS / 2).times { Note.perform_async } }
      (JOBS - JOBS / 2).times { DONE.pop }
      puts JOBS / (now - started)
      STDOUT.flush
      exit!(0)
    end
  end
end`;

/** @param pid process ID of the store */
export async function measureSidekiq(pid: number, ports: QueuePorts, jobs: number): Promise<Run> {
  using scratch = scratchFolder('sidekiq');
  const program = join(scratch.path, 'jobs.rb');
  writeFileSync(program, PROGRAM);
  const env = {
    ...process.env,
    JOBS: String(jobs),
    REDIS_URL: `redis://127.0.0.1:${ports.worker}`,
    PRODUCER_URL: `redis://127.0.0.1:${ports.producer}`,
  };
  const before = usageOf([pid]).cpuSeconds;
  const { stdout } = await promisify(execFile)('sidekiq', ['-r', program, '-c', '10'], {
    env,
    timeout: JOBS_WITHIN_MS,
    killSignal: 'SIGKILL',
  });
  const cpuMicroseconds = ((usageOf([pid]).cpuSeconds - before) * 1e6) / jobs;
  const perSecond = Number(stdout.trim().split('\n').at(-1));
  if (!(perSecond > 0)) throw new Error(`Sidekiq printed no rate:\n${stdout}`);
  return { perSecond, cpuMicroseconds };
}
