/** Tests which calls a client makes at a node that is cut off. That node serves stale reads, and its writes time out. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClientConnection } from '../../src/base/client/index.ts';
import { Load } from '../../src/harness/load/load.ts';

const test = suite('a load with stale reads');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-stale-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

const CALLS = 16;

/** Returns the names of the first commands of one client, separated by spaces. */
async function commandsOf(stale: boolean, readShare: number): Promise<string> {
  const names: string[] = [];
  const connection = {
    closed: false,
    close: () => undefined,
    command: async () => ({ kind: 'status', text: 'OK' }),
    execute: async ([name]: [string]) => {
      if (names.push(name) === CALLS) load.stop();
      if (name === 'GET') return { kind: 'ok', reply: { kind: 'nil' } };
      return { kind: 'unknown', error: { code: 'timeout', replyCode: null } };
    },
  };
  const load: Load = new Load({
    nodes: [{ host: 'localhost', port: 1 }],
    clients: 1,
    seed: 1,
    historyPath: join(folder, 'history.jsonl'),
    timeoutMs: 600,
    access: {},
    connect: () => connection as unknown as ClientConnection,
  });
  await load.run({ name: 'cut off', workloads: ['register'], durationMs: 600_000, readShare, stale });
  await load.close();
  return names.join(' ');
}

test('a client reads after each write that times out, so that a short run sees the stale data', async () => {
  const commands = await commandsOf(true, 0.1);
  assert.match(commands, 'SET GET SET GET');
  assert.not.match(commands, 'SET SET');
});

test('the share of reads stays as it is without stale reads, and a load without reads gets none', async () => {
  assert.match(await commandsOf(false, 0.1), 'SET SET');
  assert.not.match(await commandsOf(true, 0), 'GET');
});

test.run();
