/** Tests what the leader sends to a follower that is behind, and what both keep while that follower is silent. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ELECTION_MS, HEARTBEAT_MS, type ScriptOptions, TIMEOUT_MS, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { lagBehindSnapshot, times } from '../script/steps.ts';

const limits = { logTailEntries: 1, snapshotChunkBytes: 200 };
const VALUE = 'v'.repeat(200);

/** Returns a cluster in which `c` has 600 bytes of a snapshot, and is cut off. */
function cutInTransfer(options: ScriptOptions = {}) {
  const script = withLeader({ limits, ...options });
  const { a, c } = script;
  lagBehindSnapshot(script, c);
  script.drop({ where: message => message.type === 'SnapshotChunk' && message.offset >= 600 });
  script.until(() => c.sent('SnapshotChunkReply').length > 0);
  script.isolate(c);
  const compact = (writes: number): void => {
    times(writes, () => script.ended(a.write(`set hot ${VALUE}`)));
    a.control({ kind: 'snapshot' });
    script.advance(HEARTBEAT_MS);
  };
  const heal = (): void => {
    script.forget();
    script.heal();
    script.until(() => c.driver.stateHash === a.driver.stateHash);
  };
  return { script, a, c, compact, heal };
}

const entryBytesTo = (leader: ScriptNode, follower: ScriptNode): number =>
  leader
    .sent('AppendEntries', follower)
    .flatMap(({ entries }) => entries)
    .reduce((sum, { data }) => sum + data.length, 0);

/** Returns a cluster in which `c` lacks 100 kB of log. */
function withBacklog(kind: 'drop' | 'hold', options: ScriptOptions = {}) {
  const script = withLeader(options);
  const absence = script[kind]({ to: script.c });
  times(400, () => script.ended(script.a.write(`set hot ${VALUE}`)));
  script.advance(TIMEOUT_MS);
  script.forget();
  return { script, a: script.a, c: script.c, absence };
}

for (const kind of ['drop', 'hold'] as const) {
  test(`a follower that returns after a ${kind} of its messages gets little until it has replied`, () => {
    const { script, a, c, absence } = withBacklog(kind, { limits: { inflightMessages: 8 } });
    script.together(() => {
      absence.end();
      script.drop({
        to: c,
        where: message => message.type === 'AppendEntries' && message.entries.length > 0,
      });
    });
    script.until(() => entryBytesTo(a, c) > 0);
    assert.ok(entryBytesTo(a, c) < 1_500, `${entryBytesTo(a, c)} bytes`);
    script.heal();
    script.until(() => c.driver.stateHash === a.driver.stateHash, ELECTION_MS);
  });
}

test('the log stays for a follower that catches up by entries, however late it replies', () => {
  const { script, a, c, absence } = withBacklog('drop', { limits });
  absence.end();
  const start = c.driver.lastIndex;
  script.drop({ to: c, where: () => c.driver.lastIndex > start });
  script.advance(4 * TIMEOUT_MS);
  a.control({ kind: 'snapshot' });
  const { behindBytes = 0 } = a.status.raft.progress.find(({ node }) => node === c.node) ?? {};
  assert.ok(behindBytes > 390 * VALUE.length && behindBytes < 2 * 400 * VALUE.length, `${behindBytes} bytes`);
  script.heal();
  script.until(() => c.driver.stateHash === a.driver.stateHash);
  assert.equal(a.events('snapshot-sent'), []);
  assert.ok(a.status.raft.progress.every(member => member.behindBytes === undefined));
});

test('a transfer goes on at its offset after a long cut, although the leader has taken newer snapshots', () => {
  const { script, a, c, compact, heal } = cutInTransfer();
  for (let round = 0; round < 3; round++) {
    script.advance(2 * TIMEOUT_MS);
    compact(2);
  }
  heal();
  assert.is(Math.min(...a.sent('SnapshotChunk').map(({ offset }) => offset)), 600);
  assert.equal([a.events('snapshot-sent'), c.events('snapshot-installed').length], [[], 1]);
});

