/**
 * Replays the history of a host from before the mistake up to the present, and then follows the log while the host runs.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { OperationFailed } from '../../base/console/cli-error.ts';
import { codeOf } from '../../base/text/errors.ts';
import { localTime } from '../../base/text/local-time.ts';
import type { DataDirectory } from '../../cluster/data/data-directory.ts';
import { HostLog } from '../../cluster/data/host-log.ts';
import { type LogSpan, type Moment, placeText } from '../../cluster/data/log-place.ts';
import { Replay } from '../../cluster/data/log-replay.ts';
import { type HistoryRange, historyRanges, spanBetween } from '../../cluster/data/log-timeline.ts';
import { mustExist, outOfReach, stateBefore } from '../../cluster/data/past-state.ts';
import { type HashEvidence, hashEvidence } from '../../cluster/data/stored-hashes.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { unfinishedRange } from './marker.ts';
import { Mistake } from './mistake.ts';
import { type Selection, Selector } from './selection.ts';

const POLL_MS = 25;
const ENTRIES_A_REPORT = 1024;

/** The log of a host, without the nodes whose data differs from that of their peers. */
export class HostHistory {
  readonly directory: DataDirectory;
  readonly evidence: HashEvidence;

  constructor(directory: DataDirectory) {
    this.directory = directory;
    this.evidence = hashEvidence(directory);
  }

  /** Returns the log as it is now. */
  open(): HostLog {
    return HostLog.of(this.directory, node => !this.evidence.different.has(node));
  }

  /** Returns the last entry, and the last one that is known to be committed. @param after an index that is likely to be near the end */
  end(after = 0): { readonly last: number; readonly committed: number } {
    const log = this.open();
    let committed = log.snapshots.at(-1)?.index ?? 0;
    let last = committed;
    for (const { entry, isCommitted } of log.entries({ index: Math.max(after, committed), term: 0 })) {
      last = entry.index;
      if (isCommitted) committed = last;
    }
    if (log.wholeNodes.size > 0) return { last, committed };
    throw new OperationFailed('the log of no node can be read to its end: raftkv inspect names the damage');
  }

  /** Waits until the host has stored that an entry is committed. A node writes that with its next entry or heartbeat. */
  async reaches(index: number, withinMs: number): Promise<boolean> {
    const deadlineMs = performance.now() + withinMs;
    while (this.end(index - 1).committed < index) {
      if (performance.now() > deadlineMs) return false;
      await delay(POLL_MS);
    }
    return true;
  }
}

export class HistoryReplay {
  readonly machine: StateMachine;
  readonly mistake: Mistake;
  /** Whether the selection is that of an interrupted run. */
  readonly isResumed: boolean;
  /** The history that was searched. Null if the user has said where the mistake begins. */
  readonly searched: HistoryRange | null = null;
  readonly #history: HostHistory;
  readonly #replay: Replay;
  readonly #start: Moment;

  /** @param end index of the last entry that may be selected @param nowMs returns the Unix time */
  constructor(history: HostHistory, selection: Selection, end: number, nowMs: () => number) {
    const { places } = selection;
    const log = history.open();
    mustExist(log, places);
    const earlier = unfinishedRange(log, selection.id);
    const pinned = (given: Moment | undefined, index: number | undefined): Moment | undefined =>
      index === undefined || (given !== undefined && 'index' in given) ? given : { index };
    let since = pinned(selection.since, earlier?.first);
    if (places.length > 0) since ??= { index: places.reduce((min, { index }) => Math.min(min, index), end) };
    if (since === undefined) this.searched = historyRanges(log).at(-1) ?? null;
    since ??= { index: this.searched?.first ?? end + 1 };
    const { first, last } = spanBetween(log, since, pinned(selection.until, earlier?.last));
    const span: LogSpan = { first, last: last.index > end ? { index: end } : last };
    const { machine } = stateBefore(log, first.index, history.directory.level);
    this.#history = history;
    this.#start = since;
    // The history may begin in the middle of the mistake.
    if ('timeMs' in since && machine.logTimeMs - machine.aheadMs >= since.timeMs && machine.lastApplied > 0)
      throw this.#outOfReach();
    this.machine = machine;
    this.isResumed = earlier !== null;
    this.mistake = new Mistake(machine, new Selector(selection, span), nowMs);
    this.#replay = new Replay(machine, history.evidence, {});
  }

  /**
   * Applies the entries that the host has committed by now.
   *
   * @param least an index that the host is known to have reached
   * @param onProgress receives the share of the way to `least`
   */
  advance(least = 0, onProgress: (share: number) => void = () => {}): void {
    const { machine } = this;
    const start = machine.lastApplied;
    for (const { entry, node, isCommitted } of this.#history
      .open()
      .entries({ index: start, term: machine.lastTerm })) {
      if (!isCommitted) break;
      if (entry.index !== machine.lastApplied + 1) throw this.#outOfReach();
      this.#replay.apply(entry, node);
      this.mistake.settle();
      if (this.#replay.differs()) {
        throw new OperationFailed(
          `the replay differs from the hash that the nodes have stored at entry ${entry.index}: use another host`,
        );
      }
      if (entry.index % ENTRIES_A_REPORT === 0)
        onProgress(Math.min(1, (entry.index - start) / (least - start)));
    }
    if (machine.lastApplied < least) throw this.#outOfReach();
  }

  #outOfReach(): Error {
    const start = this.#start;
    const text = 'index' in start ? `entry ${placeText(start)}` : localTime(start.timeMs);
    return outOfReach(this.#history.open(), `cannot replay the log from ${text} to the present`);
  }
}

/** Returns false for the error of a replay that cannot follow the cluster any more. */
export function ifOutOfReach(error: unknown): false {
  if (error instanceof OperationFailed || codeOf(error) === 'no-such-entry') return false;
  throw error;
}
