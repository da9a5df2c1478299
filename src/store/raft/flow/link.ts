/**
 * What the paced flow knows about the link to one member.
 *
 * @module
 */
import type { Member } from './flow.ts';
import { ResendBudget } from './resend-budget.ts';
import type { SendWindow } from './send-window.ts';

/** Number of AppendEntries after a loss that also repeat the unacknowledged entries. */
const REPEATS_AFTER_LOSS = 256;

export class Link {
  readonly member: Member;

  /** Paces a member that is behind, until the whole log has left. */
  window: SendWindow | null = null;
  /** The window learns only from the messages that have left from this tick on. The earlier ones may have waited for anything. */
  windowSince = 0;
  /** Last index of the entries that a probe has left out. */
  catchUpTo = 0;

  /** Pays for each copy of an entry that may still be on its way. It remembers a log index, so each term has a new one. */
  budget = new ResendBudget();
  /** Number of further AppendEntries that repeat the unacknowledged entries, because a message was lost recently. */
  repeats = 0;
  /** Rejections of messages whose `prevLogIndex` is below this index are already handled: the leader has sent everything again. */
  resentTo = 0;
  /** Number of resends since the last message from the member. */
  unanswered = 0;
  /** Tick since which entries are in flight without an acknowledgement. */
  waitingSince = 0;
  /** Tick at which the reply to a heartbeat last caused an AppendEntries. */
  lossCheckedAt = Number.NEGATIVE_INFINITY;

  /** The member gets new entries only with the next batch tick (`thrift.ts`). This holds only in the state `replicate`. */
  isDeferred = false;
  /** Payload of the entries since the last message to the member, in bytes. */
  deferredBytes = 0;
  /** See `optional-replies.ts`. */
  isReplyOptional = false;

  constructor(member: Member) {
    this.member = member;
  }

  get isCatchingUp(): boolean {
    return this.member.match < this.catchUpTo || this.window !== null;
  }

  /** Call this at a change of the term or the role. A link that has lost messages stays suspect. */
  reset(): void {
    this.isReplyOptional = false;
    this.catchUpTo = 0;
    this.budget = new ResendBudget();
    this.setWindow(null);
    this.enteredState();
  }

  /** Call this when the member has entered a state, also the same one again. */
  enteredState(): void {
    this.isDeferred = false;
    this.resentTo = 0;
  }

  setWindow(window: SendWindow | null, now = 0): void {
    this.window = window;
    this.windowSince = now;
    this.member.inflights.limit = window;
  }

  /** Call this for each message that carries the member's next entries. */
  sent(): void {
    this.deferredBytes = 0;
  }

  noteLoss(): void {
    this.repeats = REPEATS_AFTER_LOSS;
    this.catchUpTo = 0;
  }
}

/** A member that leaves and joins again has a new progress, and so a new link. */
export class Links {
  readonly #members: () => readonly Member[];
  readonly #byMember = new WeakMap<Member, Link>();
  #known: readonly Member[] = [];
  #all: readonly Link[] = [];

  constructor(members: () => readonly Member[]) {
    this.#members = members;
  }

  of(member: Member): Link {
    return this.#byMember.getOrInsertComputed(member, linkTo);
  }

  /** The links of all members, with the leader, in order of id. */
  get all(): readonly Link[] {
    const members = this.#members();
    if (members !== this.#known) this.#all = members.map(member => this.of(member));
    this.#known = members;
    return this.#all;
  }
}

const linkTo = (member: Member): Link => new Link(member);
