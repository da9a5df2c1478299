/**
 * Tests the model of a queue with priorities and blocking pops.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Operation } from '../../../src/harness/history/history.ts';
import { queueEffects } from '../../../src/harness/linearizability/blocking-queue.ts';
import { Interner } from '../../../src/harness/linearizability/interner.ts';
import { ILLEGAL } from '../../../src/harness/linearizability/problem.ts';

type Call = Pick<Operation, 'op'> & Partial<Operation>;

const push = (job: string): Call => ({ op: 'enqueue', value: [job] });
const pop = (...output: readonly string[]): Call => ({ op: 'dequeue', output });
const read = (...output: readonly string[]): Call => ({ op: 'queued', output });
const LOST_POP: Call = { op: 'dequeue', ok: 'unknown', returnNs: null };
const JOBS = [push('low=1'), push('a=0'), push('b=0')];

/** Whether the calls are legal one after the other. */
function isLegal(calls: readonly Call[]): boolean {
  const history: Operation[] = calls.map((call, at) => ({
    client: at,
    key: 'q',
    ok: true,
    callNs: 10 * at,
    returnNs: 10 * at + 1,
    ...call,
  }));
  const values = new Interner();
  const effectOf = queueEffects(history, values);
  let state = values.id(null);
  for (const operation of history) if (state !== ILLEGAL) state = effectOf(operation).step(state);
  return state !== ILLEGAL;
}

test('jobs leave by priority, and then by age', () => {
  assert.ok(isLegal([...JOBS, read('a=0', 'b=0', 'low=1'), pop('a=0'), pop('b=0'), pop('low=1'), pop()]));
  for (const wrong of [pop('low=1'), pop('b=0'), pop(), read('a=0', 'b=0')])
    assert.not.ok(isLegal([...JOBS, wrong]));
});

test('a pop without a reply excuses one job from then on, and no more', () => {
  assert.ok(isLegal([...JOBS, LOST_POP, pop('b=0'), read('low=1'), pop('a=0')]));
  assert.not.ok(isLegal([...JOBS, LOST_POP, pop('low=1')]));
  assert.not.ok(isLegal([...JOBS, pop('b=0'), LOST_POP]));
  assert.not.ok(isLegal([...JOBS, LOST_POP, pop('a=0'), pop('a=0')]));
});

test.run();
