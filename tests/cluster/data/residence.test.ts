/** @module Tests the records that say which node lives on which host. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { firstResidences, isResidence, residenceOf } from '../../../src/cluster/data/residence.ts';
import { residence } from './host-lists.ts';

test('the first nodes of a host have its incarnation, and have neither started nor left', () => {
  const hosts = [
    { id: 0, name: 'a', nodes: [0, 1], incarnation: 0 },
    { id: 1, name: 'b', nodes: [2], incarnation: 3 },
  ];
  assert.deepEqual(firstResidences({ version: 1, founders: 2, hosts }), [
    residence(0, 'a'),
    residence(1, 'a'),
    residence(2, 'b', { incarnation: 3 }),
  ]);
});

test('a listed node has not started yet', () => {
  const listed = { node: 2, host: 'b', incarnation: 3, isRemoved: true, instance: 'run' };
  assert.deepEqual(residenceOf(listed), residence(2, 'b', { incarnation: 3, isRemoved: true }));
});

test('the node and the incarnation of a residence fit into a Raft id', () => {
  assert.equal(isResidence(residence(0, 'a')), true);
  assert.equal(isResidence(residence(254, 'a', { incarnation: 2 ** 23 - 1 })), true);
  for (const wrong of [
    { node: 255 },
    { node: -1 },
    { node: 0.5 },
    { incarnation: 2 ** 23 },
    { incarnation: -1 },
  ])
    assert.equal(isResidence(residence(0, 'a', wrong)), false, JSON.stringify(wrong));
});

test('a residence is an object whose fields have their types', () => {
  for (const value of [null, undefined, 'a']) assert.equal(isResidence(value), false);
  for (const wrong of [{ node: '1' }, { host: 1 }, { incarnation: '1' }, { hasStarted: 0 }, { isRemoved: 0 }])
    assert.equal(isResidence({ ...residence(0, 'a'), ...wrong }), false, JSON.stringify(wrong));
});

test.run();
