/** @module Tests how a node ends the waits of its earlier start, and stores those of this start. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.js';
import { OPCODE_RETURN } from '../../../../src/store/kv/commands/log-commands.js';
import { EarlierWaits } from '../../../../src/store/node/earlier-waits.js';
import { DiskError } from '../../../../src/store/storage/disk/disk.js';
import type { Undelivered } from '../../../../src/store/storage/undelivered-file.js';
import { stub } from '../../../helpers/stubs.js';
import { CallRecorder } from './call-recorder.js';

const STORED = { epoch: 2, waits: [4, 6] };

/** Node 1 in its third start. Each of its batches gets the sequence number 7. */
function setUp(found: Undelivered | null) {
  const calls = new CallRecorder();
  const machine = {
    level: 9,
    hasWaits: true,
    hasWaitsBefore: ({ origin, epoch }: { origin: number; epoch: number }) =>
      machine.hasWaits && origin === 1 && epoch === 3,
  };
  const phases = { isLoaded: true };
  const pipeline = { isFull: false };
  const undelivered = { found, ...calls.part('file', 'write', 'remove') };
  const waits = new EarlierWaits(
    stub({
      machine,
      phases,
      pipeline,
      storage: { undelivered },
      options: { raftId: 1, epoch: 3 },
      host: calls.part('host', 'wake'),
      proposals: calls.part('proposals', 'holdAllBut', 'releaseHeld'),
    }),
    (batch, level) => {
      calls.add('propose', batch.finish(1, 3, 7), level);
      return 7;
    },
  );
  const greet = () => {
    waits.greetIfDue();
    return calls.take();
  };
  const settle = (kind: string) => {
    waits.settle(stub({ kind }));
    return calls.take();
  };
  const failWith = (error: Error): void => {
    const fail = () => {
      throw error;
    };
    Object.assign(undelivered, { write: fail, remove: fail });
  };
  return { waits, machine, phases, pipeline, atStart: calls.take(), calls, greet, settle, failWith };
}

test('a node that has caught up sends one empty batch if its earlier start has left waits', () => {
  const { machine, phases, pipeline, atStart, greet, settle } = setUp(null);
  Object.assign(machine, { level: 8, hasWaits: false });
  assert.equal([atStart, greet()], [[], []]);
  machine.hasWaits = true;
  phases.isLoaded = false;
  assert.equal(greet(), []);
  phases.isLoaded = true;
  pipeline.isFull = true;
  assert.equal(greet(), []);
  pipeline.isFull = false;
  assert.equal(greet(), [['propose', new BatchBuilder().finish(1, 3, 7), 8], ['host.wake']]);
  assert.equal([greet(), settle('unknown'), greet(), settle('done')], [[], [], [], []]);
});

test('a stored list leaves before all other batches, at level 9, and again until it is applied', () => {
  const { machine, phases, atStart, greet, settle } = setUp(STORED);
  const record = new BatchBuilder();
  record.append(OPCODE_RETURN, ['2', '4 6']);
  const greeting = [['propose', record.finish(1, 3, 7), 9], ['proposals.holdAllBut', 7], ['host.wake']];
  Object.assign(machine, { level: 1, hasWaits: false });
  phases.isLoaded = false;
  assert.equal(atStart, [['proposals.holdAllBut', null]]);
  assert.equal([greet(), greet()], [greeting, []]);
  assert.equal([settle('unknown'), greet()], [[], greeting]);
  assert.equal(settle('done'), [['proposals.releaseHeld'], ['host.wake'], ['file.remove']]);
  assert.equal([greet(), settle('done')], [[], []]);
});

test('a node stores its undelivered waits from level 9 on, but keeps a list that it has not returned yet', () => {
  const { waits, machine, calls } = setUp(null);
  assert.equal([waits.keep([5]), calls.take()], [true, [['file.write', { epoch: 3, waits: [5] }]]]);
  machine.level = 8;
  assert.equal([waits.keep([5]), calls.take()], [false, []]);
  const holding = setUp(STORED);
  assert.equal([holding.waits.keep([5]), holding.calls.take()], [true, []]);
});

test('a failing disk does not stop the node, and a bug is not hidden', () => {
  const { waits, settle, failWith } = setUp(STORED);
  failWith(new DiskError('disk-full', 'undelivered', 'no space'));
  assert.equal([settle('done').length, waits.keep([5])], [2, false]);
  failWith(new TypeError('bug'));
  assert.throws(() => waits.keep([5]), /bug/);
});

test.run();
