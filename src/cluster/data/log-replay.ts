/**
 * Applies stored entries to a state outside a node. It can skip commands, and compares the state with the hashes that the nodes have stored.
 *
 * @module
 */
import { BATCH_HEADER_BYTES, emptiedBatch } from '../../store/kv/batch/batch.ts';
import { isWellFormed } from '../../store/kv/batch/batch-check.ts';
import { BatchParts, PART, partOf } from '../../store/kv/batch/batch-parts.ts';
import { withoutRecords } from '../../store/kv/describe-batch.ts';
import { parityOf, stampParity } from '../../store/kv/fresh-stamps.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { EMPTY_DATA } from '../../store/raft/types/entry.ts';
import type { Entry } from '../../store/storage/model.ts';
import { AffectedKeys, type DatabaseKey } from './affected-keys.ts';
import type { LogPlace, Moment } from './log-place.ts';
import type { HashEvidence } from './stored-hashes.ts';

export interface StoredState {
  readonly clusterId: string;
  readonly level: number;
  /** Node whose snapshot or first entry the replay began with. */
  readonly node: number;
  readonly machine: StateMachine;
  /** Index of the last entry that was known to be committed. */
  readonly commit: number;
  /** Number of voters in the cluster. */
  readonly voters: number;
  /** Number of voters whose files are in this directory and intact. */
  readonly wholeVoters: number;
  /** Last index at which the state had the hash that the nodes have stored. Null if there was no stored hash to compare with. */
  readonly checkedIndex: number | null;
  /** Nodes that were passed over, because their data differs from that of their peers. */
  readonly differentNodes: readonly number[];
  /** The keys on which later commands ran with another state, because commands were skipped. */
  readonly affectedKeys?: readonly DatabaseKey[];
}

export interface ReplayOptions {
  /** Node whose files are used. Default: the newest among the intact nodes. */
  readonly node?: number;
  /** Whether the state must have the hashes that the nodes have stored. If it has not, the files of the next node are tried. */
  readonly isChecked?: boolean;
  /** Indexes of entries whose commands are not executed. */
  readonly skip?: readonly number[];
  /** Single commands that are not executed. */
  readonly skipCommands?: readonly LogPlace[];
  /** The replay ends before this place, or before the first entry from this Unix time on. */
  readonly before?: Moment;
  /** Receives the node at `APPLYING.node`, and at `APPLYING.index` the entry that is being applied, or 0. It outlives a crash of the thread. */
  readonly applying?: Float64Array;
}

/** `largest` is the index of the entry that has added most data so far, and `largestBytes` is what it added. */
export const APPLYING = { node: 0, index: 1, largest: 2, largestBytes: 3, length: 4 } as const;

/** Whether the replay changes the past. It then also reads the history, and the nodes may run meanwhile. */
export const isUndo = (options: ReplayOptions): boolean =>
  skippedPlaces(options).length > 0 || options.before !== undefined;

/** Returns the skipped entries and commands, in the order of the log. */
export const skippedPlaces = ({ skip = [], skipCommands = [] }: ReplayOptions): readonly LogPlace[] =>
  [...skip.map((index): LogPlace => ({ index })), ...skipCommands].sort(
    (a, b) => a.index - b.index || (a.command ?? 0) - (b.command ?? 0),
  );

/** Returns the place at which a replay ends in the middle of an entry, or null. */
export const cutOf = ({
  before,
}: ReplayOptions): { readonly index: number; readonly command: number } | null =>
  before !== undefined && 'index' in before && before.command !== undefined && before.command > 1
    ? { index: before.index, command: before.command }
    : null;

/** Thrown if the state of no node has the stored hashes. */
export class StateDiffers extends Error {
  override readonly name = 'StateDiffers';
  readonly code = 'state-differs';

  constructor(path: string, different: HashEvidence['different']) {
    const places = [...different].map(([node, index]) => `node ${node} at entry ${index}`).join(', ');
    super(`the data of no node in ${path} has the hash that most nodes have stored (${places})`);
  }
}

const PAUSE_STEPS = 1_000_000_000;

