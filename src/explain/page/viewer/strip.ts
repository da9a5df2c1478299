/**
 * The print version of a recording: a picture for each caption. Without captions, there is one for each major change, and one of the end.
 *
 * @module
 */
import type { Moments } from '../recording/moments.ts';
import { activityAt, captionAt, isCaption, isText, resultAt } from '../recording/words.ts';
import { foreignText, html, orderedWords } from './elements.ts';
import { clock } from './event-list.ts';
import { Logs } from './logs.ts';
import { Ring } from './ring.ts';

const MAX_CAPTIONS = 100;
const MAX_TURNS = 12;
const TURNING_POINTS: readonly string[] = ['leader', 'crash', 'restart'];

export function stripElement(moments: Moments): HTMLElement {
  const captioned = captionPictures(moments);
  const isByCaption = captioned.length > (moments.recording.stepsByCaption ? 0 : 1);
  const all = isByCaption ? captioned : turnPictures(moments);
  const shown = evenly(all, isByCaption ? MAX_CAPTIONS : MAX_TURNS);
  const notice =
    shown.length < all.length ? [html('p', {}, `These are ${shown.length} of ${all.length} pictures.`)] : [];
  const pictures = shown.map(at => pictureElement(moments, at, isByCaption));
  return html('section', { class: 'strip', 'aria-label': 'Pictures' }, ...pictures, ...notice);
}

/** Returns the last moment before the next beginning, for each of the beginnings. */
const endsOf = (begins: readonly number[], { last }: Moments): readonly number[] =>
  begins.map((_, place) => (begins[place + 1] ?? last + 1) - 1);

/**
 * A tour or a lesson waits for its reader at the last text of each caption, and that is the picture. A comment describes the commands that follow
 * it, so its picture comes after them.
 */
function captionPictures(moments: Moments): readonly number[] {
  const begins = [...moments.times.keys()].filter(at => moments.notesAt(at).some(isCaption));
  const ends = endsOf(begins, moments);
  const pictures = moments.recording.stepsByCaption
    ? ends.map(end => moments.steps.findLast(at => at <= end && moments.notesAt(at).some(isText)) ?? end)
    : ends;
  return pictures.filter(at => captionAt(moments, at) !== '');
}

function turnPictures(moments: Moments): readonly number[] {
  const turns = [...moments.times.keys()].filter(at =>
    moments.notesAt(at).some(([kind]) => TURNING_POINTS.includes(kind)),
  );
  const first = turns.findIndex(at => moments.notesAt(at).some(([kind]) => kind === 'leader'));
  return [...new Set([...turns.slice(Math.max(0, first)), moments.last])];
}

function evenly(places: readonly number[], max: number): readonly number[] {
  if (places.length <= max) return places;
  const step = (places.length - 1) / (max - 1);
  return Array.from({ length: max }, (_, at) => places[Math.round(at * step)] ?? 0);
}

function pictureElement(moments: Moments, at: number, isByCaption: boolean): HTMLElement {
  const now = moments.at(at);
  const ring = new Ring();
  ring.show(now, [], false);
  const logs = new Logs(`The logs after ${clock(now.atMs)}`);
  logs.show(now);
  const said = isByCaption
    ? foreignText(`${captionAt(moments, at)} ${resultAt(moments, at)}`.trim())
    : orderedWords(activityAt(moments, at));
  const caption = html('figcaption', {}, html('b', {}, clock(now.atMs)), ' ', said);
  return html('figure', {}, caption, ring.element, logs.element);
}
