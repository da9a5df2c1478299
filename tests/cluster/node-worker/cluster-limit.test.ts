/**
 * Tests the data limit of a node with a real state machine. The tests set the measured memory and the reports of the other nodes.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../../src/cluster/control/node-protocol.ts';
import { ClusterLimit } from '../../../src/cluster/node-worker/cluster-limit.ts';
import { MeasuredLimit, nodeLimitOf } from '../../../src/cluster/node-worker/node-limit.ts';
import { NEWEST_LEVEL, PACKED_LEVEL } from '../../../src/store/kv/level.ts';
import { isErrorReply } from '../../../src/store/kv/replies/reply.ts';
import { Replica, takeChunks } from '../../store/kv/replica.ts';

const MIB = 2 ** 20;
/** The last format level that counts the entries of streams higher than format level 12 does. */
const UNPACKED_LEVEL = PACKED_LEVEL - 1;
const SELF: NodeAddress = { node: 0, host: 'here', port: 0, isUp: true };
const GREEDY = `redis.call('expire', 'data', 9999) redis.call('copy', 'data', ARGV[1])`;
const WIDE_ENTRY = Array.from({ length: 20 }, (_, at) => [`f${at}`, `10${at}`]).flat();

class Node {
  readonly replica: Replica;
  readonly limit: ClusterLimit;
  /** The last measurement of the memory, and the part of it that has become garbage since. */
  usedMib = 0;
  garbageMib = 0;
  isCatchingUp = false;

  /** @param from the node whose snapshot this one starts with */
  constructor(mib: number, kind: 'auto' | 'fixed', level = NEWEST_LEVEL, from?: Node) {
    this.replica = new Replica(undefined, level);
    if (from !== undefined) this.receiveSnapshot(from);
    const { machine } = this.replica;
    const memory = {
      isAtLeast: (bytes: number) => this.usedMib * MIB >= bytes,
      usedBytes: () => this.usedMib * MIB,
      measureNow: () => {
        this.usedMib -= this.garbageMib;
      },
      close: () => {},
    };
    const own =
      kind === 'auto'
        ? new MeasuredLimit(mib * MIB, machine, memory, { isFull: false }, this)
        : nodeLimitOf(mib, machine, () => undefined);
    this.limit = new ClusterLimit(0, own, machine);
    this.limit.setAddresses([SELF]);
  }

  get isFull(): boolean {
    return this.limit.refusal() !== null;
  }

  receiveSnapshot({ replica }: Node): void {
    this.replica.restore(takeChunks(replica.machine, MIB));
    this.replica.epoch = replica.epoch + 1;
  }

  hear(report: Partial<NodeAddress>): void {
    this.limit.setAddresses([SELF, { node: 1, host: 'there', port: 0, isUp: true, ...report }]);
  }

  /** Returns whether the state machine has accepted the command. */
  run(...words: string[]): boolean {
    this.replica.builder.dataLimit = this.limit.forBatch();
    return !isErrorReply(this.replica.run(...words));
  }

  /** Adds up to `mib` with scripts that may use the reserve. Returns the size of the data in MiB. */
  grow(mib = 200): number {
    const { machine } = this.replica;
    let added = machine.keyCount === 0 && this.run('set', 'data', 'x'.repeat(MIB)) ? 1 : 0;
    while (added < mib && this.run('eval', GREEDY, '0', `copy${machine.lastApplied}`)) added++;
    return Math.round(machine.byteSize / MIB);
  }

  addWideEntries(key: string, count: number): void {
    for (let at = 0; at < count && !this.isFull; at++) this.run('xadd', key, '*', ...WIDE_ENTRY);
  }
}

test('the used share follows the measured memory, the strictest member, and a member that is full', () => {
  const node = new Node(100, 'auto');
  node.grow(4);
  node.usedMib = 30;
  assert.equal(node.limit.usedShare(), 0.3);
  node.hear({ room: { limitBytes: 8 * MIB, kind: 'fixed' } });
  assert.equal(node.limit.usedShare().toFixed(1), '0.5');
  node.hear({ room: { limitBytes: 100 * MIB, kind: 'auto' }, isFull: true });
  assert.equal(node.limit.usedShare(), 1);
});

