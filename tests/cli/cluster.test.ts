/**
 * Tests the command line with a running cluster, with the commands that a user types.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/index.ts';
import { shellWord } from '../../src/base/text/shell.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import {
  hasProgram,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  RAFTKV,
  raftkv,
  type Server,
  startServer,
  workspace,
} from '../helpers/serve.ts';
import { runner } from './runner.ts';

const test = suite('raftkv with a cluster');

const PORT = await freePorts(10);
const space = workspace(5, PORT, [PATIENT_REQUESTS, ...LASTING_LEADER, 'heartbeat_timeout: 0.25']);
const { config } = space;
let server: Server;

test.before(async () => {
  server = await startServer([config, '--data', space.data, '--seed', '5']);
});

test.after(async () => {
  await server.end('SIGKILL');
  space.remove();
});

const { good, bad } = runner(config);

const status = (): ClusterStatus => JSON.parse(good('status', '--json')) as ClusterStatus;

test('serve says ready with ports, leader and where the data is', () => {
  assert.match(
    server.output(),
    new RegExp(
      `^ready: 5 nodes on ports ${PORT}–${PORT + 4}, leader \\d, term \\d+, data in .*, seed 5`,
      'm',
    ),
  );
});

test('put and get', () => {
  assert.is(good('client', 'put', '3', '2'), 'OK');
  assert.is(good('client', 'get', '3'), '2');
  assert.is(good('client', 'put', 'é', '-5'), 'OK');
  assert.is(good('client', 'get', 'é'), '-5');
  assert.equal(JSON.parse(good('client', 'get', 'é', '--json')), { key: 'é', value: '-5' });
  assert.is(bad('client', 'get', 'nothing'), 'raftkv: there is no key nothing');
});

(hasProgram('script') ? test : test.skip)(
  'stored codes reach a terminal escaped, and a pipe as they are; --raw and --no-raw choose',
  async () => {
    const evil = Buffer.from('a\x1b]0;title\x07\u202eb\xff', 'latin1');
    const connection = await connect({ host: 'localhost', port: PORT, timeoutMs: HANG_MS });
    await connection.command(['SET', 'evil', evil]);
    await connection.command(['SET', 'plain', 'hällo {"a": 1}']);
    connection.close();
    const get = (isTerminal: boolean, ...args: readonly string[]): string => {
      const words = [process.execPath, RAFTKV, 'client', config, 'get', ...args];
      const { stdout } = isTerminal
        ? spawnSync('script', ['-qec', words.map(shellWord).join(' '), '/dev/null'])
        : spawnSync(words[0] ?? '', words.slice(1));
      return stdout.toString('latin1').replace(/\r?\n$/, '');
    };
    const escaped = '"a\\x1b]0;title\\x07.b\\xff"';
    assert.is(get(true, 'evil'), escaped);
    assert.is(get(false, 'evil'), evil.toString('latin1'));
    assert.is(get(true, 'evil', '--raw'), evil.toString('latin1'));
    assert.is(get(false, 'evil', '--no-raw'), escaped);
    assert.is(Buffer.from(get(true, 'plain'), 'latin1').toString(), 'hällo {"a": 1}');
    assert.match(get(true, 'no\x1bkey'), /^raftkv: there is no key no\\x1bkey$/);
  },
);

test('a recording is written here; a path that nobody here has chosen is not', async () => {
  const file = join(space.folder, 'session.chaos');
  assert.is(good('chaos', 'record', file), `recording to ${file}`);
  assert.match(bad('chaos', 'record', `${file}2`), /already recording to/);
  assert.not.ok(existsSync(`${file}2`));
  good('chaos', 'delay', '0', '1', '5ms');
  assert.match(good('chaos', 'record', 'stop'), ` lines written to ${file}`);
  assert.match(
    readFileSync(file, 'utf8'),
    /^nodes 5\n(?:config .*\n)+seed 5\n(?:(?:try )?(?:transfer \d|wait .*)\n)*delay 0 1 5ms\nexpect converged within 10s\n$/,
  );
  assert.is(bad('chaos', 'record', file), `raftkv: ${file} is there already`);
  good('chaos', 'heal');

  const connection = await connect({ host: 'localhost', port: PORT, timeoutMs: HANG_MS });
  await connection.command(['CHAOS', `record ${file}`]);
  connection.close();
  const [, elsewhere = ''] =
    /^\d+ lines written to (\S+): .*; the recording was begun elsewhere$/.exec(
      good('chaos', 'record', 'stop'),
    ) ?? [];
  assert.match(
    readFileSync(elsewhere, 'utf8'),
    /^nodes 5\n(?:config .*\n)+seed 5\n(?:(?:try )?transfer \d\n)?expect converged within 10s\n$/,
  );
  rmSync(elsewhere);
  assert.match(readFileSync(file, 'utf8'), /delay/);
});

test('client runs the other Redis commands on keys', () => {
  assert.is(good('client', 'set', 'greeting', 'hello there'), 'OK');
  assert.is(good('client', 'get', 'greeting'), 'hello there');
  assert.is(good('client', 'RPUSH', 'jobs', 'a', 'b'), '(integer) 2');
  assert.is(good('client', 'lrange', 'jobs', '0', '-1'), '1) "a"\n2) "b"');
  assert.match(bad('client', 'hgetall', 'jobs'), /WRONGTYPE/);
});

test('cas stores only over the old value', () => {
  good('client', 'put', 'c', 'one');
  assert.is(good('client', 'cas', 'c', 'one', 'two'), 'OK');
  assert.is(
    bad('client', 'cas', 'c', 'one', 'three'),
    'raftkv: cas changed nothing: the value of c is not one',
  );
  assert.is(good('client', 'get', 'c'), 'two');
});

test('del, incr and scan', () => {
  good('client', 'put', 'n:1', '41');
  assert.is(good('client', 'incr', 'n:1'), '(integer) 42');
  assert.is(good('client', 'scan', 'n:'), '1) "n:1"');
  assert.is(good('client', 'del', 'n:1'), '(integer) 1');
});

test('debug shows variables of the leader, or of the node at an address, as JSON', () => {
  assert.type(JSON.parse(good('client', 'debug', 'all')), 'object');
  const leader = String(PORT + (status().leader ?? 0));
  const matchIndex = good('client', 'debug', 'matchIndex', 'localhost', leader);
  assert.is(Object.keys(JSON.parse(matchIndex) as object).length > 0, true, matchIndex);
  for (const variable of ['nextIndex', 'log', 'conn_mat']) {
    assert.ok(JSON.parse(good('client', 'debug', variable, 'localhost', leader)), variable);
  }
  assert.match(bad('client', 'debug', 'nonsense'), /nonsense/);
});

test('upload, edit and get the matrix', () => {
  const file = join(space.folder, 'matrix');
  const zeros = `${'0 0 0 0 0\n'.repeat(5)}`.trimEnd();
  writeFileSync(file, zeros);
  good('chaos', 'upload', file);
  good('chaos', 'edit', '3', '4', '0.6');
  assert.is(good('chaos', 'get', '3'), '0 0 0 0 0.6');
  assert.is(good('chaos', 'get').split('\n')[3], '0 0 0 0 0.6');
  assert.equal(JSON.parse(good('chaos', 'get', '3', '--json')), [0, 0, 0, 0, 0.6]);
  good('chaos', 'upload', file);
  assert.is(good('chaos', 'get'), zeros);
});

test('a matrix of the wrong size, or with a wrong value, leaves the old one', () => {
  const before = good('chaos', 'get');
  const file = join(space.folder, 'wrong');
  for (const text of ['0 0\n0 0\n', '0 0 0 0 2\n'.repeat(5), '0 0 0 0\n'.repeat(5)]) {
    writeFileSync(file, text);
    const { code, stderr } = raftkv('chaos', config, 'upload', file);
    assert.is(code, 2, stderr);
    assert.match(stderr, /expected|the matrix is \d×\d, the cluster has 5 nodes/);
  }
  assert.is(good('chaos', 'get'), before);
});

test('the help of chaos describes the get that chaos runs', () => {
  assert.match(good('chaos', 'help', 'get'), /^get \[NODE\] +Prints the matrix/);
});

test('a node the cluster does not have is an invalid operation', () => {
  const { code, stderr } = raftkv('chaos', config, 'edit', '9', '1', '0.5');
  assert.is(code, 2);
  assert.match(stderr, /^Invalid operation: column 6: expected a node 0–4, found 9$/m);
  assert.is(raftkv('chaos', config, 'get', '5').code, 2);
});

test('status for people and as JSON', () => {
  good('chaos', 'delay', '0', '1', '5ms');
  const text = good('status');
  assert.match(
    text,
    new RegExp(
      `^leader \\d · term \\d+ · commit \\d+ · 5 of 5 up, 3 needed · durable · format level ${NEWEST_LEVEL}$`,
      'm',
    ),
  );
  // A busy machine adds these lines.
  assert.is(text.split('\n').filter(line => !line.includes('starved of CPU')).length, 10, text);
  assert.match(text, /^undo can go back \d/m);
  assert.match(text, /^links 0→1: delay 5ms$/m);
  assert.is(status().nodes.length, 5);
});

test.run();
