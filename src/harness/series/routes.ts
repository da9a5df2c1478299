/**
 * The time that the delays of the links add to a call at each node, over the course of a run.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.ts';

export class Routes {
  readonly #changes: { readonly atMs: number; readonly byNode: readonly number[] }[] = [];

  /** A call travels from its node to the leader, from there to a majority, and back. */
  note(atMs: number, { nodes, links, leader, quorum }: ClusterStatus): void {
    const oneWayMs = (from: number, to: number): number => {
      const faults = links[from * nodes.length + to]?.faults;
      return from === to || faults === undefined ? 0 : faults.delayMs + faults.jitterMs;
    };
    const roundTripMs = (from: number, to: number): number => oneWayMs(from, to) + oneWayMs(to, from);
    const up = nodes.flatMap(({ node, state }) => (state === 'up' ? [node] : []));
    // Without a majority, no call has a route.
    if (up.length < quorum) return;
    const leaders = (leader === null ? up : [leader]).map(node => ({
      node,
      majorityMs: up.map(other => roundTripMs(node, other)).sort((a, b) => a - b)[quorum - 1] ?? 0,
    }));
    const byNode = nodes.map(({ node }) =>
      Math.max(...leaders.map(each => roundTripMs(node, each.node) + each.majorityMs)),
    );
    if (String(byNode) !== String(this.#changes.at(-1)?.byNode)) this.#changes.push({ atMs, byNode });
  }

  delayMs(node: number, atMs: number): number {
    const change = this.#changes.findLast(each => each.atMs <= atMs) ?? this.#changes[0];
    return change?.byNode[node] ?? 0;
  }
}