test('scripts end at the reserve of the smallest node, also after a restart', () => {
  const node = new Node(1000, 'fixed');
  node.hear({ room: { limitBytes: 2 * MIB, kind: 'fixed' } });
  assert.equal([node.limit.bytes, node.grow()], [2 * MIB, 18]);
  assert.is(new Node(2, 'fixed', NEWEST_LEVEL, node).grow(), 18);
});

test('the reserve begins at the size at which the memory of any node was full', () => {
  const node = new Node(100, 'auto');
  node.grow(10);
  node.hear({ isFull: true, room: { limitBytes: 100 * MIB, kind: 'auto' } });
  assert.is(node.grow(), 27);
});

test('a node that is full while it lags leaves the reserve as it is', () => {
  const [leader, lagging] = [new Node(20, 'auto'), new Node(20, 'auto')];
  lagging.grow(1);
  leader.grow(22);
  Object.assign(lagging, { usedMib: 60, garbageMib: 30 });
  assert.ok(lagging.isFull);
  lagging.receiveSnapshot(leader);
  assert.equal([lagging.grow(), leader.grow()], [36, 36]);
});

test('auto counts copies as a restart would load them, and single digits as they are', () => {
  const node = new Node(1, 'auto');
  node.run('rpush', 'digits', ...Array.from({ length: 20_000 }, (_, at) => String(at % 10)));
  let lists = 1;
  while (!node.isFull) assert.ok(node.run('copy', 'digits', `copy${lists++}`));
  assert.is(lists, 5);
});

test('a limit far below the data leaves one reserve, and a restart grants no second one', () => {
  for (const [mib, level] of [
    [100, NEWEST_LEVEL],
    [0, NEWEST_LEVEL],
    [4, 13],
  ] as const) {
    const before = new Node(mib, 'fixed', level);
    before.grow(20);
    const lowered = new Node(1, 'fixed', NEWEST_LEVEL, before);
    assert.is(lowered.grow(), 37);
    assert.is(new Node(1, 'fixed', NEWEST_LEVEL, lowered).grow(), 37);
  }
});

test('a raised limit has its whole reserve, also if the store is still full', () => {
  const before = new Node(2, 'fixed');
  assert.is(before.grow(), 18);
  const raised = new Node(12, 'fixed', NEWEST_LEVEL, before);
  assert.is(raised.grow(), 28);
  assert.is(new Node(12, 'fixed', NEWEST_LEVEL, raised).grow(), 28);
});

test('more memory moves the reserve up, also if the store is still full', () => {
  const restart = (mib: number, from: Node): Node =>
    Object.assign(new Node(mib, 'auto', NEWEST_LEVEL, from), { usedMib: 40 });
  const before = new Node(20, 'auto');
  before.grow(10);
  before.usedMib = 20;
  assert.equal([before.grow(), restart(20, before).grow()], [27, 27]);
  const raised = restart(30, before);
  assert.equal([raised.grow(), restart(30, raised).grow()], [37, 37]);
});

test('a node that holds the data twice while it catches up does not end the reserve', () => {
  const node = new Node(20, 'auto');
  node.grow(25);
  Object.assign(node, { usedMib: 60, isCatchingUp: true });
  assert.is(node.grow(1), 26);
  node.isCatchingUp = false;
  assert.is(node.grow(1), 26);
});

test('a node that is down takes the raised limit of its running host', () => {
  const node = new Node(100, 'fixed');
  const at = (number: number, host: string, mib: number, isUp: boolean): NodeAddress => ({
    node: number,
    host,
    port: 0,
    isUp,
    room: { limitBytes: mib * MIB, kind: 'fixed' },
  });
  node.limit.setAddresses([
    SELF,
    at(1, 'here', 1, false),
    at(2, 'there', 1, false),
    at(3, 'there', 50, true),
  ]);
  assert.equal([node.limit.bytes, node.limit.status()?.node], [50 * MIB, 3]);
});

test('the reserve ends when the data in it take far more memory than the store counts', () => {
  const node = new Node(100, 'auto');
  node.grow(10);
  node.usedMib = 200;
  assert.is(node.grow(), 11, 'other memory leaves the workers running');
  node.usedMib = 96;
  assert.ok(node.isFull);
  node.usedMib = 94;
  assert.not(node.isFull);
});

