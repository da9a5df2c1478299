/** @module The table of the rule for roles: which nodes `follower`, `followers` and `random` choose. Each row runs with several seeds. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { LOCAL_CONFIG } from '../../../src/cluster/library/local-config.ts';
import { scriptPlan } from '../../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';

const LED_BY_0 = 'transfer 0; wait 1s';
/** Node 0 still has the role of leader, but `$new` leads. */
const deposed = (fault: string): string =>
  `${LED_BY_0}; ${fault} 0; wait until leader is not 0 within 10s; let new = leader`;
/** A fault of each kind whose reply must begin with one of the nodes. */
const faultsHit = (nodes: string): string =>
  ['clock follower +1s', 'disk follower slow 1ms', 'isolate follower', 'delay follower * 1ms']
    .map(line => `${line} => ^\\D*[${nodes}]\\b`)
    .join('; ');

/** Each line must succeed. After `=>` stands a pattern for its reply. */
const SITUATIONS: Readonly<Record<string, string>> = {
  'a follower runs if possible': `${LED_BY_0}; kill 1; ${faultsHit('2')}`,
  'a follower is a dead one, and not the leader, if none runs': `${LED_BY_0}; kill followers; ${faultsHit('12')}`,
  'a list means different nodes': `${LED_BY_0}; kill follower,follower; expect node 1 is down; expect node 2 is down`,
  'a revival finds the dead follower': `${LED_BY_0}; kill 1; revive follower; expect node 1 is up within 5s`,
  'the roles of a partition are different nodes':
    'partition follower | leader | follower; expect no leader within 3s',
  'the files of a stopped node can be damaged': 'kill all; disk follower corrupt; disk random lose',
  'a stopped follower is isolated with the others':
    'transfer 0; wait 1s; kill 1; isolate followers; revive 1; expect unavailable within 3s',
  'a kill takes a paused follower only if no follower runs':
    'transfer 0; wait 1s; pause 1; kill follower; expect node 1 is paused; kill follower; expect node 1 is down',
  'a leader whose followers are paused is no follower':
    'transfer 0; wait 1s; pause followers; kill follower,follower; expect node 0 is up',
  'a leader whose followers are paused is not isolated as a follower':
    'transfer 0; wait 1s; pause followers; isolate follower; resume all; wait 3s; expect leader is 0',
  'a leader whose followers are paused is not one of `followers`':
    'transfer 0; wait 1s; pause followers; kill followers; expect node 0 is up',
  'a dead leader has lost its role': 'kill leader; revive follower',
  'faults reach a cluster without a running node':
    'kill all; clock random +10m; disk random slow 5ms; isolate random 2; delay random follower 5ms; partition random | follower,random',
  'a wait outlasts an election': 'pause leader; wait until available via leader',
  'a deposed leader is killed with the followers after a partition': `${deposed('isolate')}; heal; kill followers; expect node 0 is down; expect node $new is up; expect unavailable`,
  'a deposed leader is killed with the followers after a pause': `${deposed('pause')}; resume 0; kill followers; expect node 0 is down; expect unavailable`,
  'a deposed leader is resumed as a follower': `${deposed('pause')}; resume follower; expect available via 0 within 5s`,
  'a deposed leader is resumed with the followers': `${deposed('pause')}; resume followers; expect available via 0 within 5s`,
  'a deposed leader is a follower while its successor lacks a majority': `${deposed('pause')}; kill follower; kill follower; expect node 0 is down; expect node $new is up`,
  'a paused leader without a successor is no follower': `${LED_BY_0}; pause all; resume followers; expect node 0 is paused`,
};

const FILE = { path: '', script: parseScript('status'), text: '', nodes: 3, config: LOCAL_CONFIG };

for (const [situation, lines] of Object.entries(SITUATIONS))
  test(situation, async () => {
    for (const seed of [1, 2, 3])
      await withSimulatedCluster({ plan: scriptPlan(FILE, seed) }, async ({ handle }) => {
        for (const [line = '', reply = ''] of lines.split('; ').map(step => step.split(' => '))) {
          const { kind, text } = await handle.execute(line, 'gateway');
          assert.equal(kind, 'done', `seed ${seed}: ${line}: ${text}`);
          assert.match(text, new RegExp(reply));
        }
      });
  });

test.run();
