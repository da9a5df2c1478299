/**
 * Names faults for a report, with the commands that users type: `cut 0 1` and `isolate 2` instead of one `edit` for each link.
 *
 * @module
 */
import { type ActiveFault, linesOf } from '../contract/faults/active-faults.ts';

const isCut = ({ name, value }: ActiveFault): boolean => name === 'edit' && value === '1';

/** Writes an `edit` that loses all messages as a `cut`. */
export const commandName = (line: string): string => line.replace(/^edit (\S+ \S+) 1$/, 'cut $1');

/** Returns the groups of nodes if exactly the links between these groups are cut; otherwise null. */
function groupsOf(cuts: readonly ActiveFault[], size: number): readonly (readonly number[])[] | null {
  const links = new Set(cuts.map(({ target }) => target));
  const nodes = Array.from({ length: size }, (_, node) => node);
  const isOpen = (from: number, to: number): boolean => !links.has(`${from} ${to}`);
  const firstOfGroup = nodes.map(node => nodes.findIndex(other => isOpen(node, other)));
  const isPartition = nodes.every(from =>
    nodes.every(to => isOpen(from, to) === (firstOfGroup[from] === firstOfGroup[to])),
  );
  if (!isPartition) return null;
  return [...new Set(firstOfGroup)].map(first => nodes.filter(node => firstOfGroup[node] === first));
}

export function faultNames(faults: readonly ActiveFault[], nodes: number): readonly string[] {
  const groups = groupsOf(faults.filter(isCut), nodes);
  if (groups === null || groups.length <= 1 || groups.length === nodes)
    return linesOf(faults, nodes).map(commandName);
  const isolated = groups.filter(group => group.length === 1);
  const shape =
    isolated.length === groups.length - 1
      ? `isolate ${isolated.join(',')}`
      : `partition ${groups.join(' | ')}`;
  const others = faults.filter(fault => !isCut(fault));
  return [shape, ...linesOf(others, nodes)];
}
