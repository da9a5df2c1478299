/**
 * The way of one read. The leader confirms with a majority that it still leads, and names the index up to which the answering node
 * must apply the log.
 *
 * @module
 */
import type { ObservationQuery } from '../../../store/node/status/observation.ts';
import type { Milestone } from '../../common/actions/followed.ts';
import type { Fact, FollowedMessage, MessagePurpose } from '../../common/reasons/fact.ts';
import {
  answerFacts,
  decided,
  firstGroup,
  heldFacts,
  type Moment,
  type Passage,
  receiversOf,
  rejectionsOf,
  type Story,
  sendersOf,
  type Traffic,
  withPurpose,
} from './story.ts';

/** The heartbeats that confirm a leader for the read. */
interface Round {
  readonly leader: number;
  readonly term: number;
  /** The lowest `readSequence` of these heartbeats. */
  readonly sequence: number;
}

export class ReadStory implements Story {
  readonly write = null;
  readonly obstacles = [];
  readonly #origin: number;
  readonly #readId: number;
  /** The contexts whose confirmation serves the read. */
  readonly #contexts = new Set<string>();
  #moment: Moment;
  #toldMoment: Moment | null = null;
  #round: Round | null = null;
  #readIndex: number | null = null;
  #toldIndex: number | null = null;
  #forward: 'none' | 'sent' | 'arrived' = 'none';
  #isConfirmed = false;
  #wasConfirmed = false;
  /** The messages of the round that have arrived, as of the previous step. */
  readonly #arrived = new Set<string>();
  readonly #toldDecisions = new Set<string>();

  constructor(origin: number, readId: number, moment: Moment) {
    this.#origin = origin;
    this.#readId = readId;
    this.#moment = moment;
  }

