/**
 * Describes in words what happens at a moment, and which links have faults.
 *
 * @module
 */

import { count } from '../../../base/text/count.ts';
import { termIn } from '../../view/log-columns.ts';
import type { Moments, Skipped } from './moments.ts';
import type { Note } from './page-recording.ts';
import { namesOf, partsOf } from './split.ts';
import type { NodeView, View } from './view.ts';

const CAPTION = 'caption';
/** Kinds of events that a user caused. */
const ASKED: readonly string[] = ['command', 'wait', 'kv', 'fault', 'you'];

export const isCaption = ([kind]: Note): boolean => kind === CAPTION;
/** Whether the note is a caption, or the result below one. */
export const isText = (note: Note): boolean => isCaption(note) || note[0] === 'result';
export const isAsked = ([kind, node]: Note): boolean => node === -1 && ASKED.includes(kind);

const noteText = ([, node, text]: Note): string => (node === -1 ? text : `n${node} ${text}`);

/** Returns the current caption, or an empty text if there is none. */
export function captionAt(moments: Moments, at: number): string {
  for (let earlier = at; earlier >= 0; earlier--) {
    const caption = moments.notesAt(earlier).findLast(isCaption);
    if (caption !== undefined) return caption[2];
  }
  return '';
}

/** Returns the result of the current caption, or an empty text if it has none yet. */
export function resultAt(moments: Moments, at: number): string {
  for (let earlier = at; earlier >= 0; earlier--) {
    const note = moments.notesAt(earlier).findLast(isText);
    if (note !== undefined) return isCaption(note) ? '' : note[2];
  }
  return '';
}

/** Describes the events at this moment. Without events, describes the changes of the logs. Between two steps, describes the last step, with the present logs. */
export function activityAt(moments: Moments, at: number): string {
  const step = moments.notesAt(at).length > 0 ? at : moments.stepFrom(at + 1, -1);
  const notes = moments.notesAt(step).filter(note => !isText(note));
  if (notes.length > 0 || step === 0) return notes.map(noteText).join(' · ').replaceAll('. · ', '. ');
  return logText(moments.at(step - 1), moments.at(at));
}

/** Returns an empty text if nothing was skipped. */
export function skippedText({ repetitions, idleLines, growths }: Skipped): string {
  const parts = [
    repetitions > 0 && `${count(repetitions, 'event')} of repeated calls`,
    idleLines > 0 && `${count(idleLines, 'line')} without effect`,
    growths > 0 && `${count(growths, 'moment')} in which only logs grow`,
  ].filter(Boolean);
  return parts.length === 0 ? '' : `Skipped: ${parts.join(', ')}.`;
}

const names = (nodes: readonly NodeView[]): string => {
  const all = nodes.map(({ node }) => `n${node}`);
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
};

function logText(before: View, now: View): string {
  const ahead = (field: 'last' | 'commit'): readonly NodeView[] =>
    now.nodes.filter(
      node => node[field] > (before.nodes.find(other => other.node === node.node)?.[field] ?? 0),
    );
  const grown = ahead('last');
  const writers = grown.filter(({ role }) => role === 'leader');
  const others = grown.filter(node => !writers.includes(node));
  const parts = [
    ...writers.map(({ node, last }) => `n${node} writes up to entry ${last} into its log`),
    ...[...Map.groupBy(others, ({ last }) => last)].map(
      ([last, nodes]) => `${names(nodes)} ${nodes.length === 1 ? 'has' : 'have'} the log up to ${last}`,
    ),
    ...(now.commit > before.commit ? [commitText(now)] : []),
  ];
  if (parts.length > 0) return parts.join(' · ');
  return [...Map.groupBy(ahead('commit'), ({ commit }) => commit)]
    .map(
      ([commit, nodes]) =>
        `${names(nodes)} ${nodes.length === 1 ? 'learns' : 'learn'} that ${commit} is committed`,
    )
    .join(' · ');
}

/** An entry of another term at the same index is another entry. Returns null if the recording lacks a term. */
export function holdersOfCommit({ nodes, commit }: View): number | null {
  const knowing = nodes.filter(node => node.commit >= commit);
  const term = knowing.map(node => termIn(node, commit)).find(known => known !== null);
  const otherTerms = nodes
    .filter(node => node.commit < commit && node.last >= commit)
    .map(node => termIn(node, commit));
  const isUnknown = otherTerms.some(other => other === null || term === undefined);
  return isUnknown ? null : knowing.length + otherTerms.filter(other => other === term).length;
}

function commitText(view: View): string {
  const { nodes, commit } = view;
  const holders = holdersOfCommit(view);
  const copies =
    holders === null ? '' : `: ${holders} of ${nodes.length} ${holders === 1 ? 'has' : 'have'} it`;
  return `entry ${commit} is committed${copies}`;
}

const MAX_LINKS = 6;

/** Describes each fault in one line, as short as possible: `all links`, `n0 → all`, `n1 ↔ n2`. */
export function linkLines(view: View): readonly string[] {
  const { links, nodes } = view;
  const islands = partsOf(view);
  // If each node is alone, `all links` is shorter.
  const parts = islands?.length === nodes.length ? null : islands;
  const ids = nodes.map(({ node }) => node);
  const byText = new Map<string, Set<string>>();
  for (const { from, to, fault } of links) {
    if (from === to || !ids.includes(from) || !ids.includes(to)) continue;
    if (fault.kind === 'cut' && parts?.some(part => part.includes(from) && !part.includes(to))) continue;
    const ends = byText.get(fault.text) ?? new Set();
    byText.set(fault.text, ends.add(`${from},${to}`));
  }
  const split = parts === null ? [] : [`split: ${parts.map(namesOf).join(' | ')}`];
  return [...split, ...[...byText].map(([text, ends]) => `${placesOf(ends, ids)}: ${text}`)];
}

function placesOf(ends: Set<string>, ids: readonly number[]): string {
  const left = new Set(ends);
  if (left.size === ids.length * (ids.length - 1)) return 'all links';
  const places: string[] = [];
  const take = (place: string, links: readonly string[]): void => {
    if (links.length === 0 || !links.every(link => left.has(link))) return;
    for (const link of links) left.delete(link);
    places.push(place);
  };
  for (const id of ids) {
    const others = ids.filter(other => other !== id);
    const out = others.map(other => `${id},${other}`);
    const into = others.map(other => `${other},${id}`);
    if (others.length > 1) {
      take(`n${id} ↔ all`, [...out, ...into]);
      take(`n${id} → all`, out);
      take(`all → n${id}`, into);
    }
  }
  for (const link of [...left]) {
    const [from, to] = link.split(',');
    take(`n${from} ↔ n${to}`, [link, `${to},${from}`]);
    take(`n${from} → n${to}`, [link]);
  }
  const more = places.length - MAX_LINKS;
  return more > 0 ? `${places.slice(0, MAX_LINKS).join(', ')} and ${more} more` : places.join(', ');
}
