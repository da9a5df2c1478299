/**
 * Draws election timeouts, and records what an election looks like from outside: the ticks since the last message from a leader.
 *
 * @module
 */

export class ElectionWatch {
  readonly #electionTicks: number;
  readonly #electionTicksMax: number;
  readonly #random: () => number;
  #timeoutTicks: number;
  #elapsedTicks = 0;
  /** The leader has transferred its leadership to this node, so the next election does not mean that a leader is missing. */
  isCalled = false;

  /** `electionTicksMax` is the largest possible timeout. */
  constructor(electionTicks: number, random: () => number, electionTicksMax: number) {
    this.#electionTicks = electionTicks;
    this.#electionTicksMax = electionTicksMax;
    this.#random = random;
    this.#timeoutTicks = electionTicks;
  }

  get timeoutTicks(): number {
    return this.#timeoutTicks;
  }

  get elapsedTicks(): number {
    return this.#elapsedTicks;
  }

  /** Draws an election timeout for the core, uniformly from the smallest to the largest value, both included. */
  draw(): number {
    const choices = this.#electionTicksMax - this.#electionTicks + 1;
    this.#timeoutTicks = this.#electionTicks + Math.floor(this.#random() * choices);
    this.#elapsedTicks = 0;
    return this.#timeoutTicks;
  }

  tick(): void {
    this.#elapsedTicks += 1;
  }

  heard(fromLeader: boolean): void {
    if (fromLeader) this.#elapsedTicks = 0;
  }

  roleChanged(): void {
    this.isCalled = false;
  }
}
