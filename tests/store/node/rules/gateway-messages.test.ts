/** Tests that messages between gateways arrive at most once and in order. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GatewayMessage } from '../../../../src/store/node/environment.ts';
import { raftIdOf } from '../../../../src/store/node/peer-id.ts';
import { withLeader } from '../script/script.ts';

const bytes = Uint8Array.of(7);

function listening() {
  const heard: string[] = [];
  const messages: GatewayMessage[] = [];
  const gatewayMessage = (message: GatewayMessage) => {
    messages.push(message);
    heard.push(`${message.kind} ${message.number} from ${message.from}`);
  };
  const { a, b, c } = withLeader({ environment: { gatewayMessage } });
  return { a, b, c, heard, messages };
}

test('a broadcast reaches all other members, and an answer reaches only the start that has asked', () => {
  const { a, b, c, heard, messages } = listening();
  assert.equal(b.driver.broadcast(bytes), { number: 1, to: [0, 2] });
  b.wake();
  const [question] = messages;
  assert.ok(question);
  a.driver.answer(question, bytes);
  a.wake();
  assert.equal(heard.splice(0), ['message 1 from 1', 'message 1 from 1', 'answer 1 from 0']);
  b.restart();
  b.driver.broadcast(bytes);
  b.wake();
  c.driver.answer(question, bytes);
  c.wake();
  assert.equal(
    heard,
    ['message 1 from 1', 'message 1 from 1'],
    'the new start has asked with the same number',
  );
  b.driver.stop();
  assert.is(b.driver.broadcast(bytes), null);
});

test('repeated and overtaken messages are dropped, and a later start or incarnation begins its own count', () => {
  const { a, b, heard } = listening();
  const isHeard = (incarnation: number, epoch: number, number: number): boolean => {
    a.receive({ id: raftIdOf(b.node, incarnation) }, { type: 'Publish', epoch, number, bytes });
    return heard.pop() !== undefined;
  };
  assert.equal(
    [isHeard(0, 5, 3), isHeard(0, 5, 3), isHeard(0, 5, 2), isHeard(0, 5, 9)],
    [true, false, false, true],
  );
  assert.equal(
    [isHeard(0, 6, 1), isHeard(0, 5, 10), isHeard(1, 1, 1), isHeard(0, 7, 1)],
    [true, false, true, false],
  );
});

test.run();
