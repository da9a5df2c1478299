/**
 * Lists the faults of links in the status: one line for each fault, with the links that have it.
 *
 * @module
 */
import { type LinkSetting, linkSettings } from '../../contract/link-faults.ts';
import type { LinkStatus } from '../../contract/status/status.ts';

/** A matrix can give each link its own loss rate. The last line counts the faults that are left out. */
const MAX_LINES = 8;

function faultText({ name, value }: LinkSetting): string {
  if (name === 'edit') return value === '1' ? 'cut' : `packet loss ${value}`;
  return `${name} ${value.replace(/(?:^| )(?:on|0ms)$/, '')}`.trim();
}

function groupedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): [string, Item[]][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item)) ?? [];
    group.push(item);
    groups.set(keyOf(item), group);
  }
  return [...groups];
}

/** Joins the senders that have the same receivers: `0,1→2 2→0,1`. */
function linksText(links: readonly LinkStatus[]): string {
  const rows = groupedBy(links, ({ from }) => String(from));
  return groupedBy(rows, ([, own]) => own.map(({ to }) => to).join())
    .map(([receivers, senders]) => `${senders.map(([from]) => from).join()}→${receivers}`)
    .join(' ');
}

export function linkLines(allLinks: readonly LinkStatus[], members: readonly number[]): readonly string[] {
  const links = allLinks.filter(
    ({ from, to }) => from !== to && members.includes(from) && members.includes(to),
  );
  const faults = links.flatMap(link => linkSettings(link.faults).map(setting => ({ ...link, setting })));
  const lines = groupedBy(faults, ({ setting }) => faultText(setting))
    .sort(([one], [other]) => Number(other === 'cut') - Number(one === 'cut'))
    .map(
      ([fault, own]) => `${own.length === links.length ? 'all links' : `links ${linksText(own)}`}: ${fault}`,
    );
  if (lines.length <= MAX_LINES) return lines;
  const shown = lines.slice(0, MAX_LINES - 1);
  return [...shown, `${lines.length - shown.length} more faults of links: see raftkv status --json`];
}
