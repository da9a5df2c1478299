/**
 * The links that match the `/` filter. The matrix shows only the rows and columns with such links.
 *
 * @module
 */

import { isPerfect } from '../../../src/contract/link-faults.ts';
import type { ClusterStatus, LinkStatus } from '../../../src/contract/status/status.ts';
import { linkFaultTexts } from '../../../src/explain/view/link-fault-texts.ts';
import type { State } from '../state.ts';
import { textFilter } from '../text-filter.ts';

function linkText({ from, to, faults }: LinkStatus): string {
  const words = isPerfect(faults) ? ['perfect'] : [...linkFaultTexts(faults, 'keywords'), 'faulty'];
  return `n${from} n${to} ${from}>${to} ${from}→${to} ${words.join(' ')}`;
}

export interface ListedLinks {
  readonly senders: readonly number[];
  readonly receivers: readonly number[];
  readonly has: (from: number, to: number) => boolean;
}

export function listedLinks({ filters }: State, { nodes, links }: ClusterStatus): ListedLinks {
  const all = nodes.map(({ node }) => node);
  if (filters.links === '') return { senders: all, receivers: all, has: () => true };
  const keeps = textFilter(filters.links);
  const kept = links.filter(link => link.from !== link.to && keeps(linkText(link)));
  const ends = new Set(kept.map(({ from, to }) => from * nodes.length + to));
  return {
    senders: all.filter(node => kept.some(({ from }) => from === node)),
    receivers: all.filter(node => kept.some(({ to }) => to === node)),
    has: (from, to) => ends.has(from * nodes.length + to),
  };
}

/** Selects a listed link if the selected link is not listed. Without any listed link, the selection stays. */
export function withListedLink(state: State): State {
  if (state.status === null || state.filters.links === '') return state;
  const { senders, receivers, has } = listedLinks(state, state.status);
  if (has(state.link.from, state.link.to)) return state;
  const from = senders[0];
  const to = receivers.find(node => from !== undefined && has(from, node));
  return from === undefined || to === undefined ? state : { ...state, link: { from, to } };
}