test('an upgrade does not fill a fixed limit, but new data count in full', () => {
  const old = new Node(1, 'fixed', 12);
  old.addWideEntries('old', 2200);
  const upgraded = new Node(1, 'fixed', UNPACKED_LEVEL, old);
  const sizeOf = ({ replica }: Node): number => replica.machine.chargedBytes;
  assert.ok(upgraded.replica.machine.byteSize > 1.5 * MIB);
  assert.is(sizeOf(upgraded), sizeOf(old));
  const packed = new Node(1, 'fixed', NEWEST_LEVEL, old);
  assert.is(sizeOf(packed), packed.replica.machine.byteSize, 'the lower count gets no credit on top');
  upgraded.run('del', 'missing');
  const restarted = new Node(1, 'fixed', UNPACKED_LEVEL, upgraded);
  assert.is(sizeOf(restarted), sizeOf(old));
  assert.ok(restarted.run('eval', "redis.call('incr', 'n')", '0'));
  restarted.run('del', 'old');
  restarted.addWideEntries('new', 2200);
  assert.ok(restarted.isFull && restarted.replica.machine.byteSize < 1.01 * MIB);
});

test('with auto, an upgrade fills the store only if the measured memory is full', () => {
  const old = new Node(1, 'fixed', 12);
  old.addWideEntries('old', 2200);
  for (const level of [12, UNPACKED_LEVEL, NEWEST_LEVEL]) {
    const upgraded = new Node(1, 'auto', level, old);
    upgraded.run('del', 'missing');
    assert.not(upgraded.isFull || new Node(1, 'auto', level, upgraded).isFull, `level ${level}`);
    upgraded.usedMib = 1;
    assert.ok(upgraded.isFull);
  }
});

test('with auto, a smaller host that is down grants no credit, so that it can return', () => {
  const old = new Node(1, 'fixed', 12);
  old.addWideEntries('old', 2200);
  const upgraded = new Node(100, 'auto', UNPACKED_LEVEL, old);
  for (const isUp of [true, false]) {
    upgraded.hear({ isUp, room: { limitBytes: MIB, kind: 'auto' } });
    assert.is(upgraded.isFull, !isUp);
  }
});

test('only a running node that measures its memory can be full alone', () => {
  const node = new Node(100, 'fixed');
  const isFullWith = (report: Partial<NodeAddress>): boolean => {
    node.hear({ isFull: true, ...report });
    return node.isFull;
  };
  assert.ok(isFullWith({ room: { limitBytes: MIB, kind: 'auto' } }));
  assert.ok(isFullWith({ room: { limitBytes: MIB } }), 'version 0.11');
  assert.ok(isFullWith({ room: { limitBytes: 0 } }), 'version 0.10');
  assert.not(isFullWith({ room: { limitBytes: MIB, kind: 'auto' }, isUp: false }));
  assert.not(isFullWith({ room: { limitBytes: MIB, kind: 'fixed' } }), 'it lags behind a deletion');
});

test('the log tells once of a full store, also if it had room again before the next report', () => {
  const node = new Node(1, 'fixed');
  assert.is(node.limit.news(), null);
  node.grow(1);
  node.run('del', 'data');
  assert.match(node.limit.news() ?? '', 'reached its limit of 1 MiB, set by host here (node 0)');
  assert.match(node.limit.news() ?? '', 'below its limit again');
  node.grow(1);
  assert.match(node.limit.news() ?? '', 'reached');
  assert.is(node.limit.news(), null);
});

test('a full node has room again after a tenth of its small hashes was deleted', () => {
  const replica = new Replica();
  const keys = Array.from({ length: 4000 }, (_, at) => `key${at}`);
  replica.runAll(keys.map(key => ['hset', key, 'field', 'v'.repeat(5000)]));
  const { table } = replica.databases.at(0);
  const usedBytes = (): number => 10 * MIB + table.memoryBytes;
  const memory = {
    isAtLeast: (bytes: number) => usedBytes() >= bytes,
    usedBytes,
    measureNow() {},
    close() {},
  };
  const limit = new MeasuredLimit(
    usedBytes(),
    replica.machine,
    memory,
    { isFull: false },
    { isCatchingUp: false },
  );
  replica.run('del', ...keys.filter((_, at) => at % 10 === 0));
  const hash = replica.machine.hash();
  assert.ok(limit.isReached());
  limit.makeRoom();
  assert.equal([limit.isReached(), replica.machine.hash()], [false, hash]);
  replica.machine.verify();
});

test.run();
