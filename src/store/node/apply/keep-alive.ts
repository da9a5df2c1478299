/**
 * Keeps the leadership while a node executes a script. A script cannot pause, so the node handles no messages and counts no ticks until it ends.
 *
 * Meanwhile a leader still sends heartbeats, so that no follower starts an election. A follower sends replies to heartbeats that it has not read yet,
 * so that the leader does not step down. These messages have read sequence 0, so they confirm no read and extend no lease.
 *
 * The leader also sends the script to the followers that it has deferred. Otherwise they would begin it only when the leader has ended it, and their
 * clients would wait twice as long.
 *
 * @module
 */
import type { Raft } from '../../raft/raft.ts';
import { NONE } from '../../raft/types/ids.ts';
import type { Environment } from '../environment.ts';
import type { Outbox } from '../messages/outbox.ts';

/** Number of calls after which a message is due in any case. The clock of nodes that share a thread stands still during a turn. */
const CALLS_MAX = 32;
/** Longest time until the first messages. It is the time by which a deferred follower begins a script later than the leader. */
const FIRST_DELAY_MS = 25;

interface KeepAliveParts {
  readonly raft: Raft;
  readonly outbox: Outbox;
  readonly environment: Pick<Environment, 'monotonicMs'>;
  readonly heartbeatMs: number;
}

export class KeepAlive {
  readonly #parts: KeepAliveParts;
  /** Time of the next message; null if the current turn has done no long work yet. */
  #dueMs: number | null = null;
  #calls = 0;
  #startMs = 0;
  /** Time from the start of the current turn's long work to its last messages. */
  workedMs = 0;

  constructor(parts: KeepAliveParts) {
    this.#parts = parts;
  }

  /** Called at the start of each turn, in which the core sends what is due. */
  turnBegins(): void {
    this.#dueMs = null;
    this.workedMs = 0;
    this.#calls = 0;
  }

  /** Called every few milliseconds during long work. */
  working(): void {
    const { environment, heartbeatMs, outbox } = this.#parts;
    const nowMs = environment.monotonicMs();
    if (this.#dueMs === null) {
      this.#startMs = nowMs;
      this.#dueMs = nowMs + Math.min(heartbeatMs / 2, FIRST_DELAY_MS);
    }
    if (nowMs < this.#dueMs && ++this.#calls < CALLS_MAX) return;
    this.#calls = 0;
    this.#dueMs = nowMs + heartbeatMs;
    this.workedMs = nowMs - this.#startMs;
    this.#send();
    outbox.flush();
  }

  #send(): void {
    const { raft, outbox } = this.#parts;
    const { id: from, term, leader } = raft;
    if (leader === NONE) return;
    if (leader !== from) {
      outbox.add({ type: 'HeartbeatReply', from, to: leader, term, readSequence: 0 });
      return;
    }
    for (const message of raft.takeCatchUp()) outbox.add(message);
    this.addHeartbeats();
  }

  /** Leader: queues a heartbeat for each follower. */
  addHeartbeats(): void {
    const { raft, outbox } = this.#parts;
    const { id: from, term, commitIndex } = raft;
    for (const { id: to, match } of raft.status().progress) {
      if (to !== from)
        outbox.add({
          type: 'Heartbeat',
          from,
          to,
          term,
          commit: Math.min(match, commitIndex),
          readSequence: 0,
        });
    }
  }
}