test('after a cut, the newest snapshot replaces a transfer whose rest and log are far larger', () => {
  const { script, a, c, compact, heal } = cutInTransfer();
  script.advance(TIMEOUT_MS);
  compact(40);
  heal();
  assert.equal(
    c.events('snapshot-installed').map(({ index }) => index),
    [a.status.raft.snapshotIndex],
  );
  assert.equal([entryBytesTo(a, c), a.disk.openSnapshotFiles], [0, 0]);
});

test('after a cut, a transfer goes on if the writes have also enlarged the newest snapshot', () => {
  const { script, a, compact, heal } = cutInTransfer();
  script.advance(TIMEOUT_MS);
  for (let key = 0; key < 40; key++) script.ended(a.write(`set new${key} ${VALUE}`));
  compact(1);
  heal();
  assert.equal(a.events('snapshot-sent'), []);
});

test('a slow follower that keeps replying gets one snapshot, however much the writers overwrite', () => {
  const { script, a, c, compact, heal } = cutInTransfer();
  script.heal();
  script.drop({
    where: message => message.type === 'SnapshotChunk' && message.bytes.length > 0 && message.offset >= 600,
  });
  script.advance(ELECTION_MS);
  times(10, () => compact(10));
  assert.is(a.events('snapshot-sent').length, 1);
  heal();
  assert.equal([a.events('snapshot-sent'), c.events('snapshot-installed').length], [[], 1]);
});

test('a late rejection does not end the kept log', () => {
  const { a, c, compact, heal } = cutInTransfer();
  const { snapshotIndex: index } = a.status.raft;
  a.receive(c, { type: 'AppendEntriesReply', index, reject: true, hintIndex: 1, hintTerm: 1 });
  compact(5);
  heal();
  assert.equal(a.events('snapshot-sent'), []);
});

test('a follower that has lost its part gets the newest snapshot', () => {
  const { script, a, c, compact, heal } = cutInTransfer();
  c.restart();
  script.advance(TIMEOUT_MS);
  compact(5);
  heal();
  assert.equal(
    c.events('snapshot-installed').map(({ index }) => index),
    [a.status.raft.snapshotIndex],
  );
});

test('for a follower that never returns, the leader keeps log only up to its limit, and then nothing', () => {
  const { a, compact, heal } = cutInTransfer({ limits: { ...limits, logTailBytes: 10_000 } });
  compact(20);
  assert.equal([a.entries.length, a.disk.openSnapshotFiles], [20, 1]);
  compact(40);
  assert.ok(a.entries.length < 10_000 / VALUE.length);
  assert.is(a.disk.openSnapshotFiles, 0);
  compact(5);
  assert.is(a.entries.length, 1);
  heal();
});

test('the leader frees the old snapshot and the kept log when its disk gets short of space', () => {
  let freeBytes = 1e9;
  const { script, a, compact, heal } = cutInTransfer({ environment: { freeBytes: () => freeBytes } });
  compact(20);
  assert.equal([a.entries.length, a.disk.openSnapshotFiles], [20, 1]);
  freeBytes = 500_000;
  script.advance(HEARTBEAT_MS);
  assert.equal([a.entries.length, a.disk.openSnapshotFiles], [1, 0]);
  heal();
});

test('no write fails on a disk that is full because of what the leader keeps', () => {
  const { script, a, compact } = cutInTransfer();
  compact(20);
  const { storage } = a;
  const append = storage.append.bind(storage);
  storage.append = (...given) => {
    a.disk.becomes(a.disk.openSnapshotFiles > 0 ? 'full' : 'ok');
    append(...given);
  };
  assert.is(script.ended(a.write('set k v')).state, 'done');
  assert.equal([a.events('disk-full'), a.disk.openSnapshotFiles], [[], 0]);
});

test('a follower discards its part when another leader sends the log instead', () => {
  const { script, c, heal } = cutInTransfer();
  script.elect(script.b);
  assert.is(c.disk.openSnapshotFiles, 1);
  heal();
  script.advance(HEARTBEAT_MS);
  assert.equal(
    [c.disk.openSnapshotFiles, c.driver.isCatchingUp, c.events('snapshot-installed')],
    [0, false, []],
  );
});

test.run();
