/** Tests commands that go on after another host has changed the same members. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { Stage } from './stage.ts';
import { checkMembers } from './trial.ts';

/** Runs `line`. When the leader has answered its first request of this kind, another host runs `meanwhile`, and the answer is lost. */
async function overtaken(
  stage: Stage,
  line: string,
  kind: string,
  meanwhile: readonly string[],
): Promise<string> {
  const { runtime } = stage.server.host;
  const ask = runtime.ask.bind(runtime);
  const other = stage.machineOf(1).server ?? assert.fail();
  runtime.ask = async (node, request) => {
    const index = await ask(node, request);
    if (request.kind !== kind) return index;
    runtime.ask = ask;
    await stage.room.time.sleep(300);
    for (const each of meanwhile) assert.equal((await other.execute(each)).kind, 'done', each);
    return stage.server.call(() => Promise.reject(new ControlError('timeout', 'the answer is lost')));
  };
  return (await stage.execute(line)).text;
}

const hostCount = ({ room }: Stage) => room.checks.committed?.hosts.length;

for (const [kind, meanwhile] of [
  ['check-removal', ['remove 2', 'add 2']],
  ['remove', ['add 2']],
] as const) {
  test(`a removal that is delayed after "${kind}" spares the node that was added again`, () =>
    Stage.with('a host per node', 3, async stage => {
      assert.match(await overtaken(stage, 'remove 2', kind, meanwhile), /outcome unknown/);
      await checkMembers(stage, [0, 1, 2]);
    }));
}

test('a delayed removal of a host spares a newer host at its address', () =>
  Stage.with('a host per node', 3, async stage => {
    const meanwhile = ['host remove 127.0.0.3', 'host add 127.0.0.3'];
    assert.match(
      await overtaken(stage, 'host remove 127.0.0.3', 'check-host-removal', meanwhile),
      /the new host stays/,
    );
    assert.equal(hostCount(stage), 3);
  }));

for (const [meanwhile, hosts] of [
  ['host remove 127.0.0.5', 3],
  ['host add 127.0.0.6', 5],
] as const) {
  test(`an addition without an answer is neither repeated nor refused after "${meanwhile}"`, () =>
    Stage.with('a host per node', 3, async stage => {
      assert.match(await overtaken(stage, 'host add 127.0.0.5', 'hosts', [meanwhile]), /outcome unknown/);
      assert.equal(hostCount(stage), hosts);
    }));
}

test.run();
