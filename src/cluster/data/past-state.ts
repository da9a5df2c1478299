/**
 * Rebuilds the state before an entry, or without some commands. The replay begins at the newest snapshot before them, which may be in the
 * history of any node. The nodes may run meanwhile.
 *
 * @module
 */
import { localTime } from '../../base/text/local-time.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { loadMachine } from '../../store/node/load-machine.ts';
import type { DataDirectory } from './data-directory.ts';
import { HostLog } from './host-log.ts';
import { type LogPlace, type Moment, placeText } from './log-place.ts';
import {
  cutOf,
  Replay,
  type ReplayOptions,
  StateDiffers,
  type StoredState,
  skippedPlaces,
} from './log-replay.ts';
import { historyRanges, indexAt, rangesText } from './log-timeline.ts';
import { storedEntries } from './stored-entry.ts';
import type { HashEvidence } from './stored-hashes.ts';

/** Thrown if the host lacks what the replay needs. */
class NoSuchEntry extends Error {
  override readonly name = 'NoSuchEntry';
  readonly code = 'no-such-entry';
}

type Replayed =
  | Pick<StoredState, 'node' | 'machine' | 'commit' | 'checkedIndex' | 'affectedKeys'>
  | { readonly node: number | undefined; readonly differsAt: number };

/** @throws NoSuchEntry, StateDiffers */
export function pastState(
  directory: DataDirectory,
  evidence: HashEvidence,
  options: ReplayOptions,
): StoredState {
  const { clusterId, level, nodes, elsewhere } = directory;
  const members = [...nodes, ...elsewhere].filter(({ isRemoved }) => !isRemoved);
  const different = new Map(evidence.different);
  while (different.size === 0 || nodes.some(({ node, isRemoved }) => !isRemoved && !different.has(node))) {
    const log = HostLog.of(directory, node => !different.has(node));
    const replayed = replayPast(log, level, evidence, options);
    if ('machine' in replayed) {
      const wholeVoters = members.filter(({ node }) => log.wholeNodes.has(node)).length;
      const differentNodes = [...different.keys()];
      return { clusterId, level, ...replayed, voters: members.length, wholeVoters, differentNodes };
    }
    if (replayed.node === undefined) break;
    different.set(replayed.node, replayed.differsAt);
  }
  throw new StateDiffers(directory.path, different);
}

function replayPast(log: HostLog, level: number, evidence: HashEvidence, options: ReplayOptions): Replayed {
  const { before } = options;
  const skipped = skippedPlaces(options);
  const cut = cutOf(options);
  const limit =
    before === undefined ? Infinity : 'index' in before ? before.index : indexAt(log, before.timeMs);
  /** Index of the first entry of which nothing is applied. */
  const end = cut === null ? limit : limit + 1;
  const first = Math.min(limit, skipped[0]?.index ?? limit);
  const refusal = (what: string): Error => outOfReach(log, what);
  const cannotGoBack = (): Error =>
    refusal(before === undefined || first < limit ? `entry ${first} cannot be skipped` : cannotReach(before));
  const late = skipped.find(({ index }) => index >= end);
  if (late !== undefined)
    throw new NoSuchEntry(`entry ${placeText(late)} cannot be skipped: the backup ends before it`);
  // This comes before the replay, which another entry may crash.
  const absent = firstAbsent(log, options.skip ?? []);
  if (absent !== undefined) throw refusal(`entry ${absent} cannot be skipped`);
  mustExist(log, [...(options.skipCommands ?? []), ...(cut === null ? [] : [cut])]);
  let { machine, node } = stateBefore(log, first, level);
  let commit = machine.lastApplied;
  const replay = new Replay(machine, evidence, options);
  if (replay.differs()) return { node, differsAt: machine.lastApplied };
  for (const next of log.entries({ index: machine.lastApplied, term: machine.lastTerm })) {
    const { entry, isCommitted } = next;
    if (machine.lastApplied === end - 1) break;
    if (entry.index !== machine.lastApplied + 1) throw cannotGoBack();
    if (isCommitted) commit = entry.index;
    else if (before !== undefined) {
      throw new NoSuchEntry(
        `this host has not stored that entry ${entry.index} is committed. If the host runs, try again. Otherwise use --before ${entry.index}, or another host`,
      );
    }
    node ??= next.node;
    replay.apply(entry, next.node);
    if (replay.differs()) return { node, differsAt: entry.index };
  }
  if (before === undefined) {
    if (log.wholeNodes.size === 0)
      throw new NoSuchEntry('the log of no node can be read to its end: raftkv inspect names the damage');
    const last = Math.max(log.snapshots.at(-1)?.index ?? 0, skipped.at(-1)?.index ?? 0);
    if (last > machine.lastApplied) throw cannotGoBack();
  } else if (machine.lastApplied !== end - 1 || ('timeMs' in before && !isBefore(machine, before.timeMs))) {
    throw refusal(cannotReach(before));
  }
  const { checkedIndex, affectedKeys } = replay;
  return { node: node ?? 0, machine, commit, checkedIndex, affectedKeys };
}

/** Returns the lowest of the indexes that the log lacks. */
function firstAbsent(log: HostLog, indexes: readonly number[]): number | undefined {
  const absent = new Set(indexes.toSorted((a, b) => a - b));
  const [first] = absent;
  if (first === undefined) return undefined;
  for (const { entry } of log.entries({ index: first - 1, term: 0 }))
    if (absent.delete(entry.index) && absent.size === 0) break;
  return absent.values().next().value;
}

/** False if the time lies before the snapshot with which the replay began, or before the first batch of the cluster. */
const isBefore = ({ logTimeMs, aheadMs }: StateMachine, timeMs: number): boolean =>
  logTimeMs > 0 && logTimeMs - aheadMs < timeMs;

const cannotReach = (moment: Moment): string =>
  `cannot go back to ${'index' in moment ? `entry ${placeText(moment)}` : localTime(moment.timeMs)}`;

/** Returns the error for something that the history of the host does not have. */
export const outOfReach = (log: HostLog, what: string): Error =>
  new NoSuchEntry(`${what}: the history of this host has ${rangesText(historyRanges(log))}`);

/** @throws NoSuchEntry unless the log has a command of a client at each place */
export function mustExist(log: HostLog, places: readonly LogPlace[]): void {
  const missing = storedEntries(log, places).find(({ commands }) => (commands ?? []).length === 0);
  if (missing === undefined) return;
  if (missing.commands === null) throw outOfReach(log, cannotReach(missing));
  throw new NoSuchEntry(
    `the log has no command ${placeText(missing)}: raftkv inspect --log lists the commands`,
  );
}

/** Loads the newest readable snapshot before the entry. Without one, returns the empty state of a new cluster. */
export function stateBefore(
  log: HostLog,
  index: number,
  level: number,
): { machine: StateMachine; node?: number } {
  for (const snapshot of log.snapshots.filter(each => each.index < index).reverse()) {
    const machine = log.readSnapshot(snapshot, reader => loadMachine({ openSnapshot: () => reader }, level));
    if (machine !== null) return { machine, node: snapshot.node };
  }
  return { machine: loadMachine({ openSnapshot: () => null }, level) };
}
