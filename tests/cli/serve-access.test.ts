/**
 * Tests that the settings from `config.txt`, the environment and the flags of `raftkv serve` reach the gateways, and that this project's
 * programs authenticate with them.
 *
 * @module
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type ClientConnection, type ClientReply, connect, plain } from '../../src/base/client/index.ts';
import { programPath } from '../../src/base/system/entries.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import {
  eventually,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  RAFTKV,
  type Server,
  startServer,
  workspace,
} from '../helpers/serve.ts';

const test = suite('serve: access and limits');
const PORT = await freePorts(10);
const METRICS_PORT = await freePorts(10);
const TUI = programPath('raftkv-tui');
const space = workspace(3, PORT, [PATIENT_REQUESTS, ...LASTING_LEADER]);
const environment = { ...process.env, RAFTKV_PASSWORD: 'from-environment' };
let server: Server;

test.before(async () => {
  writeFileSync(join(space.folder, 'users'), 'ann read-only hers\n');
  const more = ['max_key_bytes: 10', 'max_value_bytes: 20', 'max_clients: 5', 'users_file: users'];
  appendFileSync(space.config, `${more.join('\n')}\n`);
  process.env.RAFTKV_PASSWORD = 'from-environment';
  const flags = ['--memory', '--redirect', '--metrics-port', String(METRICS_PORT)];
  server = await startServer([space.config, ...flags]);
  delete process.env.RAFTKV_PASSWORD;
});
test.after(async () => {
  assert.is(await server.end('SIGTERM'), 0);
  space.remove();
});

const open = (node: number, password = 'from-environment', username = 'default'): Promise<ClientConnection> =>
  connect({ host: '127.0.0.1', port: PORT + node, timeoutMs: HANG_MS, username, password });

async function answer(client: ClientConnection, ...args: string[]): Promise<string> {
  const outcome = await client.execute(args);
  return outcome.kind === 'ok' ? String(plain(outcome.reply as ClientReply)) : outcome.error.message;
}

async function leaderOf(client: ClientConnection): Promise<number> {
  return Number((await answer(client, 'RAFT', 'LEADER')).split(',')[0]);
}

test('limits of sizes and connections, users and redirection are in force', async () => {
  const first = await open(0);
  const leader = await leaderOf(first);
  first.close();
  const client = await open(leader);
  assert.match(await answer(client, 'SET', 'k'.repeat(11), 'v'), /exceeds the limit of 10 bytes/);
  assert.match(await answer(client, 'SET', 'k', 'v'.repeat(21)), /exceeds the limit of 20 bytes/);
  assert.is(await answer(client, 'SET', 'k', 'v'), 'OK');
  assert.is(await answer(client, 'CONFIG', 'GET', 'maxclients'), 'maxclients,5');
  const follower = await open((leader + 1) % 3);
  assert.match(await answer(follower, 'GET', 'k'), new RegExp(`^MOVED \\d+ 127.0.0.1:${PORT + leader}$`));
  follower.close();
  const ann = await open(leader, 'hers', 'ann');
  assert.match(await answer(ann, 'SET', 'k', 'w'), /^NOPERM/);
  assert.is(await answer(ann, 'GET', 'k'), 'v');
  const others = await Promise.all([open(leader), open(leader), open(leader)]);
  const refused = await open(leader).catch((error: unknown) => String(error));
  assert.match(String(refused), /max number of clients reached|closed|ECONNRESET/);
  await eventually(
    'a line in the log',
    async () => /rejects new clients.* 5 .*max_clients/.test(server.output()) || undefined,
  );
  for (const each of [client, ann, ...others]) each.close();
});

test('the command line and the terminal UI take the password from the environment', () => {
  const run = (env: NodeJS.ProcessEnv, program: string, ...args: string[]) =>
    spawnSync(process.execPath, [program, ...args], { encoding: 'utf8', timeout: HANG_MS, env });
  const status = run(environment, RAFTKV, 'status', space.config, '--json');
  assert.is((JSON.parse(status.stdout) as ClusterStatus).nodes.length, 3);
  const attach = ['--connect', `127.0.0.1:${PORT}`, '--once', '--json'];
  const attached = run(environment, TUI, ...attach);
  assert.is(attached.status, 0, attached.stderr);
  assert.match(attached.stdout, /"nodes"/);
  const stranger = run({ ...process.env, RAFTKV_PASSWORD: '' }, TUI, ...attach);
  assert.is(stranger.status, 1);
  assert.match(stranger.stderr, /NOAUTH/);
});

test('a connection that keeps types reports a missing password like any other', async () => {
  const client = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: HANG_MS, keepsTypes: true });
  const refusal = await client.command(['INCR', 'n']).catch(String);
  client.close();
  assert.match(String(refusal), 'NOAUTH Authentication required');
});

test('metrics and health are served', async () => {
  assert.match(server.output(), `metrics: http://127.0.0.1:${METRICS_PORT}/metrics and /health\n`);
  const health = await eventually('health', async () => {
    const response = await fetch(`http://127.0.0.1:${METRICS_PORT}/health`);
    return response.status === 200 ? response : undefined;
  });
  assert.is(((await health.json()) as { nodesUp: number }).nodesUp, 3);
});

test.run();
