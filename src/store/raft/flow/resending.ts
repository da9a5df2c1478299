/**
 * Sends copies of entries that may be lost, because a copy saves the round trip that would prove the loss.
 *
 * Each copy costs the link's `ResendBudget`. Without a budget, the leader asks with an empty message, which the member accepts or rejects. So
 * an empty budget can cost a round trip, but never stops the replication.
 *
 * @module
 */
import { payloadBytes } from '../log/entry-size.ts';
import type { Leader } from './flow.ts';
import type { Link, Links } from './link.ts';
import { sendEmpty } from './pacing.ts';

/** Number of unanswered resends after which the leader sends only heartbeats to a member. At 60 % loss, one resend in six is answered. */
const RESENDS_UNANSWERED = 32;

export class Resending {
  readonly #leader: Leader;
  readonly #links: Links;

  constructor(leader: Leader, links: Links) {
    this.#leader = leader;
    this.#links = links;
  }

  /**
   * Sends the next entries, if there are any, together with all unacknowledged entries. They follow the last entry that the member certainly
   * has, so each of these messages is useful even if others get lost. Returns false, and sends nothing, if the unacknowledged entries are too
   * large, leave no room in the message for the next entry, or find the budget spent.
   */
  sendRepeating(link: Link): boolean {
    const { member, budget } = link;
    const { match, next, inflights } = member;
    const { log, config } = this.#leader;
    if (member.state !== 'replicate' || inflights.count === 0) return false;
    if (inflights.bytes > config.repeatBytes || link.isCatchingUp) return false;
    if (budget.isSpent) {
      // `repeats` counts the messages for which the leader still assumes a lossy link. Count this message although it repeats nothing, so
      // that a spent budget does not prolong that time.
      link.repeats -= 1;
      return false;
    }
    const end = inflights.isFull ? next : log.lastIndex + 1;
    const slice = this.#leader.read(match + 1, end, config.maxSizePerMessageBytes);
    const repeated = next - match - 1;
    const needed = end > next ? repeated + 1 : repeated;
    if (slice === undefined || slice.entries.length < needed || !this.#leader.send(member, slice))
      return false;
    budget.spend(inflights.bytes);
    member.sent(slice.entries.length - repeated, payloadBytes(slice.entries.slice(repeated)));
    member.sentCommit = log.committed;
    link.sent();
    link.repeats -= 1;
    return true;
  }

  /** Sends the entries that should have been acknowledged by now again, to each member that lacks the next entry to commit. */
  resend(): void {
    const { log, id } = this.#leader;
    if (log.committed === log.lastIndex) return;
    const lacking = this.#links.all.filter(({ member }) => member.id !== id && member.match <= log.committed);
    // Members that should form the majority do not reply. The deferred members are needed until the next quorum check.
    const isThriftOver = lacking.some(({ isDeferred, unanswered }) => !isDeferred && unanswered > 0);
    for (const link of lacking) {
      if (isThriftOver) link.isDeferred = false;
      if (link.unanswered >= RESENDS_UNANSWERED) continue;
      link.unanswered += 1;
      this.#resendTo(link);
    }
  }

  /** Sends a member everything after its last acknowledgement again. Without such entries, sends only the commit index. */
  resendOnRequest(link: Link): void {
    link.unanswered = 0;
    link.isDeferred = false;
    if (link.member.match === this.#leader.log.lastIndex) this.#leader.sendAppend(link.member, true);
    else this.#resendTo(link);
  }

  /** Each read causes a heartbeat. On a link without loss, one further AppendEntries per heartbeat interval is enough to find a lost entry. */
  checkForLoss(link: Link, isForRead: boolean): void {
    const { now, config } = this.#leader;
    const isHealthy = link.member.state === 'replicate' && link.repeats <= 0;
    if (isForRead && isHealthy && now - link.lossCheckedAt < config.heartbeatTicks) return;
    link.lossCheckedAt = now;
    this.#leader.sendAppend(link.member, true);
  }

  /**
   * Handles a rejection in the state `replicate`. The logs match up to `match`, so a message was lost. The leader either sends all
   * unacknowledged entries again at once, or probes first. A probe takes a round trip, but its reply follows the rejections of all earlier
   * messages, so those cannot cause further copies.
   *
   * @returns false for a rejection without news
   */
  stepBack(link: Link, rejected: number): boolean {
    const { member, budget, window } = link;
    const isAway = this.#hasBeenAway(link);
    if (!isAway && (rejected <= member.match || rejected < link.resentTo)) return false;
    // Only a rejection that proves a new loss refills the resend budget. Any other may have left before the leader's last resend, whose
    // entries are then still in flight.
    const isNew = rejected > member.match && budget.refill(rejected, member.next);
    if (this.#isOverdue(link)) window?.restart();
    else window?.lost(this.#leader.config.maxSizePerMessageBytes);
    if (isAway || budget.isSpent || window !== null) {
      const isNews = member.backUp(rejected, member.match);
      if (isNews) link.enteredState();
      return isNews;
    }
    if (!isNew) budget.spend(member.inflights.bytes);
    const { next } = member;
    member.becomeReplicate();
    member.sentCommit = Math.min(member.sentCommit, member.match);
    link.enteredState();
    // The messages in flight will be rejected too. These rejections count again after the reply to a heartbeat.
    link.resentTo = next;
    link.noteLoss();
    return true;
  }

  #isOverdue({ member, waitingSince }: Link): boolean {
    const { now, config } = this.#leader;
    return member.inflights.count > 0 && now - waitingSince >= config.electionTicks;
  }

  /**
   * Whether the member seems to have been down or cut off, instead of having lost single messages. There are two signs: many unacknowledged
   * bytes, and an overdue acknowledgement. Normally one sign is enough. On a lossy link and during a catch-up, each sign alone is common, so
   * both must hold.
   */
  #hasBeenAway(link: Link): boolean {
    const isMuch = link.member.inflights.bytes > this.#leader.config.repeatBytes;
    const isOld = this.#isOverdue(link);
    return link.repeats > 0 || link.isCatchingUp ? isMuch && isOld : isMuch || isOld;
  }

  #resendTo(link: Link): void {
    const leader = this.#leader;
    const { member, budget } = link;
    switch (member.state) {
      case 'probe':
        member.flowPaused = false;
        leader.sendAppend(member, true);
        return;
      case 'replicate':
        if (budget.isSpent || link.isCatchingUp || (link.repeats === 0 && this.#isOverdue(link))) {
          // The entries may still be on their way. If they are lost, the member rejects this message.
          sendEmpty(leader, link);
        } else if (member.next > member.match + 1) {
          const slice = leader.read(member.match + 1, member.next, leader.config.repeatBytes);
          if (slice !== undefined && leader.send(member, slice)) budget.spend(payloadBytes(slice.entries));
        }
        // Deferred members may not have received all entries yet.
        leader.sendMissing(member);
        return;
      case 'snapshot':
        // The snapshot transfer resends its lost chunks itself.
        return;
    }
  }
}
