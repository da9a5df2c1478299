/** Tests the two guards of `try --from`, each with a source that the test starts. */
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { ProgramMissing, runProgram } from '../../../../tools/try/program.ts';
import {
  createFence,
  fenceSupport,
  hexOfAddress,
  isFenceSystem,
} from '../../../../tools/try/proxy/source/source-fence.ts';
import type { SourceGuard } from '../../../../tools/try/proxy/source/source-guard.ts';
import { createWatch } from '../../../../tools/try/proxy/source/source-watch.ts';
import { MAY_HAVE_USED_SOURCE } from '../../../../tools/try/session/start-problems.ts';
import { freePorts } from '../../../helpers/free-ports.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { eventually, hasProgram, RAFTKV } from '../../../helpers/serve.ts';
import { type RedisServer, startRedis } from '../../../helpers/start-redis.ts';
import { isRedisInstalled, RedisProcess } from '../../../store/kv/redis-process.ts';

const test = suite('the guard of --from');
const support = await fenceSupport();
const perl = support.kind === 'works' ? support.perl : null;
const folder = mkdtempSync(join(tmpdir(), 'raftkv-guard-'));
let source: RedisServer;

const at = (port: number) => ({ host: '127.0.0.1', port });

async function ask(port: number, ...words: readonly string[]): Promise<unknown> {
  const client = await connect({ ...at(port), timeoutMs: HANG_MS });
  return plain(await client.command(words).finally(() => client.close()));
}

test.before(async () => {
  source = await startRedis();
});
test.before.each(async () => void (await ask(source.port, 'SET', 'user:1', 'ann')));
test.after(async () => {
  await source.stop();
  rmSync(folder, { recursive: true, force: true });
});

const run = (guard: SourceGuard | null, ...words: readonly string[]) =>
  runProgram({ words, guard: guard ?? undefined, environment: {}, output: 'kept', limitMs: HANG_MS });

const fenceOf = (port: number): Promise<SourceGuard> => createFence(perl ?? '', at(port));

/** Skips the test where the fence or the program is missing. */
const fenced = (program = 'sh') => (perl !== null && hasProgram(program) ? test : test.skip);

const sends = (command: string, port: number, host = '127.0.0.1'): readonly string[] => [
  process.execPath,
  '-e',
  `const socket = require('node:net').connect(${port}, '${host}');
   socket.on('data', () => socket.destroy()).write('${command}\\r\\n')`,
];

const flushInBash = (port: number): string =>
  `exec 4<>/dev/tcp/127.0.0.1/${port}; echo FLUSHALL >&4; read <&4`;

/** None of these programs gets a hook, or names its address where a search could find it. */
const WAYS: Readonly<Record<string, (port: number) => readonly string[]>> = {
  'Node.js': port => sends('FLUSHALL', port),
  'another name of the machine': port => sends('FLUSHALL', port, '0.0.0.0'),
  'an IPv4 address in IPv6': port => sends('FLUSHALL', port, '::ffff:127.0.0.1'),
  'a native client': port => ['redis-cli', '-p', String(port), 'FLUSHALL'],
  'a child with no variables in a session of its own': port => [
    'setsid',
    '--fork',
    '--wait',
    'env',
    '-i',
    '/bin/bash',
    '-c',
    flushInBash(port),
  ],
};

for (const [way, wordsFor] of Object.entries(WAYS)) {
  fenced(wordsFor(0)[0])(`the fence stops ${way} (needs Linux, Perl and that program)`, async () => {
    const failure = await run(await fenceOf(source.port), ...wordsFor(source.port)).then(String, String);
    assert.match(failure, `tried to connect to 127.0.0.1:${source.port}`);
    assert.is(await ask(source.port, 'GET', 'user:1'), 'ann');
  });
}

(isRedisInstalled(7) ? fenced('redis-cli') : test.skip)(
  'the fence covers the Unix socket (needs Redis)',
  async () => {
    const port = await freePorts(1);
    const socket = join(folder, 'redis.sock');
    await using _redis = await RedisProcess.start(port, 7, ['--unixsocket', socket]);
    const failure = await run(await fenceOf(port), 'redis-cli', '-s', socket, 'SET', 'k', '1').then(
      String,
      String,
    );
    assert.match(failure, 'redis-cli tried to connect');
    assert.is(await ask(port, 'DBSIZE'), 0);
  },
);

fenced()('behind the fence, a program reaches other servers and ends as without it', async () => {
  const fence = await fenceOf(source.port);
  const other = await startRedis();
  try {
    assert.is((await run(fence, ...sends('SET k 1', other.port))).exitCode, 0);
    assert.is(await ask(other.port, 'GET', 'k'), '1');
  } finally {
    await other.stop();
  }
  const { exitCode, output, leftProcesses } = await run(
    fence,
    'sh',
    '-c',
    'echo "$1$PERL_BADLANG"; exit 3',
    '',
    '--',
  );
  assert.equal([exitCode, output, leftProcesses], [3, '--\n', false]);
  assert.is((await run(fence, 'sh', '-c', 'kill -9 $$')).exitCode, 137);
  const missing = await run(fence, 'no-such-program').catch((error: unknown) => error);
  assert.instance(missing, ProgramMissing);
  assert.match(String(missing), 'no such program');
});

