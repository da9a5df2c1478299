/** @module Tests that a directory starts at a new address only if its host cannot still run at the old one. */
import * as assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { writeFileSync } from 'node:fs';
import net from 'node:net';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { demandNoCopy } from '../../../src/cluster/data/copied-directory.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { Calls } from '../../helpers/stubs.ts';
import { residence } from './host-lists.ts';
import { errorWith, folderForEach, patch } from './patches.ts';

const test = suite('a copied directory');
const folder = folderForEach(test);

test.before.each(() => {
  const cluster = { clusterId: 'c', founders: 2, host: 'a', servers: ['a', 'b'] };
  DataDirectory.found(folder.path, cluster, [residence(0, 'a'), residence(1, 'b')]);
});

/** Replaces the network by one in which each connection ends with `event`. */
function answerWith(event: 'connect' | 'timeout' | 'error'): Calls {
  const calls = new Calls();
  patch(net, 'connect', ({ host, port, timeout }: net.TcpNetConnectOpts) => {
    calls.add('connect', host, port, timeout);
    const socket = Object.assign(new EventEmitter(), calls.methods('destroy'));
    queueMicrotask(() => socket.emit(event, errorWith('ECONNREFUSED')));
    return socket;
  });
  return calls;
}

const startWith = (...servers: readonly string[]): Promise<void> =>
  demandNoCopy(folder.path, { ...DEFAULT_CONFIG, servers, linkPort: 7 });

const addLockOfOriginal = (): void =>
  writeFileSync(join(folder.path, 'lock'), JSON.stringify({ pid: 1, startedAt: '', id: 'ab' }));

test('a host that keeps its address is not checked', async () => {
  const calls = answerWith('connect');
  addLockOfOriginal();
  await startWith('a', 'y');
  assert.equal(calls.take(), '');
});

test('a host may move if its old address refuses the connection or stays silent for a second', async () => {
  for (const event of ['error', 'timeout'] as const) {
    const calls = answerWith(event);
    await startWith('x', 'b');
    assert.equal(calls.take(), 'connect a 7 1000; destroy');
  }
});

test('a host may not move while a server runs at its old address', async () => {
  const calls = answerWith('connect');
  await assert.rejects(startWith('x', 'b'), {
    code: 'wrong-host',
    message: /a server still runs at that address.* raftkv readdress .* a=x$/,
  });
  assert.equal(calls.take(), 'connect a 7 1000; destroy');
});

test('a copy of a running host may not move, whatever runs at the old address', async () => {
  const calls = answerWith('error');
  addLockOfOriginal();
  await assert.rejects(startWith('x', 'b'), {
    code: 'wrong-host',
    message: /it was copied while that host ran/,
  });
  assert.equal(calls.take(), '');
});

test.run();
