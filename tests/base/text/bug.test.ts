/** Tests which errors are bugs of raftkv, and that a bug is recorded once and keeps its place. */

import * as assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import { asClientError } from '../../../src/base/client/client-error.ts';
import { type Arrival, isBug } from '../../../src/base/text/bug.ts';
import { BugWatch, noteBug, onceEach, reportBugsTo } from '../../../src/base/text/bug-log.ts';
import { bugText } from '../../../src/base/text/bug-text.ts';
import { messageOf } from '../../../src/base/text/errors.ts';
import { InvalidValue } from '../../../src/base/text/invalid-value.ts';
import { addSecret } from '../../../src/base/text/secrets.ts';
import { asControlError } from '../../../src/cluster/common/rpc/control-failure.ts';
import { describeError, NodeGone, remoteError } from '../../../src/cluster/common/rpc/rpc.ts';
import { NodeError } from '../../../src/store/node/node-error.ts';
import { assert as invariant } from '../../../src/store/raft/types/assert.ts';
import { DiskError } from '../../../src/store/storage/disk/disk.ts';
import { planted } from '../../helpers/planted.ts';

const test = suite('bugs');
test.before(() => reportBugsTo(() => {}));

function thrownBy(action: () => unknown): Error {
  try {
    action();
  } catch (error) {
    return error as Error;
  }
  return assert.fail('nothing was thrown');
}

const mistake = (): Error => thrownBy(() => (undefined as unknown as string[]).length);
const diskError = (cause?: unknown): Error => new DiskError('disk-io', 'log', 'failed', { cause });
const ALWAYS = 'caught unexpected uncaught';

const ERRORS: readonly (readonly [what: string, error: unknown, isBugAt: string])[] = [
  ['a TypeError', mistake(), ALWAYS],
  ['a ReferenceError', new ReferenceError('x'), ALWAYS],
  ['a read beyond a buffer', thrownBy(() => Buffer.alloc(1).readUInt32LE(0)), ALWAYS],
  ['a RangeError', thrownBy(() => new Array(-1)), ALWAYS],
  ['an invalid value of the user', new InvalidValue('x'), 'uncaught'],
  [
    'an output whose reader has gone',
    Object.assign(new Error('EPIPE: broken pipe, write'), { code: 'EPIPE', syscall: 'write' }),
    '',
  ],
  [
    'an error of a socket',
    Object.assign(new Error('write EPIPE'), { code: 'EPIPE', syscall: 'write' }),
    'uncaught',
  ],
  ['a failed assertion', thrownBy(() => invariant(false, 'never')), ALWAYS],
  ['a disk error that a TypeError has caused', diskError(mistake()), ALWAYS],
  ['a disk error that a RangeError has caused', diskError(new RangeError('x')), 'unexpected uncaught'],
  ['an error without a code', new Error('x'), 'unexpected uncaught'],
  ['a thrown text', 'x', 'unexpected uncaught'],
  ['a path with a null byte', thrownBy(() => readFileSync('a\0b')), 'unexpected uncaught'],
  ['an invalid URL', thrownBy(() => new URL('no url')), 'unexpected uncaught'],
  ['a failed disk', diskError(), 'uncaught'],
  ['a missing file', thrownBy(() => readFileSync('no such file')), 'uncaught'],
  ['a full disk', new DiskError('disk-full', 'log', 'full'), ''],
  ['a full heap', Object.assign(new Error('x'), { code: 'ERR_WORKER_OUT_OF_MEMORY' }), ''],
  [
    'an entry that lacks memory',
    new NodeError('entry-crashes', 'x', { cause: thrownBy(() => new ArrayBuffer(2 ** 52)) }),
    '',
  ],
];

for (const [what, error, isBugAt] of ERRORS) {
  test(`${what} is a bug at: ${isBugAt || 'no place'}`, () => {
    const arrivals = ALWAYS.split(' ') as Arrival[];
    assert.equal(arrivals.filter(arrival => isBug(error, arrival)).join(' '), isBugAt);
  });
}

test(
  'a bug keeps its name and its innermost stack through threads and catches, and counts once',
  planted(async () => {
    const watch = new BugWatch();
    const received = remoteError(structuredClone(describeError(diskError(mistake()))));
    const error = await asControlError(Promise.reject(received)).catch(each => each);
    assert.equal(error.code, 'bug');
    assert.match(messageOf(error), /^raftkv has a bug: TypeError: Cannot read/);
    assert.match(noteBug(error)?.stack ?? '', /^TypeError: .*\n.*tests\/base\/text\/bug\.test\.ts:\d+/);
    assert.equal(watch.bugs?.count, 1);
  }),
);

test(
  'a catch that keeps only the message has recorded the bug, and the client calls it no protocol error',
  planted(() => {
    const watch = new BugWatch();
    messageOf(mistake());
    const { code, certain } = asClientError(mistake(), 'unreachable');
    assert.deepEqual([watch.bugs?.count, code, certain], [2, 'bug', false]);
    assert.equal(new BugWatch().bugs, null);
  }),
);

test(
  'a call to a node that a bug has ended finds the node down',
  planted(async () => {
    const gone = new NodeGone('node-1', 1, mistake());
    await assert.rejects(asControlError(Promise.reject(remoteError(describeError(gone)))), {
      code: 'node-down',
    });
  }),
);

test('an error that escapes is a bug unless it or a cause has a class or a code', () => {
  class Expected extends Error {}
  const coded = Object.assign(new Error('x'), { code: 14 });
  for (const error of [new Error('x'), new SyntaxError('x'), new Error('x', { cause: new Error('y') })])
    assert.deepEqual([isBug(error, 'caught'), isBug(error, 'escaped')], [false, true]);
  for (const error of [new Expected('x'), coded, new Error('x', { cause: coded }), 'SIGTERM'])
    assert.equal(isBug(error, 'escaped'), false);
  assert.equal(isBug(new Expected('x', { cause: new Error('y') }), 'escaped'), false);
});

test('the receiver accepts the verdict of the sender', () => {
  assert.equal(noteBug(remoteError({ code: 'entry-crashes', message: 'out of memory' }), 'unexpected'), null);
});

test(
  'a bug has no secret, also where its message is cut, and a long message leaves room for the frames',
  planted(() => {
    const secret = addSecret('made-Up-password-7');
    const bug = noteBug(new TypeError(`${secret} ${'x'.repeat(462)}${secret}${'y'.repeat(9_000)}`));
    assert.doesNotMatch(JSON.stringify(bug), /made-Up/);
    assert.match(bug?.stack ?? '', /bug\.test\.ts:\d+/);
  }),
);

test(
  'a watch has the bug while the bug is reported, because an uncaught error leaves no later time to read it',
  planted(() => {
    const watch = new BugWatch();
    const seen: unknown[] = [];
    reportBugsTo(() => seen.push(watch.bugs?.first, watch.signal.aborted));
    const bug = noteBug(mistake(), 'uncaught');
    reportBugsTo(() => {});
    assert.deepEqual([...seen, watch.signal.reason], [bug, false, bug]);
  }),
);

test('the place of a failed assertion is its caller, and a repeated bug is reported once', () => {
  const stack =
    'x\n    at assert (src/store/raft/types/assert.ts:13:3)\n    at step (src/store/raft/step.ts:7:1)';
  const lines: string[] = [];
  const report = onceEach(bug => lines.push(bugText(bug)));
  for (const atMs of [1, 2]) report({ message: 'RaftError: x', stack, atMs, node: 2 });
  assert.deepEqual(lines, ['raftkv has a bug: RaftError: x (in node 2, at src/store/raft/step.ts:7)']);
});

test.run();
