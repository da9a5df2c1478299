/** @module Tests the causes that clients read after an error of gRPC. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { failureOf } from '../../../src/store/engine/etcd/etcd-failure.ts';

test('a call on a dropped connection names that cause, and its outcome is unknown', () => {
  const { code, message } = failureOf(new Error('14 UNAVAILABLE: Channel closed before call started'));
  assert.equal([code, message], ['unknown', 'the connection to etcd has failed']);
});

test.run();
