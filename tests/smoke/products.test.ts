/**
 * Starts each product of the README once, with nothing but Node.js. The slow tier tests the details.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../src/base/client/connection.ts';
import { shippedFile } from '../../src/base/config/load-config.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { needsPosix } from '../helpers/needs-posix.ts';
import { runCommand } from '../helpers/run-command.ts';
import { eventually, startServer, workspace } from '../helpers/serve.ts';
import { startRedis } from '../helpers/start-redis.ts';

const test = suite('the products of the README');
const posixTest = needsPosix(test, 'try and challenge need process groups');
const PORT = await freePorts(10);
const TRY_PORT = await freePorts(10);
const CONTROL_PORT = PORT + 11_000;
const space = workspace(1, PORT, ['cluster_enabled: no']);
test.after(() => space.remove());

const start = (program: string, ...args: readonly string[]): Promise<string> =>
  runCommand(space.folder, [process.execPath, shippedFile(`scripts/${program}.js`), ...args]);

/** Repeats a command until it has a result, as a client must during an election. */
const resultOf = (port: number, ...args: readonly string[]): Promise<string> =>
  eventually(args.join(' '), async () => {
    const connection = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
    const outcome = await connection.execute(args);
    connection.close();
    return outcome.kind === 'ok' ? JSON.stringify(outcome.reply) : undefined;
  });

/** Returns the arguments of a `try` in which a correct program loses one reply. */
function oneLostReply(): readonly string[] {
  writeFileSync(join(space.folder, 'lost.chaos'), 'clients break before reply of next sadd\n');
  return [
    '--script',
    'lost.chaos',
    '--',
    process.execPath,
    shippedFile('examples/programs/counter-once.mjs'),
  ];
}

test('raftkv-tui stores a key, loses its leader and reads the key back', async () => {
  const commands = 'put greeting hello; kill leader; wait until available; get greeting';
  assert.match(
    await start(
      'raftkv-tui',
      shippedFile('config.txt'),
      '--port',
      String(await freePorts(11)),
      '--exec',
      commands,
    ),
    /^"hello"$/m,
  );
});

test('raftkv serve keeps a key when its leader restarts', async () => {
  await using _server = await startServer(['--nodes', '3', '--data', space.data, '--port', String(PORT)]);
  await resultOf(PORT, 'set', 'greeting', 'hello');
  assert.match(await resultOf(CONTROL_PORT, 'CHAOS', 'restart', 'leader'), 'restarted');
  assert.match(await resultOf(PORT + 1, 'get', 'greeting'), 'hello');
});

test('raftkv run plays a chaos script, and checks what it expects', async () => {
  const lines = [
    'nodes 3',
    'config rpc_timeout 60',
    'put a 1',
    'kill leader',
    'expect value of a is 1 within 240s',
  ];
  writeFileSync(join(space.folder, 'failover.chaos'), `${lines.join('\n')}\n`);
  assert.match(await start('raftkv', 'run', 'failover.chaos'), /^PASS/m);
});

test('raftkv concurrent-test judges the replies of a cluster', async () => {
  const small = '--nodes 3 --clients 4 --seconds 2 --timeout 60000 --workload register,counter'.split(' ');
  const output = await start('raftkv', 'concurrent-test', 'static', ...small);
  assert.match(output, /^Linearizable +yes.*^PASS/ms);
});

test('raftkv lab writes its page, with the licences of the code in it', async () => {
  await start('raftkv', 'lab', '--out', 'lab.html');
  assert.match(readFileSync(join(space.folder, 'lab.html'), 'utf8'), /^acorn \S+ \(MIT\)\n\nMIT License/m);
});

posixTest('raftkv try passes a program that survives a lost reply', async () => {
  assert.match(await start('raftkv', 'try', '--port', String(TRY_PORT), ...oneLostReply()), /^PASS/m);
});

posixTest('raftkv try --target puts the same fault in front of a server that already runs', async () => {
  await using _server = await startServer([space.config, '--memory']);
  assert.match(
    await start(
      'raftkv',
      'try',
      '--target',
      `redis://127.0.0.1:${PORT}`,
      '--flush',
      '--port',
      String(TRY_PORT),
      ...oneLostReply(),
    ),
    /^PASS/m,
  );
});

test('startRedis starts a store that keeps a key', async () => {
  await using server = await startRedis();
  await resultOf(server.port, 'set', 'greeting', 'hello');
  assert.match(await resultOf(server.port, 'get', 'greeting'), 'hello');
});

posixTest('raftkv challenge passes a correct node', async () => {
  const node = shippedFile('examples/nodes/node.mjs');
  assert.match(await start('raftkv', 'challenge', '1', '--node', node), /^PASS/m);
});

test('raftkv sim finds no broken rule in a short seed', async () => {
  const short = '--seed 1 --nodes 3 --seconds 3 --faults kill'.split(' ');
  assert.match(await start('raftkv', 'sim', ...short), /^1 run: 1 passed/m);
});

test.run();
