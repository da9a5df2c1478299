/**
 * The members of a sorted set that is not packed, in two structures: a map finds scores by member, and a tree finds members by score.
 *
 * @module
 */
import { ScoreTree, type Visit } from './score-tree.ts';
import { type Page, TextMap } from './text-map.ts';

export class IndexedScores {
  readonly #scores: TextMap<number>;
  readonly #order: ScoreTree;

  constructor(scores = new TextMap<number>(), order = new ScoreTree()) {
    this.#scores = scores;
    this.#order = order;
  }

  get size(): number {
    return this.#scores.size;
  }

  get(member: string): number | undefined {
    return this.#scores.get(member);
  }

  /** Sets a score and returns the previous one. */
  set(member: string, score: number): number | undefined {
    const before = this.#scores.set(member, score);
    if (before === score) return before;
    if (before !== undefined) this.#order.remove(before, member);
    this.#order.insert(score, member);
    return before;
  }

  /** Removes a member and returns its score. */
  take(member: string): number | undefined {
    const score = this.#scores.take(member);
    if (score !== undefined) this.#order.remove(score, member);
    return score;
  }

  rankOf(score: number, member: string | null): number {
    return this.#order.rankOf(score, member);
  }

  visit(start: number, end: number, visit: Visit, backwards = false): void {
    this.#order.visit(start, end, visit, backwards);
  }

  page(cursor: number, count: number, isExact: boolean): Page<number> {
    return this.#scores.page(cursor, count, isExact);
  }

  /** Returns the order as it is now. Later changes do not affect it. */
  frozenOrder(): ScoreTree {
    return this.#order.copy();
  }

  copy(): IndexedScores {
    return new IndexedScores(this.#scores.copy(), this.#order.copy());
  }
}
