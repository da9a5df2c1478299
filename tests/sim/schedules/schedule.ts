/**
 * Plays a hostile schedule: a short run in phases. Each phase freezes other disks and links, begins with one action, and ends after a few
 * rounds of messages. So most work is interrupted, and any message may arrive much later, or again.
 *
 * @module
 */
import type { Judge } from '../../../src/sim/judge/judge.js';
import { pick, type Random } from '../../../src/sim/random.js';

const PHASES = 60;
/** The lengths of the phases of one schedule. */
const ROUNDS = [
  [0, 1, 1, 2],
  [0, 1, 2, 3, 8],
  [1, 4, 8],
];
/** Beyond this number, the oldest messages are lost. */
const MAX_IN_FLIGHT = 300;

/** Nodes are numbered from 0. `leader` is any node that takes itself for the leader. */
export type Action = (node: number, leader: number) => void;

export interface Parcel {
  readonly from: number;
  readonly to: number;
  readonly deliver: () => void;
}

export interface Frozen {
  readonly disk: boolean;
  /** The node applies no entries, or does not run at all. */
  readonly thread: boolean;
}

export interface Subject {
  readonly judge: Judge;
  readonly size: number;
  /** Each schedule has the first three. */
  readonly actions: readonly Action[];
  leads(node: number): boolean;
  /** Lets a tick pass. */
  tick(): void;
  /** Lets the node do all its work, and returns what it has sent. */
  work(node: number, frozen: Frozen): readonly Parcel[];
}

export class Schedule {
  readonly #subject: Subject;
  readonly #random: Random;
  readonly #nodes: readonly number[];
  readonly #frozen: Frozen[];
  /** By sender and receiver. */
  readonly #isHeld: boolean[][];
  readonly #delivered: Parcel[] = [];
  #inFlight: Parcel[] = [];

  constructor(subject: Subject, random: Random) {
    this.#subject = subject;
    this.#random = random;
    this.#nodes = Array.from({ length: subject.size }, (_, node) => node);
    this.#frozen = this.#nodes.map(() => ({ disk: false, thread: false }));
    this.#isHeld = this.#nodes.map(() => []);
  }

  /** @throws Violation, or the error of a node */
  play(): void {
    const random = this.#random;
    const subject = this.#subject;
    const actions = [...subject.actions, this.#repeat, this.#isolate, this.#wait, this.#lose, this.#heal];
    // Each schedule prefers other actions and faults (swarm testing).
    const menu = actions.flatMap(action => Array<Action>(pick(random, [0, 1, 1, 4])).fill(action));
    menu.push(...subject.actions.slice(0, 3), this.#wait);
    const shares = {
      disk: pick(random, [0, 0.15, 0.4]),
      thread: pick(random, [0, 0, 0.2]),
      link: pick(random, [0.05, 0.2, 0.4]),
    };
    const churn = pick(random, [0.1, 0.3, 1]);
    const lengths = pick(random, ROUNDS);
    let node = 0;
    let action = pick(random, menu);
    this.#passTicks(24);
    for (let phase = 0; phase < PHASES; phase++) {
      this.#freeze(shares, churn);
      if (random.chance(0.5)) node = pick(random, this.#nodes);
      if (random.chance(0.75)) action = pick(random, menu);
      const leaders = this.#nodes.filter(each => subject.leads(each));
      if (leaders.length === 0 && random.chance(0.3)) this.#wait();
      else action(node, leaders.length === 0 ? node : pick(random, leaders));
      for (let rounds = pick(random, lengths); rounds > 0; rounds--) this.#round();
    }
  }

  #freeze({ disk, thread, link }: Record<keyof Frozen | 'link', number>, churn: number): void {
    const random = this.#random;
    for (const [node, links] of this.#isHeld.entries()) {
      if (random.chance(churn))
        this.#frozen[node] = { disk: random.chance(disk), thread: random.chance(thread) };
      for (const to of this.#nodes) if (random.chance(churn)) links[to] = random.chance(link);
    }
  }

  #round(): void {
    const parcels = this.#inFlight.slice(-MAX_IN_FLIGHT);
    this.#inFlight = [];
    for (const parcel of parcels) {
      if (this.#isHeld[parcel.from]?.[parcel.to] === true) this.#inFlight.push(parcel);
      else {
        this.#delivered.push(parcel);
        if (!this.#random.chance(0.02)) parcel.deliver();
      }
    }
    for (const [node, frozen] of this.#frozen.entries())
      this.#inFlight.push(...this.#subject.work(node, frozen));
  }

  #passTicks(count: number): void {
    for (let tick = 0; tick < count; tick++) {
      this.#subject.tick();
      this.#round();
    }
  }

  readonly #wait = (): void => this.#passTicks(pick(this.#random, [1, 2, 5, 9, 14]));

  readonly #lose = (): void => {
    this.#inFlight = [];
  };

  /** Lets all nodes work, except that this one's disk is frozen. */
  readonly #heal: Action = node => {
    for (const links of this.#isHeld) links.fill(false);
    this.#frozen.fill({ disk: false, thread: false });
    this.#frozen[node] = { disk: true, thread: false };
  };

  readonly #repeat: Action = node => {
    const old = this.#delivered.slice(-pick(this.#random, [20, 100, 1000])).filter(({ to }) => to === node);
    for (const parcel of old) if (this.#random.chance(0.5)) parcel.deliver();
  };

  /** Cuts the leader off, together with the node, and often lets its lease run out. */
  readonly #isolate: Action = (...side) => {
    for (const [from, links] of this.#isHeld.entries())
      for (const to of this.#nodes) links[to] = side.includes(from) !== side.includes(to);
    if (this.#random.chance(0.5)) this.#passTicks(12);
  };
}
