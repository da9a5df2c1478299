/**
 * Tests the hook for old versions of node-redis, with stand-ins for their methods.
 *
 * @module
 */
import { createRequire } from 'node:module';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../../src/base/config/load-config.ts';
import type { CallNote } from '../../../../tools/try/hook-notes.ts';

type Sent = readonly [name: string, args: unknown[], callback?: (reply: string) => void];

class RedisClient {
  readonly queue: Sent[] = [];

  send_command(...sent: Sent): void {
    this.queue.push(sent);
  }
}

const { watchLoaded } = createRequire(import.meta.url)(shippedFile('tools/try/hooks/clients.cjs')) as {
  watchLoaded(modules: object): { takeNotes(): readonly CallNote[]; stop(): void };
};

test('a call is noted once, also if the library sends it again, and its callback gets the reply', () => {
  const watch = watchLoaded({ '/app/node_modules/redis/index.js': { exports: { RedisClient } } });
  const [client, replies] = [new RedisClient(), [] as string[]];
  try {
    client.send_command('get', ['a', (reply: string) => replies.push(reply)]);
    client.send_command('get', ['b'], reply => replies.push(reply));
    for (const sent of client.queue.splice(0)) client.send_command(...sent);
    for (const [, [key], callback] of client.queue) callback?.(`value of ${key}`);
    assert.equal(
      watch.takeNotes().map(({ words }) => words.join(' ')),
      ['get a', 'get b'],
    );
    assert.equal(replies, ['value of a', 'value of b']);
  } finally {
    watch.stop();
  }
});

test('the calls of node-redis 4.0, whose package has another scope, are noted', () => {
  class Queue {
    addCommand(_words: readonly string[]): Promise<string> {
      return Promise.resolve('OK');
    }
  }
  const path = '/app/node_modules/@node-redis/client/dist/lib/client/commands-queue.js';
  const watch = watchLoaded({ [path]: { exports: { default: Queue } } });
  try {
    void new Queue().addCommand(['GET', 'a']);
    assert.equal(watch.takeNotes()[0]?.words, ['GET', 'a']);
  } finally {
    watch.stop();
  }
});

test.run();
