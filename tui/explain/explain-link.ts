/**
 * Explains one link: what happens to the messages from one node to another.
 *
 * @module
 */

import { grouped, probability } from '../../src/base/display/format.ts';
import type { ClusterStatus, LinkStatus } from '../../src/contract/status/status.ts';
import type { Explanation } from '../../src/explain/texts/explanation.ts';
import { isRecorded } from '../../src/explain/texts/voting.ts';
import { linkFaultTexts } from '../../src/explain/view/link-fault-texts.ts';
import { isForeign } from '../../src/explain/view/status-facts.ts';

function lossText({ faults, from, to }: LinkStatus): string {
  if (faults.drop === 0) return `Messages from n${from} to n${to} are not dropped.`;
  return faults.drop === 1
    ? `The link is cut: every message from n${from} to n${to} is dropped.`
    : `Each message from n${from} to n${to} is dropped with probability ${probability(faults.drop)}.`;
}

export function explainLink(link: LinkStatus, status: ClusterStatus): Explanation {
  const { faults, counters, from, to } = link;
  const title = `Link ${from} to ${to}`;
  if (from === to) {
    const own = `Between n${from}, its clients and the services: ${grouped(counters.sent)} sent; v shows the last ones.`;
    return { title, lines: [isForeign(status) ? own : 'A node does not send messages to itself.'] };
  }
  if (isRecorded(status)) return { title, lines: ['A recording contains no link faults.'] };
  const lines = [
    lossText(link),
    `Messages: ${grouped(counters.sent)} sent, ${grouped(counters.delivered)} delivered, ${grouped(counters.dropped)} dropped, ${grouped(counters.delayed)} delayed, ${grouped(counters.duplicated)} delivered twice.`,
  ];
  if (faults.drop < 1) lines.push(...linkFaultTexts(faults, 'sentence'));
  lines.push(
    `The other direction is a separate link: ${lossText(status.links[to * status.nodes.length + from] ?? link)}`,
  );
  return { title, lines };
}
