/**
 * Reduces a state to a hash of 53 bits, as the model checker TLC does with 64. States get the same hash if they differ only in the names of
 * their nodes, or in messages that no later step can use.
 *
 * @module
 */
import type { Log } from '../../../src/sim/spec/log.ts';
import { nodeIn, type World } from '../../../src/sim/spec/protocol.ts';
import { type Bounds, range } from './moves.ts';

function ordersOf(nodes: readonly number[]): number[][] {
  if (nodes.length === 0) return [[]];
  return nodes.flatMap(first => ordersOf(nodes.filter(node => node !== first)).map(rest => [first, ...rest]));
}

/** Hashes states with the nodes in one order. */
class Renaming {
  readonly #order: readonly number[];
  readonly #bounds: Bounds;
  /** Numbers the renamed logs. All renamings share it. */
  readonly #numbers: Map<string, number>;
  readonly #known = new Map<Log, number>();
  #high = 0;
  #low = 0;

  constructor(order: readonly number[], bounds: Bounds, numbers: Map<string, number>) {
    this.#order = order;
    this.#bounds = bounds;
    this.#numbers = numbers;
  }

  /** Each state has an order in which the disks ascend, so the other orders need no hash. */
  sorts(world: World): boolean {
    let previous = 0;
    for (const node of this.#order) {
      const { term, log } = nodeIn(world, node);
      const rank = (node < this.#bounds.voters ? 0 : 4096) + term * 256 + log.term * 16 + log.index;
      if (rank < previous) return false;
      previous = rank;
    }
    return true;
  }

  hash(world: World, isOfficeRuled: boolean): number {
    this.#high = 1;
    this.#low = 2;
    this.#mix(this.#numberOf(world.committed));
    this.#mix(world.lastRead.number === 0 ? -1 : this.#numberOf(world.lastRead.committed));
    for (const node of this.#order) {
      const { term, log, promise } = nodeIn(world, node);
      this.#mix(this.#numberOf(log) * 256 + term * 16 + promise);
    }
    for (let term = 1; term <= this.#bounds.terms; term++) {
      if (this.#bounds.slowElections) this.#mixElection(world, term);
      this.#mixLeader(world, term, isOfficeRuled);
    }
    return (this.#high >>> 11) * 2 ** 32 + (this.#low >>> 0);
  }

  #mixElection({ elections }: World, term: number): void {
    for (const node of this.#order) {
      const request = elections[term]?.requests[node];
      this.#mix(request === undefined ? -1 : this.#numberOf(request));
      this.#mix(this.#order.indexOf(elections[term]?.votes[node] ?? -1));
    }
  }

  #mixLeader(world: World, term: number, isOfficeRuled: boolean): void {
    const leader = world.leaders[term];
    this.#mix(leader === undefined ? -1 : this.#numberOf(leader.log));
    if (leader === undefined) return;
    this.#mix(leader.commit.index * 2 + Number(leader.hasTransferred));
    // A leader that has left its term counts nothing any more.
    if (isOfficeRuled && nodeIn(world, leader.node).term > term) return;
    this.#mix(-2 - this.#order.indexOf(leader.node));
    for (const node of this.#order) {
      const heard = this.#bounds.read === 'quorum' ? (leader.heard[node] ?? 0) : 0;
      this.#mix(Math.max(leader.acks[node] ?? 0, leader.commit.index) * 2 + heard);
    }
  }

  #numberOf(log: Log): number {
    const known = log.index === 0 ? 0 : this.#known.get(log);
    if (known !== undefined) return known;
    const { voters, outgoing } = log.members;
    const members = this.#order.map(node => [voters.includes(node), outgoing.includes(node)]);
    const text = `${this.#numberOf(log.upTo(log.index - 1))} ${log.term} ${log.lastChange === log ? members : log.content}`;
    const number = this.#numbers.get(text) ?? this.#numbers.size + 1;
    this.#numbers.set(text, number);
    this.#known.set(log, number);
    return number;
  }

  #mix(value: number): void {
    const high = Math.imul(this.#high ^ value, 0x85ebca6b);
    const low = Math.imul(this.#low + value, 0xc2b2ae35);
    this.#high = ((high ^ (high >>> 15)) + low) | 0;
    this.#low = low ^ (low >>> 13) ^ this.#high;
  }
}

/** @param isOfficeRuled whether the rule `in-office` holds */
export function fingerprinter(bounds: Bounds, isOfficeRuled: boolean): (world: World) => number {
  const numbers = new Map<string, number>();
  const renamings = ordersOf(range(0, bounds.nodes - 1)).map(order => new Renaming(order, bounds, numbers));
  return world => {
    let least = Number.POSITIVE_INFINITY;
    for (const renaming of renamings)
      if (renaming.sorts(world)) least = Math.min(least, renaming.hash(world, isOfficeRuled));
    return least;
  };
}
