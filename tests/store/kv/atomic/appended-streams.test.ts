/**
 * Tests the undo of a script that appends to a stream. The last node of the stream grows in place, and a later command may copy or remove that node.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFAULT_LIMITS } from '../../../../src/store/kv/limits.ts';
import { isLimitError } from '../../../../src/store/kv/replies/limit-errors.ts';
import { Replica } from '../replica.ts';

const LIMITS = { ...DEFAULT_LIMITS, script: { steps: 100_000, bytes: 2 ** 24 } };
const append = (count: number): string => `for i = 1, ${count} do redis.call('xadd', 's', '9-*', 'f', i) end`;

function figuresOf({ machine }: Replica): readonly number[] {
  const stream = machine.inspect(0).peek('s')?.value;
  assert.ok(typeof stream === 'object' && stream.type === 'stream');
  return [stream.size, stream.byteSize, stream.memoryBytes, stream.contentHash];
}

for (const between of [
  "redis.call('exists', 's')",
  "redis.call('xdel', 's', '1-0', '9-0')",
  "redis.call('xtrim', 's', 'maxlen', 1)",
  "redis.call('xtrim', 's', 'maxlen', '~', 0)",
  "redis.call('copy', 's', 'copy')",
  "redis.call('rename', 's', 'other')",
  "redis.call('del', 's')",
  append(150),
]) {
  test(`XADD around ${between} is undone`, () => {
    const [stopped, untouched] = [new Replica(LIMITS), new Replica(LIMITS)];
    for (const replica of [stopped, untouched])
      for (let entry = 0; entry < 3; entry++) replica.run('xadd', 's', '1-*', 'f', 'v');
    const reply = stopped.run('eval', `${append(2)} ${between} ${append(2)} while true do end`, '0');
    assert.ok(isLimitError(reply));
    stopped.machine.verify();
    // The next entries show whether the node still ends at the same place.
    for (const replica of [stopped, untouched]) replica.run('eval', append(120), '0');
    assert.equal(stopped.read('dump', 's'), untouched.read('dump', 's'));
    assert.equal(figuresOf(stopped), figuresOf(untouched));
  });
}

test.run();