test('addresses have one form', () => {
  const addresses = [
    '10.1.2.3',
    '::ffff:10.1.2.3',
    '::',
    '::1',
    'fe80::a:1%eth0',
    '1:2:3:4:5:6:7:8',
    '2001:db8::',
  ];
  assert.equal(addresses.map(hexOfAddress), [
    '00000000000000000000ffff0a010203',
    '00000000000000000000ffff0a010203',
    '00000000000000000000000000000000',
    '00000000000000000000000000000001',
    'fe8000000000000000000000000a0001',
    '00010002000300040005000600070008',
    '20010db8000000000000000000000000',
  ]);
});

(isRedisInstalled(7) ? test : test.skip)('the watch reports a write, and no read (needs Redis)', async () => {
  const port = await freePorts(1);
  await using _redis = await RedisProcess.start(port, 7);
  await ask(port, 'SET', 'k', '1');
  const watch = await createWatch(at(port));
  await run(watch, 'true');
  await run(watch, ...sends('GET k', port));
  assert.match(await run(watch, ...sends('SET k 2', port)).then(String, String), 'got 1 connection');
});

/** Returns what `try` prints if it fails. */
async function failureOfTry(words: readonly string[], env = process.env): Promise<string> {
  const options = ['--from', source.url, '--nodes', '1', '--port', String(await freePorts(1))];
  return new Promise(resolve => {
    execFile(process.execPath, [RAFTKV, 'try', ...options, ...words], { env }, (failure, _, stderr) =>
      resolve(failure === null ? '' : stderr),
    );
  });
}

fenced()('try ends the program at the source, also with --program-uses-url', async () => {
  const failure = await failureOfTry(['--program-uses-url', '--', ...sends('FLUSHALL', source.port)]);
  assert.match(failure, 'the server of --from, so try ended the program');
  assert.is(await ask(source.port, 'GET', 'user:1'), 'ann');
});

test('without Perl, try warns that it cannot protect the source', async () => {
  const empty = join(folder, 'no-programs');
  mkdirSync(empty);
  const failure = await failureOfTry(['--', process.execPath, '-e', '0'], { ...process.env, PATH: empty });
  assert.match(failure, 'warning: try cannot keep the program from connecting');
  assert.match(failure, 'because that needs perl on the PATH');
  assert.match(failure, MAY_HAVE_USED_SOURCE);
});

test('the fence is promised from Linux 5.5 on', () => {
  const kernels = ['4.19.0', '5.4.0-150-generic', '5.5-rc1', '5.15.153.1-microsoft-standard-WSL2', '6.1.0'];
  assert.equal(
    kernels.map(kernel => isFenceSystem('linux', 'x64', kernel)),
    [false, false, true, true, true],
  );
  assert.not.ok(isFenceSystem('linux', 's390x', '6.1.0'));
  assert.not.ok(isFenceSystem('darwin', 'arm64', '23.1.0'));
});

fenced()('below another seccomp listener, try names that reason and starts no program', async () => {
  // The outer fence has the one listener that Linux allows.
  const outer = await fenceOf(await freePorts(1));
  const options = ['--from', source.url, '--nodes', '1', '--port', String(await freePorts(1))];
  const words = [RAFTKV, 'try', ...options, '--', ...sends('FLUSHALL', source.port)];
  const { exitCode, output } = await run(outer, process.execPath, ...words);
  assert.is(exitCode, 1);
  assert.match(output, /Linux allows one seccomp listener.*nothing was started.*--program-uses-url/);
  assert.is(await ask(source.port, 'GET', 'user:1'), 'ann');
});

(isRedisInstalled(7) ? fenced() : test.skip)(
  'with a broken fence, only a read-only replica or --program-uses-url lets the program start (needs Redis)',
  async () => {
    const programs = mkdtempSync(join(folder, 'programs-'));
    writeFileSync(join(programs, 'perl'), '#!/bin/sh\necho no strict.pm >&2; exit 2\n', { mode: 0o755 });
    const port = await freePorts(2);
    const master = await RedisProcess.start(port + 1, 7, ['--repl-diskless-sync-delay', '0']);
    const follows = ['--replicaof', '127.0.0.1', String(port + 1), '--repl-diskless-load', 'swapdb'];
    const replica = await RedisProcess.start(port, 7, follows);
    const failureWith = (...options: readonly string[]): Promise<string> =>
      failureOfTry(['--from', `redis://127.0.0.1:${port}`, ...options, '--', process.execPath, '-e', '0'], {
        ...process.env,
        PATH: programs,
      });
    try {
      await eventually(
        'the link',
        async () => /link_status:up/.exec(String(await replica.call(['INFO']))) ?? undefined,
      );
      assert.match(await failureWith(), MAY_HAVE_USED_SOURCE);
      await ask(port, 'CONFIG', 'SET', 'replica-read-only', 'no');
      assert.match(await failureWith(), '(no strict.pm); nothing was started');
      assert.match(await failureWith('--program-uses-url'), 'without sending a command');
    } finally {
      await Promise.all([replica.stop(), master.stop()]);
    }
  },
);

test.run();
