/**
 * Tests records that enter the log late or twice.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OPCODE_RETURN, WAIT_OPCODES } from '../../../../src/store/kv/commands/log-commands.ts';
import { CLAIM_MS } from '../../../../src/store/kv/waiters/reservations.ts';
import { NODE, OTHER_NODE, WaitingReplica } from './waiting-replica.ts';

test('a claim that a later record has overtaken takes no new element', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  const lateClaim = replica.delayed(NODE, WAIT_OPCODES.claim, ['0', '', '1']);
  assert.is(replica.send('claim', 1), 'waiting');
  replica.do('RPUSH q job');
  assert.is(lateClaim(), 'reserved');
  replica.tick(CLAIM_MS);
  assert.is(replica.list('q'), 'job');
});

test('a timeout that a later record has overtaken removes no client', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  const lateTimeout = replica.delayed(NODE, WAIT_OPCODES.timeout, ['0', '', '1']);
  replica.send('claim', 1);
  assert.is(lateTimeout(), 'waiting');
});

/** Lets the waits 1 to 3 of the first start of a node claim `a`, `b` and `c`. Then the node starts again. */
function afterThreeClaims(): WaitingReplica {
  const replica = new WaitingReplica();
  replica.do('RPUSH q a b c d');
  for (const id of [1, 2, 3]) replica.wait(id, 'BLPOP q 0', { mayTake: true });
  replica.epochs.set(NODE, 2);
  return replica;
}

test('log.return returns the listed results to their places, and no others', () => {
  const replica = afterThreeClaims();
  replica.record(NODE, OPCODE_RETURN, ['1', '3 1 99']);
  assert.is(replica.list('q'), 'a,c,d');
  assert.is(replica.machine.waiterCount, 0);
});

test('log.return serves a client that waits', () => {
  const replica = afterThreeClaims();
  replica.do('LPOP q');
  replica.wait(1, 'BLPOP q 0', { node: OTHER_NODE });
  replica.record(NODE, OPCODE_RETURN, ['1', '2']);
  assert.equal(replica.send('claim', 1, OTHER_NODE), ['taken', ['q', 'b']]);
});

test('a repeated log.return returns neither its elements nor those of later waits with the same ids', () => {
  const replica = afterThreeClaims();
  replica.record(NODE, OPCODE_RETURN, ['1', '1']);
  assert.equal(replica.wait(1, 'BLPOP q 0', { mayTake: true }), ['taken', ['q', 'a']]);
  for (const epoch of [2, 3]) {
    replica.epochs.set(NODE, epoch);
    replica.record(NODE, OPCODE_RETURN, ['1', '1']);
    assert.is(replica.list('q'), 'd');
  }
  assert.is(replica.machine.waiterCount, 0);
});

test('the list of another node, or of an earlier member with the same number, returns nothing', () => {
  for (const origin of [OTHER_NODE, NODE + 256]) {
    const replica = afterThreeClaims();
    replica.record(origin, OPCODE_RETURN, ['1', '1 2 3']);
    assert.is(replica.list('q'), 'd');
  }
});

test.run();
