/**
 * Tests that the reported votes of a candidate are real. Each vote is on the disk of its voter, and no promise from before the election
 * counts.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { Cluster, PERFECT } from './cluster.ts';

const test = suite('counted votes');

test('every vote shown was given in this term, also when answers are late', () => {
  let seen = 0;
  for (let seed = 1; seed <= 10; seed++) {
    const cluster = new Cluster({ size: 5, seed });
    const old = cluster.awaitLeader();
    cluster.link = () => ({ ...PERFECT, jitterMs: 60 });
    cluster.kill(old);
    const others = cluster.nodes.filter(({ node }) => node !== old);
    const endsWithLeader = (): boolean => {
      const reports = others.map(({ node, running }) => ({ node, raft: running.status().raft }));
      for (const { node, raft } of reports) {
        if (raft.role !== 'candidate') continue;
        for (const voter of raft.votesGranted) {
          const given = reports.find(report => report.node === voter)?.raft;
          // A voter in a later term has given this vote in spite of that.
          if (given === undefined || given.term > raft.term) continue;
          assert.deepEqual(
            [given.term, given.vote],
            [raft.term, node],
            `seed ${seed}: n${voter} for n${node}`,
          );
          seen += 1;
        }
      }
      return cluster.leader() !== null;
    };
    cluster.until(endsWithLeader, 'a new leader', 30_000);
  }
  assert.ok(seen > 10, `${seen} votes`);
});

test.run();