  get milestones(): readonly Milestone[] {
    const { answer } = this.#moment;
    const isDone = answer?.outcome === 'done';
    return [
      ...(this.#forward === 'none' ? [] : [{ name: 'forwarded', isReached: this.#forward === 'arrived' }]),
      { name: 'leader confirmed', isReached: isDone || this.#isConfirmed },
      { name: 'read index known', isReached: isDone || this.#readIndex !== null },
      { name: 'answered', isReached: answer !== null && answer.outcome !== 'unknown' },
    ];
  }

  get isComplete(): boolean {
    return this.#moment.answer !== null;
  }

  queryFor(node: number): ObservationQuery {
    return node === this.#origin ? { readId: this.#readId } : {};
  }

  learn(moment: Moment, passages: readonly Passage[]): void {
    this.#moment = moment;
    const origin = moment.nodes.get(this.#origin);
    const read = origin?.read;
    if (read?.state === 'asked') for (const context of read.contexts) this.#contexts.add(context);
    if (read?.state === 'confirmed') this.#readIndex = read.index;
    // A heartbeat confirms the read only if the leader has sent it after it got the request.
    let asked = origin?.role === 'leader' ? this.#origin : null;
    let round: Round | null = null;
    for (const passage of passages) {
      const { from, to, message, fate } = passage;
      const purpose = this.purposeOf(passage);
      if (purpose === 'forward' && this.#forward === 'none') this.#forward = 'sent';
      if (purpose === 'forward' && fate === 'arrived') {
        this.#forward = 'arrived';
        asked = to;
      }
      if (purpose === 'read-index') this.#isConfirmed = true;
      const isSentCheck = message.type === 'Heartbeat' && message.readSequence > 0 && fate !== 'arrived';
      if (isSentCheck && from === asked) {
        round = { leader: from, term: message.term, sequence: message.readSequence };
        asked = null;
      }
    }
    if (round !== null && round.sequence !== this.#round?.sequence) this.#arrived.clear();
    this.#round = round ?? this.#round;
    // A leader answers its own read at once, so no report shows the read as confirmed.
    if (this.#readIndex !== null || moment.answer?.outcome === 'done') this.#isConfirmed = true;
  }

  purposeOf({ from, to, message }: Passage): MessagePurpose | null {
    const round = this.#round;
    switch (message.type) {
      case 'ReadIndex':
        return this.#contexts.has(message.context) ? 'forward' : null;
      case 'ReadIndexReply':
        return this.#contexts.has(message.context) ? 'read-index' : null;
      case 'Heartbeat':
      case 'HeartbeatReply': {
        const isRequest = message.type === 'Heartbeat';
        const isOfLeader = (isRequest ? from : to) === round?.leader && message.term === round.term;
        if (!isOfLeader || message.readSequence < round.sequence) return null;
        return isRequest ? 'leader-check' : 'leader-confirmation';
      }
      default:
        return null;
    }
  }

  isNews({ from, to, purpose }: FollowedMessage): boolean {
    if (this.#toldMoment?.answer != null) return false;
    if (purpose === 'forward' || purpose === 'read-index') return this.#toldIndex === null;
    return !this.#wasConfirmed && !this.#arrived.has(`${from} ${to}`);
  }

  mayConcern({ from, message }: Passage): boolean {
    if (message.type === 'ReadIndex') return from === this.#origin;
    return message.type === 'Heartbeat' && message.readSequence > 0 && this.#round === null;
  }

  nextOf<Message extends FollowedMessage>(inFlight: readonly Message[]): readonly Message[] {
    return firstGroup(
      withPurpose(inFlight, 'read-index'),
      withPurpose(inFlight, 'leader-check'),
      withPurpose(inFlight, 'leader-confirmation'),
      inFlight,
    );
  }

  tell(traffic: Traffic): readonly Fact[] {
    const moment = this.#moment;
    const facts = [
      ...decided(moment, 'stepped-down'),
      ...decided(moment, 'elected'),
      ...this.#requestFacts(traffic),
      ...rejectionsOf(moment, withPurpose(traffic.arrived, 'leader-check')),
      ...this.#newDecision('read-deferred'),
      ...this.#newDecision('read-confirmed'),
      ...this.#confirmationFacts(traffic),
      ...(this.#toldMoment?.answer == null ? answerFacts(this.#origin, moment, false) : []),
    ];
    if (facts.length === 0 && this.#toldMoment === null)
      facts.push(...heldFacts(this.#origin, 'read', moment));
    for (const { from, to } of withPurpose(traffic.arrived, 'leader-check', 'leader-confirmation'))
      this.#arrived.add(`${from} ${to}`);
    this.#toldMoment = moment;
    this.#toldIndex = this.#readIndex;
    this.#wasConfirmed = this.#isConfirmed;
    return facts;
  }

  #requestFacts({ sent, lost, arrived }: Traffic): readonly Fact[] {
    const isFirstStep = this.#toldMoment === null;
    const [forward] = withPurpose(isFirstStep ? [...sent, ...lost] : sent, 'forward');
    const [taken] = withPurpose(arrived, 'forward');
    const checks = withPurpose(isFirstStep ? [...sent, ...lost] : sent, 'leader-check');
    const [check] = checks;
    if (check !== undefined)
      return [{ kind: 'leader-checks', leader: check.from, nodes: receiversOf(checks) }];
    if (forward !== undefined) return [{ kind: 'index-asked', from: forward.from, to: forward.to }];
    if (taken === undefined) return [];
    return [
      { kind: 'request-received', node: taken.to, isPaused: this.#moment.stalls.get(taken.to) === 'paused' },
    ];
  }

  /** A node repeats its request, so a leader may decide the same several times. */
  #newDecision(kind: 'read-deferred' | 'read-confirmed'): readonly Fact[] {
    const decision = decided(this.#moment, kind).find(({ context }) => this.#contexts.has(context));
    const key = `${kind} ${decision?.nodes}`;
    if (decision === undefined || this.#toldDecisions.has(key)) return [];
    this.#toldDecisions.add(key);
    return [decision];
  }

  #confirmationFacts({ sent, arrived }: Traffic): readonly Fact[] {
    const facts: Fact[] = [];
    if (this.#round !== null) {
      const { leader, term } = this.#round;
      const report = this.#moment.nodes.get(leader);
      const stillWaits = !this.#isConfirmed && report?.role === 'leader' && report.term === term;
      const repliers = sendersOf(withPurpose(sent, 'leader-confirmation'));
      const confirmers = sendersOf(withPurpose(arrived, 'leader-confirmation'));
      if (repliers.length > 0) facts.push({ kind: 'confirmation-sent', leader, nodes: repliers });
      if (stillWaits && confirmers.length > 0)
        facts.push({ kind: 'confirmation-received', leader, nodes: confirmers });
    }
    if (this.#readIndex !== null && this.#toldIndex === null && this.#moment.answer === null)
      facts.push({ kind: 'must-apply', node: this.#origin, index: this.#readIndex });
    else if (withPurpose(arrived, 'read-index').length > 0)
      facts.push({ kind: 'index-received', node: this.#origin });
    return facts;
  }
}
