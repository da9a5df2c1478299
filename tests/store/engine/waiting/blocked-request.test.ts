/** @module Tests the times of a blocking command, what a replica has for it, and what a refusal means for it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { refusal } from '../../../../src/store/engine/outcome-replies.ts';
import {
  graceMs,
  isWrongType,
  popText,
  retryDelayMs,
  supplyFor,
} from '../../../../src/store/engine/waiting/blocked-request.ts';
import { resultOfRefusal, type WaitingStore } from '../../../../src/store/engine/waiting/waiting-store.ts';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import { error } from '../../../../src/store/kv/replies/reply.ts';
import { stub } from '../../../helpers/stubs.ts';
import { requestOf, ScriptedStore } from './scripted-store.ts';

test('the further time after a timeout is the time for a request, but at least a second', () => {
  const graces = [999, 1001].map(requestTimeoutMs => graceMs(stub<WaitingStore>({ requestTimeoutMs })));
  assert.equal(graces, [1000, 1001]);
});

test('the pause before a retry doubles from 100 ms up to 2 s', () => {
  assert.equal([1, 2, 3, 5, 6, 50].map(retryDelayMs), [100, 200, 400, 1600, 2000, 2000]);
});

test('only the error of a wrong type counts as such', () => {
  const { text } = WRONG_TYPE;
  const replies = [error(text), error('ERR other'), { kind: 'simple', text } as const, text, null];
  assert.equal(replies.map(isWrongType), [true, false, false, false, false]);
});

test('a pop can take all elements of a key of its type', () => {
  const store = new ScriptedStore();
  store.supplies.set('list', { type: 'list', count: 3 }).set('zset', { type: 'zset', count: 2 });
  const supplies = ['list', 'zset', 'missing'].map(key => supplyFor(store, requestOf('BLPOP q 0'), key));
  assert.equal([supplies, store.looks], [[3, WRONG_TYPE, null], []]);
});

test('a consumer asks the replica for the unread entries of its group', () => {
  const request = requestOf('XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
  const noGroup = error('NOGROUP no such group');
  for (const [found, supply] of [
    [2, 2],
    [0, 0],
    [noGroup, noGroup],
    ['text', null],
  ] as const) {
    const store = new ScriptedStore();
    store.read = () => found;
    assert.equal([supplyFor(store, request, 's'), store.looks], [supply, ['raft.unread s g']]);
  }
});

test('the text of a pop has its name and its keys', () => {
  assert.is(popText(requestOf('blmpop 5 2 a b LEFT')), 'BLMPOP a b');
});

test('a lasting refusal rejects a record, a stop ends it, and any other refusal allows a retry', () => {
  for (const code of ['differs', 'read-only', 'too-large', 'not-offered'] as const)
    assert.equal(resultOfRefusal(code, 'why'), { kind: 'rejected', reply: refusal(code, 'why') });
  assert.equal(resultOfRefusal('stopping', 'why'), { kind: 'ended' });
  assert.equal(resultOfRefusal('no-leader', 'why'), { kind: 'refused' });
});

test.run();
