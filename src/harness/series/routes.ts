/**
 * The time that the delays and the bandwidth of the links add to a call at each node, over the course of a run.
 *
 * @module
 */
import type { ClusterStatus } from '../../contract/status/status.ts';

interface Route {
  readonly delayMs: number;
  /** Time for which each byte of the open calls occupies the senders on the route. */
  readonly msPerByte: number;
}

export class Routes {
  readonly #changes: { readonly atMs: number; readonly byNode: readonly Route[] }[] = [];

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
    const msPerByte = (from: number, to: number): number => {
      const rate = from === to ? 0 : (links[from * nodes.length + to]?.faults.bytesPerSecond ?? 0);
      return rate === 0 ? 0 : 1000 / rate;
    };
    // The links of a sender share their bandwidth if it is the same. So each follower adds to the queue of the leader.
    const queueOf = (from: number, to: number): number =>
      msPerByte(from, to) * nodes.filter(({ node }) => msPerByte(from, node) === msPerByte(from, to)).length;
    const ofMajority = (costOf: (other: number) => number): number =>
      up.map(costOf).sort((a, b) => a - b)[quorum - 1] ?? 0;
    const leaders = (leader === null ? up : [leader]).map(node => ({
      node,
      majorityMs: ofMajority(other => roundTripMs(node, other)),
      majorityQueue: ofMajority(other => queueOf(node, other)),
    }));
    const byNode = nodes.map(({ node }) => ({
      delayMs: Math.max(...leaders.map(each => roundTripMs(node, each.node) + each.majorityMs)),
      msPerByte: Math.max(
        ...leaders.map(
          each => msPerByte(node, each.node) + Math.max(each.majorityQueue, queueOf(each.node, node)),
        ),
      ),
    }));
    if (JSON.stringify(byNode) !== JSON.stringify(this.#changes.at(-1)?.byNode))
      this.#changes.push({ atMs, byNode });
  }

  /** @param openBytes most bytes that the calls of all clients have together */
  delayMs(node: number, atMs: number, openBytes = 0): number {
    const change = this.#changes.findLast(each => each.atMs <= atMs) ?? this.#changes[0];
    const route = change?.byNode[node];
    return route === undefined ? 0 : route.delayMs + openBytes * route.msPerByte;
  }
}
