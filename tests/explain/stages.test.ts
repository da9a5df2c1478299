/** Tests which stages a replay has, and their order. The judge of statements checks that each stage is true. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnCluster } from '../../src/cluster/chaos/script/run-on-cluster.ts';
import { scriptOfText } from '../../src/cluster/chaos/script/script-of-text.ts';
import type { RecordedElection } from '../../src/cluster/common/actions/recorded-election.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { electionStages } from '../../src/explain/view/election-stages.ts';
import { scriptPlan } from '../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { sessionOf } from '../tools/lab/sessions.ts';

function recordOf(text: string): Promise<RecordedElection> {
  const file = scriptOfText('stages', text, { config: LOCAL_CONFIG });
  return withSimulatedCluster({ plan: scriptPlan(file, 1) }, async ({ handle, machine }) => {
    const recorder = machine.runtime.narrator?.elections;
    if (recorder === undefined) throw new Error('the cluster records no elections');
    recorder.begin('lesson');
    await runOnCluster(handle, file, { seed: 1, sleep: machine.time.sleep });
    return recorder.read();
  });
}

test('the lab lists the stages of a repair', async () => {
  const script =
    'transfer 0\nwait 200ms\nisolate 0\nas a via 0 start put a lost\nwait 3s\nput a kept\nheal\nwait 2s';
  const session = sessionOf({ nodes: 3, seed: 1, script });
  try {
    await session.replay([], 8_000, () => false);
    const told = session.factLog.since(0).map(({ fact }) => fact.kind);
    assert.equal(told.slice(told.indexOf('conflict') - 1).slice(0, 4), [
      'offered',
      'conflict',
      'deleted',
      'caught-up',
    ]);
  } finally {
    session.end();
  }
});

test('a round keeps its voters if a node joins before the replay', async () => {
  const text = 'nodes 3\ntransfer follower\nadd 3\nexpect node 3 is follower within 1s\nwait 1s\n';
  const record = await recordOf(text);
  const won = electionStages(record).find(stage => stage.text.includes('so it leads in term 2'));
  assert.equal([record.voters, won?.quorum], [4, 2]);
  assert.match(won?.text ?? '', '(2 of 3)');
});

test('a node that leaves loses its vote, and only the new node joins as a learner', async () => {
  const text = 'nodes 3\nremove 2\nadd 3\nexpect node 3 is follower within 5s\n';
  const record = await recordOf(text);
  const told = electionStages(record).flatMap(({ facts }) => facts);
  assert.equal(
    told.filter(({ kind }) => ['demoted', 'learner-added', 'promoted'].includes(kind)),
    [
      { kind: 'demoted', nodes: [2] },
      { kind: 'learner-added', nodes: [3] },
      { kind: 'promoted', nodes: [3] },
    ],
  );
});

test('a leader that was paused during the election has no part in it after it has resumed', async () => {
  const text = 'nodes 3\npause leader\nwait 2s\nresume all\nwait until converged\n';
  const record = await recordOf(text);
  const stages = [...electionStages(record)];
  const last = stages.pop();
  assert.match(last?.text ?? '', 'no longer leads');
  const [old = -1] = last?.facts.flatMap(fact => (fact.kind === 'stepped-down' ? fact.nodes : [])) ?? [];
  assert.is(last?.excerpt?.nodes[old]?.state, 'up');
  assert.ok(stages.length > 0);
  for (const { excerpt, facts, text } of stages) {
    assert.is(excerpt?.nodes[old]?.state, 'paused', text);
    assert.not.ok(
      facts.some(fact => 'nodes' in fact && fact.nodes.includes(old)),
      text,
    );
  }
});

test.run();
