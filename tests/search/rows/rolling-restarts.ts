/** Runs Sidekiq, BullMQ and Celery through one rolling restart. The seed chooses the first host. */
import { QUEUE_PROGRAMS } from '../../../bench/restarts/queue-programs.js';
import { isInstalled, rollingRestarts } from '../../../bench/restarts/rolling-restarts.js';
import { freePorts } from '../../helpers/free-ports.js';
import { need } from '../search.js';

const programs = QUEUE_PROGRAMS.filter(({ name }) => ['sidekiq', 'bullmq', 'celery'].includes(name));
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
