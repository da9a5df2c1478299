/**
 * Mutants that take a slow link for a fast or a dead one. Only the scene of `returning-follower.ts` shows them.
 *
 * @module
 */
import { SnapshotInbox } from '../../store/node/snapshots/snapshot-inbox.ts';
import { SnapshotTransfers } from '../../store/node/snapshots/snapshot-transfers.ts';
import { SendWindow } from '../../store/raft/flow/send-window.ts';
import { Raft } from '../../store/raft/raft.ts';
import type { Mutant } from './mutant.ts';

const SOURCE = 'raftkv 0.16.0';
/** Six of the shortest election timeouts of a plan. */
const SILENT_TICKS = 24;

/** Counts for how many ticks each object has seen no progress. */
class Silences {
  readonly #ticks = new WeakMap<object, number>();

  /** Call this once per tick. @returns whether the silence is long */
  isLong(owner: object, isSilent: boolean): boolean {
    const ticks = isSilent ? (this.#ticks.get(owner) ?? 0) + 1 : 0;
    this.#ticks.set(owner, ticks);
    return ticks >= SILENT_TICKS;
  }
}

export const CATCH_UP_MUTANTS: readonly Mutant[] = [
  {
    name: 'large-first-window',
    breaks: 'The leader sends a megabyte before it knows the link.',
    source: SOURCE,
    install: patches => patches.getter(SendWindow, 'bytes', (_, original) => Math.max(2 ** 20, original())),
  },
  {
    name: 'silence-discards-part',
    breaks: 'A follower discards its part of a snapshot when no chunk comes for a while.',
    source: SOURCE,
    install: patches => {
      const silences = new Silences();
      patches.method(
        SnapshotInbox,
        'take',
        original =>
          function (chunk) {
            silences.isLong(this, false);
            return original.call(this, chunk);
          },
      );
      patches.method(
        SnapshotInbox,
        'committed',
        original =>
          function (index) {
            if (silences.isLong(this, true)) this.discardPart();
            original.call(this, index);
          },
      );
    },
  },
  {
    name: 'silence-ends-transfer',
    breaks: 'The leader ends a transfer when no reply comes for a while.',
    source: SOURCE,
    install: patches => {
      const silences = new Silences();
      patches.method(
        SnapshotTransfers,
        'tick',
        original =>
          function (nowTick) {
            if (silences.isLong(this, this.count > 0 && !this.needsTicks)) this.endOutdated();
            original.call(this, nowTick);
          },
      );
    },
  },
  {
    name: 'silence-ends-kept-log',
    breaks: 'The leader stops keeping the log for a follower that does not reply for a while.',
    source: SOURCE,
    install: patches =>
      patches.getter(Raft, 'neededAfter', (raft, original) => {
        const members = raft.status().progress;
        const isSilent = members.some(({ heldIndex, recentActive }) => heldIndex !== null && !recentActive);
        return isSilent ? Number.POSITIVE_INFINITY : original();
      }),
  },
];
