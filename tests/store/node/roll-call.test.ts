/** Tests the decisions that a leader takes after a roll call: removals and handovers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { ControlResult } from '../../../src/store/node/control.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { Cluster } from './cluster.ts';

const test = suite('roll call');

function started(size: number, seed = 1) {
  const cluster = new Cluster({ size, seed });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'k', '1']);
  cluster.converge();
  const follower = (place: number) => nodeIndex((leader + place) % size);
  return { cluster, leader, follower };
}

const codeOf = (result: ControlResult): string => (result.ok ? 'ok' : result.code);

test('a removal is refused exactly if the remaining voters lack a running majority', () => {
  // Size, dead nodes, whether the removed node is one of them, and the result.
  const rows = [
    [3, 0, false, 'ok'],
    [3, 1, false, 'refused'],
    [3, 1, true, 'ok'],
    [4, 1, false, 'ok'],
    [5, 1, false, 'ok'],
    [5, 2, false, 'refused'],
    [5, 2, true, 'ok'],
  ] as const;
  for (const [size, dead, removesDead, expected] of rows) {
    const { cluster, leader, follower } = started(size);
    for (let place = 1; place <= dead; place++) cluster.kill(follower(place));
    // No time passes, so the leader has not missed the dead nodes yet.
    const result = cluster.control(leader, { kind: 'remove', node: follower(removesDead ? 1 : size - 1) });
    assert.is(codeOf(result), expected, `${size} nodes, ${dead} dead`);
    cluster.execute(leader, ['set', 'k', '2']);
    assert.is(cluster.driver(leader).configuration.voters.length, expected === 'ok' ? size - 1 : size);
  }
});

test('the refusal names the count and the node, and `force` overrides it', () => {
  const { cluster, leader, follower } = started(3);
  cluster.cut([leader, follower(2)]);
  const refusal = cluster.control(leader, { kind: 'remove', node: follower(2) });
  assert.match(refusal.ok ? '' : refusal.message, new RegExp(`1 of 2 voters.*node ${follower(1)}.*force`));
  assert.is(codeOf(cluster.control(leader, { kind: 'remove', node: follower(2), force: true })), 'ok');
  assert.is(cluster.driver(leader).configuration.voters.length, 2);
});

test('two removals at once cannot together take the majority', () => {
  const { cluster, leader, follower } = started(4);
  cluster.kill(follower(1));
  const results: string[] = [];
  for (const node of [follower(2), follower(3)])
    cluster.driver(leader).control({ kind: 'remove', node }, result => results.push(codeOf(result)));
  cluster.until(() => results.length === 2, 'both replies');
  assert.equal(results, ['ok', 'refused']);
});

test('a check of a removal changes nothing', () => {
  const { cluster, leader, follower } = started(3);
  assert.is(codeOf(cluster.control(leader, { kind: 'check-removal', node: follower(1) })), 'ok');
  cluster.converge();
  assert.is(cluster.driver(leader).configuration.voters.length, 3);
});

test('an idle leader hands over at every moment between two quorum checks', () => {
  const { cluster } = started(3);
  for (let round = 0; round < 100; round++) {
    cluster.run(400 + 7 * round);
    const leader = cluster.awaitLeader();
    assert.is(codeOf(cluster.control(leader, { kind: 'hand-over', excluded: [] })), 'ok', `round ${round}`);
    assert.is.not(cluster.leader(), leader);
  }
});

test('the successor is neither excluded nor dead', () => {
  const { cluster, leader, follower } = started(5);
  cluster.kill(follower(1));
  const excluded = [follower(2), follower(4)];
  assert.is(codeOf(cluster.control(leader, { kind: 'hand-over', excluded })), 'ok');
  assert.is(cluster.leader(), follower(3));
});

test('without a successor, the leader stays', () => {
  const { cluster, leader, follower } = started(3);
  cluster.kill(follower(1));
  assert.is(codeOf(cluster.control(leader, { kind: 'hand-over', excluded: [follower(2)] })), 'refused');
  assert.is(cluster.leader(), leader);
});

test.run();
