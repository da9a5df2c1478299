/**
 * The logs and the quorums of the specification.
 *
 * @module
 */

/** A node that is in neither list is a learner or no member. It may store entries and vote, but no quorum counts it. */
export interface Members {
  readonly voters: readonly number[];
  /** The old voters during joint consensus, otherwise empty. */
  readonly outgoing: readonly number[];
}

export function isQuorum({ voters, outgoing }: Members, agrees: (node: number) => boolean): boolean {
  const isMajority = (nodes: readonly number[]): boolean => 2 * nodes.filter(agrees).length > nodes.length;
  return isMajority(voters) && (outgoing.length === 0 || isMajority(outgoing));
}

/** Counts the nodes that are in only one of the lists. */
export const difference = (a: readonly number[], b: readonly number[]): number =>
  a.length + b.length - 2 * a.filter(node => b.includes(node)).length;

/**
 * A whole log, from its first entry on. It never changes, and equal logs are the same object. A snapshot is only another way to store a
 * prefix, so the specification has no compaction.
 */
export class Log {
  /** Index, term and content of the last entry. */
  readonly index: number;
  readonly term: number;
  readonly content: string;
  /** The members after the last change in this log. */
  readonly members: Members;
  /** Number of changes of the members. */
  readonly changes: number;
  /** The prefix that ends with the last change. */
  readonly lastChange: Log;
  /** The prefixes by index. Logs share this array until they diverge. */
  readonly #prefixes: Log[];
  readonly #longer: Log[] = [];

  static empty(founders: Members): Log {
    return new Log(null, 0, '', founders);
  }

  private constructor(before: Log | null, term: number, content: string, members: Members) {
    const isChange = members !== before?.members;
    this.index = before === null ? 0 : before.index + 1;
    this.term = term;
    this.content = content;
    this.members = members;
    this.changes = before === null ? 0 : before.changes + Number(isChange);
    this.lastChange = isChange ? this : before.lastChange;
    const prefixes = before === null ? [] : before.#prefixes;
    this.#prefixes = prefixes.length === this.index ? prefixes : prefixes.slice(0, this.index);
    this.#prefixes.push(this);
  }

  /** Returns this log with one more entry. With `members`, the entry is a change, which `content` must identify. */
  with(term: number, content: string, members = this.members): Log {
    const known = this.#longer.find(log => log.term === term && log.content === content);
    if (known !== undefined) return known;
    const log = new Log(this, term, content, members);
    this.#longer.push(log);
    return log;
  }

  upTo(index: number): Log {
    return index >= this.index ? this : (this.#prefixes[Math.max(0, index)] ?? this);
  }

  /** The prefix that ends with the last change but one. */
  get previousChange(): Log {
    return this.upTo(this.lastChange.index - 1).lastChange;
  }

  startsWith(prefix: Log): boolean {
    return this.upTo(prefix.index) === prefix;
  }

  commonPrefix(other: Log): Log {
    let index = Math.min(this.index, other.index);
    while (this.upTo(index) !== other.upTo(index)) index -= 1;
    return this.upTo(index);
  }

  /** Raft paper 5.4.1. */
  isAsUpToDateAs(other: Log): boolean {
    return this.term > other.term || (this.term === other.term && this.index >= other.index);
  }
}
