/**
 * Remembers in which entries this node has executed the last batches, so that it can report the fate of a write without a reply.
 *
 * The log cannot tell that. A snapshot may have replaced the entry, and a replica skips some committed entries, such as a second copy
 * of a batch. This record is not replicated and not stored. A restart fills it again from the log.
 *
 * @module
 */
import type { AppliedBatch } from '../../kv/applied-batch.ts';
import { DEFERRED } from '../../kv/execution/entry-budget.ts';
import { isErrorReply, OK, type Reply } from '../../kv/replies/reply.ts';
import type { EntryPosition } from '../../raft/types/decision.ts';

/** Identifies a batch in every message and every log. */
export interface BatchIdentity {
  readonly origin: number;
  readonly epoch: number;
  readonly sequence: number;
}

/** The replies that fit into the record. A number is an integer reply. */
export type ShortReply = 'ok' | 'nil' | 'error' | number;

export interface Execution {
  readonly entry: EntryPosition;
  /** False if the entry has deferred some commands of the batch. Their node sends them again in another batch. */
  readonly isComplete: boolean;
  /** Absent if the batch has several commands, or a longer reply. */
  readonly reply?: ShortReply;
}

/** A further batch replaces the oldest one. */
const MAX_BATCHES = 4096;
const [INDEX, TERM, ORIGIN, EPOCH, SEQUENCE, IS_COMPLETE, FIELDS] = [0, 1, 2, 3, 4, 5, 6];

function shortened(reply: Reply | undefined): ShortReply | undefined {
  if (reply === OK) return 'ok';
  if (reply === null) return 'nil';
  if (typeof reply !== 'object') return typeof reply === 'number' ? reply : undefined;
  if (isErrorReply(reply)) return 'error';
  return 'kind' in reply && reply.kind === 'null-array' ? 'nil' : undefined;
}

export class ExecutedBatches {
  /** A ring with `FIELDS` numbers for each batch, so that applying an entry allocates nothing. */
  readonly #ring = new Float64Array(MAX_BATCHES * FIELDS);
  readonly #replies = new Array<ShortReply | undefined>(MAX_BATCHES).fill(undefined);
  #next = 0;
  #fromIndex: number;
  #lastIndex: number;
  #lastTerm: number;

  constructor(lastApplied: EntryPosition) {
    this.#fromIndex = lastApplied.index + 1;
    this.#lastIndex = lastApplied.index;
    this.#lastTerm = lastApplied.term;
  }

  /** The record has every batch that was executed from this index up to `last`. */
  get fromIndex(): number {
    return this.#fromIndex;
  }

  /** The last entry that the node has applied completely. */
  get last(): EntryPosition {
    return { index: this.#lastIndex, term: this.#lastTerm };
  }

  /** Call this for every applied entry. */
  add({ index, term }: EntryPosition, { outcome, header, replies }: AppliedBatch): void {
    // A snapshot from the leader has skipped the entries in between.
    if (index !== this.#lastIndex + 1) this.#fromIndex = index;
    this.#lastIndex = index;
    this.#lastTerm = term;
    if (outcome !== 'applied' || header === null || header.sequence === 0) return;
    const ring = this.#ring;
    const at = this.#next;
    this.#next = (at + FIELDS) % ring.length;
    this.#fromIndex = Math.max(this.#fromIndex, (ring[at + INDEX] ?? 0) + 1);
    ring[at + INDEX] = index;
    ring[at + TERM] = term;
    ring[at + ORIGIN] = header.origin;
    ring[at + EPOCH] = header.epoch;
    ring[at + SEQUENCE] = header.sequence;
    ring[at + IS_COMPLETE] = replies[replies.length - 1] === DEFERRED ? 0 : 1;
    this.#replies[at / FIELDS] = replies.length === 1 ? shortened(replies[0]) : undefined;
  }

  /** Returns null if the record does not have the batch. */
  find({ origin, epoch, sequence }: BatchIdentity): Execution | null {
    const ring = this.#ring;
    for (let at = 0; at < ring.length; at += FIELDS) {
      if (ring[at + SEQUENCE] !== sequence || ring[at + ORIGIN] !== origin || ring[at + EPOCH] !== epoch)
        continue;
      const entry = { index: ring[at + INDEX] ?? 0, term: ring[at + TERM] ?? 0 };
      const reply = this.#replies[at / FIELDS];
      return { entry, isComplete: ring[at + IS_COMPLETE] === 1, ...(reply !== undefined && { reply }) };
    }
    return null;
  }
}
