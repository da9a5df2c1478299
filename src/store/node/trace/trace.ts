/**
 * Trace of a node's actions, one event each. It is complete enough to check every invariant of the store from outside.
 *
 * The environment adds the time and the node. The component that notices a crash writes the `crash` event.
 *
 * @module
 */
import type { StepDownReason } from '../../raft/types/decision.ts';
import type { Entry } from '../../raft/types/entry.ts';

export type TraceEvent =
  /** The node has started and recovered its state. */
  | {
      readonly ev: 'start';
      readonly term: number;
      readonly vote: number;
      readonly last: number;
      readonly snap: number;
    }
  | { readonly ev: 'term' | 'leader'; readonly term: number }
  | { readonly ev: 'step-down'; readonly term: number; readonly reason?: StepDownReason<number> }
  /** The vote is durable. `for` is a raft id. */
  | { readonly ev: 'vote'; readonly term: number; readonly for: number }
  | { readonly ev: 'append'; readonly index: number; readonly term: number; readonly hash: string }
  /** The entries from this index on were replaced. */
  | { readonly ev: 'truncate'; readonly from: number }
  /** The log of `term` is durable up to `index`. This is reported to the leader of that term, or the leader itself counts it. */
  | { readonly ev: 'ack'; readonly index: number; readonly term: number }
  | { readonly ev: 'commit'; readonly index: number }
  | {
      readonly ev: 'apply';
      readonly index: number;
      readonly term: number;
      readonly hash: string;
      /** `origin.epoch` of the batch. Null for entries that are not a client's batch. */
      readonly client: string | null;
      readonly seq: number | null;
      /** False if the entry was a duplicate and was not executed again. */
      readonly effect: boolean;
    }
  | { readonly ev: 'snapshot'; readonly index: number; readonly state: string }
  | { readonly ev: 'install'; readonly index: number; readonly term: number; readonly state: string }
  | { readonly ev: 'state'; readonly index: number; readonly state: string };

export type Trace = (event: TraceEvent) => void;

/**
 * Cache of hashes by entry data. An entry is hashed when it is appended and when it is applied; in the simulator all nodes share the data.
 * Data in a log never changes.
 */
const known = new WeakMap<Uint8Array, string>();

/** FNV-1a hash of type and data, as 8 hexadecimal digits. It distinguishes entries, but does not protect against deliberate collisions. */
export function entryHash({ type, data }: Entry): string {
  if (data.length === 0) return hashOf(type, data);
  let hash = known.get(data);
  if (hash === undefined) {
    hash = hashOf(type, data);
    known.set(data, hash);
  }
  return hash;
}

function hashOf(type: Entry['type'], data: Uint8Array): string {
  let hash = 0x811c9dc5 ^ type.length;
  for (let at = 0; at < data.length; at++) hash = Math.imul(hash ^ (data[at] ?? 0), 0x01000193);
  return (hash >>> 0).toString(16).padStart(8, '0');
}
