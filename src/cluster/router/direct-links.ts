/**
 * Keeps the forwarding table current. The table marks the links on which the router would pass each frame unchanged, and senders deliver
 * the frames of those links themselves.
 *
 * @module
 */
import type { Forwarded, ForwardingTable, Generation } from './forwarding-table.ts';

interface RouterView {
  readonly size: () => number;
  readonly needsRouter: (from: number, to: number) => boolean;
}

const NOTHING_FORWARDED: Forwarded = { messages: 0, bytes: 0 };

export class DirectLinks {
  readonly #table: ForwardingTable | undefined;
  readonly #router: RouterView;
  /** Current generations of the nodes that may have direct connections to each other. */
  readonly #generations = new Map<number, Generation>();

  /** @param table absent if all frames pass through the router */
  constructor(table: ForwardingTable | undefined, router: RouterView) {
    this.#table = table;
    this.#router = router;
  }

  /** Call this after every change that affects whether the frames of a link need the router. */
  update(from: number, to: number): void {
    if (this.#table === undefined) return;
    const isDirect = !this.#router.needsRouter(from, to) && this.#generations.has(from);
    this.#table.set(from, to, isDirect ? (this.#generations.get(to) ?? null) : null);
  }

  updateAll(): void {
    for (let node = 0; node < this.#router.size(); node++) this.#updateNode(node);
  }

  admit(node: number, generation: Generation | null): void {
    if (generation === (this.#generations.get(node) ?? null)) return;
    if (generation === null) this.#generations.delete(node);
    else this.#generations.set(node, generation);
    this.#updateNode(node);
  }

  remove(node: number): void {
    this.#generations.delete(node);
    this.#updateNode(node);
  }

  /** Returns how much the sender has delivered directly. */
  forwarded(from: number, to: number): Forwarded {
    return this.#table?.forwarded(from, to) ?? NOTHING_FORWARDED;
  }

  dispose(): void {
    this.#generations.clear();
    this.updateAll();
  }

  #updateNode(node: number): void {
    this.#table?.admit(node, this.#generations.get(node) ?? null);
    for (let other = 0; other < this.#router.size(); other++) {
      if (other === node) continue;
      this.update(node, other);
      this.update(other, node);
    }
  }
}
