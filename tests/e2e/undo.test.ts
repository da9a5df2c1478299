/**
 * Runs the commands of "Undo a mistake" in docs/operate/operations.md on one host and on three, while clients write and nodes take snapshots.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import { ClusterClient, plain } from '../../src/base/client/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import {
  eventually,
  LASTING_LEADER,
  PATIENT_REQUESTS,
  RAFTKV,
  raftkv,
  startServer,
  workspace,
} from '../helpers/serve.ts';
import { ALL, ThreeHosts } from './three-hosts.ts';

const test = suite('undoing a mistake');
const PAGE = readFileSync(new URL('../../docs/operate/operations.md', import.meta.url), 'utf8');
const SECTION = PAGE.split(/^## /m).find(text => text.startsWith('Undo a mistake\n')) ?? '';
const [FLUSHALL = [], DEL = []] = [...SECTION.matchAll(/^```sh\n([\s\S]*?)\n```$/gm)].map(([, block = '']) =>
  block.split('\n'),
);
const SETTINGS = ['snapshot_entries: 20', PATIENT_REQUESTS, ...LASTING_LEADER];
const USERS = Array.from({ length: 50 }, (_, at) => `user:${at}`);

/** @param restart restarts the host that has the directory `data` */
async function undoMistakes(port: number, data: string, restart: () => Promise<void>): Promise<void> {
  const client = new ClusterClient({
    nodes: [{ host: '127.0.0.1', port }],
    timeoutMs: HANG_MS,
    deadlineMs: HANG_MS,
  });
  const ask = async (...words: readonly string[]): Promise<unknown> => plain(await client.command(words));
  const run = async (line: string): Promise<string> => {
    const command = line
      .replace(/^raftkv /, `"${process.execPath}" "${RAFTKV}" `)
      .replace('raftkv-data', data)
      .replace(':5001', `:${port}`);
    return (await promisify(exec)(command, { cwd: dirname(data), timeout: HANG_MS })).stdout;
  };
  const follow = async ([search = '', backup = '', migrate = '']: readonly string[], name: string) => {
    const [, index] = new RegExp(`^(\\d+)  \\S+  ${name}`, 'm').exec(await run(search)) ?? [];
    await run(backup.replace(/--before \d+/, `--before ${index}`));
    await run(migrate);
  };
  let writes = 0;
  let isLoaded = true;
  const load = (async () => {
    for (; isLoaded; writes++) await client.execute(['SET', `load:${writes % 10}`, 'x'.repeat(1_000)]);
  })();
  const snapshotsPass = (): Promise<true> => {
    const enough = writes + 120;
    return eventually('more writes', async () => writes > enough || undefined);
  };
  try {
    await ask('MSET', ...USERS.flatMap(key => [key, `name of ${key}`]));
    await ask('RPUSH', 'jobs', 'a', 'b');
    await snapshotsPass();
    await ask('FLUSHALL');
    await ask('SET', 'user:0', 'written since');
    await snapshotsPass();
    await run(`raftkv backup ordinary.backup --connect 127.0.0.1:${port}`);
    await restart();
    await snapshotsPass();
    assert.ok(readdirSync(data, { recursive: true }).some(name => name.includes('history-snapshot')));

    await follow(FLUSHALL, 'FLUSHALL');
    const names = USERS.map((key, at) => (at === 0 ? 'written since' : `name of ${key}`));
    assert.deepEqual(await ask('MGET', ...USERS), names);
    assert.deepEqual(await ask('LRANGE', 'jobs', '0', '-1'), ['a', 'b']);

    await ask('DEL', 'user:42', 'user:43');
    await snapshotsPass();
    await follow(DEL, 'DEL');
    assert.deepEqual(await ask('MGET', 'user:42', 'user:43'), ['name of user:42', null]);

    const { entries, history } = JSON.parse(
      await run('raftkv inspect raftkv-data --log --match flushall --json'),
    );
    assert.deepEqual([entries.length, entries[0].commands, history[0].first], [1, [['flushall']], 1]);
    const keysWith = async (option: string, value: string): Promise<number> =>
      JSON.parse(
        await run(`raftkv backup with-${option}.backup --data raftkv-data --json --${option} ${value}`),
      ).keys;
    assert.equal(await keysWith('before', entries[0].time), USERS.length + 11);
    assert.equal(await keysWith('skip-entry', entries[0].index), USERS.length + 10);
  } finally {
    isLoaded = false;
    await load;
    client.close();
  }
}

test('on one host', async () => {
  const port = await freePorts(10);
  const space = workspace(3, port, SETTINGS);
  const start = () => startServer([space.config, '--data', space.data]);
  let server = await start();
  try {
    await undoMistakes(port, space.data, async () => {
      await server.end('SIGKILL');
      server = await start();
    });
  } finally {
    await server.end('SIGKILL');
    space.remove();
  }
});

test('on three hosts', async () => {
  const port = await freePorts(10);
  const hosts = new ThreeHosts(port, SETTINGS.slice(1));
  try {
    for (const host of ALL) hosts.launch(host);
    await hosts.until('all hosts are ready', () => ALL.every(host => /^ready/m.test(hosts.said(host))));
    await undoMistakes(port, hosts.dataOf(0), async () => {
      await hosts.end(ALL, 'SIGTERM');
      for (const host of ALL) hosts.launch(host);
      await hosts.until('all hosts are back', () => ALL.every(host => /^ready/m.test(hosts.said(host))));
    });
  } finally {
    await hosts.close();
  }
});

test('a mistyped command names the cause', () => {
  const missing = 'no-folder/missing.backup';
  assert.match(raftkv('inspect', missing).stderr, /missing\.backup does not exist/);
  assert.match(raftkv('inspect', '.', '--match', 'a').stderr, /--match needs --log/);
  assert.match(raftkv('backup', missing, '--before', '5').stderr, /--before needs --data/);
  assert.match(raftkv('backup', missing, '--before', '2999-01-01T00:00').stderr, /it is only 20/);
});

test.run();
