/**
 * Gives one node the chance to win an election.
 *
 * Only the candidate has links to the voters, so no other node can collect a majority. The voters are paused while the candidate times out, so
 * that its term overtakes theirs.
 *
 * @module
 */
import { isOk } from '../../checkers/call.ts';
import { answerOf, type PeerMessage } from '../../traffic/traffic.ts';
import type { Director } from '../director.ts';
import { listed } from '../node-names.ts';
import { SceneEnd, Stalled } from '../scene-end.ts';

export interface ElectionOptions {
  /** Decides whether a message is delivered that the candidate sends after it has won. Default: all are. */
  readonly admitsOfWinner?: (message: PeerMessage) => boolean;
  /** Decides whether a message of a voter reaches the candidate after it has won. Default: all do. */
  readonly admitsToWinner?: (message: PeerMessage) => boolean;
  /** Decides whether a message is delivered that the candidate still sends as the leader of an earlier term. Default: all are. */
  readonly admitsOfOldLeader?: (message: PeerMessage) => boolean;
  /** Number of times that each reply of a voter is delivered. With 0, the scene can deliver the replies later. Default 1. */
  readonly replyCopies?: number;
}

/** The voters receive nothing from the new leader. */
export const MUTED: ElectionOptions = { admitsOfWinner: () => false };

/**
 * For each round, how often the candidate times out before the voters hear of it. The first round tells it the voters' term. A voter may
 * time out once when it resumes, so the later rounds take two.
 */
const FAIR_CHANCE = [1, 2, 2];
/** Further rounds, as long as the voters were ahead of the candidate in each one. */
const SECOND_CHANCE = [3, 3];
const UNTIL_ELECTED = [1, 1, 2, 2, 2, 3, 3, 3];

/**
 * Lets a node campaign that a correct Raft may not elect.
 *
 * @returns whether it won
 * @throws SceneEnd `not-reached` if the voters could always refuse it for its term alone
 */
export async function campaign(
  director: Director,
  candidate: string,
  voters: readonly string[],
  options: ElectionOptions = {},
): Promise<boolean> {
  const election = new Election(director, candidate, voters, options);
  const isDecided = (round: number): boolean =>
    election.isRefused || (round >= FAIR_CHANCE.length && election.hadChance);
  if (await election.run([...FAIR_CHANCE, ...SECOND_CHANCE], isDecided)) return true;
  if (election.hadChance) return false;
  throw new SceneEnd('not-reached', `the term of ${candidate} did not overtake those of ${listed(voters)}`);
}

/** @throws SceneEnd `not-reached` if the node does not win */
export async function elect(
  director: Director,
  candidate: string,
  voters: readonly string[],
  options: ElectionOptions = {},
): Promise<void> {
  if (await new Election(director, candidate, voters, options).run(UNTIL_ELECTED)) return;
  throw new SceneEnd('not-reached', `${listed(voters)} did not elect ${candidate}`);
}

/** @throws SceneEnd `not-visible` unless the messages of leaders and candidates can be told apart */
export function needMessageKinds({ protocol }: Director): void {
  if (protocol.campaignKinds.length > 0) return;
  throw new SceneEnd('not-visible', 'vote requests and AppendEntries have the same "type"');
}

class Election {
  /** Whether a round has ended in which the voters had no reason to refuse but the candidate's log. */
  hadChance = false;
  /** Whether in such a round so many voters have visibly refused that the candidate cannot win. */
  isRefused = false;
  readonly #director: Director;
  readonly #candidate: string;
  readonly #voters: readonly string[];
  readonly #options: ElectionOptions;
  /** The last reply of each voter since the round began. */
  readonly #heard = new Map<string, PeerMessage>();
  /** The last vote request that reached the voters. */
  #request: PeerMessage | null = null;
  readonly #since: number;
  /** Whether the candidate still acts as the leader of an earlier term. */
  #isOldLeader: boolean;
  #hasCampaigned = false;
  #hasWon = false;
  /** Number of timeouts of the candidate until the voters resume. */
  #timeoutsLeft = 0;
  #lastTimeoutMs = Number.NEGATIVE_INFINITY;

