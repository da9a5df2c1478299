/**
 * Removes the whole log from the disk behind a requested snapshot, so that no deleted value stays there. Usual compaction keeps a tail, and the
 * segment that is being written.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import { type ControlDone, controlFailed } from '../control.ts';
import type { SnapshotMaker } from './snapshot-maker.ts';

export interface PurgeParts {
  readonly storage: NodeStorage;
  readonly machine: StateMachine;
  readonly maker: SnapshotMaker;
  /** Whether the node may take a snapshot now. */
  readonly mayCopy: () => boolean;
  /** Time in which a working follower receives the entries that the leader has. */
  readonly spreadTicks: number;
  /** Time after which entries that are still not applied fail the request. */
  readonly giveUpTicks: number;
}

type Stage =
  /** This node may still lack an acknowledged deletion. */
  | { readonly name: 'receiving'; readonly untilTick: number }
  /** The snapshot must cover all entries of the old segments. */
  | { readonly name: 'applying'; readonly index: number; readonly untilTick: number }
  | { readonly name: 'writing' }
  /** A follower that still lacked entries after the removal would need the whole snapshot. */
  | { readonly name: 'sending'; readonly index: number; readonly untilTick: number };

export class LogPurge {
  readonly #parts: PurgeParts;
  #next: ControlDone[] = [];
  #current: ControlDone[] = [];
  #stage: Stage | null = null;
  #nowTick = 0;

  constructor(parts: PurgeParts) {
    this.#parts = parts;
  }

  request(done: ControlDone): void {
    this.#next.push(done);
  }

  abandonRequests(): void {
    this.#current.push(...this.#next.splice(0));
    this.#end(controlFailed('stopping', 'the node stops'));
  }

  tick(nowTick: number): void {
    this.#nowTick = nowTick;
    const { storage, machine, maker, mayCopy, spreadTicks, giveUpTicks } = this.#parts;
    const stage = this.#stage;
    if (stage === null && this.#next.length > 0) {
      this.#current = this.#next.splice(0);
      this.#stage = { name: 'receiving', untilTick: nowTick + spreadTicks };
    } else if (stage?.name === 'receiving' && nowTick >= stage.untilTick) {
      storage.endSegment();
      this.#stage = { name: 'applying', index: storage.lastIndex(), untilTick: nowTick + giveUpTicks };
    } else if (stage?.name === 'applying' && !maker.isBusy) {
      if (machine.lastApplied >= stage.index && mayCopy()) this.#write();
      else if (nowTick >= stage.untilTick)
        this.#end(controlFailed('refused', 'the log stays, because the node cannot apply its last entries'));
    } else if (stage?.name === 'sending' && nowTick >= stage.untilTick) {
      storage.compact(stage.index, 0);
      this.#end({ ok: true, index: stage.index });
    }
  }

  #write(): void {
    const { storage, maker, spreadTicks } = this.#parts;
    this.#stage = { name: 'writing' };
    maker.request(result => {
      if (!result.ok) {
        this.#end(result);
        return;
      }
      // If the snapshot has existed before, nothing has begun the next segment yet.
      storage.repeatSnapshotMarker(error => {
        if (error !== null) this.#end(controlFailed('refused', error.message));
        else this.#stage = { name: 'sending', index: result.index, untilTick: this.#nowTick + spreadTicks };
      });
    });
  }

  #end(result: Parameters<ControlDone>[0]): void {
    this.#stage = null;
    for (const done of this.#current.splice(0)) done(result);
  }
}
