/**
 * Tests, with real processes, what the hook reports as evidence, and the limit on the time of a search.
 *
 * @module
 */
import { transformSync } from 'esbuild';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { inProject } from './project.ts';

const QUEUE = `interface Client {
  rpush(key: string, value: string): Promise<number>;
}
type Job = string;

export const add = (redis: Client, job: Job) =>
  redis.rpush('jobs', job);
`;
const MAIN = `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
require('./out/queue.js').add(redis, 'a').finally(() => redis.disconnect());`;

test('a finding names the line of the source file, and an entry for the compiled line still accepts it', () => {
  const { code } = transformSync(QUEUE, {
    loader: 'ts',
    format: 'cjs',
    sourcemap: 'inline',
    sourcefile: '../src/queue.ts',
  });
  const compiledLine = code.split('\n').find(line => line.includes('rpush')) ?? '';
  const entry = `sent-twice:rpush in out/queue.js at \`${compiledLine.replaceAll('"', "'").replace(/;$/, '')}\``;
  const files = {
    'src/queue.ts': QUEUE,
    'out/queue.js': code,
    'main.js': MAIN,
    'raftkv-accepted.txt': entry,
  };
  return inProject(files, async project => {
    const found = async (): Promise<string> => {
      const [first] = (await project.try('--nodes 1 --faults reply --runs 1', '"$NODE" main.js')).findings;
      return `${first?.status} ${first?.calls[0]?.source}`;
    };
    assert.is(await found(), 'accepted src/queue.ts:7');
    await project.shell('rm src/queue.ts');
    assert.match(await found(), /^accepted out\/queue\.js:\d+$/);
  });
});

test('a module of a plain program gets faults, although it has the name of a test', () => {
  const files = {
    'lib/spec/queue.js': "exports.add = redis => redis.rpush('jobs', 'a');",
    'main.js': `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
redis.get('open').then(() => require('./lib/spec/queue.js').add(redis)).finally(() => redis.disconnect());`,
  };
  return inProject(files, async project => {
    const { findings } = await project.try('--nodes 1 --faults reply --runs 2', '"$NODE" main.js');
    assert.equal(
      findings.map(({ status, kind, calls }) => `${status} ${kind} ${calls[0]?.source}`),
      ['fail sent-twice lib/spec/queue.js:1'],
    );
  });
});

test('a program that waits in vain after an error has ended early, also if its listener logs that error', () => {
  const program = `const redis = new (require('ioredis'))(process.env.REDIS_URL, { retryStrategy: null });
redis.on('error', error => console.error('redis:', error.message));
(async () => {
  await redis.sadd('names', 'ann').catch(error => {
    redis.emit('error', error);
    return new Promise(done => redis.once('ready', done));
  });
  await redis.sadd('names', 'bob');
  redis.disconnect();
})();`;
  const files = { 'main.js': program, 'a.chaos': 'nodes 1\nclients break before reply of next sadd\n' };
  return inProject(files, async project => {
    const { verdict, findings } = await project.try('--quiet --script a.chaos', '"$NODE" main.js');
    assert.equal(
      [verdict, findings[0]?.rule, findings[0]?.harm],
      ['fail', 'ended-early', 'the program ended without an error after 1 of its 2 writes'],
    );
  });
});

test('a silent program that handles an error and reaches its last line gets a risk, however it ends', async () => {
  const program = (
    ending: string,
  ): string => `const redis = new (require('ioredis'))(process.env.REDIS_URL, { retryStrategy: null });
redis.on('error', () => {});
(async () => {
  try {
    await redis.sadd('names', 'ann');
    await redis.sadd('names', 'bob');
  } catch {}
  ${ending};
})();`;
  for (const ending of ['redis.disconnect()', 'redis.quit().catch(() => {})', 'process.exit(0)']) {
    const files = {
      'main.js': program(ending),
      'a.chaos': 'nodes 1\nclients break before reply of next sadd\n',
    };
    await inProject(files, async project => {
      const { verdict, findings } = await project.try('--quiet --script a.chaos', '"$NODE" main.js');
      assert.equal(
        [verdict, findings[0]?.kind, findings[0]?.rule],
        ['pass', 'ended-early', 'tolerable-state'],
        ending,
      );
    });
  }
});

test('--search-time ends a search whose program hangs, after the decisive faults', () => {
  const program = `const redis = new (require('ioredis'))(process.env.REDIS_URL).on('error', () => {});
redis.once('reconnecting', () => setInterval(() => {}, 1000));
redis.set('code', 7).then(() => redis.expire('code', 60)).finally(() => redis.disconnect());`;
  return inProject({ 'main.js': program }, async project => {
    const { findings, coverage, calledOff } = await project.try(
      '--nodes 1 --search-time 15',
      '"$NODE" main.js',
    );
    assert.equal([findings[0]?.kind, calledOff], ['never-expires', false]);
    assert.ok(coverage !== null && coverage.faults.tried < coverage.faults.planned);
  });
});

test.run();
