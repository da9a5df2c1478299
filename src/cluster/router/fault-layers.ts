/**
 * Keeps apart who has set which fault of a link, so that an undo takes back only its own change.
 *
 * - The *base* has the faults of plain commands. Such a command sets exactly what it says, so it also clears that field in every layer.
 * - A *layer* has one random fault. A link has the strongest value of the base and all layers.
 * - A *savepoint* has the base to which a lease returns. A repair also changes every savepoint, so no rollback brings a fault back.
 *
 * @module
 */
import {
  hasFault,
  isPerfect,
  LINK_FAULT_NAMES,
  LINK_FAULTS,
  type LinkFaults,
  PERFECT_LINK,
  strongerOf,
} from '../../contract/link-faults.ts';
import type { LinkStatus } from '../../contract/status/status.ts';
import { inheritedFaults } from './inherited-faults.ts';

type Link = Pick<LinkStatus, 'from' | 'to' | 'faults'>;
type NamedLinks = readonly (readonly [name: string, links: readonly Link[]])[];

/** The layers as hosts send them to each other. */
export interface SavedLayers {
  /** Later nodes inherit their faults. */
  readonly nodes: number;
  readonly base: readonly Link[];
  readonly layers: NamedLinks;
  readonly savepoints: NamedLinks;
}

/** A host that dies leaves its savepoints behind. At this limit, the oldest one is forgotten. */
const MAX_SAVEPOINTS = 256;

/** Stores only the links that have faults. */
class LinkTable {
  readonly #links = new Map<string, Link>();

  constructor(links: readonly Link[] = []) {
    for (const { from, to, faults } of links) this.set(from, to, faults);
  }

  get links(): readonly Link[] {
    return [...this.#links.values()];
  }

  readonly get = (from: number, to: number): LinkFaults =>
    this.#links.get(`${from} ${to}`)?.faults ?? PERFECT_LINK;

  set(from: number, to: number, change: Partial<LinkFaults>): void {
    const faults = { ...this.get(from, to), ...change };
    if (isPerfect(faults)) this.#links.delete(`${from} ${to}`);
    else this.#links.set(`${from} ${to}`, { from, to, faults });
  }
}

export class FaultLayers {
  readonly #apply: (from: number, to: number, faults: LinkFaults) => void;
  #nodes: number;
  #base = new LinkTable();
  #layers = new Map<string, LinkTable>();
  /** Oldest first. */
  #savepoints = new Map<string, LinkTable>();

  /** @param apply gets the faults that a link has from now on */
  constructor(nodes: number, apply: (from: number, to: number, faults: LinkFaults) => void) {
    this.#nodes = nodes;
    this.#apply = apply;
  }

  /** Changes the base. @param mayRepair false if a fault only displaces another one, as a partition does within its groups */
  set(from: number, to: number, change: Partial<LinkFaults>, mayRepair = true): void {
    this.#base.set(from, to, change);
    const faults = this.#base.get(from, to);
    for (const name of LINK_FAULT_NAMES) {
      const { none } = LINK_FAULTS[name];
      if (!Object.keys(none).some(field => field in change)) continue;
      for (const layer of this.#layers.values()) layer.set(from, to, none);
      if (mayRepair && !hasFault(faults, name))
        for (const savepoint of this.#savepoints.values()) savepoint.set(from, to, none);
    }
    for (const savepoint of this.#savepoints.values()) {
      const filtered = savepoint.get(from, to).filtered.filter(kind => faults.filtered.includes(kind));
      savepoint.set(from, to, { filtered });
    }
    this.#update(from, to);
  }

  add(name: string, from: number, to: number, change: Partial<LinkFaults>): void {
    const layer = this.#layers.getOrInsertComputed(name, () => new LinkTable());
    layer.set(from, to, change);
    this.#update(from, to);
  }

  /** Removes a layer with its faults, or a savepoint. */
  remove(name: string): void {
    this.#savepoints.delete(name);
    if (this.#layers.delete(name)) this.#updateAll();
  }

  /** Makes a savepoint. A second call changes nothing, because a host repeats its change after a conflict. */
  save(name: string): void {
    if (!this.#savepoints.has(name)) this.#savepoints.set(name, new LinkTable(this.#base.links));
    const [oldest = name] = this.#savepoints.keys();
    if (this.#savepoints.size > MAX_SAVEPOINTS) this.#savepoints.delete(oldest);
  }

  /** Removes the plain faults since a savepoint, also from later savepoints. Without that savepoint, removes them all. */
  rollback(name: string): void {
    const links = this.#savepoints.get(name)?.links ?? [];
    const names = [...this.#savepoints.keys()];
    for (const later of names.slice(names.indexOf(name) + 1))
      this.#savepoints.set(later, new LinkTable(links));
    this.#base = new LinkTable(links);
    this.#updateAll();
  }

  /** A new node inherits within each layer, so an undo also frees its links. */
  grow(nodes: number): void {
    for (; this.#nodes < nodes; this.#nodes++) {
      for (const table of [this.#base, ...this.#layers.values(), ...this.#savepoints.values()])
        for (const { from, to, faults } of inheritedFaults(this.#nodes, table.get))
          table.set(from, to, faults);
    }
    this.#updateAll();
  }

  /** Adds the base to the status of a link that has a random fault. */
  describe(link: LinkStatus): LinkStatus {
    for (const layer of this.#layers.values()) {
      if (!isPerfect(layer.get(link.from, link.to)))
        return { ...link, lastingFaults: this.#base.get(link.from, link.to) };
    }
    return link;
  }

  get saved(): SavedLayers {
    const listOf = (tables: ReadonlyMap<string, LinkTable>): NamedLinks =>
      Array.from(tables, ([name, { links }]) => [name, links]);
    const layers = listOf(this.#layers).filter(([, links]) => links.length > 0);
    return { nodes: this.#nodes, base: this.#base.links, layers, savepoints: listOf(this.#savepoints) };
  }

  load({ nodes, base, layers, savepoints }: SavedLayers): void {
    const tablesOf = (list: NamedLinks) => new Map(list.map(([name, links]) => [name, new LinkTable(links)]));
    const known = this.#nodes;
    this.#nodes = Math.min(nodes, known);
    this.#base = new LinkTable(base);
    this.#layers = tablesOf(layers);
    this.#savepoints = tablesOf(savepoints);
    this.grow(known);
  }

  #update(from: number, to: number): void {
    const layered = Array.from(this.#layers.values(), layer => layer.get(from, to));
    this.#apply(from, to, layered.reduce(strongerOf, this.#base.get(from, to)));
  }

  #updateAll(): void {
    for (let from = 0; from < this.#nodes; from++)
      for (let to = 0; to < this.#nodes; to++) if (from !== to) this.#update(from, to);
  }
}
