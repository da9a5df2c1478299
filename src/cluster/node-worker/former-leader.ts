/**
 * Decides when a former leader disconnects its clients.
 *
 * A Sentinel client looks for the master only when its connection closes. It can stay at a former leader while that node forwards its writes.
 * Otherwise the node must disconnect it, as Redis Sentinel does at a master that it demotes. Once is enough: no sentinel names the node until
 * it leads again, so a client that returns has chosen this node.
 *
 * @module
 */

/** A short fault, or an election with a split vote, must not cost the connections. */
const PATIENCE = { ms: 3_000, elections: 2 };

export class FormerLeader {
  readonly #patienceMs: number;
  readonly #now: () => number;
  /** Whether clients may have come because this node led. */
  #hasLed = false;
  #failingSinceMs: number | null = null;

  /** @param now the clock of the ticks, so that stopped time does not count */
  constructor(electionTimeoutMaxMs: number, now: () => number) {
    this.#patienceMs = Math.max(PATIENCE.ms, PATIENCE.elections * electionTimeoutMaxMs);
    this.#now = now;
  }

  /** Call this after each turn. */
  mustDisconnect(isLeader: boolean, takesWrites: () => boolean): boolean {
    this.#hasLed ||= isLeader;
    if (isLeader || !this.#hasLed || takesWrites()) {
      this.#failingSinceMs = null;
      return false;
    }
    this.#failingSinceMs ??= this.#now();
    if (this.#now() - this.#failingSinceMs < this.#patienceMs) return false;
    this.#hasLed = false;
    return true;
  }
}
