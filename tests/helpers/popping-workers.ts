/**
 * Workers that take jobs with BRPOP while their nodes stop.
 *
 * @module
 */
import { Redis } from 'ioredis';
import * as assert from 'uvu/assert';
import { eventually } from './serve.ts';

const JOBS = 50_000;
const WORKERS = 20;

interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Asserts that each job is with a worker or in the list after `stop`, and that no worker gets an error reply.
 * @param stop ends the nodes of the workers, and returns a node that runs
 * @param recordsJobs whether a job counts only after the worker's next command, as in Celery
 */
export async function assertNoJobLost(
  nodes: readonly Address[],
  stop: () => Promise<Address | undefined>,
  recordsJobs = false,
): Promise<void> {
  const clients: Redis[] = [];
  const connect = (node: Address | undefined): Redis => {
    assert.ok(node);
    const client = new Redis({ host: node.host, port: node.port, retryStrategy: () => null });
    clients.push(client.on('error', () => {}));
    return client;
  };
  try {
    await connect(nodes[0]).rpush('jobs', ...Array.from({ length: JOBS }, (_, job) => job));
    let received = 0;
    const work = async (client: Redis): Promise<never> => {
      for (;;) {
        await client.brpop('jobs', 0);
        if (recordsJobs) await client.echo('taken');
        received++;
      }
    };
    const ends = Array.from({ length: WORKERS }, (_, at) =>
      work(connect(nodes[at % nodes.length])).catch((error: Error) => error.name),
    );
    await eventually('the first jobs', async () => (received > WORKERS ? true : undefined));
    const running = await stop();
    assert.not.ok((await Promise.all(ends)).includes('ReplyError'));
    assert.is(received + (await connect(running).llen('jobs')), JOBS);
  } finally {
    for (const client of clients) client.disconnect();
  }
}
