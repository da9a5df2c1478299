/** `status`, `client` and `chaos` find a cluster by its port or by the address of a node, without a config file. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { unusedMatrixNotice } from '../../src/base/config/matrix-beside.ts';
import { splitConfig } from '../../src/cli/remote/locate-cluster.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { PATIENT_REQUESTS, raftkv, type Server, startServer, workspace } from '../helpers/serve.ts';

const test = suite('finding a cluster');

const space = workspace(3, await freePorts(10), [PATIENT_REQUESTS]);
const matrix = join(space.folder, 'matrix');
let server: Server;
let port = '';

test.before(async () => {
  writeFileSync(matrix, '0 0.5 0\n0 0 0\n0 0 0\n');
  server = await startServer(['--config', space.config, '--memory', '--port', 'auto']);
  port = /ports (\d+)/.exec(server.output())?.[1] ?? '';
});

test.after(async () => {
  await server.end('SIGKILL');
  space.remove();
});

function good(...args: readonly string[]): string {
  const { code, stdout, stderr } = raftkv(...args);
  assert.is(code, 0, stderr);
  return stdout.trimEnd();
}

test('--port and --connect reach the cluster, also while the named node is down', () => {
  assert.is(good('client', 'put', 'a', '1', '--port', port), 'OK');
  assert.match(
    good('test', 'static', '--port', port, '--seconds', '1', '--rate', '200', '--timeout', '20000'),
    'PASS',
  );
  assert.match(good('backup', join(space.folder, 'backup'), '--port', port), 'everything up to entry');
  assert.is(good('chaos', '--connect', `localhost:${Number(port) + 1}`, 'kill', '0'), 'killed: 0');
  assert.match(good('status', '--port', port), /2 of 3 up/);
  assert.is(good('client', '--connect', `localhost:${port}`, 'get', 'a'), '1');
});

test('two ways to name a cluster are refused', () => {
  const { code, stderr } = raftkv('status', space.config, '--connect', `localhost:${port}`);
  assert.is(code, 2);
  assert.match(stderr, '--connect and a config file cannot both be given');
});

test('the first word is the config only if it is no operation, or if an operation follows the file', () => {
  const isOperation = (word: string): boolean => ['kill', 'get', matrix].includes(word);
  const pathOf = (...words: string[]) => splitConfig(words, isOperation).path;
  assert.is(pathOf('kill', 'leader'), undefined);
  assert.is(pathOf('kil', 'leader'), undefined);
  assert.is(pathOf('get', 'get'), undefined);
  assert.is(pathOf(matrix), undefined);
  assert.is(pathOf(matrix, 'get'), matrix);
  assert.is(pathOf('missing', 'kill', '1'), 'missing');
  assert.is(pathOf(space.config, 'fly'), space.config);
});

test('serve says how to apply a matrix with faults beside the config', () => {
  assert.match(server.output(), /matrix has faults and is not applied: start with --matrix \S*matrix,/);
  assert.match(unusedMatrixNotice(space.config, 5) ?? '', 'it needs --nodes 3');
  writeFileSync(matrix, '0 x\n');
  assert.match(unusedMatrixNotice(space.config, 3) ?? '', 'would reject it');
  writeFileSync(matrix, '0 0\n0 0\n');
  assert.is(unusedMatrixNotice(space.config, 3), null);
});

test.run();
