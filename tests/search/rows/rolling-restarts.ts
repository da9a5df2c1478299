/**
 * Runs Sidekiq, BullMQ and Celery through one rolling restart. The seed chooses the first host.
 *
 * A stopping host gives Celery half a second to record and acknowledge a job. So this row can fail if other programs overload the machine.
 */
import { QUEUE_PROGRAMS, type QueueProgram } from '../../../bench/restarts/queue-programs.ts';
import { isInstalled, rollingRestarts } from '../../../bench/restarts/rolling-restarts.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { need } from '../search.ts';

/**
 * On a busy machine, BullMQ's bulk of jobs can delay a reply beyond Sidekiq's timeout of 7 s. Sidekiq then drops the job in that reply,
 * although no host has stopped.
 */
function withLongTimeout(program: QueueProgram): QueueProgram {
  if (program.name !== 'sidekiq') return program;
  const setting = 'Sidekiq.configure_server { |config| config.redis = { network_timeout: 60 } }';
  return { ...program, files: { ...program.files, 'jobs.rb': `${program.files['jobs.rb']}\n${setting}` } };
}

const NAMES = ['sidekiq', 'bullmq', 'celery'];
const programs = QUEUE_PROGRAMS.filter(({ name }) => NAMES.includes(name)).map(withLongTimeout);
for (const program of programs) need(isInstalled(program), String(program.needs));
const port = await freePorts(1);

export async function run(seed: number): Promise<void> {
  const { table, isSound } = await rollingRestarts({
    onRedis: false,
    restarts: 1,
    firstHost: seed,
    port,
    programs,
  });
  if (!isSound) throw new Error(`a job is lost, or a worker gave up:\n${table}`);
}
