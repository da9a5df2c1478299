/**
 * Counts the jobs that real queues lose in ten rolling restarts. The word `redis` chooses Redis as the store, and other words choose queues.
 *
 * @module
 */
import type { BenchFlags } from '../flags.ts';

export async function benchRestarts({
  names,
  port,
  rounds,
  roundsGiven,
  targets,
}: BenchFlags): Promise<void> {
  // These modules need the libraries of the tests, which most modes do without.
  const { QUEUE_PROGRAMS } = await import('../restarts/queue-programs.ts');
  const { isInstalled, rollingRestarts, USUAL_RESTARTS } = await import('../restarts/rolling-restarts.ts');
  const wanted = names.filter(name => name !== 'redis');
  const programs = QUEUE_PROGRAMS.filter(({ name }) => wanted.length === 0 || wanted.includes(name)).filter(
    isInstalled,
  );
  if (programs.length === 0)
    throw new Error(`expected some of ${QUEUE_PROGRAMS.map(({ name }) => name).join(', ')}`);
  const restarts = roundsGiven ? rounds : USUAL_RESTARTS;
  const { table, isSound } = await rollingRestarts({
    onRedis: names.includes('redis'),
    restarts,
    firstHost: 0,
    port,
    programs,
  });
  process.stdout.write(`${table}\n`);
  targets.check('no job is lost, and no worker gives up', isSound);
}
