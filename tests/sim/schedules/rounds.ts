/**
 * Runs a subject in rounds. In each round, the links that are not held deliver their messages, and then each node does its work.
 *
 * @module
 */
import { pick, type Random } from '../../../src/sim/random.ts';
import type { Frozen, Parcel, Subject } from './subject.ts';

/** Beyond this number, the oldest messages are lost. */
const MAX_IN_FLIGHT = 300;
const LOSS_CHANCE = 0.02;

interface Link {
  isHeld: boolean;
  /** All messages that the link has delivered or lost. */
  readonly history: Parcel[];
}

export class Rounds {
  readonly nodes: readonly number[];
  readonly frozen: Frozen[];
  /** Chance that a copy of any earlier message of the link follows a message. The copy may be many terms old. */
  echoChance = 0;
  /** Chance that a message waits for another round, so that later messages overtake it. */
  delayChance = 0;
  /** Number of rounds so far. */
  count = 0;
  readonly #subject: Subject;
  readonly #random: Random;
  readonly #links: readonly Link[];
  readonly #delivered: Parcel[] = [];
  #inFlight: Parcel[] = [];

  constructor(subject: Subject, random: Random) {
    this.#subject = subject;
    this.#random = random;
    this.nodes = Array.from({ length: subject.size }, (_, node) => node);
    this.frozen = this.nodes.map(() => ({ disk: false, thread: false }));
    this.#links = Array.from({ length: subject.size ** 2 }, () => ({ isHeld: false, history: [] }));
  }

  link(from: number, to: number): Link {
    const link = this.#links[from * this.nodes.length + to];
    if (link === undefined) throw new RangeError(`no link from ${from} to ${to}`);
    return link;
  }

  run(count: number): void {
    for (let round = 0; round < count; round++) {
      this.count += 1;
      const parcels = this.#inFlight.slice(-MAX_IN_FLIGHT);
      this.#inFlight = [];
      for (const parcel of parcels) this.#carry(parcel);
      for (const [node, frozen] of this.frozen.entries())
        this.#inFlight.push(...this.#subject.work(node, frozen));
    }
  }

  /** Runs one round after each tick. */
  passTicks(count: number): void {
    for (let tick = 0; tick < count; tick++) {
      this.#subject.tick();
      this.run(1);
    }
  }

  /** Holds exactly the links between these nodes and the others. */
  cutOff(side: readonly number[]): void {
    for (const from of this.nodes)
      for (const to of this.nodes) this.link(from, to).isHeld = side.includes(from) !== side.includes(to);
  }

  /** Lets all links, disks and threads work. */
  heal(): void {
    this.cutOff([]);
    this.frozen.fill({ disk: false, thread: false });
  }

  /** Loses the messages that wait on held links. */
  loseHeld(): void {
    this.#inFlight = this.#inFlight.filter(({ from, to }) => !this.link(from, to).isHeld);
  }

  loseAll(): void {
    this.#inFlight = [];
  }

  /** Delivers half of the node's recent messages again. */
  repeatTo(node: number): void {
    const old = this.#delivered.slice(-pick(this.#random, [20, 100, 1000])).filter(({ to }) => to === node);
    for (const parcel of old) if (this.#random.chance(0.5)) parcel.deliver();
  }

  #carry(parcel: Parcel): void {
    const { isHeld, history } = this.link(parcel.from, parcel.to);
    if (isHeld || this.#random.chance(this.delayChance)) {
      this.#inFlight.push(parcel);
      return;
    }
    this.#delivered.push(parcel);
    history.push(parcel);
    if (!this.#random.chance(LOSS_CHANCE)) parcel.deliver();
    if (this.#random.chance(this.echoChance)) pick(this.#random, history).deliver();
  }
}
