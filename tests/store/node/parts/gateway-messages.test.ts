/** @module Tests that the messages between gateways arrive at most once and in order. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GatewayMessages } from '../../../../src/store/node/gateway-messages.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import { membership, stub } from '../../../helpers/stubs.js';

const bytes = Uint8Array.of(7);

/** Node 0 in its third start. */
function setUp() {
  const sent: unknown[] = [];
  const raft = { id: 1, configuration: membership([1, 2], { learners: [259] }) };
  const messages = new GatewayMessages(
    stub(raft),
    stub({ add: (message: unknown) => sent.push(message) }),
    3,
  );
  const receive = (from: number, epoch: number, number: number, type = 'Publish') =>
    messages.receive(stub({ type, from, epoch, number, bytes }));
  return { messages, sent, receive };
}

test('a broadcast goes to all other members, with the next number', () => {
  const { messages, sent } = setUp();
  assert.equal(messages.broadcast(bytes), { number: 1, to: [1, 2] });
  assert.equal(
    sent,
    [2, 259].map(to => ({ type: 'Publish', from: 1, to, term: 0, epoch: 3, number: 1, bytes })),
  );
  assert.is(messages.broadcast(bytes).number, 2);
});

test('an answer goes to the start of the node that was heard last, and to no node that was never heard', () => {
  const { messages, sent, receive } = setUp();
  receive(258, 5, 9);
  for (const node of [1, 2]) messages.answer(nodeIndex(node), 8, bytes);
  assert.equal(sent, [{ type: 'PublishReply', from: 1, to: 258, term: 0, epoch: 5, number: 8, bytes }]);
});

test('only answers for this start arrive', () => {
  const { receive } = setUp();
  assert.equal(
    [receive(2, 3, 8, 'PublishReply'), receive(2, 2, 8, 'PublishReply')],
    [{ from: 1, kind: 'answer', number: 8, bytes }, null],
  );
});

test('repeated and overtaken messages are dropped, and the gaps add up', () => {
  const { messages, receive } = setUp();
  assert.equal(receive(2, 5, 4), { from: 1, kind: 'message', number: 4, bytes });
  assert.equal(
    [4, 5, 8, 7, 10].map(number => receive(2, 5, number)?.number),
    [undefined, 5, 8, undefined, 10],
  );
  assert.is(messages.missed, 3);
});

test('a later start or incarnation begins its own count, and an earlier one is no longer heard', () => {
  for (const [from, epoch, number, isTaken] of [
    [258, 6, 1, true],
    [258, 4, 20, false],
    [514, 1, 1, true],
    [514, 5, 1, true],
    [2, 5, 20, false],
    [2, 9, 20, false],
    [3, 1, 1, true],
  ] as const) {
    const { messages, receive } = setUp();
    receive(258, 5, 9);
    assert.equal([receive(from, epoch, number) !== null, messages.missed], [isTaken, 0], `${from} ${epoch}`);
  }
});

test.run();
