/**
 * Records the file operations of a storage, and checks its promises after a crash at each of them.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { Disk } from '../../../src/store/storage/disk/disk.ts';
import type { CrashPolicy } from '../../../src/store/storage/disk/memory-disk.ts';
import type { Entry, HardState } from '../../../src/store/storage/model.ts';
import type { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import { entry, hardState, openStorage, snapshotAt, stateBytes, store, takeSnapshot } from './fixture.ts';
import { RecordingDisk } from './recording-disk.ts';

/** The data that was reported as durable after `operations` file operations. */
interface Promised {
  readonly operations: number;
  readonly entries: ReadonlyMap<number, Entry>;
  readonly hardState: HardState | null;
  readonly snapshotIndex: number;
  readonly starts: number;
}

interface Run {
  readonly disk: RecordingDisk;
  readonly promises: readonly Promised[];
  /** All entries that were ever passed to the storage, by index and term. */
  readonly written: ReadonlySet<string>;
  readonly votes: ReadonlySet<string>;
}

const OPTIONS = { chance: 0.5, segmentBytes: 900, preallocateBytes: 0, cacheBytes: 300 };

/**
 * Records a run with restarts, conflicts, snapshots, compaction and an installed snapshot.
 * @param used the disk that the storage uses; its changes must reach `disk`
 */
export function record(preallocateBytes: number, disk = new RecordingDisk(), used: Disk = disk): Run {
  const options = { ...OPTIONS, preallocateBytes };
  const entries = new Map<number, Entry>();
  const promises: Promised[] = [];
  const written = new Set<string>();
  const votes = new Set<string>(['none']);
  let state: HardState | null = null;
  let snapshotIndex = 0;
  let storage = openStorage(used, options);
  const promise = (): void => {
    const { starts } = storage.recovery;
    const operations = disk.length;
    promises.push({ operations, entries: new Map(entries), hardState: state, snapshotIndex, starts });
  };
  const append = (list: readonly Entry[], next: HardState | null): void => {
    for (const one of list) written.add(`${one.index}/${one.term}`);
    if (next !== null) votes.add(`${next.term}/${next.vote}`);
    store(storage, [...list], next);
    for (const one of list) {
      for (const index of [...entries.keys()]) if (index >= one.index) entries.delete(index);
      entries.set(one.index, one);
    }
    state = next ?? state;
    promise();
  };
  promise();
  let term = 1;
  for (let step = 1; step <= 60; step++) {
    const last = storage.lastIndex();
    if (step % 13 === 0) term++;
    const conflict = step % 13 === 0 && last - 2 > snapshotIndex ? 2 : 0;
    const from = last + 1 - conflict;
    const size = step % 7 === 0 ? 700 : 20 + step;
    const list = Array.from({ length: 1 + (step % 3) }, (_, i) => {
      return entry(from + i, term, `${step}-${i}-`.padEnd(size, 'x'));
    });
    append(list, step % 2 === 0 ? hardState(term, 1 + (term % 3), from - 1) : null);
    if (step % 5 === 0) append([], hardState(term, 1 + (term % 3), from));
    if (step % 17 === 0) {
      takeSnapshot(storage, from - 1, stateBytes(3000 + step));
      snapshotIndex = from - 1;
      promise();
      storage.compact(snapshotIndex, 2);
    }
    if (step % 19 === 0) {
      storage.close();
      storage = openStorage(used, options);
      promise();
    }
    if (step === 45) {
      term++;
      snapshotIndex = installFromElsewhere(storage, last + 20, term);
      entries.clear();
      state = hardState(term, 0, snapshotIndex);
      votes.add(`${term}/0`);
      promise();
    }
  }
  return { disk, promises, written, votes };
}

function installFromElsewhere(storage: NodeStorage, index: number, term: number): number {
  const source = openStorage(new RecordingDisk());
  const list = Array.from({ length: index }, (_, i) => entry(i + 1, term, 'elsewhere'));
  store(source, list);
  takeSnapshot(source, index, stateBytes(5000));
  const reader = source.openSnapshot();
  if (reader === null) throw new Error('no snapshot to send');
  const { dataBytes, dataChecksum } = reader;
  const receiver = storage.receiveSnapshot({ snapshot: snapshotAt(source, index), dataBytes, dataChecksum });
  receiver.write(0, reader.read(0, dataBytes));
  receiver.finish(error => assert.is(error, null));
  let result: unknown = 'not called';
  storage.installSnapshot(receiver, [], hardState(term, 0, index), error => {
    result = error;
  });
  assert.is(result, null);
  return index;
}

function checkPromises(run: Run, promised: Promised, storage: NodeStorage, what: string): void {
  const found = storage.recovery.hardState;
  const wanted = promised.hardState;
  if (wanted !== null) {
    const sameVote = wanted.vote === 0 || found?.vote === wanted.vote;
    const kept = found?.term === wanted.term && sameVote;
    assert.ok(kept || (found?.term ?? 0) > wanted.term, `vote lost: ${what}`);
  }
  if (found !== null) {
    const vote = found.vote === 0 || run.votes.has(`${found.term}/${found.vote}`);
    assert.ok(vote, `vote invented: ${what}`);
  }
  const snapshotIndex = storage.snapshot()?.index ?? 0;
  assert.ok(snapshotIndex >= promised.snapshotIndex, `snapshot lost: ${what}`);
  assert.ok(storage.recovery.starts > promised.starts, `start not counted: ${what}`);
  for (const [index, { term }] of promised.entries) {
    if (index <= snapshotIndex) continue;
    const there = storage.term(index);
    const superseded = (there ?? storage.term(storage.lastIndex()) ?? 0) > term;
    assert.ok(there === term || superseded, `entry ${index} of term ${term} lost: ${what}`);
  }
  checkReadable(run, storage, what);
}

function checkReadable(run: Run, storage: NodeStorage, what: string): void {
  for (let index = storage.firstIndex(); index <= storage.lastIndex();) {
    for (const one of storage.entries(index, storage.lastIndex() + 1, 2000)) {
      assert.is(one.index, index++, what);
      assert.ok(run.written.has(`${one.index}/${one.term}`), `entry invented: ${what}`);
    }
  }
  const reader = storage.openSnapshot();
  reader?.verify();
  reader?.close();
}

/** Creates a random crash policy from a seed. Each change survives with a probability that is also random. */
export function drawnPolicy(seed: number): CrashPolicy {
  let state = (seed * 2_654_435_761) % 2_147_483_647 || 1;
  const draw = (): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
  draw();
  const chance = draw();
  return { keeps: () => draw() < chance };
}

export function checkEveryPrefix(run: Run, policyOf: (length: number) => CrashPolicy, name: string): void {
  let next = 0;
  let promised: Promised | undefined;
  for (let length = 0; length <= run.disk.length; length++) {
    while ((run.promises[next]?.operations ?? Number.POSITIVE_INFINITY) <= length) {
      promised = run.promises[next++];
    }
    const what = `${name}, crash after operation ${length}`;
    const disk = run.disk.replay(length);
    disk.crash(policyOf(length));
    const storage = openStorage(disk, OPTIONS);
    if (promised !== undefined) checkPromises(run, promised, storage, what);
    const last = storage.lastIndex();
    const term = (storage.term(last) ?? 0) + 1;
    store(storage, [entry(last + 1, term, 'after')], hardState(term, 0, last));
    disk.crash();
    assert.is(openStorage(disk, OPTIONS).term(last + 1), term, `${what}: not writable`);
  }
}
