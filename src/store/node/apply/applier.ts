/**
 * Applies committed entries to the state machine and the membership, and passes replies to the waiting clients of this node.
 *
 * @module
 */

import type { AppliedBatch } from '../../kv/applied-batch.ts';
import { assert } from '../../kv/assert.ts';
import { describeBatch } from '../../kv/describe-batch.ts';
import { parseHostList } from '../../kv/host-list.ts';
import { KvError } from '../../kv/kv-error.ts';
import { withoutLateLocks } from '../../kv/late-locks.ts';
import type { Reply } from '../../kv/replies/reply.ts';
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Raft } from '../../raft/raft.ts';
import { decodeConfChange } from '../../raft/types/conf-change.ts';
import { EMPTY_DATA, type Entry } from '../../raft/types/entry.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import type { StorageApply, StorageApplyReply } from '../../raft/types/message.ts';
import type { ConfState } from '../../raft/types/snapshot.ts';
import { PAUSE_STEPS } from '../../thresholds.ts';
import { NodeError } from '../node-error.ts';
import type { Tracer } from '../trace/tracer.ts';
import type { Proposals } from '../writes/proposals.ts';
import { ExecutedBatches } from './executed-batches.ts';

/** Returned by `apply` instead of a share of the budget: the entry is not finished, and the queue passes it again later. */
const UNFINISHED = -1;

/** Queue of committed entries that wait to be applied. The node applies a limited number at a time, so that messages do not have to wait long. */
class ApplyQueue {
  #works: StorageApply[] = [];
  /** Number of entries of the first piece of work that are applied. */
  #position = 0;

  get isEmpty(): boolean {
    return this.#works.length === 0;
  }

  push(work: StorageApply): void {
    this.#works.push(work);
  }

