/**
 * Tests that the next start of a node returns the elements that the node had not delivered at its stop, and returns each of them once.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../../src/store/kv/commands/log-commands.ts';
import { readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { Cluster, type ClusterOptions, PERFECT, repliesOf } from './cluster.ts';

const FILE = 'undelivered';
let lastId = 1_000_000;

/** Submits a `BLPOP jobs` that claims at once. Returns the id of its batch. */
function pop(cluster: Cluster, node: number, wait: number): number {
  const batch = new BatchBuilder();
  const blpop = String(commandNamed('blpop')?.opcode);
  batch.append(WAIT_OPCODES.wait, ['0', '', String(wait), '1', '0', blpop, 'jobs', '0']);
  cluster.driver(node).submit(++lastId, batch);
  cluster.turn(node);
  return lastId;
}

function stop(cluster: Cluster, node: number, waits: readonly number[]): boolean {
  const driver = cluster.driver(node);
  driver.stop();
  const isKept = driver.keepUndelivered(waits);
  cluster.powerLoss(node);
  return isKept;
}

/** A follower delivers `a`, and claims `b` and `c` without hearing of that. */
function withUndelivered(options: ClusterOptions = {}) {
  const cluster = new Cluster(options);
  const leader = cluster.awaitLeader();
  const node = (leader + 1) % 3;
  cluster.execute(leader, ['rpush', 'jobs', 'a', 'b', 'c', 'd']);
  cluster.awaitOutcome(pop(cluster, node, 1));
  cluster.link = (_, to) => (to === node ? { ...PERFECT, drop: 1 } : PERFECT);
  for (const wait of [2, 3]) pop(cluster, node, wait);
  cluster.run(20);
  const jobs = (): string => String(cluster.execute(leader, ['lrange', 'jobs', '0', '-1'])[0]);
  assert.is(jobs(), 'd');
  const { disk } = cluster.member(node);
  const putFile = (bytes: Uint8Array): void => {
    const file = disk.create(FILE, 'log');
    file.write(bytes, 0);
    file.syncNow();
    disk.syncDirectory();
  };
  const startHealed = (): void => {
    cluster.heal();
    cluster.start(node);
    cluster.run(2000);
  };
  return { cluster, leader, node, disk, jobs, putFile, startHealed };
}

test('the next start returns the listed elements, and removes the list', () => {
  const { cluster, node, disk, jobs, startHealed } = withUndelivered();
  assert.ok(stop(cluster, node, [2, 3]));
  startHealed();
  assert.is(jobs(), 'b,c,d');
  assert.not.ok(disk.list().includes(FILE));
});

test('no batch of the next start overtakes the list, whatever the links lose and reorder', () => {
  for (let seed = 1; seed <= 8; seed++) {
    const { cluster, node, jobs } = withUndelivered({ seed });
    stop(cluster, node, [2, 3]);
    cluster.link = (from, to) =>
      from === node || to === node ? { drop: 0.4, duplicate: 0.3, jitterMs: 30 } : PERFECT;
    cluster.start(node);
    for (let write = 0; write < 40; write++) {
      cluster.submit(node, ['incr', 'writes']);
      cluster.run(10);
    }
    cluster.heal();
    cluster.execute(node, ['incr', 'writes']);
    assert.is(jobs(), 'b,c,d', `seed ${seed}`);
  }
});

test('a write that arrives during the start waits for the return, and sees the elements', () => {
  const { cluster, node } = withUndelivered();
  stop(cluster, node, [2, 3]);
  cluster.heal();
  cluster.start(node);
  assert.equal(cluster.execute(node, ['lpop', 'jobs']), ['b']);
});

test('the list outlasts a start that finds no majority, and ends with a crash or a stop', () => {
  const { cluster, node, jobs, startHealed } = withUndelivered();
  stop(cluster, node, [2, 3]);
  cluster.start(node);
  cluster.run(100);
  cluster.powerLoss(node);
  cluster.start(node);
  const waiting = pop(cluster, node, 1);
  assert.is(cluster.awaitOutcome(waiting, 60_000).kind, 'refused');
  pop(cluster, node, 2);
  assert.ok(stop(cluster, node, [2]));
  startHealed();
  assert.is(jobs(), 'b,c,d');
});

test('a node that waits long for a majority still returns the elements', () => {
  const { cluster, node, jobs } = withUndelivered();
  stop(cluster, node, [2, 3]);
  cluster.start(node);
  cluster.run(30_000);
  cluster.heal();
  cluster.run(2000);
  assert.is(jobs(), 'b,c,d');
});

test('a node that needs a snapshot returns the elements, and then takes writes', () => {
  const { cluster, leader, node, jobs, startHealed } = withUndelivered({
    limits: { snapshotLogEntries: 10, logTailEntries: 1 },
  });
  stop(cluster, node, [2, 3]);
  for (let write = 0; write < 40; write++) cluster.execute(leader, ['incr', 'writes']);
  startHealed();
  assert.equal(cluster.execute(node, ['incr', 'writes']), [41]);
  assert.is(jobs(), 'b,c,d');
});

test('an old copy of the list returns nothing, also if later waits have the same ids', () => {
  const { cluster, node, disk, jobs, putFile, startHealed } = withUndelivered();
  stop(cluster, node, [2, 3]);
  const copy = readWholeFile(disk, FILE);
  startHealed();
  assert.equal(repliesOf(cluster.awaitOutcome(pop(cluster, node, 2))), [['taken', ['jobs', 'b']]]);
  cluster.powerLoss(node);
  putFile(copy);
  startHealed();
  assert.is(jobs(), 'c,d');
  assert.equal(cluster.execute(node, ['incr', 'writes']), [1]);
});

test('a node says that it cannot keep the list on a full disk', () => {
  const { cluster, node } = withUndelivered();
  cluster.member(node).faulty.setFault({ kind: 'full' });
  assert.not.ok(stop(cluster, node, [2, 3]));
});

test('a node that runs cannot store a list, because it may still deliver the elements', () => {
  const { cluster, node } = withUndelivered();
  assert.throws(() => cluster.driver(node).keepUndelivered([2, 3]), /final/);
});

test.run();
