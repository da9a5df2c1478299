import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { WorkloadCheck } from '../../../../tools/challenge/checkers/check-result.ts';
import { checkCounter } from '../../../../tools/challenge/checkers/counter.ts';
import { checkKafka } from '../../../../tools/challenge/checkers/kafka.ts';
import { checkSet } from '../../../../tools/challenge/checkers/set.ts';
import { call, failed, final, unknown } from './calls.ts';

const test = suite('sets, counters and logs');
const names = ({ faults }: WorkloadCheck): readonly string[] => faults.map(({ name }) => name);

test('a set may show an element late, and must keep it then', () => {
  const late = [call('add', 1), call('read', null, []), call('read', null, [1], final('n0'))];
  assert.equal(names(checkSet(late)), []);
  const gone = [call('add', 1), call('read', null, [1]), call('read', null, [], final('n0'))];
  assert.equal(names(checkSet(gone)), ['lost']);
});

test('an add of unknown outcome may be there or not, but at the end everywhere alike', () => {
  const add = call('add', 1, null, unknown);
  assert.equal(names(checkSet([add, call('read', null, [], final('n0'))])), []);
  assert.equal(names(checkSet([add, call('read', null, [1], final('n0'))])), []);
  const apart = [add, call('read', null, [1], final('n0')), call('read', null, [], final('n1'))];
  assert.equal(names(checkSet([...apart, call('read', null, [1], final('n0'))])), ['not-converged']);
});

test('a set names what nobody added, and what was refused', () => {
  assert.equal(names(checkSet([call('add', 1), call('read', null, [1, 2])])), ['invented']);
  assert.equal(names(checkSet([call('add', 1, null, failed), call('read', null, [1])])), [
    'refused-but-there',
  ]);
});

test('a node that tells nothing at the end has not converged', () => {
  const calls = [
    call('add', 1),
    call('read', null, [1], final('n0')),
    call('read', null, null, { ...unknown, ...final('n1') }),
  ];
  assert.equal(names(checkSet(calls)), ['silent']);
});

test('a counter tells all acknowledged adds, and any of the unknown ones', () => {
  const adds = [call('add', 5), call('add', 3, null, unknown), call('add', 100, null, failed)];
  for (const [value, expected] of [
    [5, []],
    [8, []],
    [3, ['wrong-sum']],
    [105, ['wrong-sum']],
  ] as const) {
    assert.equal(
      names(checkCounter([...adds, call('read', null, value, final('n0'))])),
      expected,
      `${value}`,
    );
  }
  const apart = [call('read', null, 5, final('n0')), call('read', null, 8, final('n1'))];
  assert.equal(names(checkCounter([...adds, ...apart])), ['not-converged']);
});

test('stale reads of a counter are counted and not forbidden', () => {
  const calls = [call('add', 5), call('read', null, 0), call('read', null, 5, final('n0'))];
  const { faults, figures } = checkCounter(calls);
  assert.equal(faults, []);
  assert.equal(figures[0], { name: 'stale reads', value: 1, unit: 'of 2', isCount: true });
});

const send = (message: number, offset: number) => call('send', ['k', message], offset);
const poll = (...pairs: readonly (readonly [number, number])[]) =>
  call('poll', null, { k: pairs }, { client: 1 });

test('a log keeps each message at one offset, and polls miss none', () => {
  const two = [send(1, 0), send(2, 7)];
  assert.equal(names(checkKafka([...two, poll([0, 1]), poll([7, 2])])), []);
  assert.equal(names(checkKafka([...two, poll([7, 2])])), ['lost-write']);
  assert.equal(names(checkKafka([...two, poll([0, 1])])), ['unseen']);
  assert.equal(names(checkKafka([...two, poll([0, 1], [7, 2]), poll([7, 2])])), ['nonmonotonic']);
  assert.ok(names(checkKafka([...two, poll([0, 1], [7, 3])])).includes('inconsistent-offsets'));
  assert.ok(names(checkKafka([...two, poll([0, 1], [7, 2], [8, 1])])).includes('duplicate'));
  const three = [...two, send(3, 8), call('poll', null, { k: [[7, 2]] })];
  assert.equal(names(checkKafka([...three, poll([0, 1]), poll([8, 3])])), ['poll-skip']);
});

test.run();
