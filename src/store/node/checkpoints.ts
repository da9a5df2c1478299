/**
 * Compares hashes of the applied state. All nodes hash their state at the same log indexes and send the hashes to the leader, which compares
 * them.
 *
 * @module
 */

import type { Raft } from '../raft/raft.js';
import { NONE } from '../raft/types/ids.js';
import type { Host } from './host.js';
import type { Outbox } from './outbox.js';
import { type NodeIndex, nodeOf } from './peer-id.js';
import type { Tracer } from './trace/tracer.js';
import type { StateHash } from './wire/messages.js';

const CHECKPOINTS_MAX = 32;

/**
 * Compares the states of the replicas. All nodes hash their state at the same indexes (checkpoints), and followers send the hashes to the
 * leader. The leader raises an alarm that names the nodes that differ.
 *
 * A checkpoint is evaluated when the next one begins. Otherwise a replica that is faster than the others would be compared with only some of
 * them.
 */
export class StateHashes<Member extends number> {
  readonly #byIndex = new Map<number, Map<Member, string>>();
  readonly #named = new Set<Member>();
  #newest = 0;

  /** Adds the hash of `member` at `index`. @returns the members that differ and were not reported before */
  add(index: number, member: Member, hash: string): readonly Member[] {
    let checkpoint = this.#byIndex.get(index);
    if (checkpoint === undefined) {
      checkpoint = new Map();
      this.#byIndex.set(index, checkpoint);
      this.#forgetOldest();
    }
    checkpoint.set(member, hash);
    if (index < this.#newest) return this.#check(checkpoint);
    const previous = this.#byIndex.get(this.#newest);
    const isNext = index > this.#newest;
    this.#newest = index;
    return isNext && previous !== undefined ? this.#check(previous) : [];
  }

  #check(checkpoint: ReadonlyMap<Member, string>): readonly Member[] {
    const news = oddMembers(checkpoint).filter(member => !this.#named.has(member));
    for (const member of news) this.#named.add(member);
    return news;
  }

  #forgetOldest(): void {
    if (this.#byIndex.size <= CHECKPOINTS_MAX) return;
    this.#byIndex.delete(Math.min(...this.#byIndex.keys()));
  }
}

/** Returns the members that do not have the most frequent hash. If no hash is more frequent than all others, returns all members. */
function oddMembers<Member>(checkpoint: ReadonlyMap<Member, string>): readonly Member[] {
  const counts = new Map<string, number>();
  for (const hash of checkpoint.values()) counts.set(hash, (counts.get(hash) ?? 0) + 1);
  if (counts.size <= 1) return [];
  const max = Math.max(...counts.values());
  const winners = [...counts].filter(([, count]) => count === max);
  const usual = winners.length === 1 ? winners[0]?.[0] : undefined;
  return [...checkpoint].filter(([, hash]) => hash !== usual).map(([member]) => member);
}

export interface CheckpointParts {
  readonly raft: Raft;
  readonly outbox: Outbox;
  readonly host: Host;
  readonly tracer: Tracer;
}

export interface HashCheckpoint {
  readonly index: number;
  readonly hash: string;
}

/**
 * Number of checkpoints in the status. A node reports its status about ten times a second, and a busy node passes several checkpoints in
 * that time.
 */
const RECENT_MAX = 16;

export class Checkpoints {
  /** The last checkpoints of this node, oldest first. */
  recent: readonly HashCheckpoint[] = [];
  readonly #parts: CheckpointParts;
  readonly #hashes = new StateHashes<NodeIndex>();

  constructor(parts: CheckpointParts) {
    this.#parts = parts;
  }

  /** Called when this node has applied the log up to `index`, which is a checkpoint. */
  passed(index: number, hash: string): void {
    const { raft, outbox, tracer } = this.#parts;
    tracer.hash(index, hash);
    this.recent = [...this.recent.slice(1 - RECENT_MAX), { index, hash }];
    const { leader, id, role, term } = raft;
    if (role === 'leader') this.#compare(index, nodeOf(id), hash);
    else if (leader !== NONE) {
      outbox.add({ type: 'StateHash', from: id, to: leader, term, index, hash });
    }
  }

  receive({ index, from, hash }: StateHash): void {
    if (this.#parts.raft.role === 'leader') this.#compare(index, nodeOf(from), hash);
  }

  #compare(index: number, node: NodeIndex, hash: string): void {
    const odd = this.#hashes.add(index, node, hash);
    if (odd.length === 0) return;
    this.#parts.host.event({ code: 'state-differs', index, nodes: odd });
  }
}
