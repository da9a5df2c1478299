/** Tests that a requested snapshot removes deleted values from the disk, with the option `purgesLog`. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HEARTBEAT_MS, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';

const SNAPSHOT = { kind: 'snapshot' } as const;

function hasSecret({ disk }: ScriptNode): boolean {
  return disk.list().some(name => {
    const file = disk.open(name, 'log');
    const bytes = Buffer.alloc(file.size());
    file.read(bytes, 0);
    file.close();
    return bytes.includes('SECRET');
  });
}

function withDeletedSecret() {
  const world = withLeader({ purgesLog: true });
  world.a.write('set card SECRET');
  world.a.write('del card');
  return world;
}

test('the value leaves a leader and a follower beside writes, and no follower needs the snapshot', () => {
  const { script, a, b } = withDeletedSecret();
  const requests = [a, b].map(node => node.control(SNAPSHOT));
  let writes = 0;
  for (; requests.some(({ state }) => state === 'waiting'); writes++) {
    a.write('incr n');
    script.advance(HEARTBEAT_MS / 2);
  }
  assert.equal(
    [requests.map(({ state }) => state), hasSecret(a), hasSecret(b)],
    [['done', 'done'], false, false],
  );
  assert.equal(a.events('snapshot-sent'), []);
  a.restart();
  script.until(() => a.value('n') === String(writes));
});

test('the snapshot of a backup keeps the log, and a later request removes it without a new entry', () => {
  const { script, a } = withDeletedSecret();
  assert.equal([a.control({ ...SNAPSHOT, keepsLog: true }).state, hasSecret(a)], ['done', true]);
  const request = a.control(SNAPSHOT);
  script.until(() => request.state === 'done');
  assert.not(hasSecret(a));
  a.restart();
  const write = a.write('set after 1');
  script.until(() => write.state === 'done');
});

test('a node that cannot apply its last entries refuses, and keeps them', () => {
  const { script, a } = withDeletedSecret();
  script.isolate(a);
  a.write('set open 1');
  const request = a.control(SNAPSHOT);
  script.until(() => request.state !== 'waiting');
  assert.equal([request.state, a.log.at(-1)], ['refused', 'set open 1']);
});

test.run();
