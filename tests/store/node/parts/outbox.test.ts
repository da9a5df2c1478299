/** @module Tests how the messages of a turn become frames. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { eachMessage } from '../../../../src/store/node/inbound.js';
import { Outbox } from '../../../../src/store/node/outbox.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import type { Frame } from '../../../../src/store/node/wire/frame.js';
import { MessageFrame, plainBytes } from '../../../../src/store/node/wire/message-frame.js';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.js';
import { Calls, id, stub } from '../../../helpers/stubs.js';

/** Node 0 sends. Each frame is recorded with its kind, the raft id of its receiver and the terms of its messages. */
function setUp(sharesMemory: boolean) {
  const calls = new Calls();
  const frames: Frame[] = [];
  const send = (frame: Frame): void => {
    const terms: number[] = [];
    eachMessage(frame, id(frame.to + 1), ({ term }) => terms.push(term));
    calls.add(frame instanceof MessageFrame ? 'plain' : 'encoded', 'to', frame.to + 1, terms);
    frames.push(frame);
  };
  const outbox = new Outbox(nodeIndex(0), { sharesMemory, send, flush: () => calls.add('flush') });
  const add = (...messages: readonly NodeMessage[]): string => {
    for (const each of messages) outbox.add(each);
    return calls.take();
  };
  const flush = (): string => {
    outbox.flush();
    return calls.take();
  };
  return { outbox, frames, add, flush };
}

const message = (type: string, term: number, fields: object = {}): NodeMessage =>
  stub({ type, from: 1, to: 2, term, commit: 0, readSequence: 0, ...fields });
const usual = (term: number, to = 2) => message('Heartbeat', term, { to });
const rare = (term: number, to = 2) => message('TimeoutNow', term, { to });
const quiet = (term: number) => message('Heartbeat', term, { quiet: true });

/** Returns an AppendEntries that has exactly this many bytes on the wire. */
function appendOf(term: number, bytes: number): NodeMessage {
  const withData = (length: number) =>
    message('AppendEntries', term, {
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [{ index: 1, term: 1, type: 'normal', data: new Uint8Array(length) }],
    });
  return withData(bytes - (plainBytes(withData(0)) ?? 0));
}

for (const kind of ['encoded', 'plain']) {
  test(`each peer gets its messages once, in one ${kind} frame, and an idle turn does not call the host`, () => {
    const { outbox, add, flush } = setUp(kind === 'plain');
    assert.equal([flush(), add(usual(1, 3), usual(2), usual(3, 3)), outbox.sent], ['', '', 0]);
    assert.equal([flush(), flush(), outbox.sent], [`${kind} to 3 1,3; ${kind} to 2 2; flush`, '', 3]);
    add(usual(4));
    assert.equal([flush(), outbox.sent], [`${kind} to 2 4; flush`, 4]);
  });

  test(`a frame, ${kind}, leaves at once when it exceeds a mebibyte`, () => {
    const { add, flush } = setUp(kind === 'plain');
    assert.is(add(appendOf(1, 2 ** 20)), '');
    assert.equal([add(usual(2)), flush()], [`${kind} to 2 1,2`, 'flush']);
  });
}

test('in shared memory, rare messages are encoded, and all messages to a peer keep their order', () => {
  const { add, flush } = setUp(true);
  assert.equal(
    [add(usual(1)), add(rare(2), rare(3)), add(usual(4, 3)), add(usual(5)), flush()],
    ['', 'plain to 2 1', '', 'encoded to 2 2,3', 'plain to 3 4; plain to 2 5; flush'],
  );
});

test('a frame is quiet only if a quiet heartbeat is its only message', () => {
  const { frames, add, flush } = setUp(false);
  const pretender = message('TimeoutNow', 4, { quiet: true });
  for (const turn of [[quiet(4)], [usual(4)], [rare(4), quiet(4)], [quiet(4), rare(4)], [pretender]]) {
    add(...turn);
    flush();
  }
  assert.equal(
    frames.map(frame => ('quiet' in frame ? frame.quiet : 'absent')),
    [{ leader: 1, term: 4 }, 'absent', 'absent', 'absent', 'absent'],
  );
});

test('a host that takes single messages gets each one at once, and no frame', () => {
  const sent: unknown[] = [];
  const push = (each: unknown) => void sent.push(each);
  const outbox = new Outbox(nodeIndex(0), { send: push, sendMessage: push });
  for (const term of [1, 2]) outbox.add(usual(term));
  outbox.flush();
  assert.equal([sent, outbox.sent], [[usual(1), usual(2)], 2]);
});

test.run();
