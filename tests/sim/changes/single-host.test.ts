/** Tests the replies to interrupted changes, and how one host follows its log when `cluster.json` says something else. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { createInterpreter } from '../../../src/cluster/chaos/interpreter.ts';
import { lateReplyTo } from '../../../src/cluster/chaos/open-calls.ts';
import { missingMajorityText } from '../../../src/cluster/control/status/majority-text.ts';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { incarnationOf } from '../../../src/store/node/peer-id.ts';
import { Stage } from './stage.ts';
import { checkMembers } from './trial.ts';

async function run(stage: Stage, ...lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const { kind, text } = await stage.execute(line);
    assert.equal(kind, 'done', `${line}: ${text}`);
  }
}

const replyTo = async (stage: Stage, line: string): Promise<string> => (await stage.execute(line)).text;
const driverOf = ({ server }: Stage, node: number) =>
  server.nodes.get(node)?.driver ?? assert.fail(`node ${node} is down`);

test('a start ends a node that the log has removed, and does not add its Raft id again', () =>
  Stage.with('one host', 2, async stage => {
    await run(stage, 'remove 1', 'add 1', 'remove 1');
    stage.cutPower();
    DataDirectory.existing(stage.first.disk).amendNode(1, { isRemoved: false });
    await stage.startAll();
    await checkMembers(stage, [0]);
    await run(stage, 'remove 1');
    assert.match(await replyTo(stage, 'remove 1'), /is removed already/);
    await run(stage, 'add 1');
    assert.match(await replyTo(stage, 'add 1'), /exists already/);
  }));

test('a removed node runs once more if the last voter still needs its vote', () =>
  Stage.with('one host', 2, async stage => {
    void stage.server.execute('remove 1 force');
    await stage.runUntil(() => driverOf(stage, 0).configuration.voters.length === 1);
    stage.cutPower();
    DataDirectory.existing(stage.first.disk).removeNode(1);
    await stage.startAll();
    await stage.runUntil(() => stage.server.host.runtime.board.lastReport(0)?.raft?.role === 'pre-candidate');
    // One of several hosts cannot start that node.
    assert.match(
      missingMajorityText({ ...stage.server.host.runtime.status(), hosts: [] }) ?? '',
      /still need the vote of the removed node 1\. .*raftkv backup FILE --data/,
    );
    await stage.call('write');
    await checkMembers(stage, [0]);
  }));

test('a learner that a repair has made needless leaves, and the next rebuild takes another incarnation', () =>
  Stage.with('one host', 3, async stage => {
    const { disk } = stage.first;
    stage.room.checks.harmed.add(stage.server.host.runtime.roster.raftId(2));
    const loseFiles = async () => {
      await stage.crash(2);
      const files = disk.nodeImage(2);
      disk.putNodeImage(2, new Map());
      await stage.signal(2, 'revive');
      await stage.runUntil(() => stage.room.leader?.driver.configuration.learners.length === 1);
      return files;
    };
    const files = await loseFiles();
    stage.cutPower();
    disk.putNodeImage(2, files);
    await stage.startAll();
    await stage.call('write');
    await checkMembers(stage, [0, 1, 2]);
    await loseFiles();
    assert.deepEqual(stage.room.leader?.driver.configuration.learners.map(incarnationOf), [2]);
  }));

test('a leader that cannot hand over stays, and keeps its clients', () =>
  Stage.with('one host', 2, async stage => {
    await run(stage, 'filter 0 1 TimeoutNow');
    assert.match(await replyTo(stage, 'remove 0'), /node 0 stays: it is the leader/);
    assert.equal(driverOf(stage, 0).phase, 'serving');
    await checkMembers(stage, [0, 1]);
  }));

for (const layout of ['one host', 'a host per node'] as const) {
  test(`${layout}: a node that has drained serves again when its removal is refused`, () =>
    Stage.with(layout, 3, async stage => {
      const leaving = stage.machineOf(2).server?.nodes.get(2)?.driver;
      const reply = stage.server.execute('remove 2');
      await stage.runUntil(() => leaving?.phase === 'draining');
      await stage.crash(1);
      assert.match((await stage.room.time.finish(reply)).text, /only 1 of 2 voters would work/);
      const { host, port } = stage.server.host.runtime.roster.get(2).address;
      assert.deepEqual([leaving?.phase, stage.room.time.sockets.isListening(host, port)], ['serving', true]);
    }));
}

test('a transfer that fails has an unknown outcome', () =>
  Stage.with('one host', 3, async stage => {
    await run(stage, 'filter 0 1 TimeoutNow');
    assert.match(await replyTo(stage, 'transfer 1'), /outcome unknown/);
  }));

test('a started change that has nothing to do is refused for certain', () =>
  Stage.with('one host', 3, async stage => {
    await run(stage, 'remove 2');
    for (const line of ['add 0', 'remove 2']) {
      const outcome = stage.server.call(async () => {
        const interpreter = createInterpreter(stage.server.host.control);
        return lateReplyTo(await interpreter.execute(`as p start ${line}`, 'gateway'), request =>
          interpreter.execute(request, 'gateway'),
        );
      });
      assert.equal((await stage.room.time.finish(outcome))?.outcome, 'refused', line);
    }
  }));

test.run();
