/**
 * Finds dependency cycles and determines the worst anomaly in each group of transactions.
 *
 * @module
 */
import type { DependencyGraph, Edge } from './graph.ts';
import type { CycleName } from './levels.ts';

export interface Cycle {
  readonly name: CycleName;
  /** Whether the cycle needs the order of time or of a client, and not only the data. */
  readonly needsOrder: boolean;
  /** Each edge begins where the previous one ended. The last edge leads back to the start. */
  readonly edges: readonly Edge[];
}

export interface CycleSearch {
  readonly cycles: readonly Cycle[];
  /** Whether the search ended before all edges were checked. */
  readonly isPartial: boolean;
}

/** Maximum number of edges checked for one shape in one group. This takes less than a second. */
const MAX_STEPS = 10_000_000;
/** Maximum number of groups that are searched. One cycle is reported for each. */
const MAX_KNOTS = 100;
/** Maximum number of start edges with a cycle. The shortest of these cycles is reported. */
const MAX_BEGINNINGS = 64;

/** Where a path may contain `rw` edges: nowhere, only as the first edge, only after another relation, or anywhere. */
type AntiDependencies = 'none' | 'first' | 'nonadjacent' | 'any';

interface Shape {
  readonly name: CycleName;
  readonly allowsWr: boolean;
  readonly rw: AntiDependencies;
}

const SHAPES: readonly Shape[] = [
  { name: 'G0', allowsWr: false, rw: 'none' },
  { name: 'G1c', allowsWr: true, rw: 'none' },
  { name: 'G-single', allowsWr: true, rw: 'first' },
  { name: 'G-nonadjacent', allowsWr: true, rw: 'nonadjacent' },
  { name: 'G2', allowsWr: true, rw: 'any' },
];

export function findCycles(graph: DependencyGraph, names: readonly CycleName[]): CycleSearch {
  const search = new Search(graph);
  const shapes = SHAPES.filter(({ name }) => names.includes(name));
  const allows = ({ relation }: Edge): boolean =>
    (relation !== 'rw' || names.includes('G-single')) && (relation !== 'wr' || names.includes('G1c'));
  const knots = [...graph.knots(allows)].sort((a, b) => a.length - b.length);
  const cycles = knots.slice(0, MAX_KNOTS).flatMap(knot => search.worstIn(knot, shapes) ?? []);
  return { cycles, isPartial: search.wasCut && cycles.length === 0 };
}

class Search {
  readonly #graph: DependencyGraph;
  #steps = 0;
  /** Whether a search ended before all edges were checked. */
  wasCut = false;

  constructor(graph: DependencyGraph) {
    this.#graph = graph;
  }

  get #isOver(): boolean {
    this.wasCut ||= this.#steps >= MAX_STEPS;
    return this.#steps >= MAX_STEPS;
  }

  /** Returns the worst cycle in a group. First searches for a proof from the data alone, then also uses the order of time or clients. */
  worstIn(knot: readonly number[], shapes: readonly Shape[]): Cycle | null {
    const members = new Set(knot);
    for (const shape of shapes) {
      for (const needsOrder of [false, true]) {
        const edges = this.#shortest(members, shape, needsOrder);
        if (edges !== null) return { name: shape.name, needsOrder, edges };
      }
    }
    return null;
  }

  #shortest(members: ReadonlySet<number>, shape: Shape, withOrder: boolean): readonly Edge[] | null {
    // Each shape has its own limit. The last shape, which allows any cycle, is found quickly if one exists.
    this.#steps = 0;
    let shortest: readonly Edge[] | null = null;
    let found = 0;
    for (const first of this.#beginnings(members, shape)) {
      const way = this.#wayBack(first, members, shape, withOrder);
      if (way === null) {
        if (this.#isOver) break;
        continue;
      }
      if (shortest === null || way.length < shortest.length) shortest = way;
      found += 1;
      if (found >= MAX_BEGINNINGS) break;
    }
    return shortest;
  }

  /** Returns possible start edges. Every cycle of this shape contains such an edge, because the shapes with fewer relations were searched before. */
  *#beginnings(members: ReadonlySet<number>, { allowsWr, rw }: Shape): Iterable<Edge> {
    const relation = rw !== 'none' ? 'rw' : allowsWr ? 'wr' : 'ww';
    for (const id of members) {
      for (const edge of this.#graph.from(id)) {
        if (edge.relation === relation && members.has(edge.to)) yield edge;
      }
    }
  }

  /** Finds the shortest path from the end of `first` back to its start, with a breadth-first search. */
  #wayBack(
    first: Edge,
    members: ReadonlySet<number>,
    { allowsWr, rw }: Shape,
    withOrder: boolean,
  ): readonly Edge[] | null {
    // If adjacency matters, each transaction has two states: reached by an anti-dependency, or by another relation.
    const stateOf = ({ to, relation }: Edge): number =>
      to * 2 + (rw === 'nonadjacent' && relation === 'rw' ? 1 : 0);
    const cameBy = new Map<number, Edge | null>([[stateOf(first), null]]);
    const before = new Map<number, number>();
    const queue = [stateOf(first)];
    for (let at = 0; at < queue.length && !this.#isOver; at += 1) {
      const state = queue[at] ?? 0;
      const isAfterRw = state % 2 === 1;
      for (const edge of this.#graph.from(state >> 1)) {
        this.#steps += 1;
        if (!members.has(edge.to)) continue;
        if (edge.relation === 'order' && !withOrder) continue;
        if (edge.relation === 'wr' && !allowsWr) continue;
        if (
          edge.relation === 'rw' &&
          (rw === 'none' || rw === 'first' || (rw === 'nonadjacent' && isAfterRw))
        )
          continue;
        const next = stateOf(edge);
        if (cameBy.has(next)) continue;
        cameBy.set(next, edge);
        before.set(next, state);
        // The path ends next to `first`, which is itself an anti-dependency.
        if (edge.to === first.from && next % 2 === 0) return [first, ...wayTo(next, cameBy, before)];
        queue.push(next);
      }
    }
    return null;
  }
}

function wayTo(
  end: number,
  cameBy: ReadonlyMap<number, Edge | null>,
  before: ReadonlyMap<number, number>,
): readonly Edge[] {
  const way: Edge[] = [];
  for (let state = end, edge = cameBy.get(state); edge; edge = cameBy.get(state)) {
    way.unshift(edge);
    state = before.get(state) ?? 0;
  }
  return way;
}
