/** @module Tests that the link to one host works only while all its lanes are open. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HostPeer } from '../../../src/cluster/hosts/host-peer.ts';
import type { LinkConnection } from '../../../src/cluster/hosts/link-connection.ts';
import { decodeMessages } from '../../../src/cluster/hosts/messages-codec.ts';
import { LANES, type Lane } from '../../../src/cluster/hosts/wire.ts';
import { MESSAGE_KINDS } from '../../../src/store/node/wire/frame.ts';
import { Calls, stub } from '../../helpers/stubs.ts';
import { frameOf, identityOf } from './hosts-harness.ts';
import { inMemory } from './memory-links.ts';

const IDENTITY = identityOf('b', { instance: 'run' });
const APPEND = MESSAGE_KINDS.indexOf('AppendEntries');
const HEARTBEAT = MESSAGE_KINDS.indexOf('Heartbeat');

function setUp(lanes: readonly Lane[] = LANES) {
  const calls = new Calls();
  const full = new Set<Lane>();
  const peer: HostPeer = new HostPeer('b', {
    onUp: ({ host }) => calls.add('up', host, peer.isUp),
    onDown: () => calls.add('down', peer.isUp),
  });
  const connectionOn = (lane: Lane): LinkConnection => {
    const connection: LinkConnection = stub({
      lane,
      identity: IDENTITY,
      close: (error: unknown) => {
        calls.add('close', lane, String(error));
        peer.remove(connection);
      },
      send: (type: string, ...parts: readonly Uint8Array[]) => {
        const payload = Buffer.concat(parts);
        calls.add(lane, type, type === 'messages' ? decodeMessages(payload).kinds : payload);
        return !full.has(lane);
      },
    });
    return connection;
  };
  const add = (lane: Lane): LinkConnection => {
    const connection = connectionOn(lane);
    peer.add(connection, IDENTITY);
    return connection;
  };
  for (const lane of lanes) add(lane);
  calls.take();
  return { peer, calls, full, add, connectionOn };
}

const codeOf = (call: Promise<unknown>): Promise<unknown> => call.catch(({ code }: { code: string }) => code);

test('a link is up once, with its third lane', () => {
  const { peer, calls, add } = setUp([]);
  assert.equal([peer.host, peer.isUp, peer.instance], ['b', false, null]);
  add('log');
  assert.equal([peer.instance, LANES.map(lane => peer.has(lane))], ['run', [false, true, false]]);
  add('urgent');
  assert.equal([calls.take(), peer.isUp], ['', false]);
  add('bulk');
  assert.is(calls.take(), 'up b true');
  add('bulk');
  assert.is(calls.take(), '');
});

test('the loss of one lane closes all, and the loss of a foreign connection none', () => {
  const { peer, calls, add, connectionOn } = setUp(['urgent', 'log']);
  const own = add('bulk');
  const foreign = connectionOn('bulk');
  calls.take();
  peer.remove(foreign);
  assert.equal([peer.owns(own), peer.owns(foreign), calls.take()], [true, false, '']);
  peer.remove(own);
  assert.is(calls.take(), 'close urgent null; close log null; close bulk null; down false');
  assert.equal([peer.instance, peer.has('log')], [null, false]);
});

test('a link that was never up does not go down', () => {
  const { peer, calls } = setUp(['log']);
  peer.close();
  assert.is(calls.take(), 'close log null');
});

test('a frame counts as sent only if each of its lanes takes its part', () => {
  for (const lanes of [[], ['urgent'], ['log'], ['urgent', 'log']] as const) {
    const { peer, calls, full } = setUp();
    for (const lane of lanes) full.add(lane);
    assert.is(peer.sendFrame(frameOf([APPEND, HEARTBEAT])), lanes.length === 0);
    assert.is(calls.take(), `urgent messages ${HEARTBEAT}; log messages ${APPEND}`);
    assert.is(peer.lostFrames, lanes.length);
  }
});

test('no frame counts as sent while a lane is missing', () => {
  const { peer } = setUp(['urgent']);
  assert.is(peer.sendFrame(frameOf([HEARTBEAT])), false);
  assert.equal([peer.sendFrame(frameOf([APPEND])), peer.lostFrames], [false, 1]);
});

test(
  'calls, answers and notices use the urgent lane',
  inMemory(async clock => {
    const { peer, calls } = setUp();
    const result = peer.call('echo', [7], 100);
    peer.answer({ id: 5, ok: true });
    peer.notify(Buffer.from('news'));
    assert.equal(calls.take().split('; '), [
      'urgent call {"id":1,"operation":"echo","args":[7]}',
      'urgent answer {"id":5,"ok":true}',
      'urgent notice news',
    ]);
    peer.settle({ id: 1, ok: true, value: 'done' });
    clock.tick(100);
    assert.is(await result, 'done');
  }),
);

test(
  'a link that is not up sends no call, answer or notice',
  inMemory(async clock => {
    const { peer, calls } = setUp(['urgent', 'log']);
    const code = codeOf(peer.call('echo', [], 100));
    peer.answer({ id: 5, ok: true });
    peer.notify(Buffer.from('news'));
    clock.tick(100);
    assert.equal([await code, calls.take()], ['node-down', '']);
  }),
);

test(
  'a call fails at once on a full link, and ends with the link',
  inMemory(async clock => {
    const { peer, full } = setUp();
    const waiting = codeOf(peer.call('echo', [], 100));
    full.add('urgent');
    const unsent = codeOf(peer.call('echo', [], 100));
    peer.close();
    assert.is(clock.countTimers(), 0);
    assert.equal([await waiting, await unsent], ['timeout', 'node-down']);
  }),
);

test.run();
