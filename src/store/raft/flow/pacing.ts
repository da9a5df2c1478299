/**
 * Paces a member that has been away. It misses much, and its link may be slow.
 *
 * The leader finds the member's log with probes that have no entries. It then sends each entry once, unless a rejection shows a loss. A
 * `SendWindow` limits the entries, and the chunks of a snapshot, until the whole log has left.
 *
 * @module
 */
import { payloadBytes } from '../log/entry-size.ts';
import type { Leader } from './flow.ts';
import type { Link, Links } from './link.ts';
import { SendWindow } from './send-window.ts';

/**
 * Largest payload of a probe. Above it, the leader probes without entries. Each read causes a heartbeat, and each heartbeat reply makes the
 * leader repeat the probe, so a large probe would be sent many times.
 */
const PROBE_BYTES = 1024;

export class Pacing {
  readonly #leader: Leader;
  readonly #links: Links;

  constructor(leader: Leader, links: Links) {
    this.#leader = leader;
    this.#links = links;
  }

  begin(link: Link): void {
    if (link.window !== null) return;
    const leader = this.#leader;
    const shared = {
      windows: () => this.#links.all.flatMap(({ window }) => window ?? []),
      now: () => leader.now,
    };
    link.setWindow(
      new SendWindow(leader.config.electionTicks, link.budget.deliveredBytes, shared),
      leader.now,
    );
  }

  /**
   * Paces a member after a probe or a late acknowledgement, if it has a backlog. The uncommitted entries of this term are no backlog: clients
   * wait for them, and more round trips would delay those clients.
   */
  beginIfBehind(link: Link): void {
    const { log, term, id } = this.#leader;
    const { member } = link;
    if (member.id === id || member.next > log.lastIndex) return;
    if (member.next <= log.committed || log.term(member.next) !== term) this.begin(link);
  }

  /** Ends the pacing when the whole log has left. Later copies must not flood a link that the window has found narrow. */
  endIfDone(link: Link): void {
    const { member, window } = link;
    if (window === null || member.state !== 'replicate' || member.next <= this.#leader.log.lastIndex) return;
    link.budget.fitTo(window.linkBytes);
    link.setWindow(null);
  }

  /** Call this in the state `replicate`, while the acknowledged messages still count as in flight. */
  acknowledged(link: Link, index: number): void {
    const { now, config } = this.#leader;
    const { inflights } = link.member;
    const delivery = inflights.upTo(index);
    if (delivery !== null && link.window !== null && delivery.sentAt >= link.windowSince) {
      link.window.acknowledged({ ...delivery, awaitsDisk: true }, now);
      link.window.limit(inflights.maxBytes);
    }
    link.budget.delivered(delivery?.bytes ?? 0);
    if (now - inflights.oldestTick >= config.electionTicks) this.beginIfBehind(link);
  }

  /** Whether paced entries are still on their way. */
  expectsReply({ window, member, waitingSince }: Link): boolean {
    return (
      window !== null && member.inflights.count > 0 && this.#leader.now - waitingSince < window.roundTripTicks
    );
  }

  /**
   * Probes without entries if the member lacks much. A large backlog takes long to arrive, and would look lost. So the leader resends nothing
   * until the member has reached `catchUpTo`. Returns whether the probe has left.
   */
  sendEmptyProbe(link: Link): boolean {
    const leader = this.#leader;
    const { member } = link;
    const end = leader.log.lastIndex + 1;
    const entries = leader.read(member.next, end, PROBE_BYTES)?.entries;
    if (
      entries === undefined ||
      (member.next + entries.length >= end && payloadBytes(entries) <= PROBE_BYTES)
    )
      return false;
    if (!sendEmpty(leader, link)) return false;
    member.flowPaused = true;
    link.catchUpTo = leader.log.lastIndex;
    return true;
  }
}

/** Sends a message without entries, which the member rejects if it lacks an earlier one. */
export function sendEmpty(leader: Leader, { member }: Link): boolean {
  const slice = leader.read(member.next, member.next);
  return slice !== undefined && leader.send(member, slice);
}
