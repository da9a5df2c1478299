/**
 * Lists what the nodes could do next within the bounds of a search. The list includes forbidden steps, because only the rules may forbid one.
 *
 * @module
 */
import type { Log, Members } from '../../../src/sim/spec/log.ts';
import { type Leader, nodeIn, type Step, type World } from '../../../src/sim/spec/protocol.ts';

export interface Bounds {
  readonly nodes: number;
  /** Number of nodes that begin as voters. The others are learners. */
  readonly voters: number;
  readonly terms: number;
  /** Number of entries of all leaders together, beside the first entry of each term. */
  readonly writes?: number;
  readonly changes?: number;
  readonly joint?: true;
  /** One read, and how it is confirmed. */
  readonly read?: 'quorum' | 'lease';
  /** Other steps can come between the votes of an election. Otherwise each election is one move, and has a winner. */
  readonly slowElections?: true;
  /** A write can store a term, entries or a truncation alone. Otherwise it stores entries with the term of their leader. */
  readonly tornWrites?: true;
}

/** Steps that follow each other directly. */
export type Move = readonly Step[];

export function range(first: number, last: number): number[] {
  const numbers: number[] = [];
  for (let each = first; each <= last; each++) numbers.push(each);
  return numbers;
}

const prefixesOf = (log: Log): Log[] => range(0, log.index).map(index => log.upTo(index));

/** One prefix for each set of members in the log. */
const changesOf = (log: Log): Log[] => prefixesOf(log).filter(prefix => prefix.lastChange === prefix);

export class Moves {
  readonly #bounds: Bounds;
  readonly #nodes: readonly number[];
  readonly #terms: readonly number[];
  /** All sets of nodes but the empty one. */
  readonly #sets: readonly (readonly number[])[];
  #found: Move[] = [];

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
    this.#nodes = range(0, bounds.nodes - 1);
    this.#terms = range(1, bounds.terms);
    this.#sets = range(1, 2 ** bounds.nodes - 1).map(bits => this.#nodes.filter(node => (bits >> node) & 1));
  }

  from(world: World): readonly Move[] {
    const { slowElections, read } = this.#bounds;
    const leaders = world.leaders.filter(leader => leader !== undefined);
    const logs = [...new Set(leaders.flatMap(({ log }) => prefixesOf(log)))];
    this.#found = [];
    for (const node of this.#nodes) {
      if (slowElections) for (const term of this.#terms) this.#votes(world, node, term, logs);
      else this.#wholeElections(world, node);
      this.#stores(world, node, leaders, logs);
      this.#conclusions(world, node);
    }
    for (const leader of leaders) {
      this.#appends(leader, leaders);
      this.#commits(leader);
      if (read !== undefined) this.#reads(world, leader, read);
    }
    if (read !== undefined && world.lastRead.number === 0) this.#add({ kind: 'begin', node: 0, term: 0 });
    return this.#found;
  }

  #add(...steps: Move): void {
    this.#found.push(steps);
  }

  #votes(world: World, node: number, term: number, logs: readonly Log[]): void {
    const { requests = [], votes = [] } = world.elections[term] ?? {};
    for (const candidate of this.#nodes) {
      if (candidate !== node && requests[candidate] === undefined) continue;
      this.#add({ kind: 'vote', node, term, candidate });
      if (votes[node] !== candidate) this.#add({ kind: 'grant', node, term, candidate });
    }
    const claimed = requests[node];
    if (claimed === undefined) for (const log of logs) this.#add({ kind: 'request', node, term, log });
    else if (votes[node] === node) this.#victories([], node, term, claimed);
  }

  #wholeElections(world: World, candidate: number): void {
    const term = Math.max(1, world.leaders.length);
    if (term > this.#bounds.terms) return;
    for (const set of this.#sets.filter(each => each.includes(candidate))) {
      const voters = [candidate, ...set.filter(node => node !== candidate)];
      const votes = voters.map((node): Step => ({ kind: 'vote', node, term, candidate }));
      this.#victories(votes, candidate, term, nodeIn(world, candidate).log);
    }
  }

  #victories(votes: Move, node: number, term: number, log: Log): void {
    const firstEntry: Step = { kind: 'append', node, term, log: log.with(term, '') };
    for (const applied of changesOf(log))
      this.#add(...votes, { kind: 'lead', node, term, log, applied }, firstEntry);
  }

  #stores(world: World, node: number, leaders: readonly Leader[], logs: readonly Log[]): void {
    const disk = nodeIn(world, node);
    const store = (term: number, log: Log): void => {
      if (term !== disk.term || log !== disk.log) this.#add({ kind: 'store', node, term, log });
    };
    if (this.#bounds.tornWrites) {
      for (const term of this.#terms) store(term, disk.log);
      for (const log of logs) for (const term of this.#terms) store(term, log);
      return;
    }
    for (const { term, log } of leaders)
      for (const prefix of prefixesOf(log)) store(term, disk.log.startsWith(prefix) ? disk.log : prefix);
  }

  /** Leaves out the steps that would change nothing. */
  #conclusions(world: World, node: number): void {
    const { term, log, promise } = nodeIn(world, node);
    if (!world.committed.startsWith(log)) this.#add({ kind: 'learn', node, term, log, prefix: log });
    if (!world.committed.startsWith(log.previousChange)) this.#add({ kind: 'recover', node, term });
    if (promise > 0) this.#add({ kind: 'expire', node, term });
  }

  #appends({ node, term, log }: Leader, leaders: readonly Leader[]): void {
    const { writes = 0, changes = 0, joint } = this.#bounds;
    const entries = leaders.flatMap(leader => prefixesOf(leader.log).slice(leader.inherited + 1));
    if (entries.filter(({ content }) => content === 'write').length < writes)
      for (const before of [log, log.upTo(log.index - 1)])
        this.#add({ kind: 'append', node, term, log: before.with(term, 'write') });
    if (entries.filter(entry => entry.lastChange === entry).length >= changes) return;
    const change = (members: Members): void =>
      this.#add({
        kind: 'append',
        node,
        term,
        log: log.with(term, `${members.voters}/${members.outgoing}`, members),
      });
    for (const voters of this.#sets) {
      change({ voters, outgoing: [] });
      if (joint) change({ voters, outgoing: log.members.voters });
    }
  }

  #commits({ node, term, log, commit, acks }: Leader): void {
    for (const index of range(commit.index + 1, log.index))
      for (const applied of changesOf(log)) this.#add({ kind: 'commit', node, term, index, applied });
    for (const follower of this.#nodes)
      if (acks[follower] !== log.index)
        this.#add({ kind: 'acknowledge', node: follower, term, index: log.index });
  }

  #reads({ lastRead: read }: World, { node, term, log }: Leader, by: 'quorum' | 'lease'): void {
    for (const follower of this.#nodes.filter(each => each !== node)) {
      const hear: Step = { kind: 'hear', node: follower, term };
      if (by === 'lease') this.#add(hear);
      // Without leases, a promise lasts no time.
      else this.#add(hear, { kind: 'expire', node: follower, term });
    }
    if (by === 'lease') this.#add({ kind: 'transfer', node, term });
    // A confirmation changes nothing, so only the harmful ones matter.
    for (const index of range(0, read.committed.index - 1))
      for (const applied of changesOf(log))
        this.#add({ kind: 'confirm', node, term, read, index, by, applied });
  }
}
