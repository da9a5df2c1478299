/**
 * Measures the round trip of the link to each peer, from the replies to clock queries. A peer answers those without its disk. The leader
 * queries each voter once a second, and every node queries its peers when a reply is late.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import type { RaftId } from '../../raft/types/ids.ts';
import { type Environment, keysMsOf } from '../environment.ts';
import { type NodeIndex, nodeOf } from '../peer-id.ts';
import type { ClockReading } from '../wire/messages.ts';

/** Number of samples of which the shortest counts, because a busy node delays single replies. */
const RECENT_SAMPLES = 3;
/** The limits on entries in flight apply up to this round trip. Beyond it, they grow in proportion. */
const SHORT_LINK_MS = 10;
const MAX_WINDOW_SCALE = 8;

export class RoundTrips {
  readonly #raft: Raft;
  readonly #environment: Environment;
  readonly #samplesMs = new Map<NodeIndex, readonly number[]>();

  constructor(raft: Raft, environment: Environment) {
    this.#raft = raft;
    this.#environment = environment;
  }

  answered({ from, askedMs }: ClockReading): void {
    const sampleMs = keysMsOf(this.#environment) - askedMs;
    if (sampleMs < 0) return;
    const earlier = this.#samplesMs.get(nodeOf(from)) ?? [];
    this.#samplesMs.set(nodeOf(from), [...earlier, sampleMs].slice(-RECENT_SAMPLES));
  }

  /** Returns 0 until the peer has answered. */
  toPeerMs(id: RaftId): number {
    return Math.min(...(this.#samplesMs.get(nodeOf(id)) ?? [0]));
  }

  /** Leader: time in which enough voters reply to form a majority with this node. 0 if too few voters take part. */
  get toMajorityMs(): number {
    const raft = this.#raft;
    const timesMs = raft.activeFollowers.map(id => this.toPeerMs(id)).sort((a, b) => a - b);
    return timesMs[Math.floor(raft.configuration.voters.length / 2) - 1] ?? 0;
  }

  /** Leader: adapts the window of each voter to its link. Called once per heartbeat interval. */
  beat(): void {
    for (const id of this.#raft.configuration.voters)
      this.#raft.scaleWindow(id, Math.min(this.toPeerMs(id) / SHORT_LINK_MS, MAX_WINDOW_SCALE));
  }
}
