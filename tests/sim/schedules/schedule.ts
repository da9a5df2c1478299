/**
 * Plays a hostile schedule: a short run in phases. Each phase freezes other disks and links, begins with one action, and ends after a few
 * rounds of messages. So most work is interrupted, and any message may arrive much later, or again.
 *
 * @module
 */
import { pick, type Random } from '../../../src/sim/random.ts';
import { isQuorum } from '../../../src/sim/spec/log.ts';
import { demandProgress } from './ending.ts';
import { Rounds } from './rounds.ts';
import type { Action, Frozen, Subject } from './subject.ts';

const PHASES = 60;
/** A schedule has fewer phases if its actions take many rounds. */
const MAX_ROUNDS = 400;
/** The lengths of the phases of one schedule. */
const ROUNDS = [
  [0, 1, 1, 2],
  [0, 1, 2, 3, 8],
  [1, 4, 8],
];
/** The longest election timeout, and the rounds of one election. */
const ELECTION_TICKS = 26;

export class Schedule {
  readonly #subject: Subject;
  readonly #random: Random;
  readonly #rounds: Rounds;

  constructor(subject: Subject, random: Random) {
    this.#subject = subject;
    this.#random = random;
    this.#rounds = new Rounds(subject, random);
  }

  /** @throws Violation, or the error of a node */
  play(): void {
    const random = this.#random;
    const rounds = this.#rounds;
    const menu = this.#drawMenu();
    const shares = {
      disk: pick(random, [0, 0.15, 0.4]),
      thread: pick(random, [0, 0, 0.2]),
      link: pick(random, [0.05, 0.2, 0.4]),
    };
    const churn = pick(random, [0.1, 0.3, 1]);
    const lengths = pick(random, ROUNDS);
    let node = 0;
    let action = pick(random, menu);
    rounds.passTicks(24);
    rounds.echoChance = pick(random, [0, 0, 0.1, 0.5]);
    rounds.delayChance = pick(random, [0, 0, 0.3]);
    for (let phase = 0; phase < PHASES && rounds.count < MAX_ROUNDS; phase++) {
      this.#freeze(shares, churn);
      if (random.chance(0.5)) node = pick(random, rounds.nodes);
      if (random.chance(0.75)) action = pick(random, menu);
      const leaders = this.#leaders();
      if (leaders.length === 0 && random.chance(0.3)) this.#wait();
      else action(node, leaders.length === 0 ? node : pick(random, leaders));
      rounds.run(pick(random, lengths));
    }
    demandProgress(this.#subject, rounds, random);
  }

  /** Each schedule prefers other actions and faults (swarm testing). */
  #drawMenu(): readonly Action[] {
    const random = this.#random;
    const subject = this.#subject;
    const basic: Action[] = [
      (node, leader) => subject.write(random.chance(0.7) ? leader : node),
      (node, leader) => subject.read(pick(random, [node, leader])),
      node => subject.campaign(node),
      this.#wait,
    ];
    const all: Action[] = [
      ...basic,
      ...subject.actions,
      (node, leader) => subject.changeMembers(node, leader),
      (node, leader) => subject.compact(pick(random, [node, leader])),
      node => this.#rounds.repeatTo(node),
      () => this.#rounds.loseAll(),
      (_, leader) => this.#burst(leader, pick(random, [4, 12])),
      this.#isolate,
      this.#overthrow,
      this.#lag,
      this.#outrun,
      this.#heal,
    ];
    const drawn = all.flatMap(action => Array<Action>(pick(random, [0, 1, 1, 4])).fill(action));
    // Some schedules consist mostly of leader changes.
    const favorite = Array<Action>(pick(random, [0, 4, 16])).fill(
      pick(random, [this.#overthrow, this.#overthrow, this.#lag]),
    );
    return [...basic, ...drawn, ...favorite];
  }

  #leaders(): readonly number[] {
    return this.#rounds.nodes.filter(node => this.#subject.leads(node));
  }

  #freeze({ disk, thread, link }: Record<keyof Frozen | 'link', number>, churn: number): void {
    const random = this.#random;
    const rounds = this.#rounds;
    for (const node of rounds.nodes) {
      if (random.chance(churn))
        rounds.frozen[node] = { disk: random.chance(disk), thread: random.chance(thread) };
      for (const to of rounds.nodes)
        if (random.chance(churn)) rounds.link(node, to).isHeld = random.chance(link);
    }
  }

