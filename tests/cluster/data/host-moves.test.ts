/** @module Tests how new addresses change a list of hosts, and which of them are valid. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import {
  isHostMove,
  movesBetween,
  validMoves,
  withMoves,
  withNames,
} from '../../../src/cluster/data/host-moves.ts';
import { listOf, listWithNodes } from './host-lists.ts';

const LIST = listOf('a', 'b', 'c');
const move = (id: number, from: string, to: string) => ({ id, from, to });

test('a move has a whole id and two addresses', () => {
  const good = move(0, 'a', 'x');
  assert.equal(isHostMove(good), true);
  for (const value of [null, undefined, { ...good, id: 0.5 }, { ...good, from: 1 }, { ...good, to: 1 }])
    assert.equal(isHostMove(value), false);
});

test('new names change the hosts, and the nodes of a list that has nodes', () => {
  const names = new Map([['b', 'y']]);
  assert.deepEqual(withNames(LIST, names), listOf('a', 'y', 'c'));
  assert.deepEqual(withNames(listWithNodes('a', 'b'), names), listWithNodes('a', 'y'));
  assert.equal(withNames(LIST, new Map()), LIST);
});

test('all moves apply at once, so two hosts can swap their addresses', () => {
  const swap = [move(0, 'a', 'b'), move(1, 'b', 'a')];
  assert.deepEqual(withMoves(LIST, swap), listOf('b', 'a', 'c'));
  assert.deepEqual(validMoves(LIST, swap), swap);
});

test('a host has moved if the other list has its id at another address', () => {
  assert.deepEqual(movesBetween(LIST, listOf('a', 'y')), [move(1, 'b', 'y')]);
  assert.deepEqual(movesBetween(LIST, listOf('a', 'b', 'c', 'd')), []);
});

test('a valid move starts at the address that its host has in the list', () => {
  const moves = [move(0, 'b', 'x'), move(7, 'a', 'y'), move(2, 'c', 'z')];
  assert.deepEqual(validMoves(LIST, moves), [move(2, 'c', 'z')]);
});

test('no valid move gives one address to two hosts', () => {
  assert.deepEqual(validMoves(LIST, [move(0, 'a', 'b'), move(2, 'c', 'z')]), [move(2, 'c', 'z')]);
  assert.deepEqual(validMoves(LIST, [move(0, 'a', 'x'), move(1, 'b', 'x')]), []);
});

test('a move is invalid if it needs the address that an invalid move would free', () => {
  assert.deepEqual(validMoves(LIST, [move(0, 'a', 'b'), move(1, 'b', 'c')]), []);
});

test.run();
