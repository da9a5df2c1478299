/**
 * The two ends of the links that a command selects.
 *
 * @module
 */
import type { LinkFaults } from '../../../../contract/link-faults.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { CommandAnswer, ExecutionContext } from '../execution/execution-context.ts';
import { resolvePicks } from '../execution/resolve-nodes.ts';
import { type NodePick, printLinkEnd, readLinkEnd } from '../selector.ts';

/** `null` selects every node. */
export interface Ends {
  readonly from: NodePick | null;
  readonly to: NodePick | null;
}

export type OnLink<Kind extends string, Faults> = { readonly kind: Kind } & Ends & Faults;

export const readEnds = (reader: ArgumentReader) => {
  const from = readLinkEnd(reader);
  const token = reader.peek();
  const to = readLinkEnd(reader);
  if (from?.kind === 'node' && to?.kind === 'node' && from.node === to.node) {
    reader.fail(token?.start ?? 0, 'another node', String(to.node));
  }
  return { from, to };
};

export const printEnds = (from: Ends['from'], to: Ends['to']): string =>
  `${printLinkEnd(from)} ${printLinkEnd(to)}`;

/** @throws ControlError `bad-value` for a link from a node to itself */
export const resolveLink = (ends: Ends, context: ExecutionContext) => {
  const nodes = resolvePicks(
    [ends.from, ends.to].filter(end => end !== null),
    context,
    { among: 'member' },
  );
  const from = ends.from === null ? null : (nodes.at(0) ?? null);
  const to = ends.to === null ? null : (nodes.at(-1) ?? null);
  if (from !== null && from === to) {
    throw new ControlError('bad-value', `node ${from} has no link to itself`);
  }
  return { from, to, name: `${from ?? '*'} → ${to ?? '*'}` };
};

/** Sets faults of the selected links. @param reported description of the new faults, for the answer */
export const onLink = async (
  ends: Ends,
  faults: Partial<LinkFaults>,
  reported: string,
  context: ExecutionContext,
): Promise<CommandAnswer> => {
  const { from, to, name } = resolveLink(ends, context);
  await context.control.perform({ kind: 'link', from, to, faults });
  return { text: `${name}: ${reported}` };
};
