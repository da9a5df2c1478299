/**
 * The numbers of a cluster that a condition compares, and that `let` stores.
 *
 * @module
 */
import type { ArgumentReader } from './argument-reader.ts';
import { type NodePick, printPick, readPick } from './selector.ts';

/** `last` is the index of the last log entry. `lag` counts the committed entries that a node has not applied. */
export const NODE_MEASURES = ['term', 'commit', 'applied', 'last', 'snapshot', 'keys', 'lag'] as const;
/** `up` is the number of nodes that are up. `elections` counts those that were won since the script began. */
export const MEASURES = [...NODE_MEASURES, 'up', 'elections'] as const;

export interface Measured {
  readonly measure: (typeof MEASURES)[number];
  /** The node to measure. Null: the whole cluster. */
  readonly node: NodePick | null;
}

/** Returns null if the next word is no measure. */
export function readMeasured(reader: ArgumentReader): Measured | null {
  const measure = MEASURES.find(word => reader.keyword(word));
  if (measure === undefined) return null;
  const hasNode = NODE_MEASURES.some(word => word === measure) && reader.keyword('of');
  return { measure, node: hasNode ? readPick(reader) : null };
}

export const printMeasured = ({ measure, node }: Measured): string =>
  node === null ? measure : `${measure} of ${printPick(node)}`;
