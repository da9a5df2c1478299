/**
 * The flow control of this product. It joins four parts, which share what they know about each `Link`:
 *
 * - `pacing.ts` keeps a member that catches up from flooding its link.
 * - `resending.ts` repairs a loss without a further round trip.
 * - `thrift.ts` sends new entries at once only to a majority.
 * - `optional-replies.ts` lets idle followers sleep.
 *
 * @module
 */
import type { ProgressState } from '../tracker/progress.ts';
import { assert } from '../types/assert.ts';
import type { Flow, Leader, Member } from './flow.ts';
import { Links } from './link.ts';
import { chooseOptionalReplies, requireRepliesIfNeeded } from './optional-replies.ts';
import { Pacing } from './pacing.ts';
import { Resending } from './resending.ts';
import type { SendWindow } from './send-window.ts';
import { Thrift } from './thrift.ts';

export class PacedFlow implements Flow {
  readonly repeatsEntries = true;
  readonly links: Links;
  readonly #leader: Leader;
  readonly #pacing: Pacing;
  readonly #resending: Resending;
  readonly #thrift: Thrift;

  constructor(leader: Leader) {
    this.#leader = leader;
    this.links = new Links(() => leader.members);
    this.#pacing = new Pacing(leader, this.links);
    this.#resending = new Resending(leader, this.links);
    this.#thrift = new Thrift(leader, this.links);
  }

  get defersEntries(): boolean {
    return this.#leader.config.thriftyBytes > 0;
  }

  get awaitsBatchTick(): boolean {
    return this.#thrift.awaitsBatchTick;
  }

  messageBytes(member: Member): number {
    const { maxSizePerMessageBytes } = this.#leader.config;
    return Math.min(maxSizePerMessageBytes, this.windowOf(member)?.messageBytes ?? maxSizePerMessageBytes);
  }

  isDeferred(member: Member): boolean {
    return this.links.of(member).isDeferred;
  }

  holdsNewEntries(member: Member): boolean {
    const { isDeferred, deferredBytes } = this.links.of(member);
    return isDeferred && deferredBytes < this.#leader.config.thriftyBytes;
  }

  expectsReply(member: Member): boolean {
    return this.#pacing.expectsReply(this.links.of(member));
  }

  isReplyOptional(member: Member): boolean {
    return this.links.of(member).isReplyOptional;
  }

  heldIndex(member: Member): number | null {
    const link = this.links.of(member);
    if (member.state === 'snapshot') return member.pendingSnapshot;
    if (member.state === 'replicate') return link.isCatchingUp ? member.match : null;
    return link.window === null ? null : member.next - 1;
  }

  windowOf(member: Member): SendWindow | null {
    return this.links.of(member).window;
  }

  sendInstead(member: Member): boolean {
    const link = this.links.of(member);
    if (member.state === 'probe') return this.#pacing.sendEmptyProbe(link);
    return link.repeats > 0 && this.#resending.sendRepeating(link);
  }

  beginRead(position: number): boolean {
    return this.#thrift.beginRead(position);
  }

  /** A heartbeat or its reply was probably lost. */
  repeatRead(): boolean {
    this.#thrift.askEveryone();
    return true;
  }

  reset(): void {
    this.#thrift.reset();
    for (const link of this.links.all) link.reset();
  }

  tick(): void {
    if (this.#leader.electionElapsed > 0) requireRepliesIfNeeded(this.#leader, this.links.all);
    else for (const { budget } of this.links.all) budget.resize();
  }

  batchTick(): void {
    this.#thrift.batchTick();
  }

  checkedQuorum(): void {
    this.#thrift.renew();
    chooseOptionalReplies(this.#leader, this.links.all);
  }

  appended(bytes: number): void {
    this.#thrift.startSampleIfDue('entry', this.#leader.log.lastIndex);
    for (const link of this.links.all) link.deferredBytes += bytes;
  }

  sending(member: Member): void {
    const link = this.links.of(member);
    if (member.inflights.count === 0) link.waitingSince = this.#leader.now;
    link.sent();
  }

  entered(member: Member, before: ProgressState): void {
    const link = this.links.of(member);
    link.enteredState();
    if (before === 'snapshot' || member.state === 'snapshot') link.window?.forgetRoundTrips();
    if (member.state === 'snapshot') this.#pacing.begin(link);
    else if (before === 'probe') this.#pacing.beginIfBehind(link);
  }

  heard(member: Member): void {
    this.links.of(member).unanswered = 0;
  }

  heartbeatAnswered(member: Member, readSequence: number, isBehind: boolean): void {
    const link = this.links.of(member);
    // The messages of the last resend may be lost too.
    link.resentTo = 0;
    if (isBehind) this.#resending.checkForLoss(link, readSequence > 0);
    this.#thrift.countReply(link, 'read', readSequence);
  }

  readsConfirmed(): void {
    this.#thrift.readsConfirmed();
  }

  acknowledged(member: Member, index: number): void {
    const link = this.links.of(member);
    link.waitingSince = this.#leader.now;
    if (member.state === 'replicate') this.#pacing.acknowledged(link, index);
  }

  sendMore(member: Member, index: number): void {
    const link = this.links.of(member);
    this.#thrift.countReply(link, 'entry', index);
    if (!link.isDeferred) this.#leader.sendMissing(member);
    this.#pacing.endIfDone(link);
  }

  stepBack(member: Member, rejected: number): boolean {
    return this.#resending.stepBack(this.links.of(member), rejected);
  }

  awaited(member: Member, index: number): void {
    this.#thrift.sendAwaited(this.links.of(member), index);
  }

  endDeferral(member?: Member): void {
    if (member === undefined) this.#thrift.end();
    else this.#thrift.endDeferral(this.links.of(member));
  }

  resend(): void {
    this.#resending.resend();
  }

  resendTo(member: Member): void {
    this.#resending.resendOnRequest(this.links.of(member));
  }

  lossProven(member: Member): void {
    this.links.of(member).budget.refill(member.match, member.next);
  }

  verify(): void {
    for (const { member, isDeferred } of this.links.all)
      assert(member.state === 'replicate' || !isDeferred, 'only the state replicate defers entries');
  }
}
