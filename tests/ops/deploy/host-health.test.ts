/** Tests when `deploy` may stop a host. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HostRow } from '../../../src/cluster/control/status/host-states.js';
import { canBeSpared, needIn, problemOfHost } from '../../../src/ops/deploy/host-health.js';

/** One host for each pair of its voters and those of them that can serve. */
const rowsOf = (...hosts: readonly (readonly [number, number])[]): readonly HostRow[] =>
  hosts.map(([voters, servingVoters], place) => ({
    name: `h${place}`,
    nodes: [place],
    isReached: true,
    role: voters === 0 ? 'added' : 'voter',
    isLeader: place === 0,
    canServe: servingVoters > 0,
    problem: servingVoters > 0 ? '' : `node ${place} is down`,
    voters,
    servingVoters,
  }));

const resultOf = (code: string) => new Map([['roll-call', [JSON.stringify({ code, message: 'the cause' })]]]);
const needOfHost = (rows: readonly HostRow[], host: string) => needIn(resultOf('unsupported'), rows, host);

test('the roll call decides, whatever the hosts report', () => {
  const healthy = rowsOf([1, 1], [1, 1], [1, 1]);
  for (const code of ['refused', 'timeout', 'no-leader'])
    assert.is(needIn(resultOf(code), healthy, 'h0'), 'the cause');
  assert.match(needIn(new Map(), healthy, 'h0') ?? '', 'has not answered');
  assert.is(needIn(resultOf('ok'), rowsOf([1, 1], [1, 1], [1, 0]), 'h0'), null);
});

test('in an earlier release, the majority needs a healthy host while another one is sick', () => {
  const rows = rowsOf([1, 1], [1, 1], [1, 0]);
  assert.is(needOfHost(rows, 'h0'), 'h2: node 2 is down');
  assert.is(needOfHost(rows, 'h2'), null);
  assert.equal([problemOfHost(rows, 'h0'), problemOfHost(rows, 'h2')], [null, 'node 2 is down']);
});

test('voters count, and not hosts', () => {
  assert.is(needOfHost(rowsOf([1, 1], [1, 1], [1, 1], [0, 0]), 'h0'), null);
  assert.is(needOfHost(rowsOf([1, 1], [1, 1], [1, 1], [1, 1], [1, 0]), 'h0'), null);
  assert.match(needOfHost(rowsOf([2, 2], [2, 2], [2, 1]), 'h0') ?? '', 'h2: not all of its voters');
});

test('one of two hosts may stop, because there is no other way', () => {
  assert.not(canBeSpared(rowsOf([1, 1], [1, 1]), 'h0'));
  assert.ok(canBeSpared(rowsOf([1, 1], [1, 1], [1, 0]), 'h0'));
});

test.run();
