/**
 * The lines of the help: keys and commands, starting with those of the focused panel.
 *
 * @module
 */

import { fit, wrap } from '../../src/base/display/text.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { bindingsOf, KEY_SECTIONS } from '../keys/key-sections.ts';
import { type KeyScope, PROMPT_KEYS, shownKeys } from '../keys/keys.ts';
import { plainText, type Row, rowWidth, span, type View } from '../pictures/rows.ts';
import { isGuided } from '../state/guided.ts';
import { isOverview } from '../state/overview.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import type { PanelId, State } from '../state/state.ts';
import { digitOf, PANEL_TITLES, PANELS } from '../state/state.ts';

const KEY_WIDTH = 18;
const USAGE_WIDTH = 26;

function asciiKeys(text: string, view: View): string {
  if (!view.theme.ascii) return text;
  return text
    .replace('↑', 'up')
    .replace('↓', 'down')
    .replace('←', 'left')
    .replace('→', 'right')
    .replaceAll('–', '-')
    .replaceAll('…', '...');
}

/** Draws a key or a command. A long summary continues in the next rows, and a long name gets a row of its own. */
function entryRows(view: View, entry: Entry, nameWidth: number, width: number): readonly Row[] {
  const name = asciiKeys(entry.name, view);
  const isLong = name.length > nameWidth;
  const lines = wrap(asciiKeys(entry.summary, view), width - nameWidth - 3);
  return [
    ...(isLong ? [[span(`  ${name}`, 'key')]] : []),
    ...lines.map((line, at) => [
      span(`  ${fit(at === 0 && !isLong ? name : '', nameWidth)} `, 'key'),
      span(line),
    ]),
  ];
}

interface Section {
  readonly head: Row;
  readonly nameWidth?: number;
  readonly entries: readonly Entry[];
}

interface Entry {
  readonly name: string;
  readonly summary: string;
  /** A further word that the search finds. */
  readonly group?: string;
}

/** Returns the relevance of a section: 0 for the tour or recording, 1 for the focused panel, 2 for all others. */
function rankOf({ tour, lesson, cursor, focus, status }: State, scope: KeyScope): number {
  if (scope === 'guided' && isGuided({ tour, lesson })) return 0;
  if (scope === 'past' && cursor !== null) return 0;
  if (scope === 'stopped' && tour === null && status !== null && standsStill(status)) return 0;
  return scope === focus || (scope === 'nodes' && (focus === 'log' || focus === 'roles')) ? 1 : 2;
}

function keySections(view: View, worstRank: number): readonly Section[] {
  return KEY_SECTIONS.map(section => ({ ...section, rank: rankOf(view.state, section.scope) }))
    .filter(({ rank }) => rank <= worstRank)
    .sort((one, other) => one.rank - other.rank)
    .map(({ title, scope, note }) => ({
      head: [span(title, 'bold'), span(note === '' ? '' : `  ${asciiKeys(note, view)}`, 'dim')],
      entries: bindingsOf(scope).map(binding => ({ name: shownKeys(binding), summary: binding.summary })),
    }));
}

const sectionRows = (
  view: View,
  { head, entries, nameWidth = KEY_WIDTH }: Section,
  width: number,
): readonly Row[] => [head, ...entries.flatMap(entry => entryRows(view, entry, nameWidth, width))];

const ownSection = (view: View): Section => ({
  head: [span('Your own', 'bold'), span('  from the settings file, in the panels', 'dim')],
  entries: Object.entries(view.state.ownKeys).map(([name, does]) => ({
    name,
    summary: does === 'none' ? 'does nothing' : does.startsWith(':') ? does : `as ${does}`,
  })),
});

const MAIN_KEYS = [
  ['K', 'kill the leader'],
  ['T', 'tour'],
  ['q', 'quit'],
  [':', 'command'],
  ['enter', 'explain'],
  ['z', 'zoom'],
  ['u', 'undo'],
  ['H', 'heal links'],
  ['P', 'stop time'],
  ['[', 'go back'],
  ['V', 'overview or tables'],
  ['C', 'cancel a job'],
  ...PANELS.map(panel => [digitOf(panel), PANEL_TITLES[panel]] as const),
] as const;

