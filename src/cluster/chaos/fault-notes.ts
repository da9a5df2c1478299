/**
 * Warns if a fault does not hit what the script probably means. For example, `start transfer 2` may have finished before the next line
 * kills a node. Or a node that `add` creates is not cut off by an earlier partition.
 *
 * @module
 */
import { hasFault, isPassable, LINK_FAULT_NAMES, PERFECT_LINK } from '../../contract/link-faults.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { effectiveAction, type PlainAction, rowOf } from './language/command-table.ts';
import { nextNode } from './language/commands/cluster.ts';
import type { CommandAnswer, ExecutionContext } from './language/execution/execution-context.ts';
import { isMember, resolvePick } from './language/execution/resolve-nodes.ts';
import type { Caller } from './language/execution/session-clients.ts';
import { startsFault } from './script/fault-actions.ts';

export async function runWithFaultNotes(
  action: PlainAction,
  context: ExecutionContext,
  caller: Caller,
): Promise<CommandAnswer> {
  const { clients, note } = caller;
  const { control } = context;
  const row = rowOf(action);
  const change = clients.startedChange;
  if (change !== null && startsFault(action)) {
    if (change.hasEnded())
      note(`\`${change.line}\` had ended before this fault: a \`delay\` before it makes it last longer`);
    clients.startedChange = null;
  }
  const effective = effectiveAction(action);
  const next = effective.kind === 'add' ? nextNode(context) : 0;
  const repeated = startsFault(action) ? repeatedNode(action, context) : undefined;
  const answer = await row.run(action, context, caller);
  if (repeated !== undefined) note(`the list names node ${repeated} twice, so the fault hits fewer nodes`);
  // The script has checked the outcome of the started change. So later faults are not meant to interrupt that change, and get no note.
  if ('condition' in action && action.condition.kind === 'reply' && change?.hasEnded() === true)
    clients.startedChange = null;
  if (row.change === 'links' && startsFault(action) && control.matrix().length === 1)
    note('a single node has no links, and a node that is added later does not get this fault');
  if (effective.kind === 'add' && (effective.node === null || effective.node.kind === 'node')) {
    const escaped = escapedFaultNote(effective.node?.node ?? next, control.status());
    if (escaped !== null) note(escaped);
  }
  return answer;
}

/** Two variables may hold the same node. That is no error, because `kill leader,$old` is right whoever leads. */
function repeatedNode(action: PlainAction, context: ExecutionContext): number | undefined {
  if (!('nodes' in action) || action.nodes?.kind !== 'picks') return undefined;
  return action.nodes.picks
    .filter(({ kind }) => kind !== 'follower' && kind !== 'random')
    .map(pick => resolvePick(pick, context))
    .find((node, at, nodes) => nodes.indexOf(node) < at);
}

/** Returns a note if the links of `added` lack the fault of a link between two other members, such as a partition. */
function escapedFaultNote(added: number, { nodes, links }: ClusterStatus): string | null {
  const members = nodes.filter(isMember).map(({ node }) => node);
  if (!members.includes(added)) return null;
  const faultsOf = (from: number, to: number) =>
    links[from * Math.sqrt(links.length) + to]?.faults ?? PERFECT_LINK;
  const escaped = links.find(({ from, to, faults }) => {
    if (!members.includes(from) || !members.includes(to)) return false;
    const detour = [faultsOf(from, added), faultsOf(added, to)];
    if (!isPassable(faults)) return detour.every(isPassable);
    return LINK_FAULT_NAMES.some(
      name => hasFault(faults, name) && !detour.some(link => hasFault(link, name)),
    );
  });
  return escaped === undefined
    ? null
    : `the links of node ${added} lack the fault of link ${escaped.from} → ${escaped.to}: to cover the new node, set the fault again`;
}