export class Replay {
  checkedIndex: number | null = null;
  readonly #machine: StateMachine;
  readonly #expected: HashEvidence['expected'];
  readonly #skip: ReadonlySet<number>;
  readonly #firstSkipped: number;
  #affected: AffectedKeys | null = null;
  readonly #applying: Float64Array;
  readonly #parts = new BatchParts();
  /** The beginning of the last large batch. */
  #largeBatch: Uint8Array = EMPTY_DATA;

  constructor(machine: StateMachine, { expected }: HashEvidence, options: ReplayOptions) {
    const { skip = [], skipCommands = [], applying = new Float64Array(APPLYING.length) } = options;
    const cut = cutOf(options);
    const [skipped] = skippedPlaces(options);
    this.#machine = machine;
    this.#expected = expected;
    this.#skip = new Set(skip);
    this.#firstSkipped = Math.min(skipped?.index ?? Infinity, cut?.index ?? Infinity);
    this.#applying = applying;
    if (this.#firstSkipped === Infinity) return;
    if (skipped !== undefined) this.#affected = new AffectedKeys(machine);
    const commands = Map.groupBy(skipCommands, ({ index }) => index);
    machine.onBatch = batch => {
      const places = commands.get(machine.lastApplied);
      const numbers = places && new Set(places.map(({ command }) => command));
      const isSkipped = numbers === undefined ? null : (record: number) => numbers.has(record + 1);
      this.#affected?.beginBatch(batch, isSkipped);
      const rest = isSkipped === null ? batch : withoutRecords(batch, isSkipped, true);
      if (machine.lastApplied !== cut?.index) return rest;
      return withoutRecords(rest, record => record + 1 >= cut.command, false);
    };
  }

  /** The keys on which later commands ran with another state, because commands were skipped. */
  get affectedKeys(): readonly DatabaseKey[] {
    return this.#affected?.found ?? [];
  }

  /** Compares the state with the stored hash of its last entry, if there is one. */
  differs(): boolean {
    const index = this.#machine.lastApplied;
    // A skipped entry changes the state on purpose.
    if (!this.#expected.has(index) || index >= this.#firstSkipped) return false;
    this.checkedIndex = index;
    return this.#expected.get(index) !== this.#machine.hash();
  }

  /** @param node node from whose log the entry comes */
  apply({ index, term, type, data }: Entry, node: number): void {
    const machine = this.#machine;
    const applying = this.#applying;
    applying[APPLYING.node] = node;
    applying[APPLYING.index] = index;
    const bytesBefore = machine.byteSize;
    let batch = type === 'normal' ? data : EMPTY_DATA;
    if (partOf(batch) === PART.first) this.#largeBatch = batch.subarray(BATCH_HEADER_BYTES);
    this.#parts.termIs(term);
    const hasParts = this.#skip.size > 0 && partOf(batch) !== PART.none && isWellFormed(batch);
    const whole = hasParts ? this.#parts.add(term, batch) : batch;
    if (this.#skip.has(index)) {
      if (whole !== null && isWellFormed(whole)) this.#affected?.skipBatch(whole);
      batch = this.#withoutCommands(batch);
    }
    // Without a skipped entry, other work may be long. No leader would append a postponed entry again.
    if (index >= this.#firstSkipped && parityOf(batch) !== null) {
      batch = Uint8Array.from(batch);
      stampParity(batch, machine.parity);
    }
    let { outcome } = machine.apply(index, term, batch, PAUSE_STEPS);
    while (outcome === 'paused') ({ outcome } = machine.resume(PAUSE_STEPS));
    applying[APPLYING.index] = 0;
    const addedBytes = machine.byteSize - bytesBefore;
    if (addedBytes > (applying[APPLYING.largestBytes] ?? 0))
      applying.set([index, addedBytes], APPLYING.largest);
  }

  /** The batch keeps its sequence number. Otherwise a retried copy of it would run, and the next commands of a pipeline would wait for it. */
  #withoutCommands(batch: Uint8Array): Uint8Array {
    if (!isWellFormed(batch)) return EMPTY_DATA;
    const whole = partOf(batch) === PART.none ? batch : this.#largeBatch;
    return whole.length < BATCH_HEADER_BYTES ? EMPTY_DATA : emptiedBatch(whole);
  }
}