  /**
   * Applies entries until `apply` has reported `budget` units of work.
   * @returns the replies for the core: the responses of all finished work
   */
  run(budget: number, apply: (entry: Entry) => number): readonly StorageApplyReply[] {
    if (this.#works.length === 0) return [];
    const finished: StorageApplyReply[] = [];
    let left = budget;
    while (left > 0) {
      const work = this.#works[0];
      if (work === undefined) break;
      const entry = work.entries[this.#position];
      if (entry === undefined) {
        this.#works.shift();
        this.#position = 0;
        finished.push(...work.responses);
      } else {
        const share = apply(entry);
        if (share !== UNFINISHED) {
          this.#position += 1;
          left -= share;
        } else if (budget !== Number.POSITIVE_INFINITY) {
          break;
        }
      }
    }
    return finished;
  }
}

/** Steps that count as one command in the budget of a turn, so that a turn ends after a long script. */
const STEPS_OF_A_COMMAND = 1000;

/** Leaves out the arguments, because the message goes to the log and to the status, which more people read than the data. */
function commandNamesOf(data: Uint8Array): string {
  const batch = describeBatch(data);
  if (batch?.isPart === true) return 'the end of a large batch';
  const names = new Set(batch?.commands.map(([name = '']) => name.toUpperCase()));
  return [...names, ...(batch === null || batch.more === 0 ? [] : ['…'])].join(', ');
}

export interface ApplierParts {
  readonly raft: Raft;
  readonly machine: StateMachine;
  readonly proposals: Proposals;
  readonly tracer: Tracer;
  readonly self: RaftId;
  readonly epoch: number;
  readonly membershipChanged: (configuration: ConfState, index: number) => void;
  readonly applied: (index: number) => void;
  readonly postponed: (entry: Entry) => void;
  /** Whether reads may have to run before a batch of this node. */
  readonly hasReadBarrier: () => boolean;
  readonly beforeOwnBatch: (sequence: number) => void;
  readonly logTimeMs: () => number;
}

export class Applier {
  readonly executed: ExecutedBatches;
  readonly #parts: ApplierParts;
  readonly #queue = new ApplyQueue();
  /** Membership at the last applied index. */
  #configuration: ConfState;
  #membershipIndex: number;
  /** Payload applied since the last snapshot, in bytes. */
  #bytes = 0;
  /** Work since the last snapshot, in steps of Lua. */
  #steps = 0;
  /** Log time at which this node began the last entry while its own clients waited. */
  #begunAtMs = 0;
  writes = 0;
  /** Whether a client gets a lock at the end of this turn. The next entry waits for the next turn, because it may take long. */
  holdsLock = false;

  constructor(parts: ApplierParts, configuration: ConfState) {
    this.#parts = parts;
    this.#configuration = configuration;
    this.#membershipIndex = parts.machine.lastApplied;
    this.executed = new ExecutedBatches({ index: parts.machine.lastApplied, term: parts.machine.lastTerm });
  }

  get configuration(): ConfState {
    return this.#configuration;
  }

  /** Index of the last membership change that this node applied, or of the snapshot that has its membership. 0 if there is neither. */
  get membershipIndex(): number {
    return this.#membershipIndex;
  }

  get bytesSinceSnapshot(): number {
    return this.#bytes;
  }

  get stepsSinceSnapshot(): number {
    return this.#steps;
  }

  get hasWork(): boolean {
    return !this.#queue.isEmpty;
  }

  push(work: StorageApply): void {
    this.#queue.push(work);
  }

  /** Applies up to about `commandBudget` commands. @returns the replies for the core */
  run(commandBudget: number): readonly StorageApplyReply[] {
    const mayWait = commandBudget !== Number.POSITIVE_INFINITY;
    return this.#queue.run(commandBudget, entry =>
      mayWait && this.holdsLock ? UNFINISHED : this.#apply(entry),
    );
  }

  snapshotTaken(): void {
    this.#bytes = 0;
    this.#steps = 0;
  }

  /** Called when a snapshot with a later index has replaced the state machine's state. */
  installed(configuration: ConfState, index: number): void {
    this.#configuration = configuration;
    this.#membershipIndex = index;
    this.snapshotTaken();
  }

  #execute(entry: Entry): AppliedBatch {
    const { machine } = this.#parts;
    const { index, term, type, data } = entry;
    try {
      if (machine.lastApplied === index) return machine.resume(PAUSE_STEPS);
      if (this.#parts.proposals.count > 0) this.#begunAtMs = this.#parts.logTimeMs();
      const batch = type === 'normal' ? data : EMPTY_DATA;
      if (!this.#parts.hasReadBarrier()) return machine.apply(index, term, batch, PAUSE_STEPS);
      // A budget of 0 pauses the machine before the first record. The reads that must precede this batch run in that pause, when the keys
      // that are due at the batch's time have already expired.
      const begun = machine.apply(index, term, batch, 0);
      if (begun.outcome !== 'paused') return begun;
      const { header } = begun;
      if (header?.origin === this.#parts.self && header.epoch === this.#parts.epoch)
        this.#parts.beforeOwnBatch(header.sequence);
      return machine.resume(PAUSE_STEPS);
    } catch (cause) {
      if (cause instanceof KvError) throw cause;
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new NodeError(
        'entry-crashes',
        `entry ${index} (${commandNamesOf(data)}) cannot be applied: ${reason}`,
        { cause },
      );
    }
  }

  #repliesOf(batch: AppliedBatch): readonly Reply[] {
    if (batch.locks === undefined) return batch.replies;
    this.holdsLock = true;
    const nowMs = this.#parts.logTimeMs();
    return withoutLateLocks(batch, nowMs - this.#parts.machine.logTimeMs, nowMs - this.#begunAtMs);
  }

  /** Applies one entry. @returns the part of the budget that the entry used */
  #apply(entry: Entry): number {
    const { raft, proposals, tracer, self, epoch } = this.#parts;
    const isChange = entry.type !== 'normal';
    const { executedSteps } = this.#parts.machine;
    const batch = this.#execute(entry);
    assert(this.#parts.machine.lastApplied === entry.index, 'the state machine has begun the entry');
    if (batch.outcome === 'paused') return UNFINISHED;
    const steps = this.#parts.machine.executedSteps - executedSteps;
    this.#steps += steps;
    this.#bytes += entry.data.length;
    if (batch.outcome === 'postponed') this.#parts.postponed(entry);
    tracer.apply(entry, batch);
    this.executed.add(entry, batch);
    if (isChange) {
      const change = decodeConfChange(entry);
      if (change.context !== undefined)
        this.#parts.machine.hosts = parseHostList(new TextDecoder().decode(change.context));
      this.#configuration = raft.applyConfChange(change, entry.index);
      this.#membershipIndex = entry.index;
      this.#parts.membershipChanged(this.#configuration, entry.index);
    }
    const { header } = batch;
    if (header !== null && header.sequence > 0) {
      this.writes += header.count;
      if (header.origin === self && header.epoch === epoch) {
        const replies = batch.outcome === 'applied' ? this.#repliesOf(batch) : null;
        assert(replies === null || replies.length === header.count, 'each record has one reply');
        proposals.applied(header.sequence, replies, entry.index, entry.term);
      }
    }
    this.#parts.applied(entry.index);
    return 1 + Math.max(header?.count ?? 0, Math.floor(steps / STEPS_OF_A_COMMAND));
  }
}
