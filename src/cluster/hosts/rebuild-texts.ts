/**
 * What a host tells the operator about a node whose files it has refused.
 *
 * @module
 */
import { NODE_LIST_LEVEL } from '../../store/kv/level.js';

export function awaitsRebuildText(node: number, level: number, files: 'lost' | 'refused'): string {
  const cause = files === 'lost' ? 'are gone' : 'may lack what it has promised';
  const remedy =
    level >= NODE_LIST_LEVEL
      ? 'The host rebuilds the node as soon as a majority works without it, so start the hosts that are down'
      : `Below format level ${NODE_LIST_LEVEL}, stop this host, move its data directory aside, and start the host while a majority works without it`;
  return (
    `node ${node} does not vote or serve, because its files ${cause}. ${remedy}. ` +
    'If no majority can return, save the newest data with raftkv backup --data, and restore it'
  );
}

export const rebuildText = (node: number): string =>
  `node ${node} is being rebuilt from the other hosts. Its old files stay in the data directory as node-${node}.damaged-…`;
