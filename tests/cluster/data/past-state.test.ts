/** @module Tests the history that real disks keep, and the states and entries that are read from it. */
import * as assert from 'node:assert/strict';
import fs, { readdirSync, rmSync, statSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { HistoryDisk } from '../../../src/cluster/data/history-disk.ts';
import { HostLog } from '../../../src/cluster/data/host-log.ts';
import type { ReplayOptions } from '../../../src/cluster/data/log-replay.ts';
import { historyRanges } from '../../../src/cluster/data/log-timeline.ts';
import { entryLines, searchLog } from '../../../src/cluster/data/stored-entry.ts';
import { storedState } from '../../../src/cluster/data/stored-state.ts';
import { stampTime } from '../../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { encodePart } from '../../../src/store/kv/batch/batch-parts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { OPCODE_CLOCK, WAIT_OPCODES } from '../../../src/store/kv/commands/log-commands.ts';
import { NONE } from '../../../src/store/raft/types/ids.ts';
import { checksum } from '../../../src/store/storage/checksum.ts';
import type { Entry } from '../../../src/store/storage/model.ts';
import { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import { fc } from '../../helpers/properties.ts';
import { id, membership } from '../../helpers/stubs.ts';
import { beforeCall, errorWith, folderForEach, patch } from './patches.ts';
import { machineAfter, snapshotAfter } from './stopped-nodes.ts';

const test = suite('the past of a host');
const folder = folderForEach(test);
test.before.each(() => {
  for (const name of ['fsyncSync', 'fdatasyncSync']) patch(fs, name, () => {});
  patch(fs, 'fdatasync', (_descriptor: number, done: (error: null) => void) => done(null));
});

const START_MS = Date.UTC(2027, 0);
const timeOf = (index: number): number => START_MS + index * 1_000;
const opcodeOf = (name: string): number => commandNamed(name)?.opcode ?? Number(name);

function batchOf(sequence: number, commands: string, timeMs = timeOf(sequence)): Uint8Array {
  const builder = new BatchBuilder();
  for (const [name = '', ...args] of commands.split('; ').map(line => line.split(' ')))
    builder.append(opcodeOf(name), args);
  const batch = builder.finish(1, 1, sequence);
  stampTime(batch, timeMs);
  return batch;
}

const stored = (error: Error | null): void => assert.equal(error, null);

/** A host whose nodes store one committed log, each at its own pace. */
class Host {
  readonly path = fs.mkdtempSync(join(folder.path, 'host-'));
  readonly log: Entry[] = [];
  readonly disks: HistoryDisk[] = [];
  readonly #directory: DataDirectory;
  readonly #storages: NodeStorage[];
  /** The last committed entry that each node has. */
  readonly #stored: number[];
  readonly #limitBytes: number;
  #term = 1;

  constructor(nodes = 1, limitBytes = 1e9) {
    this.#limitBytes = limitBytes;
    this.#directory = DataDirectory.open(this.path, nodes);
    this.#storages = Array.from({ length: nodes }, (_, node) => this.#open(node));
    this.#stored = this.#storages.map(() => 0);
  }

  commit(data: string | Uint8Array): void {
    const index = this.log.length + 1;
    const batch = typeof data === 'string' ? batchOf(index, data) : data;
    this.log.push({ index, term: this.#term, type: 'normal', data: batch });
  }

  /** Commits the entries on node 0, and takes a snapshot after each. */
  write(...batches: readonly (string | Uint8Array)[]): this {
    for (const batch of batches) {
      this.commit(batch);
      this.snapshot(0);
    }
    return this;
  }

  catchUp(node: number): NodeStorage {
    const storage = this.#storages[node] as NodeStorage;
    storage.append(this.log.slice(this.#stored[node]), this.#hardState, stored);
    this.#stored[node] = this.log.length;
    return storage;
  }

  /** The node stores two entries that the next leader replaces. */
  stray(node: number): void {
    const storage = this.catchUp(node);
    const term = ++this.#term;
    const indexes = [1, 2].map(step => this.log.length + step);
    const entries = indexes.map(index => ({
      index,
      term,
      type: 'normal' as const,
      data: batchOf(index, 'set stray 1'),
    }));
    storage.append(entries, this.#hardState, stored);
    this.#term++;
  }

  snapshot(node: number): void {
    const storage = this.catchUp(node);
    if (this.log.length === 0) return;
    const { snapshot, data } = this.#snapshot;
    const writer = storage.snapshotWriter(snapshot);
    writer.write(data);
    storage.commitSnapshot(writer, stored);
    storage.compact(snapshot.index, 0);
  }

  /** The node misses entries, and receives a snapshot instead. */
  receive(node: number): void {
    if (this.#stored[node] === this.log.length) return;
    const storage = this.#storages[node] as NodeStorage;
    const { snapshot, data } = this.#snapshot;
    const receiver = storage.receiveSnapshot({
      snapshot,
      dataBytes: data.length,
      dataChecksum: checksum(data),
    });
    receiver.write(0, data);
    receiver.finish(stored);
    storage.installSnapshot(receiver, [], this.#hardState, stored);
    this.#stored[node] = this.log.length;
  }

  restart(node: number): void {
    this.#storages[node]?.close();
    this.#storages[node] = this.#open(node);
  }

  close(): void {
    for (const storage of this.#storages) storage.close();
  }

  files(prefix: string): readonly string[] {
    const paths = readdirSync(this.path, { recursive: true, encoding: 'utf8' });
    return paths
      .filter(path => path.slice('node-0/'.length).startsWith(prefix))
      .map(path => join(this.path, path))
      .sort();
  }

  get historyBytes(): number {
    return this.files('history-').reduce((sum, path) => sum + statSync(path).size, 0);
  }

  get ranges(): readonly (readonly [number, number])[] {
    return historyRanges(HostLog.at(this.path)).map(({ first, last }) => [first, last]);
  }

  read(options: ReplayOptions, ...words: readonly string[]): unknown {
    return storedState(this.path, options).machine.readWords(words);
  }

  get #hardState() {
    return { term: this.#term, vote: NONE, commit: this.log.length };
  }

  get #snapshot() {
    const { index, data } = snapshotAfter(this.log.map(entry => entry.data));
    return { snapshot: { index, term: this.log.at(-1)?.term ?? 0, confState: membership([1]) }, data };
  }

  #open(node: number): NodeStorage {
    const disk = new HistoryDisk(this.#directory.nodeDirectory(node), this.#limitBytes);
    this.disks[node] = disk;
    return NodeStorage.open(disk, {
      clusterId: this.#directory.clusterId,
      node,
      incarnation: 0,
      raftId: id(node + 1),
      initialMembers: membership([1]),
      chance: 0,
      segmentBytes: 600,
      preallocateBytes: 64,
    });
  }
}

const COMMANDS = [
  'append a x',
  'incr n; rpush l 1',
  'del a',
  'flushall',
  'set t 1 px 2500',
  'lpop l',
  'sadd s 1 2 3; spop s',
];
const STEPS = fc.array(
  fc.record({
    commands: fc.array(fc.constantFrom(...COMMANDS), { maxLength: 3 }),
    event: fc.constantFrom('catchUp', 'stray', 'snapshot', 'snapshot', 'receive', 'restart' as const),
    node: fc.nat(1),
  }),
  { minLength: 8, maxLength: 20 },
);

test('the state before each entry and each time is the recorded one, or the host refuses', async () => {
  await fc.assert(
    fc.property(STEPS, fc.constantFrom(1e9, 1e9, 3_000), (steps, limitBytes) => {
      const host = new Host(2, limitBytes);
      for (const { commands, event, node } of steps) {
        for (const command of commands) host.commit(command);
        host[event](node);
        assert.ok(host.historyBytes <= limitBytes);
      }
      host.commit('set last 1');
      host.catchUp(0);
      const { ranges, log } = host;
      if (limitBytes === 1e9 && steps.every(({ event, node }) => event !== 'receive' || node === 1))
        assert.deepEqual(ranges, [[1, log.length]]);
      assert.equal(ranges.at(-1)?.[1], log.length);
      for (let index = 2; index <= log.length + 1; index++) {
        const recorded = machineAfter(log.slice(0, index - 1).map(({ data }) => data)).hash();
        const isPromised = ranges.some(([first, last]) => first <= index && index <= last);
        for (const before of [{ index }, { timeMs: timeOf(index) }]) {
          let hash = recorded;
          try {
            hash = storedState(host.path, { before }).machine.hash();
          } catch (error) {
            assert.match(String(error), /NoSuchEntry: cannot go back/);
            assert.equal(isPromised, false, `${JSON.stringify(before)}: ${error}`);
          }
          assert.equal(hash, recorded, JSON.stringify(before));
        }
      }
      host.close();
    }),
    { numRuns: 25 },
  );
});

const appends = (count: number): readonly string[] => Array.from({ length: count }, () => 'append a x');

test('an entry that is not known to be committed is listed and marked, but is in no state before an entry', () => {
  const host = new Host().write('set a 1');
  host.stray(0);
  const found = [...searchLog(HostLog.at(host.path), '*')].map(({ index, isCommitted }) => [
    index,
    isCommitted,
  ]);
  assert.deepEqual(found, [
    [1, true],
    [2, false],
    [3, false],
  ]);
  assert.equal(host.read({ before: { index: 2 } }, 'dbsize'), 1);
  assert.throws(() => host.read({ before: { index: 3 } }, 'dbsize'), /not stored that entry 2 is committed/);
});

test('a moment before the history or after the log is refused, with the reach of the history', () => {
  const host = new Host().write(...appends(3));
  for (const before of [{ timeMs: START_MS }, { index: 5 }])
    assert.throws(
      () => host.read({ before }),
      /cannot go back to .*: the history of this host has entries 1–3 \(202/,
    );
});

test('the history expires after an hour, and the limit 0 keeps none', () => {
  const host = new Host().write(...appends(12));
  assert.deepEqual(host.ranges, [[1, 12]]);
  const old = new Date(Date.now() - 61 * 60_000);
  for (const path of host.files('')) utimesSync(path, old, old);
  host.disks[0]?.trimHistory();
  assert.deepEqual(host.files('history-'), []);
  assert.deepEqual(new Host(1, 0).write(...appends(12)).files('history-'), []);
});

test('the span that ends with a FLUSHALL stays while the disk has room, also behind later snapshots', () => {
  const host = new Host().write(`set large ${'x'.repeat(20_000)}`, 'set a 1', 'flushall', ...appends(8));
  const { historyBytes } = host;
  for (const [share, isKept] of [
    [1, true],
    [0.05, false],
  ] as const) {
    patch(fs, 'statfsSync', () => ({ blocks: 1, bsize: 1, bavail: share * historyBytes }));
    host.disks[0]?.trimHistory();
    assert.equal((host.ranges[0]?.[0] ?? 0) <= 3, isKept);
  }
});

test('the disk tells the time from which the files lead to the present', () => {
  const host = new Host().write(...appends(12));
  const [old, recent] = [Date.now() - 90 * 60_000, Date.now() - 70 * 60_000].map(
    ms => new Date(ms - (ms % 1_000)),
  );
  for (const path of host.files('history-')) utimesSync(path, old as Date, old as Date);
  for (const path of host.files('snapshot-')) utimesSync(path, recent as Date, recent as Date);
  host.disks[0]?.trimHistory();
  assert.deepEqual(host.disks[0]?.history, { bytes: 0, sinceMs: recent?.getTime() });
});

test('besides its largest span, the history takes a quarter of the free space', () => {
  const host = new Host().write(...appends(20));
  const { historyBytes } = host;
  for (const [share, shrinks] of [
    [3, false],
    [1, true],
  ] as const) {
    patch(fs, 'statfsSync', () => ({ blocks: 1, bsize: 1, bavail: share * historyBytes }));
    host.disks[0]?.trimHistory();
    assert.equal(host.historyBytes < historyBytes, shrinks);
  }
});

test('a write to a full disk takes the space of the history, also of another node', () => {
  const host = new Host(2).write(...appends(12));
  beforeCall(fs, 'writeSync', () => {
    if (host.historyBytes > 0) throw errorWith('ENOSPC');
  });
  host.catchUp(1);
  assert.equal(host.historyBytes, 0);
});

test('a reader follows files that move into the history', () => {
  const host = new Host().write('set a 1');
  const log = HostLog.at(host.path);
  host.write(...appends(12));
  assert.equal([...log.entries()][0]?.entry.index, 1);
  assert.equal(
    log.readSnapshot({ index: 1, node: 0 }, reader => reader.snapshot.index),
    1,
  );
});

test('no entry is skipped in a log that has a hole or lacks its end', () => {
  const cut = new Host().write(...appends(12));
  assert.equal(cut.read({ skip: [2] }, 'strlen', 'a'), 11);
  truncateSync(cut.files('wal-').at(-1) ?? '', 150);
  assert.throws(() => cut.read({ skip: [2] }), /no node can be read to its end/);
  const holed = new Host().write(...appends(12));
  rmSync(holed.files('history-wal')[1] ?? '');
  assert.throws(() => holed.read({ skip: [2] }), /entry 2 cannot be skipped: the history/);
});

test('a retried copy of a skipped batch is skipped too, also if the batch has parts', () => {
  const large = batchOf(2, `del a ${'x'.repeat(200)}`);
  const host = new Host().write('set a 1', encodePart(large, 0, 200), encodePart(large, 200, 200), large);
  host.write(batchOf(5, 'flushall'), batchOf(5, 'flushall'));
  assert.equal(host.read({ skip: [2, 5] }, 'get', 'a'), '1');
  assert.equal(host.read({ skip: [3, 5] }, 'get', 'a'), '1');
});

test('times are Unix times after the clocks were set back, also if only a snapshot says so', () => {
  const aheadMs = 3_600_000;
  const host = new Host(1, 2_000).write(batchOf(1, `${OPCODE_CLOCK} ${aheadMs}`, timeOf(1) + aheadMs));
  for (let index = 2; index <= 20; index++) {
    host.write(batchOf(index, 'append a x', timeOf(index) + aheadMs));
    assert.equal([...searchLog(HostLog.at(host.path), 'a')].at(-1)?.timeMs, timeOf(index));
  }
  assert.ok((host.ranges[0]?.[0] ?? 0) > 1);
  assert.equal(host.read({ before: { timeMs: timeOf(20) } }, 'strlen', 'a'), 18);
});

test('a state can end within an entry or lack one of its commands, also if the batch has parts', () => {
  const large = batchOf(2, `append a 2; del a ${'x'.repeat(200)}; append a 3`);
  const host = new Host().write('append a 1', encodePart(large, 0, 200), encodePart(large, 200, 200), large);
  const states = [1, 2, 3].map(command => host.read({ before: { index: 3, command } }, 'get', 'a'));
  assert.deepEqual(states, ['1', '12', null]);
  assert.equal(host.read({ skipCommands: [{ index: 3, command: 2 }] }, 'get', 'a'), '123');
  assert.throws(() => host.read({ before: { index: 3, command: 4 } }), /the log has no command 3\.4/);
});

test('a skipped command names the keys on which later commands ran with another state', () => {
  const host = new Host().write('rpush jobs 1; mset idle 1 read 1', 'del jobs idle; set near 1', 'get near');
  host.write('rpoplpush jobs taken', 'incr other', 'rpoplpush taken done', 'flushall', 'get read');
  const keys = (options: ReplayOptions) =>
    storedState(host.path, options).affectedKeys?.map(({ key }) => key);
  const before = { index: 7 };
  assert.deepEqual(keys({ skipCommands: [{ index: 2, command: 1 }], before }), ['jobs', 'taken', 'done']);
  assert.deepEqual(keys({ skip: [2], before }), ['jobs', 'near', 'taken', 'done']);
  assert.deepEqual(keys({ skip: [7] }), ['read']);
});

test('a time that a jump of the clock has made ambiguous is refused, with both places', () => {
  const aheadMs = 1_800_000;
  const host = new Host().write('append a x', batchOf(2, 'append a x', timeOf(2) + aheadMs));
  host.write(batchOf(3, `${OPCODE_CLOCK} ${aheadMs}`, timeOf(3) + aheadMs));
  for (const index of [4, 5]) host.write(batchOf(index, 'append a x', timeOf(index) + aheadMs));
  assert.throws(() => host.read({ before: { timeMs: timeOf(5) } }), /twice: at entry 2 and at entry 5/);
  assert.equal(host.read({ before: { timeMs: timeOf(2) } }, 'strlen', 'a'), 1);
});

test('a pattern finds names in any case, keys, the keys of scripts and blocked commands, but no values', () => {
  const host = new Host().write(
    'mset other user:1 user:2 x; incr n',
    'set other user:1',
    'eval return 1 user:3 user:9',
    'eval return 0 user:3',
    `${WAIT_OPCODES.wait} 0  1 1 0 ${opcodeOf('blpop')} user:4 0`,
    'set gr\xc3\xbc\xc3\x9fe \x1b\xff',
    'flushall',
  );
  const found = (pattern: string) =>
    [...searchLog(HostLog.at(host.path), pattern)].map(
      each => `${each.index} ${entryLines(each)} +${each.otherCommands}`,
    );
  assert.deepEqual(found('user:*'), [
    '1 MSET other user:1 user:2 x +1',
    '3 EVAL return 1 user:3 user:9 +0',
    '5 BLPOP user:4 0 +0',
  ]);
  assert.deepEqual(found('FLUSH*'), ['7 FLUSHALL +0']);
  assert.deepEqual(found('grüße'), ['6 SET grüße \\x1b\\xff +0']);
  assert.deepEqual(found('USER:*'), []);
});

test.run();
