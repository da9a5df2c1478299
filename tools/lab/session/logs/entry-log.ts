/**
 * Records the newest log entries of each node while the node appends them. So the picture reads no disk, and also has the log of a dead node.
 *
 * @module
 */

import type { EntryId } from '../../../../src/sim/checks/violation.ts';
import type { Machine } from '../../../../src/sim/machine/machine.ts';
import type { SimulatedNode } from '../../../../src/sim/machine/simulated-node.ts';
import { BATCH_HEADER_BYTES, readHeader } from '../../../../src/store/kv/batch/batch.ts';
import { describeBatch } from '../../../../src/store/kv/describe-batch.ts';
import type { NodeDriver } from '../../../../src/store/node/driver.ts';
import { nodeOf } from '../../../../src/store/node/peer-id.ts';
import type { TraceEvent } from '../../../../src/store/node/trace/trace.ts';
import { type ConfChangeKind, decodeConfChange } from '../../../../src/store/raft/types/conf-change.ts';
import type { Entry } from '../../../../src/store/raft/types/entry.ts';
import { utf8Of } from './call-log.ts';

export interface EntryText {
  readonly index: number;
  /** Commands of the entry. Empty for the entry with which a leader begins its term, and for other entries without commands. */
  readonly commands: readonly (readonly string[])[];
  /** Set if the entry changes the members. */
  readonly changes?: readonly { readonly kind: ConfChangeKind; readonly node: number }[];
}

/** A write that took effect in a later term, because its node sent it again. */
export interface ResentWrite {
  readonly node: number;
  readonly commands: EntryText['commands'];
  readonly deleted: EntryId;
  readonly applied: EntryId;
}

/** Number of entries at the end of a log whose commands are shown. */
const NEWEST = 24;
/** Number of entries that are kept of each log. Older ones become the newest again when the node deletes the end of its log. */
const KEPT = 500;

export class EntryLog {
  readonly #drivers = new Map<number, NodeDriver>();
  /** The entries of each node by index. */
  readonly #logs = new Map<number, Map<number, Entry>>();
  readonly #texts = new WeakMap<Entry, EntryText>();
  /** The first entry of each batch that its node has not applied yet, by origin, epoch and sequence number. */
  readonly #open = new Map<string, Entry>();
  readonly #onResent: (write: ResentWrite) => void;

  constructor(machine: Machine, onResent: (write: ResentWrite) => void) {
    this.#onResent = onResent;
    machine.listen({
      created: ({ index }, driver) => void this.#drivers.set(index, driver),
      traced: (node, event) => {
        if (event.ev === 'append') this.#appended(node.index, event);
        else if (event.ev === 'apply') this.#applied(node, event);
      },
    });
  }

  /** Returns the end of a log, oldest entry first. `tailTerms` are the terms of its last entries. */
  newest(node: number, lastIndex: number, tailTerms: readonly number[]): readonly EntryText[] {
    const terms = tailTerms.slice(-NEWEST);
    return terms.flatMap((term, at) => {
      const entry = this.#logs.get(node)?.get(lastIndex - terms.length + 1 + at);
      return entry?.term === term ? this.#textOf(entry) : [];
    });
  }

  #appended(node: number, { index, term }: EntryId): void {
    const log = this.#drivers.get(node)?.inspect().raft.inspect().log;
    // The trace reports entries late while a snapshot is installed, so the log may have lost them again.
    if (log === undefined || index < log.firstIndex || !log.matches(index, term)) return;
    const [entry] = log.entries(index, index + 1, Number.POSITIVE_INFINITY);
    if (entry === undefined) return;
    const entries = this.#logs.getOrInsert(node, new Map());
    keep(entries, index, entry);
    if (entry.type !== 'normal' || entry.data.length < BATCH_HEADER_BYTES) return;
    const { origin, epoch, sequence } = readHeader(entry.data);
    const batch = `${origin}.${epoch}.${sequence}`;
    if (sequence > 0 && !this.#open.has(batch)) keep(this.#open, batch, entry);
  }

  #applied(node: SimulatedNode, { index, term, client, seq, effect }: TraceEvent & { ev: 'apply' }): void {
    if (client?.startsWith(`${node.raftId}.`) !== true) return;
    const first = this.#open.get(`${client}.${seq}`);
    this.#open.delete(`${client}.${seq}`);
    if (first === undefined || first.term >= term || !effect) return;
    const { commands } = this.#textOf(first);
    const deleted = { index: first.index, term: first.term };
    this.#onResent({ node: node.index, commands, deleted, applied: { index, term } });
  }

  #textOf(entry: Entry): EntryText {
    const text = this.#texts.get(entry) ?? textOf(entry);
    this.#texts.set(entry, text);
    return text;
  }
}

/** Adds an entry to a map, and removes the oldest one from a full map. */
function keep<Key>(entries: Map<Key, Entry>, key: Key, entry: Entry): void {
  entries.delete(key);
  entries.set(key, entry);
  const [oldest] = entries.keys();
  if (entries.size > KEPT && oldest !== undefined) entries.delete(oldest);
}

function textOf({ index, type, data }: Entry): EntryText {
  if (type === 'normal')
    return { index, commands: (describeBatch(data)?.commands ?? []).map(words => words.map(utf8Of)) };
  const { operations } = decodeConfChange({ type, data });
  return { index, commands: [], changes: operations.map(({ kind, id }) => ({ kind, node: nodeOf(id) })) };
}
