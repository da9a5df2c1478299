/**
 * Records the role of each node over time, for the timeline of the page.
 *
 * @module
 */

import type { PageRole, RoleChange } from '../../../../src/explain/page/recording/page-recording.ts';
import type { SimulatedNode } from '../../../../src/sim/machine/simulated-node.ts';

export function roleOf({ life, driver }: SimulatedNode): PageRole {
  if (life === 'up') return driver?.role ?? 'starting';
  return life === 'paused' ? 'paused' : life === 'lost' ? 'faulty' : 'down';
}

export class LaneLog {
  readonly changes: RoleChange[] = [];
  readonly #now = new Map<number, RoleChange>();

  /** Must be called after each event. @param terms the current term of each node that has started */
  note(atMs: number, nodes: readonly SimulatedNode[], terms: ReadonlyMap<number, number>): void {
    for (const node of nodes) {
      const term = terms.get(node.index);
      if (term === undefined) continue;
      const role = roleOf(node);
      const last = this.#now.get(node.index);
      if (last?.role === role && last.term === term) continue;
      const change = { atMs, node: node.index, role, term };
      this.#now.set(node.index, change);
      this.changes.push(change);
    }
  }
}
