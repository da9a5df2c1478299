/**
 * The worker of a job queue, which processes one job after the other. It takes a job, reads the job's data, and marks the job as done. Each
 * call waits for the reply to the previous one. Job queues on Redis, such as bee-queue, do the same for each job.
 *
 * @module
 */
import type { Redis } from 'ioredis';

const WAITING = 'queue:waiting';
const ACTIVE = 'queue:active';
const JOBS = 'queue:jobs';

/** @returns jobs per second */
export async function jobsPerSecond(redis: Redis, jobs: number): Promise<number> {
  const ids = Array.from({ length: jobs }, (_, job) => String(job));
  await redis.hset(JOBS, Object.fromEntries(ids.map(id => [id, `{"data":{"number":${id}}}`])));
  await redis.lpush(WAITING, ...ids);
  const startedAtMs = performance.now();
  for (let done = 0; done < jobs; done++) {
    const id = (await redis.brpoplpush(WAITING, ACTIVE, 0)) ?? '';
    if ((await redis.hget(JOBS, id)) === null) throw new Error(`job ${id} is gone`);
    await redis.multi().lrem(ACTIVE, 0, id).hdel(JOBS, id).exec();
  }
  const seconds = (performance.now() - startedAtMs) / 1_000;
  if ((await redis.hlen(JOBS)) !== 0) throw new Error('jobs are left over');
  return jobs / seconds;
}
