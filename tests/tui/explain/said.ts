/**
 * Collects the texts of all explanations, so that a test can check whether every text has occurred.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { ClusterStatus, NodeStatus } from '../../../src/contract/status/status.ts';
import type { Explanation } from '../../../src/explain/texts/explanation.ts';

export const said = new Set<string>();

export function say(explanation: Explanation | null): string {
  const text = explanation === null ? '' : [explanation.title, ...explanation.lines].join('\n');
  said.add(text);
  return text;
}

/** Fails unless the text contains every part. */
export function has(text: string, ...parts: readonly unknown[]): void {
  for (const part of parts) assert.ok(text.includes(String(part)), `${part}\nis not in\n${text}`);
}

/** Returns the status with changes to one node. */
export const withNode = (
  status: ClusterStatus,
  node: number,
  change: Partial<NodeStatus>,
): ClusterStatus => ({
  ...status,
  nodes: status.nodes.map(one => (one.node === node ? { ...one, ...change } : one)),
});
