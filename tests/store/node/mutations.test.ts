/**
 * Tests that the deliberate bugs of the driver have their intended effect. Checks that rely on them can therefore fail.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Mutant, withMutant } from '../../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../../src/sim/mutants/mutants.ts';
import { Cluster } from './cluster.ts';

function mutant(name: string): Mutant {
  const found = mutantNamed(name);
  if (found === undefined) throw new Error(`no mutant ${name}`);
  return found;
}

test('vote-before-sync: power loss makes a node vote twice in a term', async () => {
  const votesTwice = (): boolean => {
    const cluster = new Cluster({ seed: 91 });
    for (const { faulty } of cluster.nodes) faulty.setFault({ kind: 'slow', ms: 200 });
    const granted = new Set<number>();
    cluster.onFrame = frame => {
      for (const kind of frame.kinds) if (kind === 3) granted.add(frame.from);
    };
    cluster.until(() => granted.size > 0 || cluster.leader() !== null, 'a vote', 20_000);
    const [voter] = granted;
    return voter !== undefined && !cluster.member(voter).trace.some(({ ev }) => ev === 'vote');
  };
  assert.is(votesTwice(), false);
  assert.is(await withMutant(mutant('vote-before-sync'), votesTwice), true);
});

test('ack-before-sync: an acknowledged write is lost with the power', async () => {
  const survives = (): boolean => {
    const cluster = new Cluster({ seed: 92 });
    const leader = cluster.awaitLeader();
    cluster.execute(leader, ['set', 'k', 'before']);
    cluster.converge();
    const followers = [0, 1, 2].filter(node => node !== leader);
    for (const node of followers) cluster.member(node).faulty.setFault({ kind: 'slow', ms: 300 });
    cluster.execute(leader, ['set', 'k', 'after']);
    for (const { node } of cluster.nodes) cluster.powerLoss(node);
    for (const node of followers) {
      cluster.member(node).faulty.setFault({ kind: 'ok' });
      cluster.start(node);
    }
    return cluster.get(cluster.awaitLeader(), 'k') === 'after';
  };
  assert.is(survives(), true);
  assert.is(await withMutant(mutant('ack-before-sync'), survives), false);
});

test('read-without-quorum: a leader that was cut off serves an old value', async () => {
  const readsOld = (): boolean => {
    const cluster = new Cluster({ size: 5, seed: 93 });
    const old = cluster.awaitLeader();
    const rest = [0, 1, 2, 3, 4].filter(node => node !== old);
    cluster.execute(old, ['set', 'k', '1']);
    cluster.run(150);
    cluster.cut([old], rest);
    const outcome = cluster.awaitOutcome(cluster.read(old, ['get', 'k']));
    return outcome.kind === 'done';
  };
  assert.is(readsOld(), false);
  assert.is(await withMutant(mutant('read-without-quorum'), readsOld), true);
});

test('read-before-apply: a follower that is behind answers too early', async () => {
  const answerOf = (): unknown => {
    const cluster = new Cluster({ seed: 94 });
    const leader = cluster.awaitLeader();
    const behind = (leader + 1) % 3;
    cluster.member(behind).faulty.setFault({ kind: 'slow', ms: 150 });
    cluster.execute(leader, ['set', 'k', 'v']);
    return cluster.get(behind, 'k');
  };
  assert.is(answerOf(), 'v');
  assert.is(await withMutant(mutant('read-before-apply'), answerOf), null);
});

test('reuse-read-context: all rounds of a life have one name', async () => {
  const namesOf = (): number => {
    const cluster = new Cluster({ seed: 95 });
    const follower = (cluster.awaitLeader() + 1) % 3;
    const names = new Set<string>();
    cluster.onFrame = frame => {
      if (frame.kinds.includes(14)) names.add(Buffer.from(frame.body).toString('latin1').slice(-6));
    };
    for (let i = 0; i < 5; i++) cluster.get(follower, 'k');
    return names.size;
  };
  assert.ok(namesOf() >= 5);
  assert.is(await withMutant(mutant('reuse-read-context'), namesOf), 1);
});

test('stale-membership-in-snapshot: a node that starts from it forgets who its peers are', async () => {
  const votersOf = (): number => {
    const cluster = new Cluster({ size: 4, seed: 96, limits: { logTailEntries: 1 } });
    const leader = cluster.awaitLeader();
    const leaving = (leader + 1) % 4;
    cluster.control(leader, { kind: 'remove', node: cluster.driver(leaving).node });
    for (let i = 0; i < 20; i++) cluster.execute(leader, ['incr', 'n']);
    cluster.control(leader, { kind: 'snapshot' });
    cluster.kill(leader);
    cluster.start(leader);
    return cluster.driver(leader).status().raft.voters.length;
  };
  assert.is(votersOf(), 3);
  assert.is(await withMutant(mutant('stale-membership-in-snapshot'), votersOf), 4);
});

test.run();
