/**
 * The repair of logs that differ from the leader's: the steps that the nodes report about it.
 *
 * @module
 */
import type { ObservationQuery } from '../../../store/node/status/observation.ts';
import type { RaftReport } from '../../../store/node/trace/reporter.ts';
import type { Milestone } from '../../common/actions/followed.ts';
import { joinFacts } from '../../common/history/history.ts';
import { type Fact, type FollowedMessage, isRepair, type MessagePurpose } from '../../common/reasons/fact.ts';
import { decided, firstGroup, type Moment, type Passage, type Story, withPurpose } from './story.ts';

const PURPOSES: Partial<Record<Passage['message']['type'], MessagePurpose>> = {
  Heartbeat: 'leader-check',
  HeartbeatReply: 'leader-confirmation',
  AppendEntries: 'entry',
  AppendEntriesReply: 'acknowledgement',
};

export class RepairStory implements Story {
  readonly write = null;
  readonly obstacles = [];
  readonly #leader: number;
  /** The nodes that have not caught up yet. */
  readonly #behind: Set<number>;
  /** The nodes that have reported an offer or a snapshot. */
  readonly #offers = new Set<number>();
  readonly #facts: Fact[] = [];
  #hasCaughtUp = false;

  constructor(leader: number, behind: readonly number[]) {
    this.#leader = leader;
    this.#behind = new Set(behind);
  }

  get milestones(): readonly Milestone[] {
    return [
      { name: 'entries offered', isReached: this.#offers.size > 0 },
      { name: 'caught up', isReached: this.#hasCaughtUp && this.isComplete },
    ];
  }

  get isComplete(): boolean {
    return this.#behind.size === 0;
  }

  queryFor(): ObservationQuery {
    return {};
  }

  hear(node: number, report: RaftReport): void {
    const fact = { ...report, nodes: [node] };
    if (!isRepair(fact)) return;
    if (fact.kind === 'offered' || fact.kind === 'snapshot-accepted') this.#offers.add(node);
    if (fact.kind === 'caught-up') this.#hasCaughtUp = this.#behind.delete(node) || this.#hasCaughtUp;
    this.#facts.push(fact);
  }

  learn(moment: Moment): void {
    const leader = this.#leader;
    this.#facts.unshift(...decided(moment, 'stepped-down'));
    const last = moment.nodes.get(leader)?.lastEntry;
    for (const node of this.#behind) {
      const own = moment.nodes.get(node)?.lastEntry;
      // A node reports no repair if it has lacked only entries that are not committed. There is nothing to tell then.
      const isEqual = own !== undefined && own.index === last?.index && own.term === last.term;
      if ((isEqual && !this.#offers.has(node)) || moment.leader !== leader || !moment.reached.includes(node))
        this.#behind.delete(node);
    }
  }

  purposeOf({ message }: Passage): MessagePurpose | null {
    if (message.type === 'AppendEntriesReply' && message.reject) return 'no';
    return PURPOSES[message.type] ?? null;
  }

  /** A heartbeat matters until the leader has found the node. */
  isNews({ from, to, purpose }: FollowedMessage): boolean {
    const node = from === this.#leader ? to : from;
    return this.#behind.has(node) && !(purpose.startsWith('leader') && this.#offers.has(node));
  }

  mayConcern(): boolean {
    return false;
  }

  /** Messages of one kind arrive together, so that all nodes take each step at once. */
  nextOf<Message extends FollowedMessage>(inFlight: readonly Message[]): readonly Message[] {
    return firstGroup(
      withPurpose(inFlight, 'leader-check'),
      withPurpose(inFlight, 'leader-confirmation', 'no', 'acknowledgement'),
      inFlight,
    );
  }

  tell(): readonly Fact[] {
    const told: Fact[] = [];
    for (const fact of this.#facts.splice(0)) {
      const joined = told.map(earlier => joinFacts(earlier, fact));
      const at = joined.findIndex(one => one !== null);
      told[at < 0 ? told.length : at] = joined[at] ?? fact;
    }
    return told;
  }
}
