/** @module Tests that each call to another host ends: with its answer, after its timeout, or with the link. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type CallRequest, PeerCalls } from '../../../src/cluster/hosts/peer-calls.ts';
import { inMemory, nextTurn } from './memory-links.ts';

const MAX_PENDING = 1_024;

function setUp() {
  const link = { isOpen: true, sent: [] as CallRequest[] };
  const calls = new PeerCalls('b', request => link.isOpen && link.sent.push(request) > 0);
  const outcomes: string[] = [];
  const call = (operation: string, timeoutMs = 100): void =>
    void calls.call(operation, [7], timeoutMs).then(
      value => outcomes.push(`${operation}: ${String(value)}`),
      ({ name, code }: NodeJS.ErrnoException) => outcomes.push(`${operation}: ${name} ${code}`),
    );
  const take = async (): Promise<string[]> => {
    await nextTurn();
    return outcomes.splice(0);
  };
  return { link, calls, call, take };
}

test(
  'an answer completes the call with its id, and stops its timer',
  inMemory(async clock => {
    const { link, calls, call, take } = setUp();
    call('first');
    call('second');
    assert.equal(link.sent, [
      { id: 1, operation: 'first', args: [7] },
      { id: 2, operation: 'second', args: [7] },
    ]);
    calls.settle({ id: 3, ok: true, value: 'of no call' });
    calls.settle({ id: 2, ok: true, value: 'done' });
    assert.equal([await take(), clock.countTimers()], [['second: done'], 1]);
    calls.settle({ id: 1, ok: false, code: 'bad-node', message: 'why' });
    assert.equal([await take(), clock.countTimers()], [['first: RemoteError bad-node'], 0]);
  }),
);

test(
  'a call that the link does not take has certainly not run',
  inMemory(async clock => {
    const { link, call, take } = setUp();
    link.isOpen = false;
    call('lost');
    assert.equal([await take(), clock.countTimers()], [['lost: ControlError node-down'], 0]);
  }),
);

test(
  'a call without an answer times out',
  inMemory(async clock => {
    const { call, take } = setUp();
    call('slow');
    clock.tick(99);
    assert.equal(await take(), []);
    clock.tick(1);
    assert.equal(await take(), ['slow: ControlError timeout']);
  }),
);

test(
  'calls on a broken link may have run, so they time out at once',
  inMemory(async clock => {
    const { calls, call, take } = setUp();
    call('first');
    call('second');
    calls.end();
    assert.equal(await take(), ['first: ControlError timeout', 'second: ControlError timeout']);
    assert.is(clock.countTimers(), 0);
  }),
);

test(
  'at most 1,024 calls wait, and each end of a call makes room',
  inMemory(async clock => {
    const { link, calls, call, take } = setUp();
    const sentOf = (count: number): number => {
      for (let number = 0; number < count; number++) call('more');
      return link.sent.splice(0).length;
    };
    call('short', 10);
    assert.is(sentOf(MAX_PENDING), MAX_PENDING);
    assert.equal(await take(), ['more: ControlError node-down']);
    clock.tick(10);
    assert.is(sentOf(2), 1);
    calls.settle({ id: 2, ok: true });
    assert.is(sentOf(2), 1);
    calls.end();
    assert.is(sentOf(2), 2);
  }),
);

test.run();
