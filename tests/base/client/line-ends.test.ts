import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ReplyParser } from '../../../src/base/client/reply-parser.ts';

test('a reply that ends without a carriage return keeps its last character', () => {
  const replies: unknown[] = [];
  new ReplyParser().read(Buffer.from(':12\n+OK\n'), reply => replies.push(reply));
  assert.equal(replies, [
    { kind: 'integer', value: 12n },
    { kind: 'simple', text: 'OK' },
  ]);
});

test.run();
