/** @module Tests what an error of the storage tells about the place of the problem. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type DamagePlace, StorageError } from '../../../src/store/storage/storage-error.ts';

test('an error has its code and its place', () => {
  const { name, code, place } = new StorageError('log-gap', 'missing', { index: 3 });
  assert.equal([name, code, place], ['StorageError', 'log-gap', { index: 3 }]);
  assert.equal(new StorageError('log-gap', 'missing').place, {});
});

test('the message names the known parts of the place, also if they are zero', () => {
  const messageFor = (place: DamagePlace): string => new StorageError('log-damaged', 'wrong', place).message;
  assert.is(messageFor({}), 'wrong');
  assert.is(messageFor({ file: 'meta' }), 'wrong (file meta)');
  assert.is(messageFor({ offset: 0 }), 'wrong (offset 0)');
  assert.is(messageFor({ index: 0 }), 'wrong (index 0)');
  assert.is(messageFor({ file: 'log', offset: 128, index: 7 }), 'wrong (file log, offset 128, index 7)');
});

test.run();
