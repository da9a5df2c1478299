/**
 * Tests `raftkv try --target`: a program has the same findings in front of a real Redis as on this project's own store.
 *
 * @module
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inLongForm } from '../../../helpers/long-form.ts';
import { tryOut } from '../../../helpers/try-out.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';
import { keepCopiesApart } from './copies-folder.ts';
import { freePort } from './redis-setup.ts';

const test = suite('try in front of a real Redis');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-target-'));
const script = join(folder, 'fault.chaos');
const PROGRAMS = resolve(import.meta.dirname, '../../../../examples/programs');
keepCopiesApart(test);
test.after(() => rmSync(folder, { recursive: true }));

/** Runs a program of the examples under a fault, and returns the proven findings without their times. */
function findingsOf(program: string, fault: string, ...flags: readonly string[]): readonly string[] {
  writeFileSync(script, `nodes 1\nclients ${fault}\n`);
  const words = [process.execPath, join(PROGRAMS, program)];
  const { stdout, stderr } = tryOut('--json', '--script', script, ...flags, '--', ...words);
  assert.ok(stdout.startsWith('{'), stderr);
  const { findings } = JSON.parse(stdout) as {
    readonly findings: readonly { readonly level: string; readonly text: string }[];
  };
  return findings
    .filter(({ level }) => level === 'wrong')
    .map(({ text }) => text.replace(/\d+\.\d+ s|\d+ ms/g, 'T'));
}

for (const version of [7, 8]) {
  inLongForm(isRedisInstalled(version) ? test : test.skip)(
    `Redis ${version}, which keeps its own data`,
    async () => {
      const counted = ['counter-twice.mjs', 'break before reply of 3rd incr'] as const;
      const port = await freePort();
      await using redis = await RedisProcess.start(port, version);
      await redis.call(['set', 'kept', '1']);
      const found = findingsOf(...counted, '--target', `redis://127.0.0.1:${port}`);
      assert.match(found.join(), /^INCR sold was executed .*: sold is 4 instead of 3$/);
      assert.equal(found, findingsOf(...counted));
      assert.equal(await redis.call(['keys', '*']), ['kept']);
    },
  );
}

/** Mistakes that no repeated command shows. `same-findings.test.ts` tries the same programs without the mistake. */
const MISTAKES = [
  ['pay-twice.mjs', 'delay 600ms of next get paid:3', /^GET paid:3 told two clients .* was executed twice$/],
  ['mail-new-id.mjs', 'break before reply of 5th hset', /^HSET mails .* instead of 20$/],
] as const;

for (const [program, fault, expected] of MISTAKES) {
  inLongForm(isRedisInstalled(7) ? test : test.skip)(`two clients, or a new id: ${program}`, async () => {
    const port = await freePort();
    await using _redis = await RedisProcess.start(port, 7);
    assert.match(findingsOf(program, fault, '--target', `redis://127.0.0.1:${port}`).join(), expected);
  });
}

(isRedisInstalled(7) ? test : test.skip)(
  'a server without a free connection for the program is named as the reason',
  async () => {
    const port = await freePort();
    await using redis = await RedisProcess.start(port, 7);
    // One connection belongs to this test, and one to the proxy.
    await redis.call(['config', 'set', 'maxclients', '2']);
    // The refusal of Redis can arrive after the first command or before it.
    const late = `const s = require('net').connect(process.env.REDIS_PORT, '127.0.0.1').on('error', () => {}); s.once('data', () => s.write('GET a\\r\\n'))`;
    const programs = [
      ['sh', '-c', 'redis-cli -p $REDIS_PORT get a'],
      [process.execPath, '-e', late],
    ];
    for (const program of programs) {
      const { stderr } = tryOut('--target', `redis://127.0.0.1:${port}`, '--', ...program);
      assert.match(stderr, /refused every command of .*: ERR max number of clients reached; the proxy needs/);
    }
  },
);

test('options that have no meaning are refused', () => {
  for (const [flags, reason] of [
    [['--rdb', 'dump.rdb'], /--rdb needs --spawn/],
    [['--spawn', 'redis-server', '--flush'], /--flush cannot be used with --spawn/],
    [['--match', 'a*'], /--match needs --from/],
    [['--from', 'localhost'], /--from: expected redis:/],
    [['--from', 'redis://localhost', '--target', 'redis://localhost'], /--target cannot be used with --from/],
    [['--flush'], /--flush needs --target/],
    [['--database', '1'], /--database needs --target/],
    [['--target', 'localhost'], /--target: expected redis:\/\/HOST:PORT, found localhost/],
    [['--target', 'redis://localhost', '--nodes', '3'], /--nodes cannot be used with --target/],
    [['--target', 'redis://localhost', '--faults', 'node'], /--faults node needs --restart-command/],
  ] as const) {
    assert.match(tryOut(...flags, '--', 'true').stderr, reason);
  }
});

test.run();
