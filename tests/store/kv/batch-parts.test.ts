/**
 * Tests batches that arrive in parts. A batch is executed with its last part, as if it had arrived complete. A batch that started in an
 * earlier term and is incomplete is never executed.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { appendCommand } from '../../../src/store/kv/admission.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { encodePart } from '../../../src/store/kv/batch/batch-parts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { Restorer } from '../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';

const test = suite('batch parts');
const PART_BYTES = 100;
const VALUE = 'v'.repeat(450);

function batchOf(sequence: number, ...words: readonly string[]): Uint8Array {
  const [name = '', ...args] = words;
  const command = commandNamed(name);
  const builder = new BatchBuilder();
  if (command !== undefined) appendCommand(builder, command, args);
  return builder.finish(1, 1, sequence);
}

function partsOf(whole: Uint8Array): Uint8Array[] {
  const parts: Uint8Array[] = [];
  for (let start = 0; start < whole.length; start += PART_BYTES)
    parts.push(encodePart(whole, start, PART_BYTES));
  return parts;
}

const stored = (machine: StateMachine): unknown => machine.readWords(['get', 'k']);

function restored(machine: StateMachine): StateMachine {
  const cursor = machine.beginSnapshot();
  const restorer = new Restorer();
  for (let chunk = cursor.next(64); chunk !== null; chunk = cursor.next(64)) restorer.push(chunk);
  const copy = new StateMachine();
  copy.restore(restorer.finish());
  return copy;
}

test('with the last part the whole is executed, once; others may come in between', () => {
  const machine = new StateMachine();
  const whole = batchOf(1, 'append', 'k', VALUE);
  let index = 0;
  for (const part of partsOf(whole)) {
    assert.is(stored(machine), null);
    const { outcome, header, replies } = machine.apply(++index, 1, part);
    assert.is(outcome, 'applied');
    const isDone = stored(machine) !== null;
    assert.equal([header?.sequence, replies], isDone ? [1, [VALUE.length]] : [0, []]);
    if (!isDone) machine.apply(++index, 1, batchOf(10 + index, 'incr', 'other'));
  }
  assert.is(stored(machine), VALUE);
  for (const part of partsOf(whole)) machine.apply(++index, 1, part);
  assert.is(stored(machine), VALUE, 'a second copy is a duplicate');
});

test('wherever a snapshot is taken, the rest completes the batch', () => {
  const parts = partsOf(batchOf(1, 'set', 'k', VALUE));
  for (let taken = 0; taken <= parts.length; taken++) {
    let machine = new StateMachine();
    const whole = new StateMachine();
    for (const [at, part] of parts.entries()) {
      if (at === taken) machine = restored(machine);
      for (const each of [machine, whole]) each.apply(at + 1, 3, part);
    }
    assert.is(stored(machine), VALUE);
    assert.is(machine.hash(), whole.hash());
  }
});

test('what an earlier term has begun is not completed, whether its leader comes back or not', () => {
  const machine = new StateMachine();
  const parts = partsOf(batchOf(1, 'set', 'k', VALUE));
  let index = 0;
  const apply = (term: number, data: Uint8Array): void => void machine.apply(++index, term, data);
  for (const part of parts.slice(0, 3)) apply(1, part);
  for (const part of parts.slice(3)) apply(2, part);
  assert.is(stored(machine), null);
  for (const part of parts.slice(0, 3)) apply(2, part);
  apply(3, new Uint8Array(0));
  for (const part of parts.slice(3)) apply(3, part);
  assert.is(stored(machine), null);
  for (const part of parts) apply(3, part);
  assert.is(stored(machine), VALUE);
});

test('a batch that begins while another is on its way takes its place', () => {
  const machine = new StateMachine();
  const first = partsOf(batchOf(1, 'set', 'k', VALUE));
  const second = partsOf(batchOf(2, 'set', 'k', 'w'.repeat(450)));
  for (const [at, part] of [...first.slice(0, 2), ...second].entries()) machine.apply(at + 1, 1, part);
  assert.is(stored(machine), 'w'.repeat(450));
});

test.run();
