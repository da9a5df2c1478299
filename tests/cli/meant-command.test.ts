/** Tests command lines and files as users type and paste them. The error names the cause. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadMatrix } from '../../src/base/config/load-config.ts';
import { parseConfig } from '../../src/base/config/parse-config.ts';
import { readText } from '../../src/base/text/read-text.ts';
import { meantBy } from '../../src/cli/program.ts';
import { lineOfWords } from '../../src/cli/remote/command-line.ts';
import { parse } from '../../src/cluster/chaos/language/parse.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import { remarkOn } from '../../src/cluster/chaos/language/remark.ts';
import { namesIn } from '../../src/flags/arguments.ts';
import { parsePlan } from '../../src/sim/plan/plan-file.ts';
import { RAFTKV, raftkv } from '../helpers/serve.ts';

const test = suite('commands and files as people write them');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-typed-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('a typographic dash and an option before its command are named', () => {
  const commands = ['serve', 'check'];
  assert.is(
    meantBy(['check', 'x', '—threads', '2'], commands),
    '—threads begins with a typographic dash: write --threads',
  );
  assert.is(
    meantBy(['--memory', '--port=7000', 'serve', 'a b.txt'], commands),
    "put the options after the command: raftkv serve --memory --port=7000 'a b.txt'",
  );
  assert.is(meantBy(['check', 'x', '--threads', '2'], commands), null);
  assert.is(meantBy(['--help', 'serve'], commands), null);
  const { code, stderr } = raftkv('status', 'here', '–watch');
  assert.equal(
    [code, stderr],
    [2, 'Invalid operation: –watch begins with a typographic dash: write --watch\n'],
  );
});

test('the host option of redis-cli is refused, and -h still prints the help', () => {
  for (const line of [
    'client -h 127.0.0.1 put k v',
    'client put k v -h 127.0.0.1',
    'client put k -h',
    'chaos heal -h 127.0.0.1',
    'backup store.backup -h 127.0.0.1',
    'hosts remove 127.0.0.2 -h 127.0.0.1',
    'status -h 127.0.0.1',
    'test static -h 127.0.0.1',
  ]) {
    const refused = raftkv(...line.split(' '));
    assert.equal([refused.code, refused.stdout], [2, ''], line);
    assert.match(refused.stderr, /-h prints the help: to name a host, write --connect HOST:PORT/);
  }
  assert.match(raftkv('serve', '-h', '127.0.0.1').stderr, /to name a host, write --host NAME/);
  assert.match(raftkv('status', '-h', RAFTKV).stdout, /^Usage: raftkv status/);
  assert.match(raftkv('hosts', 'remove', '127.0.0.2', '-h').stdout, /^Usage: raftkv hosts/);
  assert.match(raftkv('test', '-h', 'static', '--seconds', '1').stdout, /^Usage: raftkv test/);
  const help = raftkv('client', '--port', '7000', '-h', 'put');
  assert.is(help.code, 0);
  assert.match(help.stdout, /put KEY VALUE/);
});

test('an address is no config', () => {
  const { code, stderr } = raftkv('status', '127.0.0.1:7000');
  assert.is(code, 2);
  assert.match(stderr, /127\.0\.0\.1:7000: expected the config file of the cluster, found an address/);
});

test('the first format of the config is named, with the keys that say the same', () => {
  assert.throws(
    () =>
      parseConfig(
        '# mine\nN: 4\nnode0: a.org:7000\nnode1: a.org:7001\nnode2: b.org:7000\nnode3: b.org:7001\n',
      ),
    /^config\.txt:2: .*old config format.*«servers: a\.org, b\.org», «num_of_nodes_in_each_aws: 2» and «port_start: 7000»$/,
  );
  assert.throws(
    () => parseConfig('N: 2\nnode0: a:1\nnode1: b:9'),
    /write servers, num_of_nodes_in_each_aws and port_start/,
  );
});

test('a number of seconds that is rather one of milliseconds is read as ever, and said', () => {
  const remarks: string[] = [];
  const text = 'rpc_timeout: 250\nelection_timeout_start: 3\nelection_timeout_end: 5s\n';
  const config = parseConfig(text, 'c', undefined, remark => remarks.push(remark));
  assert.is(config.rpcTimeoutMs, 250_000);
  assert.equal(remarks, ['c:1: rpc_timeout: 250 was read as 250 seconds; for milliseconds write 250ms']);
  assert.match(remarkOn('clock 1 -20') ?? '', /-20 was read as milliseconds: write -20ms, or -20s/);
  assert.equal(
    [remarkOn('clock 1 20ms'), remarkOn('clock 1 0'), remarkOn('put clock 20')],
    [null, null, null],
  );
});

test('typographic quotes are refused by name, and stored within others', () => {
  for (const line of ['put k ‘x’', 'put k “two words”', 'put «k» v'])
    assert.throws(() => parse(line), /expected the quotes " or '/);
  const stored = parse('put k "‘x’"');
  assert.equal(parse(print(stored ?? { kind: 'status' })), stored);
  assert.throws(() => lineOfWords(['put', 'k', '“two', 'words”']), /“two begins with a typographic quote/);
  assert.is(parse('put k don’t')?.kind, 'put');
});

test('a matrix within a command may have percent, as one in a file', () => {
  assert.equal(parse('matrix 0 7%; 100% 0'), {
    kind: 'matrix',
    rows: [
      [0, 0.07],
      [1, 0],
    ],
  });
  assert.equal(parse('matrix 0 0,25; 0 0'), {
    kind: 'matrix',
    rows: [
      [0, 0.25],
      [0, 0],
    ],
  });
  assert.throws(() => parse('matrix 0 7%; 0.5 0'), /column 14: expected a percent sign/);
});

test('~ is the home folder where no shell stands between', () => {
  const home = process.env.HOME;
  writeFileSync(join(folder, 'links'), '0 1\n0 0\n');
  process.env.HOME = folder;
  try {
    assert.equal(loadMatrix('~/links'), [
      [0, 1],
      [0, 0],
    ]);
  } finally {
    process.env.HOME = home;
  }
});

test('names in a list may have blanks between them', () => {
  assert.equal(namesIn(' register, counter ,bank'), ['register', 'counter', 'bank']);
});

test('a typo in a plan is quoted', () => {
  assert.throws(() => parsePlan('{\n  "seed": 1,\n  "scripts": True\n}'), /not JSON: .*True/s);
  assert.throws(() => parsePlan('{"seed": 1'), /the file is not whole|no JSON|not JSON/);
});

test('files of other programs are named', () => {
  const said = (name: string, bytes: Buffer): string => {
    const path = join(folder, name);
    writeFileSync(path, bytes);
    try {
      return readText(path);
    } catch (error) {
      return (error as Error).message;
    }
  };
  assert.match(
    said('m.npy', Buffer.from('\x93NUMPY\x01\x00v\x00', 'latin1')),
    /file of numpy: .* numpy\.savetxt/,
  );
  assert.match(said('m.xlsx', Buffer.from('PK\x03\x04\x14\x00\x06\x00', 'latin1')), /workbook or a zip file/);
});

test('an interrupted simulation says how far it came, and is no success', async () => {
  const child = spawn(process.execPath, [
    RAFTKV,
    'sim',
    '--seeds',
    '1000000',
    '--threads',
    '1',
    '--seconds',
    '1',
  ]);
  let said = '';
  child.stderr.on('data', (chunk: Buffer) => {
    said += chunk;
    // The first progress line is printed after some runs have ended.
    if (!child.killed && /^\d+\/1000000/m.test(said)) child.kill('SIGINT');
  });
  const code = await new Promise(resolve => child.once('close', resolve));
  assert.is(code, 130);
  assert.match(said, /interrupted after \d+ of 1000000 seeds/);
});

test.run();
