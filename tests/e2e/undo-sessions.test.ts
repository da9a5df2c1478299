/** @module Undoes a FLUSHALL after which a user of express-session has logged out, and redlock has released a lock. */

import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { RedisStore } from 'connect-redis';
import { Redis } from 'ioredis';
import { createClient } from 'redis';
import { test } from 'uvu';
import { raftkv } from '../helpers/serve.ts';
import { ServedStore } from '../ops/undo/served-store.ts';

const require = createRequire(import.meta.url);
const [express, session, Redlock] = ['express', 'express-session', 'redlock'].map(name => require(name));

interface Request {
  readonly session: { user?: string; destroy(done: () => void): void };
}
interface Response {
  send(text?: string): void;
}

test('the user stays logged out and the lock free, until the operator asks for their keys', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const store = cleanUp.adopt(await ServedStore.start(), each => each.stop());
  const client = cleanUp.adopt(
    await createClient({ url: `redis://127.0.0.1:${store.port}` }).connect(),
    each => each.destroy(),
  );
  const app = express()
    .use(
      session({ store: new RedisStore({ client }), secret: 'test', resave: false, saveUninitialized: false }),
    )
    .get('/login', (request: Request, response: Response) => {
      request.session.user = 'ann';
      response.send();
    })
    .get('/logout', (request: Request, response: Response) => request.session.destroy(() => response.send()))
    .get('/user', (request: Request, response: Response) => response.send(request.session.user ?? 'nobody'));
  const server = cleanUp.adopt(app.listen(0, '127.0.0.1'), each => void each.close());
  await once(server, 'listening');
  const visit = (path: string, cookie = '') =>
    fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/${path}`, { headers: { cookie } });
  const cookie = (await visit('login')).headers.getSetCookie()[0]?.split(';')[0];
  const redis = cleanUp.adopt(new Redis(store.port, '127.0.0.1'), each => each.disconnect());
  const lock = await new Redlock([redis], { retryCount: 0 }).lock('lock:report', 3_600_000);
  await store.send('SET price 5', 'FLUSHALL');
  await visit('logout', cookie);
  await assert.rejects(lock.unlock());

  const undoWith = async (...options: readonly string[]) => {
    const { code } = raftkv(
      'undo',
      '--match',
      'flushall',
      '--data',
      store.space.data,
      '--config',
      store.space.config,
      '--apply',
      ...options,
    );
    return [
      code,
      await (await visit('user', cookie)).text(),
      ...(await store.send('EXISTS lock:report', 'GET price')),
    ];
  };
  assert.deepEqual(await undoWith(), [1, 'nobody', 0, null]);
  assert.deepEqual(await undoWith('--keep-newer'), [0, 'nobody', 0, '5']);
  assert.deepEqual(await undoWith('--keep-newer', '--with-expiring'), [0, 'ann', 0, '5']);
  assert.deepEqual(await undoWith('--overwrite'), [0, 'ann', 1, '5']);
});

test.run();
