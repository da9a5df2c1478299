/**
 * Rebuilds the state before an entry, or without some entries. The replay begins at the newest snapshot before them, which may be in the
 * history of any node. The nodes may run meanwhile.
 *
 * @module
 */
import { localTime } from '../../base/text/local-time.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { loadMachine } from '../../store/node/load-machine.ts';
import type { DataDirectory } from './data-directory.ts';
import { HostLog } from './host-log.ts';
import { historyRanges, rangesText, timeline } from './log-timeline.ts';
import { Replay, type ReplayOptions, StateDiffers, type StoredState } from './replay.ts';
import type { HashEvidence } from './stored-hashes.ts';

/** Thrown if the host lacks what the replay needs. */
class NoSuchEntry extends Error {
  override readonly name = 'NoSuchEntry';
  readonly code = 'no-such-entry';
}

type Replayed =
  | Pick<StoredState, 'node' | 'machine' | 'commit' | 'checkedIndex'>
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
  const { skip = [], before } = options;
  const end = before === undefined ? Number.POSITIVE_INFINITY : indexOf(log, before);
  const first = Math.min(end, ...skip);
  const refusal = (what: string): NoSuchEntry =>
    new NoSuchEntry(`${what}: the history of this host has ${rangesText(historyRanges(log))}`);
  const cannotGoBack = (): NoSuchEntry =>
    refusal(before === undefined || first < end ? `entry ${first} cannot be skipped` : cannotReach(before));
  for (const index of skip) {
    if (index >= end) throw new NoSuchEntry(`entry ${index} cannot be skipped: the backup ends before it`);
    const [found] = log.entries({ index: index - 1, term: 0 });
    if (found?.entry.index !== index) throw refusal(`entry ${index} cannot be skipped`);
  }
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
    if (Math.max(log.snapshots.at(-1)?.index ?? 0, ...skip) > machine.lastApplied) throw cannotGoBack();
  } else if (machine.lastApplied !== end - 1 || ('timeMs' in before && !isBefore(machine, before.timeMs))) {
    throw refusal(cannotReach(before));
  }
  return { node: node ?? 0, machine, commit, checkedIndex: replay.checkedIndex };
}

/** False if the time lies before the snapshot with which the replay began, or before the first batch of the cluster. */
const isBefore = ({ logTimeMs, aheadMs }: StateMachine, timeMs: number): boolean =>
  logTimeMs > 0 && logTimeMs - aheadMs < timeMs;

type Moment = NonNullable<ReplayOptions['before']>;

const cannotReach = (moment: Moment): string =>
  `cannot go back to ${'index' in moment ? `entry ${moment.index}` : localTime(moment.timeMs)}`;

/** For a time after the last entry, returns the index that the next entry will have. */
function indexOf(log: HostLog, moment: Moment): number {
  if ('index' in moment) return moment.index;
  let last = log.snapshots.at(-1)?.index ?? 0;
  for (const { entry, timeMs } of timeline(log)) {
    if (timeMs !== null && timeMs >= moment.timeMs) return entry.index;
    last = Math.max(last, entry.index);
  }
  return last + 1;
}

/** Loads the newest readable snapshot before the entry. Without one, returns the empty state of a new cluster. */
function stateBefore(log: HostLog, index: number, level: number): { machine: StateMachine; node?: number } {
  for (const snapshot of log.snapshots.filter(each => each.index < index).reverse()) {
    const machine = log.readSnapshot(snapshot, reader => loadMachine({ openSnapshot: () => reader }, level));
    if (machine !== null) return { machine, node: snapshot.node };
  }
  return { machine: loadMachine({ openSnapshot: () => null }, level) };
}
