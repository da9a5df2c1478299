/** Tests the gateway's part of shared rounds in virtual time: which calls count as prompt, and how long a write waits for other clients. */
import '../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import type { MemoryEngine } from '../../helpers/memory-engine.ts';
import { inVirtualTime } from '../../helpers/virtual/clock.ts';
import { RawClient, startGateway } from './helpers.ts';

const CALL_MS = 100;

interface Scene {
  readonly engine: MemoryEngine;
  readonly clients: readonly [RawClient, RawClient, RawClient, RawClient];
  /** For each call so far, whether it was prompt. */
  readonly calls: readonly boolean[];
  /** Lets these clients write at the same moment, and answers them after `CALL_MS`. */
  write(...clients: RawClient[]): Promise<void>;
}

function withGateway(isSharing: boolean, use: (scene: Scene) => Promise<void>): Promise<void> {
  return inVirtualTime(async () => {
    const calls: boolean[] = [];
    const sharing = { isOn: () => isSharing, countCall: (isPrompt: boolean) => void calls.push(isPrompt) };
    const { gateway, engine, port } = await startGateway({ sharing });
    engine.mode = { kind: 'hold' };
    const open = () => RawClient.open(port);
    const clients = [await open(), await open(), await open(), await open()] as const;
    const write = async (...writers: RawClient[]): Promise<void> => {
      for (const client of writers) client.command('SET', 'key', 'value');
      await sleep(CALL_MS);
      engine.release();
      await Promise.all(writers.map(({ socket }) => once(socket, 'data')));
    };
    try {
      await use({ engine, clients, calls, write });
    } finally {
      engine.release();
      for (const client of clients) client.close();
      await gateway.close();
    }
  });
}

test('a call is prompt if the client has paused for at most half the duration of its last call', () =>
  withGateway(false, async ({ clients: [client], calls, write }) => {
    await write(client);
    for (const pauseMs of [1, 0.4 * CALL_MS, 0.6 * CALL_MS, 1]) {
      await sleep(pauseMs);
      await write(client);
    }
    assert.deepEqual(calls, [false, true, true, false, true]);
  }));

test("the reply to one client does not make another client's call prompt", () =>
  withGateway(false, async ({ clients: [first, second], calls, write }) => {
    await write(first);
    await write(second);
    assert.deepEqual(calls, [false, false]);
  }));

for (const [isSharing, name, heldBatches] of [
  [true, 'waits for the other client of its last batch, but only briefly', 0],
  [false, 'leaves at once while no rounds are shared', 1],
] as const) {
  test(`a write ${name}`, () =>
    withGateway(isSharing, async ({ engine, clients, write }) => {
      await write(...clients);
      assert.equal(engine.writeBatches, 3, 'the last two clients have shared a batch');
      clients[3].command('SET', 'key', 'value');
      await sleep(1);
      assert.equal(engine.heldCount, heldBatches);
      await sleep(2);
      assert.equal(engine.heldCount, 1);
    }));
}

test.run();
