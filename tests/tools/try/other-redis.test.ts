/** Tests that `try` runs a program only once if it uses another Redis. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { RAFTKV } from '../../helpers/serve.ts';
import { type RedisServer, startRedis } from '../../helpers/start-redis.ts';

const test = suite('a program that uses another Redis');
const CLIENT = JSON.stringify(fileURLToPath(import.meta.resolve('ioredis')));

/** Tries a program that counts its runs in the other server. Returns the messages and that count. */
async function tryAt(other: RedisServer): Promise<readonly [string, unknown]> {
  const program = `new (require(${CLIENT}))('redis://127.0.0.1:${other.port}').incr('runs').then(() => process.exit(0))`;
  const words = ['try', '--nodes', '1', '--port', String(await freePorts(1)), '--', 'node', '-e', program];
  const errors = await new Promise<string>(resolve => {
    execFile(process.execPath, [RAFTKV, ...words], (failure, _, stderr) =>
      resolve(failure === null ? '' : stderr),
    );
  });
  const client = await connect({ host: '127.0.0.1', port: other.port, timeoutMs: HANG_MS });
  return [errors, plain(await client.command(['GET', 'runs']).finally(() => client.close()))];
}

test('is stopped after one run', async () => {
  await using other = await startRedis();
  const [cause, runs] = await tryAt(other);
  assert.equal([cause.includes('to another Redis'), runs], [true, '1']);
});

test.run();
