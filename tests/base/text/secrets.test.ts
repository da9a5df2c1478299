/**
 * Tests the filter that all output passes.
 *
 * @module
 */

import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseMatrix } from '../../../src/base/config/matrix-file.ts';
import { parseConfig } from '../../../src/base/config/parse-config.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { noteFileText } from '../../../src/base/text/found.ts';
import { relayOutput } from '../../../src/base/text/output.ts';
import { textFor } from '../../../src/base/text/printable.ts';
import {
  addSecret,
  addSecretOfLogin,
  addSecretsIn,
  addSecretsOfArguments,
  hideAllPasswords,
  hideSecrets,
  holdsSecret,
  maskLogin,
  maskSecrets,
} from '../../../src/base/text/secrets.ts';
import { shellCommand, windowsWord } from '../../../src/base/text/shell.ts';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { TraceFile } from '../../../src/cluster/common/trace-file.ts';
import { escapeHtml } from '../../../src/harness/report/html.ts';
import { LogFile } from '../../../tools/challenge/nodes/program-node.ts';

const test = suite('the output filter');

test('a secret is hidden however it is escaped', () => {
  const secret = addSecret(`qz1'"<ü&\\ /qz2`);
  for (const inner of [secret, encodeURIComponent(secret), shellCommand([secret]), windowsWord(secret)]) {
    for (const text of [inner, JSON.stringify(inner), escapeHtml(inner)])
      assert.not.match(hideSecrets(`a ${text} b`), /qz\d/);
  }
});

test('an ordinary word is hidden only where it is the password', () => {
  addSecret('walrus');
  assert.is(
    hideSecrets('a walrus at x://u:walrus@h, password=walrus'),
    'a walrus at x://u:***@h, password=***',
  );
});

test('a command line gives away its secrets and nothing else', () => {
  addSecretsOfArguments([
    ...['try', '--env', 'API_TOKEN=qy-1-one', '--env=DB_PASS=qy-2-two', '--env', 'QUEUE_KEY=jobs:high-1'],
    ...['--from', 'ann:qy-3-three@cache', '--env', 'PASSWORD={password}', '--', 'sh', '-c'],
    ...['redis-cli -a qy-4-four get user:ann-1@example.com', '--password', 'qy-5-five'],
  ]);
  assert.is(hideSecrets('qy-1-one qy-2-two qy-3-three qy-4-four qy-5-five'), '*** *** *** *** ***');
  const others = 'jobs:high-1 {password} user:ann-1@example.com';
  assert.is(hideSecrets(others), others);
});

test('a Redis command gives away its password, and not its user', () => {
  const lines = [
    'auth qw-1-a',
    'AUTH user-1 "qw-2 b"',
    'hello 3 auth user-1 qw-3-c setname x',
    'config set requirepass qw-4-d',
    'acl setuser user-1 on >qw-5-e ~*',
  ];
  for (const line of lines) addSecretsIn(line);
  assert.is(hideSecrets('user-1 qw-1-a qw-2 b qw-3-c qw-4-d qw-5-e'), 'user-1 *** *** *** *** ***');
});

test('a login is recognised behind each prefix of the command language, and a key named auth is not', () => {
  const logins = [
    'at 1s try via 2 redis AUTH qu-1-aa # a comment',
    'n2> hello 3 auth ann qu-2-bb',
    'redis MIGRATE host 1 k 0 9 AUTH2 ann qu-3-cc',
    'redis auth ann otter',
  ];
  for (const line of logins) {
    addSecretOfLogin(line);
    for (const shown of [maskLogin(line), hideSecrets(line)]) assert.not.match(shown, /qu-\d|otter/);
    assert.is(maskLogin(line).length, line.length);
  }
  for (const line of ['put auth qu-data-1', 'redis HSET auth a qu-data-2', 'author qu-data-3']) {
    addSecretOfLogin(line);
    assert.is(hideSecrets(maskLogin(line)), line);
  }
});

test('a screen keeps its columns, and loses the beginning of a cut secret', () => {
  addSecret('qt-on-screen');
  assert.is(maskSecrets('│qt-on-screen│k=qt-on…│qt-o~│other…│'), '│************│k=*****…│****~│other…│');
});

test('a file loses the password of any URL, and keeps other URLs', () => {
  const kept = '{"url":"http://host:80","mail":"a@b"} http://host:80/a@b';
  assert.is(hideAllPasswords(`amqp://u:unknown-1@h ${kept}`), `amqp://u:***@h ${kept}`);
});

test('an error about a file of the wrong kind quotes no password, but quotes a typo', () => {
  const files = [
    'qv1-pass',
    '# old\nqv2-pass\nqv3-pass',
    '"qv4 and more"',
    'ann admin qv5\nbob admin qv5',
    '{"password": "qv6"}',
    'servers: ann:qv7@host:1\nport_start: 1',
  ];
  const errorOf = (text: string, parse: (text: string) => unknown): string => {
    noteFileText(text);
    try {
      return String(parse(text));
    } catch (error) {
      return textFor({}, messageOf(error));
    } finally {
      noteFileText('');
    }
  };
  for (const text of files)
    for (const parse of [parseMatrix, parseConfig, parseScript])
      assert.not.match(errorOf(text, parse), /qv\d/, text);
  assert.match(errorOf('kil 0', parseScript), 'found kil');
});

test('no text becomes a command of a CI server, and JSON keeps its meaning', () => {
  const texts = ['a\n::notice::x', '  ::error file=a::x', 'a\r::add-mask::x', 'a ##[group]', '##vso[a]'];
  for (const text of texts) {
    assert.not.match(textFor({}, text), /^\s*::|##\w*\[/m);
    assert.is(JSON.parse(textFor({}, JSON.stringify(text))), text);
  }
  assert.is(textFor({}, '::1 is loopback'), '::1 is loopback');
});

test('the history leaves out the commands that take a password', () => {
  const secret = [
    'AUTH a',
    'hello 3 auth u p',
    'config set a 1 requirepass p',
    'acl setuser u >p',
    'on 1 auth p',
  ];
  assert.equal(secret.filter(holdsSecret), secret);
  assert.equal(['set a 1', 'get auth', 'hello 3', 'config get requirepass'].filter(holdsSecret), []);
});

test('the output of a child loses a secret that arrives in two pieces', async () => {
  addSecret('qx-two-pieces');
  const [from, to] = [new PassThrough(), new PassThrough()];
  relayOutput(from, to);
  from.write(Buffer.from('\xff\nqx-two', 'latin1'));
  from.end('-pieces!');
  await once(from, 'end');
  assert.is((await buffer(to.end())).toString('latin1'), '\xff\n***!');
});

test('a trace and the log of a node lose a secret, and the numbers of a trace stay', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-secrets-'));
  const text = `put a ${addSecret('123456789012345')}`;
  const trace = new TraceFile(join(folder.path, 'trace'));
  trace.add(0, { ev: 'told', detail: { text }, id: 123456789012345 });
  trace.close();
  const { detail, id } = JSON.parse(readFileSync(join(folder.path, 'trace'), 'utf8'));
  assert.equal([detail, id], [{ text: 'put a ***' }, 123456789012345]);
  const log = new LogFile(join(folder.path, 'log'));
  log.add(text);
  await log.close();
  assert.is(readFileSync(join(folder.path, 'log'), 'utf8'), 'put a ***\n');
});

test.run();
