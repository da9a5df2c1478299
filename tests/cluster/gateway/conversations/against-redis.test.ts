/**
 * Lets a real Redis judge generated conversations over the whole command table, at the gateways of three nodes, in RESP2 and RESP3.
 *
 * @module
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { READ_COMMANDS, WRITE_COMMANDS } from '../../../../src/base/command-names.ts';
import { freePorts } from '../../../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../../../helpers/hang-limit.ts';
import { isLong, isLongOrSearch } from '../../../helpers/long-form.ts';
import { testSeed } from '../../../helpers/test-seed.ts';
import { Random } from '../../../store/kv/random/random.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { withCluster } from '../../cluster-helpers.ts';
import { compareReplies } from './differences.ts';
import { familiesFor, type RedisVersion } from './table-data.ts';
import { type Played, TwoStores } from './two-stores.ts';

const test = suite('conversations that Redis judges');
const PORT = await freePorts(10);
const FIRST_SEED = testSeed();
const [TOGETHER, ALONE] = isLong ? [500, 50] : isLongOrSearch ? [150, 10] : [50, 4];

/** No two correct stores give the same reply to these commands, and only Valkey has DELIFEQ. */
const NOT_DRAWN = ['memory', 'randomkey', 'delifeq'];

const seedsFrom = (first: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, at) => first + at);
const differencesOf = (played: readonly Played[]): readonly string[] =>
  played.flatMap(({ difference }) => difference ?? []);

function withRedis(version: RedisVersion) {
  if (isRedisInstalled(version)) return test;
  process.stdout.write(`skipped: needs redis-server ${version}\n`);
  return test.skip;
}

async function withStores<T>(
  version: RedisVersion,
  ports: readonly number[],
  use: (stores: TwoStores) => Promise<T>,
): Promise<T> {
  await using _redis = await RedisProcess.start(PORT, version);
  const stores = await TwoStores.open(version, PORT, ports);
  return await use(stores).finally(() => stores.close());
}

test('the conversations draw every command on data', () => {
  const random = new Random(1);
  const templates = familiesFor(8, true).flat();
  const drawn = new Set(templates.flatMap(template => seedsFrom(0, 40).map(() => template(random)[0])));
  const table = [...READ_COMMANDS, ...WRITE_COMMANDS].filter(name => !name.startsWith('raft.'));
  assert.equal(
    table.filter(name => !drawn.has(name)),
    NOT_DRAWN,
  );
});

test('an abort is excused only after a known difference on a key that the client watches', () => {
  const judge = (...lines: readonly string[]): string =>
    compareReplies(['EXEC'], ['OK'], null, {
      version: 7,
      elapsedMs: 0,
      hasSubscriberLeft: false,
      earlier: [...lines, 'multi', 'exec'].map(line => `${line} `),
    });
  for (const change of ['bitfield a overflow fail set u8 0 256', 'xack a g 1-1', 'set a 1 pxat 1']) {
    assert.is(judge('watch b a', change), 'diverged', change);
    assert.is(judge(change), 'wrong');
    assert.is(judge('watch b', change), 'wrong');
    assert.is(judge(change, 'watch a'), 'wrong');
    for (const end of ['unwatch', 'exec', 'discard', 'reset'])
      assert.is(judge('watch a', change, end), 'wrong');
  }
});

const VERSIONS: readonly (7 | 8)[] = isLongOrSearch ? [7, 8] : [8];

for (const version of VERSIONS) {
  withRedis(version)(`three nodes answer as Redis ${version} does`, () =>
    withCluster({ threads: 'one', config: { rpcTimeoutMs: HANG_MS } }, async cluster => {
      const ports = (await cluster.waitForConverged(PATIENTLY)).nodes.map(({ port }) => port ?? 0);
      await withStores(version, ports, async stores => {
        const together = await stores.playTogether(seedsFrom(FIRST_SEED, TOGETHER));
        const played = [...together, ...(await stores.playAlone(seedsFrom(FIRST_SEED + TOGETHER, ALONE)))];
        assert.is(differencesOf(played)[0], undefined, differencesOf(played)[0]);
        const complete = played.filter(({ isComplete }) => isComplete).length;
        const names = new Set(played.flatMap(({ compared }) => [...compared]));
        process.stdout.write(
          `${complete} of ${played.length} conversations complete, with ${names.size} commands\n`,
        );
        // Harmless differences end about 2 % of the conversations, and 6 % with an unlucky seed.
        assert.ok(complete >= 0.9 * played.length && names.size >= 120);
      });
    }),
  );
}

/** A proxy in front of a second Redis replaces the first text with the second. The judge must then report the third. */
const LIES: Readonly<Record<string, readonly [RegExp, string, RegExp]>> = {
  'a wrong number': [/^:2\r\n/gm, ':3\r\n', /redis: .*2.*\n +here: .*3/],
  'a lost invalidation': [
    />2\r\n\$10\r\ninvalidate\r\n\*1\r\n\$\d+\r\n.*\r\n/g,
    '',
    /lacks .*"invalidations":\["c/,
  ],
  'a lost message': [
    /[*>]3\r\n\$7\r\nmessage\r\n(\$\d+\r\n.*\r\n){2}/g,
    '',
    /lacks .*"messages":\[\["message"/,
  ],
};

for (const [name, [text, replacement, finding]] of Object.entries(LIES)) {
  withRedis(7)(`the judge finds ${name}`, async () => {
    const liar = await RedisProcess.start(PORT + 1);
    const proxy = createServer(client => {
      const server = connect(PORT + 1, '127.0.0.1')
        .setEncoding('latin1')
        .setNoDelay();
      client
        .setNoDelay()
        .on('error', () => {})
        .on('close', () => server.destroy())
        .pipe(server);
      server
        .on('error', () => {})
        .on('data', (chunk: string) => client.write(chunk.replace(text, replacement), 'latin1'));
    }).listen(PORT + 2, '127.0.0.1');
    await once(proxy, 'listening');
    try {
      const played = await withStores(7, [PORT + 2], stores => stores.playTogether(seedsFrom(1, 40)));
      assert.match(differencesOf(played).join('\n'), finding);
    } finally {
      proxy.close();
      await liar.stop();
    }
  });
}

test.run();
