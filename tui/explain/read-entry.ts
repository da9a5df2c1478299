/**
 * Reads the content of a log entry from the nodes.
 *
 * @module
 */
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';
import type { EntryContent, EntryKnowledge } from '../state/entry-content.ts';

/** Returns the reply of the first node that has the entry. */
export async function readEntry(
  handle: Pick<ClusterHandle, 'execute'>,
  { index }: EntryAt,
  nodes: readonly number[],
): Promise<EntryKnowledge> {
  let why = 'no running node has it';
  for (const node of nodes) {
    const result = await handle.execute(`debug entry:${index} ${node}`, 'tui');
    const content = result.kind === 'done' ? contentOf(result.text) : null;
    if (content !== null) return { kind: 'told', by: node, content };
    why = result.kind === 'done' ? `n${node} has replaced it by a snapshot` : result.text;
  }
  return { kind: 'unknown', why };
}

/** Returns null if the node no longer has the entry. */
function contentOf(text: string): EntryContent | null {
  try {
    const content = JSON.parse(text) as Partial<EntryContent> | null;
    return typeof content?.term === 'number' ? (content as EntryContent) : null;
  } catch {
    return null;
  }
}