/** Says how to read the focused panel. */
function legendOf({ state, theme: { glyphs } }: View): string {
  const legends: Readonly<Record<PanelId, string>> = {
    nodes: isOverview(state)
      ? `Below each node: its value of one key; a bar is its election timer, if that runs low or time is slow. ${glyphs.message} messages, ${glyphs.reply} replies, ${glyphs.cut} lost. In Keys, ${glyphs.differs} marks an old value.`
      : 'log: last entry; lag: entries behind the leader; timer: time until an election; sync: fsync in ms; inbox: waiting messages; snap: last snapshot.',
    links: `Rows send, columns receive. A digit is the tenths of messages lost; ${glyphs.cut} cut, d delay, f other fault.`,
    events: 'Reports of the cluster, and your commands with their replies.',
    log: `One cell for each entry; the digit is its term. Inverted entries are not known to be committed. ${glyphs.entry} stands above your write.`,
    roles: `Half a second for each cell. The last row is the number of the leader; ${glyphs.unknown} means that no status arrived.`,
    load: 'p50 and p99 are the latency of writes; dropped counts messages between nodes, not writes.',
    store: isOverview(state)
      ? `Each key on all replicas: ${glyphs.differs} differs from the newest replica, ${glyphs.unknown} is unknown. Enter shows the whole value.`
      : 'The keys of the leader. Enter shows the whole value.',
    session: 'The steps of a running script.',
    messages: 'The last messages of one link, and whether they arrived.',
    clients: 'The connected clients, and their faults.',
  };
  return legends[state.focus];
}

/** Draws the first page: a legend, the keys that everybody needs, and those of the tour, the recording or the focused panel. */
export function shortHelpRows(view: View, width: number): readonly Row[] {
  const rows: Row[] = [];
  for (const [key, does] of MAIN_KEYS) {
    const hint = [span(asciiKeys(key, view), 'key'), span(` ${does}   `)];
    const last = rows.at(-1);
    if (last !== undefined && rowWidth([...last, ...hint]) <= width)
      rows[rows.length - 1] = [...last, ...hint];
    else rows.push(hint);
  }
  const sections = [ownSection(view), ...keySections(view, 1).slice(0, 1)].filter(
    ({ entries }) => entries.length > 0,
  );
  const legend = wrap(legendOf(view), width).map(line => [span(line, 'dim')]);
  return [...legend, ...rows, ...sections.flatMap(section => [[], ...sectionRows(view, section, width)])];
}

/** Draws all keys and commands. @param filter only entries that contain all of its words are shown */
export function helpRows(
  view: View,
  language: CommandLanguage,
  filter: string,
  width: number,
): readonly Row[] {
  const sections: readonly Section[] = [
    ownSection(view),
    ...keySections(view, 2),
    {
      head: [span('Command line', 'bold')],
      entries: PROMPT_KEYS.map(({ keys, summary }) => ({ name: keys, summary })),
    },
    {
      head: [span('Commands', 'bold'), span('  also `raftkv chaos`, scripts, and CHAOS at any port', 'dim')],
      nameWidth: USAGE_WIDTH,
      entries: language.commands.map(({ usage, summary, group }) => ({ name: usage, summary, group })),
    },
  ];
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const matches = (head: Row, { name, summary, group = '' }: Entry): boolean => {
    const text = `${plainText(head)} ${name} ${summary} ${group}`.toLowerCase();
    return words.every(word => text.includes(word));
  };
  const found = sections
    .map(section => ({ ...section, entries: section.entries.filter(entry => matches(section.head, entry)) }))
    .filter(({ entries }) => entries.length > 0);
  if (found.length === 0) return [[span('no key or command matches', 'dim')]];
  return found.flatMap((section, at) => [...(at === 0 ? [] : [[]]), ...sectionRows(view, section, width)]);
}
