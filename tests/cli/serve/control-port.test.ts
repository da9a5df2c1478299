/**
 * Tests that commands reach the cluster whatever the state of its nodes, including the node that a command is about.
 *
 * @module
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { loadConfig } from '../../../src/base/config/load-config.ts';
import { runLine } from '../../../src/cli/remote/command-line.ts';
import { askCluster } from '../../../src/cli/remote/connection.ts';
import { runKeyCommand } from '../../../src/cli/remote/key-command.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { inLongForm } from '../../helpers/long-form.ts';
import { eventually, raftkv, type Server, startServer, workspace } from '../../helpers/serve.ts';
import { runner } from '../runner.ts';

const test = suite('the control port');

const PORT = await freePorts(10);
const CONTROL_PORT = PORT + 11_000;
const space = workspace(3, PORT);
const { good, bad } = runner(space.config);
const { config } = loadConfig({ path: space.config });
let server: Server;

test.before(async () => {
  // Another program uses the port at first.
  const other = createServer().listen(CONTROL_PORT, '127.0.0.1');
  await once(other, 'listening');
  server = await startServer([space.config, '--memory']);
  other.close();
});

test.after(async () => {
  await server.end('SIGKILL');
  space.remove();
});

/** Runs a line like `raftkv chaos CONFIG LINE`, but without a new process. */
const chaos = (line: string): Promise<string> => runLine(config, line);
const isAvailable = (): Promise<string> => chaos('expect available within 20s');
const statesOf = async (): Promise<readonly string[]> => {
  const status = JSON.parse(String(plain(await askCluster(config, ['RAFT', 'STATUS'])))) as ClusterStatus;
  return status.nodes.map(({ state }) => state);
};

const ask = async (port: number, ...args: readonly string[]): Promise<string> => {
  const connection = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
  const outcome = await connection.execute(args);
  connection.close();
  return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
};

test('a port that is taken is said and tried again; the cluster serves meanwhile', async () => {
  assert.match(server.output(), new RegExp(`no control port: port ${CONTROL_PORT} is in use`));
  assert.is(good('client', 'put', 'k', 'v'), 'OK');
  const answer = () => ask(CONTROL_PORT, 'PING').catch(() => undefined);
  assert.is(await eventually('the control port', answer), 'PONG');
});

test('every node can be killed, the first one and the leader too, and the answer says so', async () => {
  for (const node of [0, 1, 2]) {
    assert.is(await chaos(`kill ${node}`), `killed: ${node}`);
    await chaos(`revive ${node}`);
    await isAvailable();
  }
  assert.match(good('chaos', 'kill', 'leader'), /^killed: \d$/);
  await chaos('revive all');
  assert.is(await chaos('restart all'), 'restarted: 0,1,2');
  await isAvailable();
  assert.is(await chaos('remove 0'), 'node 0 is removed');
  await chaos('add 0');
  await isAvailable();
});

test('a server that is busy for a while is waited for: a node that is killed could not answer', async () => {
  server.child.kill('SIGSTOP');
  setTimeout(() => server.child.kill('SIGCONT'), 1_000);
  assert.is(await chaos('kill 0'), 'killed: 0');
  await chaos('revive 0');
  await isAvailable();
});

test('a first node that is silent, or cut off, keeps nobody from reading, writing and taking backups', async () => {
  for (const [fault, end] of [
    ['pause 0', 'resume 0'],
    ['isolate 0', 'heal'],
  ] as const) {
    await chaos(fault);
    await isAvailable();
    assert.is(plain(await runKeyCommand(config, ['SET', 'k', fault], 0)), 'OK');
    assert.is(plain(await runKeyCommand(config, ['GET', 'k'], 0)), fault);
    await chaos(end);
  }
  await chaos('pause 0');
  const file = join(space.folder, 'backup');
  const backup = raftkv('backup', file, '--config', space.config);
  assert.is(backup.code, 0, backup.stderr);
  await chaos('resume 0');
});

test('when no node is left, status, resume and revive still work', async () => {
  await chaos('pause all');
  assert.equal(await statesOf(), ['paused', 'paused', 'paused']);
  await chaos('resume all');
  await chaos('kill all');
  assert.equal(await statesOf(), ['down', 'down', 'down']);
  // No program listens at the port of a dead node, as in production.
  assert.match(await ask(PORT, 'PING').catch(String), /connection refused/);
  assert.is(
    bad('client', 'get', 'k'),
    `raftkv: cannot connect to localhost:${PORT}: connection refused; if no cluster runs, start one with raftkv serve`,
  );
  await chaos('revive all');
  await isAvailable();
});

test('keys are not at this port', async () => {
  assert.match(await ask(CONTROL_PORT, 'GET', 'k'), /^ERR this port takes commands for the whole cluster/);
  assert.match(await ask(CONTROL_PORT, 'INFO'), /# Server/);
});

inLongForm(test)('a transfer in stopped time ends, and names the cause', async () => {
  await chaos('wait until converged');
  await chaos('speed 0');
  const failure = await runLine({ ...config, rpcTimeoutMs: 1_000 }, 'transfer follower').catch(String);
  await chaos('speed 1');
  assert.match(failure, /outcome unknown.*because time stands still/);
});

inLongForm(test)('an operation on keys names stopped time as the cause of its failure', async () => {
  await chaos('wait until converged');
  await chaos('speed 0');
  const failure = bad('client', 'incr', 'stopped');
  await chaos('speed 1');
  assert.match(failure, 'because time stands still: `raftkv chaos resume all`');
});

test.run();
