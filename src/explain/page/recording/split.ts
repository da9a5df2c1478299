/**
 * Detects a partition of the network: groups of nodes between which no message passes.
 *
 * @module
 */
import type { View } from './view.ts';

/** Returns the nodes of each group, the largest first. Returns null if all nodes are connected, directly or over other nodes. */
export function partsOf({ nodes, links }: View): readonly (readonly number[])[] | null {
  const cut = new Set(
    links
      .filter(({ fault }) => fault.kind === 'cut' || fault.isClogged)
      .map(({ from, to }) => `${from},${to}`),
  );
  const isCut = (from: number, to: number): boolean => cut.has(`${from},${to}`);
  const left = new Set(nodes.map(({ node }) => node));
  const parts: number[][] = [];
  for (const first of left) {
    const part = [first];
    left.delete(first);
    // The list grows during the iteration.
    for (const node of part) {
      for (const other of left) {
        if (isCut(node, other) && isCut(other, node)) continue;
        part.push(other);
        left.delete(other);
      }
    }
    parts.push(part.sort((a, b) => a - b));
  }
  return parts.length > 1 ? parts.sort((one, other) => other.length - one.length) : null;
}

/** Formats node numbers as ranges, such as `n0–n3, n5`. */
export function namesOf(part: readonly number[]): string {
  const names: string[] = [];
  for (let at = 0; at < part.length;) {
    const first = part[at] ?? 0;
    let end = at;
    while (part[end + 1] === (part[end] ?? 0) + 1) end++;
    const isRange = end - at > 1;
    names.push(isRange ? `n${first}–n${part[end]}` : `n${first}`);
    at = isRange ? end + 1 : at + 1;
  }
  return names.join(', ');
}
