/**
 * The two ends of the links that a command selects. Each node of the first end has a link to each other node of the second.
 *
 * @module
 */
import type { LinkFaults } from '../../../../contract/link-faults.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { resolvePicks, resolveSet } from '../execution/resolve-nodes.ts';
import { type NodeSet, printNodeSet, readNodeWord } from '../selector.ts';

export interface Ends {
  readonly from: NodeSet;
  readonly to: NodeSet;
}

export type OnLink<Kind extends string, Faults> = { readonly kind: Kind } & Ends & Faults;

export function readEnds(reader: ArgumentReader): Ends {
  const from = readNodeWord(reader);
  const token = reader.peek();
  const to = readNodeWord(reader);
  const sender = printNodeSet(from);
  if (/^\d+$/.test(sender) && sender === printNodeSet(to))
    reader.fail(token?.start ?? 0, 'another node', sender);
  return { from, to };
}

export const printEnds = (...ends: readonly [NodeSet, NodeSet]): string =>
  ends.map(end => (end.kind === 'all' ? '*' : printNodeSet(end))).join(' ');

/** `null` stands for every node. */
interface Link {
  readonly from: number | null;
  readonly to: number | null;
}

/** Changes the selected links together. Returns their name. @throws ControlError `bad-value` if there is no such link */
export async function changeLinks(
  ends: Ends,
  context: ExecutionContext,
  change: (link: Link) => unknown,
): Promise<string> {
  // Chance chooses different nodes for both ends.
  const picks = [ends.from, ends.to].flatMap(end => (end.kind === 'picks' ? end.picks : []));
  const picked = resolvePicks(picks, context, { among: 'member' });
  const nodesOf = (end: NodeSet): readonly (number | null)[] => {
    if (end.kind === 'picks') return [...new Set(picked.splice(0, end.picks.length))];
    return end.kind === 'all' ? [null] : resolveSet(end, context, 'member');
  };
  const [senders, receivers] = [nodesOf(ends.from), nodesOf(ends.to)];
  const links = senders.flatMap(from =>
    receivers.flatMap(to => (from !== null && from === to ? [] : { from, to })),
  );
  if (links.length === 0) {
    const isLoop = senders.length > 0 && receivers.length > 0;
    throw new ControlError(
      'bad-value',
      isLoop ? `node ${senders[0]} has no link to itself` : 'there is no follower',
    );
  }
  await Promise.all(links.map(async link => change(link)));
  return [senders, receivers].map(nodes => nodes.map(node => node ?? '*').join()).join(' → ');
}

/** Sets faults of the selected links. @param reported description of the new faults, for the answer */
export const onLink = async (
  ends: Ends,
  faults: Partial<LinkFaults>,
  reported: string,
  context: ExecutionContext,
): Promise<CommandAnswer> => {
  const name = await changeLinks(ends, context, link =>
    context.control.perform({ kind: 'link', ...link, faults }),
  );
  return { text: `${name}: ${reported}` };
};