  constructor(director: Director, candidate: string, voters: readonly string[], options: ElectionOptions) {
    this.#director = director;
    this.#candidate = candidate;
    this.#voters = voters;
    this.#options = options;
    this.#since = director.cluster.now().order;
    const last = director.cluster.traffic.findLast(({ from }) => from === candidate);
    this.#isOldLeader = last !== undefined && director.isOfLeader(last);
  }

  async run(
    rounds: readonly number[],
    isDecided: (round: number) => boolean = () => false,
  ): Promise<boolean> {
    const { cluster, protocol } = this.#director;
    cluster.note(
      `only ${this.#candidate} can ask for votes, and it reaches ${listed(this.#voters)}`,
      this.#voters.map(voter => [this.#candidate, voter]),
    );
    cluster.admits = message => this.#admits(message);
    try {
      if (protocol.campaignKinds.length === 0) await this.#runBlind(rounds.length);
      else
        for (const [round, timeouts] of rounds.entries())
          if (!this.#hasWon && !isDecided(round)) await this.#round(timeouts);
    } finally {
      this.#timeoutsLeft = 0;
      cluster.resume(this.#voters);
    }
    cluster.note(`${this.#candidate} ${this.#hasWon ? 'wins the election' : 'is not elected'}`);
    return this.#hasWon;
  }

  async #round(timeouts: number): Promise<void> {
    const director = this.#director;
    const { cluster } = director;
    if (this.#isOldLeader) {
      // It must hear of a newer term first. If there is none, it simply stays the leader.
      const mark = cluster.traffic.length;
      const isAccepted = (): boolean => {
        const sent = director.sentSince(mark, this.#candidate).filter(director.isOfLeader);
        // A slow leader sends many messages before it reads the refusals.
        const isRefused = [...this.#heard.values()].some(({ term }) => (term ?? 0) > (sent[0]?.term ?? 0));
        return sent.length > 20 * cluster.nodes.length && !isRefused;
      };
      await this.#expect(() => this.#hasCampaigned || isAccepted());
      this.#hasWon ||= !this.#hasCampaigned;
    } else {
      this.#timeoutsLeft = timeouts;
      cluster.pause(this.#voters);
      for (let left = timeouts - 1; left >= 0; left--) {
        const hasTimedOut = (): boolean => this.#timeoutsLeft <= left || this.#hasWon;
        await this.#expect(hasTimedOut);
      }
    }
    // A voter that has a leader may ignore the request.
    await director.allow(10, () => this.#hasWon || this.#heard.size === this.#voters.length);
    await director.allow(2, () => this.#hasWon);
    this.#judgeRound();
  }

  /** Waits for the candidate's next timeout, and otherwise says what it did instead. */
  async #expect(condition: () => boolean): Promise<void> {
    const { cluster, stepMs } = this.#director;
    const [node, mark] = [this.#candidate, cluster.traffic.length];
    if (await cluster.until(condition, stepMs)) return;
    const [sent, seconds] = [this.#director.sentSince(mark, node), Math.round(stepMs / 1_000)];
    const kinds = [...new Set(sent.map(({ kind }) => `"${kind}"`))].join(', ');
    if (sent.length > 0)
      throw new SceneEnd(
        'not-reached',
        `${node} began no new election in ${seconds} s, and sent only ${kinds}`,
      );
    if (this.#heard.size === 0 || !this.#hasCampaigned)
      throw new SceneEnd('not-reached', `${node} heard no leader for ${seconds} s, but sent nothing`);
    const text = `${node} asked for votes and got replies from ${listed([...this.#heard.keys()])}, but then neither led nor campaigned for ${seconds} s`;
    throw new Stalled(text, { nodes: [node], since: this.#since, outlastsLoad: true });
  }

  #judgeRound(): void {
    const { cluster, protocol } = this.#director;
    const term = this.#request?.term ?? null;
    // A pre-vote changes no term, so the terms say nothing about its chance.
    const showsTerms = term !== null && protocol.campaignKinds.length === 1;
    const wasAhead = (voter: string): boolean => {
      const reply = this.#heard.get(voter);
      const askedAt = reply?.order ?? this.#request?.order ?? 0;
      const isRival = (one: PeerMessage): boolean =>
        one.from === voter &&
        one.kind === this.#request?.kind &&
        one.order < askedAt &&
        (one.term ?? 0) >= (term ?? 0);
      return showsTerms && ((reply?.term ?? 0) > term || cluster.traffic.some(isRival));
    };
    const needed = Math.floor(cluster.nodes.length / 2);
    const open = this.#voters.filter(voter => !wasAhead(voter));
    this.hadChance ||= open.length >= Math.min(this.#voters.length, needed);
    const replies = open.flatMap(voter => this.#heard.get(voter) ?? []).filter(reply => reply.term === term);
    const refusals = replies.filter(reply => answerOf(reply) === false).length;
    this.isRefused = showsTerms && refusals > 0 && this.#voters.length - refusals < needed;
  }

  /** Without known message types, only an acknowledged write shows that the candidate has won. */
  async #runBlind(rounds: number): Promise<void> {
    const director = this.#director;
    this.hadChance = true;
    for (let attempt = 0; attempt < 8 * rounds && !this.#hasWon; attempt++) {
      const { call } = director.write(this.#candidate);
      await director.allow(5, () => isOk(call.record));
      this.#hasWon = isOk(call.record);
    }
  }

  #admits(message: PeerMessage): boolean {
    const { from, to } = message;
    if (from === this.#candidate) return this.#voters.includes(to) && this.#admitsOfCandidate(message);
    if (to !== this.#candidate || !this.#voters.includes(from)) return false;
    if (this.#hasWon) return this.#options.admitsToWinner?.(message) ?? true;
    const { cluster, protocol, isOfLeader } = this.#director;
    // A rival or a leader among the voters would keep the candidate from timing out.
    if (isOfLeader(message) || protocol.campaignKinds.includes(message.kind)) return this.#isOldLeader;
    this.#heard.set(from, message);
    const { replyCopies = 1 } = this.#options;
    for (let copy = 1; copy < replyCopies; copy++) cluster.deliver(message);
    return replyCopies > 0;
  }

  #admitsOfCandidate(message: PeerMessage): boolean {
    const { cluster, protocol, isOfLeader } = this.#director;
    if (isOfLeader(message)) {
      this.#hasWon ||= this.#hasCampaigned;
      this.#isOldLeader = !this.#hasWon;
      if (this.#hasWon || this.#timeoutsLeft > 0) {
        this.#timeoutsLeft = 0;
        cluster.resume(this.#voters);
      }
    }
    if (this.#hasWon) return this.#options.admitsOfWinner?.(message) ?? true;
    if (isOfLeader(message)) return this.#options.admitsOfOldLeader?.(message) ?? true;
    if (!protocol.campaignKinds.includes(message.kind)) return true;
    this.#hasCampaigned = true;
    this.#isOldLeader = false;
    // The requests to all voters, and those that are sent again soon, belong to one timeout.
    if (this.#timeoutsLeft > 0 && message.atMs - this.#lastTimeoutMs > 1.5 * protocol.heartbeatMs) {
      this.#lastTimeoutMs = message.atMs;
      this.#heard.clear();
      if (--this.#timeoutsLeft === 0) cluster.resume(this.#voters);
    }
    // Later requests of the round would have a term to which no voter has replied yet.
    if (this.#timeoutsLeft === 0 && message.term !== this.#request?.term) this.#heard.clear();
    if (this.#timeoutsLeft === 0) this.#request = message;
    return this.#timeoutsLeft === 0;
  }
}