  /** Submits writes, all at once or one in each round. */
  #burst(node: number, count: number): void {
    const roundsBetween = pick(this.#random, [0, 0, 1]);
    for (let left = count; left > 0; left--) {
      this.#subject.write(node);
      this.#rounds.run(roundsBetween);
    }
  }

  readonly #wait = (): void => this.#rounds.passTicks(pick(this.#random, [1, 2, 5, 9, 14]));

  /** Lets all nodes work, except that this one's disk is frozen. */
  readonly #heal: Action = node => {
    this.#rounds.heal();
    this.#rounds.frozen[node] = { disk: true, thread: false };
  };

  /** Cuts the leader off, together with the node, and often lets its lease run out. */
  readonly #isolate: Action = (...side) => {
    this.#rounds.cutOff(side);
    if (this.#random.chance(0.5)) this.#rounds.passTicks(12);
  };

  /**
   * Makes the logs diverge. The leader is cut off and gets requests, and the other nodes elect a successor. The successor may then commit
   * entries of its own and compact them, so that the old leader needs a snapshot.
   */
  readonly #overthrow: Action = (node, leader) => {
    const random = this.#random;
    const rounds = this.#rounds;
    const side = [[node, leader], [leader]].find(each => this.#haveQuorumWithout(each));
    if (side === undefined) return;
    if (random.chance(0.8)) rounds.heal();
    rounds.cutOff(side);
    if (random.chance(0.3)) this.#subject.changeMembers(node, leader);
    this.#burst(leader, pick(random, [1, 4, 12]));
    const successor = this.#awaitLeaderOutside(side);
    if (successor === undefined) return;
    if (random.chance(0.6)) {
      this.#burst(successor, pick(random, [1, 2, 4]));
      rounds.run(6);
      if (random.chance(0.7)) this.#subject.compact(successor);
      rounds.run(2);
    }
    if (random.chance(0.7)) rounds.loseHeld();
    if (random.chance(0.3)) return;
    rounds.cutOff([]);
    rounds.passTicks(pick(random, [0, 4, 10]));
  };

  /** Lets the node's disk or thread fall behind while the leader works. The node then tries to replace the leader. */
  readonly #lag: Action = (node, leader) => {
    const random = this.#random;
    const rounds = this.#rounds;
    const subject = this.#subject;
    const isDisk = random.chance(0.5);
    const changesMembers = random.chance(0.6);
    rounds.heal();
    rounds.frozen[node] = { disk: isDisk, thread: !isDisk };
    for (let left = pick(random, [1, 2, 3]); left > 0; left--) {
      if (changesMembers) subject.changeMembers(pick(random, rounds.nodes), leader);
      else this.#burst(leader, pick(random, [1, 4]));
      rounds.run(left > 1 ? 4 : 2);
    }
    if (random.chance(0.25)) this.#outrun(node, leader);
    if (random.chance(0.7)) rounds.cutOff([leader]);
    subject.campaign(node);
    rounds.run(pick(random, [0, 6, 6]));
  };

  /** The node misses entries that the leader compacts. The snapshot then meets the node's unfinished work, and often a frozen disk. */
  readonly #outrun: Action = (node, leader) => {
    const random = this.#random;
    const rounds = this.#rounds;
    rounds.cutOff([node]);
    this.#burst(leader, 3);
    rounds.run(4);
    this.#subject.compact(leader);
    rounds.run(2);
    rounds.loseHeld();
    rounds.cutOff([]);
    const disk = random.chance(0.6);
    rounds.frozen[node] = { disk, thread: rounds.frozen[node]?.thread === true };
    rounds.passTicks(8);
    rounds.frozen[node] = { disk, thread: false };
  };

  #haveQuorumWithout(side: readonly number[]): boolean {
    const subject = this.#subject;
    const others = this.#rounds.nodes.filter(node => !side.includes(node)).map(node => subject.idOf(node));
    return isQuorum(subject.judge.world.committed.members, id => others.includes(id));
  }

  #awaitLeaderOutside(side: readonly number[]): number | undefined {
    for (let tick = 0; tick < ELECTION_TICKS; tick++) {
      this.#rounds.passTicks(1);
      const leader = this.#leaders().find(node => !side.includes(node));
      if (leader !== undefined) return leader;
    }
    return undefined;
  }
}
