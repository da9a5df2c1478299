/**
 * Searches all keys of a replica for the names that match a filter, a few pages at a time. When it is done, it rests and begins again.
 *
 * @module
 */
import type { SearchProgress } from '../../src/explain/view/activity-views.ts';
import type { KeyFilter } from '../../src/store/node/status/key-sample.ts';
import type { KeySources, Replica } from './key-sources.ts';

/** Maximum number of listed keys. The search counts further matches. */
const MAX_LISTED_KEYS = 200;
/** Time after which `advance` returns, so that the screen can show the progress. */
const SLICE_MS = 150;
/** After a search, the next one waits this many times as long as the search took, so that a large store is not searched all the time. */
const REST_FACTOR = 5;

export interface SearchResult extends SearchProgress {
  /** The first matches in alphabetical order. */
  readonly names: readonly string[];
  readonly total: number;
}

interface Pass {
  readonly node: number;
  readonly startedMs: number;
  readonly cursor: string;
  readonly result: SearchResult;
}

const NOTHING_FOUND: SearchResult = { names: [], searched: 0, matches: 0, total: 0, isDone: false };

export class KeySearch {
  readonly filter: KeyFilter;
  #pass: Pass | null = null;
  #finished: SearchResult | null = null;
  #restsUntilMs = 0;

  constructor(filter: KeyFilter) {
    this.filter = filter;
  }

  get isSearching(): boolean {
    return this.#pass !== null;
  }

  /** Searches further. Returns the last complete result, or the progress of the first search. */
  async advance(sources: KeySources, replica: Replica): Promise<SearchResult> {
    const startedMs = performance.now();
    if (this.#finished !== null && startedMs < this.#restsUntilMs) return this.#finished;
    // A cursor is valid only on its own node.
    const { node } = replica;
    let pass =
      this.#pass?.node === node ? this.#pass : { node, startedMs, cursor: '0', result: NOTHING_FOUND };
    this.#pass = null;
    do pass = await this.#nextPage(sources, replica, pass);
    while (!pass.result.isDone && performance.now() - startedMs < SLICE_MS);
    if (!pass.result.isDone) {
      this.#pass = pass;
      return this.#finished ?? pass.result;
    }
    const tookMs = performance.now() - pass.startedMs;
    this.#restsUntilMs = tookMs < SLICE_MS ? 0 : performance.now() + REST_FACTOR * tookMs;
    this.#finished = pass.result;
    return pass.result;
  }

  async #nextPage(sources: KeySources, replica: Replica, pass: Pass): Promise<Pass> {
    const { cursor, searched, total, names } = await sources.page(replica, pass.cursor, this.filter);
    const before = pass.result;
    const listed = [...new Set([...before.names, ...names])].sort().slice(0, MAX_LISTED_KEYS);
    // Without a filter, every key matches, so there is nothing to search for when the list is full.
    const matchesAll = this.filter.prefix === '' && this.filter.contained === '';
    const result = {
      names: listed,
      searched: before.searched + searched,
      matches: matchesAll ? total : before.matches + names.length,
      total,
      isDone: cursor === '0' || (matchesAll && listed.length === MAX_LISTED_KEYS),
    };
    return { ...pass, cursor, result };
  }
}
