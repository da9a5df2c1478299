/**
 * The main program of the replay page. It shows one moment of the recording at a time. The user moves between moments with buttons, keys, touch, or the
 * URL.
 *
 * @module
 */
import { directionOf } from '../../../base/text/direction.ts';
import { arrowsOf } from '../recording/arrows.ts';
import { Moments, ROUNDED_MS } from '../recording/moments.ts';
import type { CallLine, LogLine, Recording } from '../recording/page-recording.ts';
import type { View } from '../recording/view.ts';
import {
  activityAt,
  captionAt,
  isCaption,
  isText,
  linkLines,
  resultAt,
  skippedText,
} from '../recording/words.ts';
import { byId, foreignText, html, orderedWords } from './elements.ts';
import { clock, EventList } from './event-list.ts';
import { Lines } from './lines.ts';
import { Logs } from './logs.ts';
import { Player } from './player.ts';
import { Ring } from './ring.ts';
import { stripElement } from './strip.ts';
import { toggleTheme } from './theme.ts';
import { Timeline } from './timeline.ts';

const KEYS_HINT = 'Press → or Enter to go on, and ← to go back.';
const TOUCH_HINT = 'The buttons beside Play go on and back.';

const recording = JSON.parse(byId('film').textContent) as Recording;
const moments = new Moments(recording);
const ring = new Ring();
const logs = new Logs('Logs: digit = term, dashed = uncommitted, dot = in the snapshot');
const player = new Player(moments, show);
const eventList = new EventList(moments, at => player.goTo(at));
const logLines = JSON.parse(byId('log-lines').textContent) as readonly LogLine[];
const lines = new Lines(logLines, ms => player.goTo(moments.before(ms + ROUNDED_MS)));
const timeline = new Timeline(ms => player.goTo(moments.before(ms)));
const changes = moments.roleChanges();
const marksMs = moments.times.filter((_, at) =>
  moments.notesAt(at).some(note => isCaption(note) && note[2] !== ''),
);
/** The moments at which a tour or a lesson waits for its reader. */
const texts = recording.stepsByCaption
  ? moments.steps.filter(at => moments.notesAt(at).some(note => isText(note) && note[2] !== ''))
  : [];
const speed = byId('speed') as HTMLSelectElement;
const stillness = matchMedia('(prefers-reduced-motion: reduce)');
const oneColumn = matchMedia('(max-width: 860px)');
const touch = matchMedia('(pointer: coarse)');
/** A tour or a lesson begins at its first text, because the steps before only prepare the cluster. */
const beginning = texts[0] ?? 0;
let shownAt = -1;

/** Within a repair, a log that has become shorter has deleted its end. */
function withDeletions(at: number, now: View): View {
  if (at === 0 || !moments.notesAt(at).some(([kind]) => kind === 'repair')) return now;
  const ends = new Map(moments.at(at - 1).nodes.map(({ node, last }) => [node, last]));
  return { ...now, nodes: now.nodes.map(node => ({ ...node, deletedTo: ends.get(node.node) })) };
}

function show(at: number, isPlaying: boolean): void {
  const arrows = arrowsOf(moments, at);
  const now = moments.at(at);
  const isOneOn = shownAt !== -1 && at > shownAt;
  if (at !== shownAt) byId('skipped').textContent = '';
  shownAt = at;
  showWords(at, now, isPlaying);
  if (arrows.some(({ isInferred }) => isInferred)) byId('links').append(html('li', {}, 'arrows (inferred)'));
  const { clientWidth, clientHeight } = byId('ring');
  ring.show(now, arrows, isOneOn && !stillness.matches, clientWidth / Math.max(1, clientHeight));
  logs.show(withDeletions(at, now));
  const { endMs } = moments;
  timeline.show({ nodes: recording.nodes, changes, marksMs, nowMs: now.atMs, endMs, lengthMs: endMs });
  byId('clock').textContent = `${clock(now.atMs)} of ${clock(moments.endMs)}`;
  for (const name of ['aria-label', 'title']) byId('play').setAttribute(name, isPlaying ? 'Stop' : 'Play');
  byId('play').classList.toggle('playing', isPlaying);
  // Later events and texts would answer the question of a caption.
  const isTelling = texts.length > 0 && (at < beginning || captionAt(moments, at) !== '');
  eventList.hideAfter(isTelling ? at : moments.last);
  eventList.show(at);
  lines.show(now.atMs);
  const address = `#${moments.addressOf(at)}`;
  if (!isPlaying && address !== location.hash) history.replaceState(null, '', address);
}

function showWords(at: number, now: View, isPlaying: boolean): void {
  const { leader, nodes, commit } = now;
  const up = nodes.filter(({ role }) => role !== 'down' && role !== 'faulty').length;
  const state = leader === null ? 'no leader' : `★ n${leader.node} leads in term ${leader.term}`;
  byId('state').textContent = `${state} · ${up}/${nodes.length} up · ${commit} committed`;
  const caption = captionAt(moments, at);
  byId('caption').replaceChildren(foreignText(caption));
  byId('caption').dir = directionOf(caption);
  byId('caption').hidden = caption === '';
  byId('result').replaceChildren(foreignText(resultAt(moments, at)));
  byId('calls').replaceChildren(...moments.callsAt(at).map(callElement));
  // Screen readers announce a moment after a manual step, but stay silent while the recording plays.
  byId('now').setAttribute('aria-live', isPlaying ? 'off' : 'polite');
  const hint = oneColumn.matches || touch.matches ? TOUCH_HINT : KEYS_HINT;
  byId('now').replaceChildren(orderedWords(at === texts[0] && !isPlaying ? hint : activityAt(moments, at)));
  byId('links').replaceChildren(...linkLines(now).map(line => html('li', {}, line)));
}

const callElement = ([state, call, reply]: CallLine): HTMLElement =>
  html(
    'li',
    {},
    html('span', { class: 'sent' }, orderedWords(call)),
    '  ',
    html('b', { class: state }, orderedWords(reply)),
  );

function step(direction: 1 | -1): void {
  const from = player.at;
  player.goTo(moments.stepFrom(from, direction));
  byId('skipped').textContent = skippedText(moments.skippedBetween(from, player.at));
}

/** In a tour or a lesson, plays the events up to the next text. Elsewhere, and with Shift, goes to the next event. */
function advance({ shiftKey }: KeyboardEvent | MouseEvent): void {
  const next = texts.find(at => at > player.at);
  if (shiftKey || next === undefined || captionAt(moments, player.at) === '') step(1);
  else if (stillness.matches) player.goTo(next);
  else player.playTo(next);
}

function goBack({ shiftKey }: KeyboardEvent | MouseEvent): void {
  const previous = texts.findLast(at => at < player.at);
  if (shiftKey || previous === undefined || captionAt(moments, player.at) === '') step(-1);
  else player.goTo(previous);
}

const KEYS: Readonly<Record<string, (event: KeyboardEvent) => void>> = {
  ' ': () => player.toggle(),
  Enter: advance,
  ArrowRight: advance,
  PageDown: advance,
  ArrowLeft: goBack,
  PageUp: goBack,
  Home: () => player.goTo(beginning),
  End: () => player.goTo(moments.last),
  '+': () => changeSpeed(1),
  '-': () => changeSpeed(-1),
};

const SLIDER_KEYS: Readonly<Record<string, string>> = { ArrowUp: 'ArrowRight', ArrowDown: 'ArrowLeft' };

function changeSpeed(by: 1 | -1): void {
  speed.selectedIndex = Math.max(0, Math.min(speed.options.length - 1, speed.selectedIndex + by));
  player.speed = Number(speed.value);
}

addEventListener('keydown', event => {
  const { key, target } = event;
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  // Space and Enter press the focused button, and the speed menu uses the arrow keys itself.
  if (target instanceof HTMLInputElement && target.type === 'search') return;
  if (target instanceof HTMLSelectElement && !key.startsWith('Page')) return;
  if ((key === ' ' || key === 'Enter') && target instanceof Element && target.matches('button, a, summary'))
    return;
  // The slider would move by a fixed time, and return to the same moment if there is none in between.
  const isSlider = target instanceof HTMLInputElement && target.type === 'range';
  const act = KEYS[(isSlider && SLIDER_KEYS[key]) || key];
  if (act === undefined) return;
  event.preventDefault();
  act(event);
});

/** Returns false if the URL contains no time. */
function moveToAddress(): boolean {
  const at = moments.find(location.hash.slice(1));
  if (at !== null) player.goTo(at);
  return at !== null;
}

/** Starts with the first leader, because there is nothing to see before the nodes have started. */
function firstPicture(): number {
  const first = moments.steps.find(at => moments.at(at).leader !== null);
  return first ?? 0;
}

const click = (id: string, act: (event: MouseEvent) => void): void => byId(id).addEventListener('click', act);

document.body.classList.toggle('many', recording.nodes > 6);
document.body.classList.toggle('captioned', marksMs.length > 0);
// A tour needs room for the results below its captions.
document.body.classList.toggle(
  'tour',
  texts.some(at => resultAt(moments, at) !== ''),
);
const callLines = recording.moments.reduce((most, [, , , calls = []]) => Math.max(most, calls.length), 0);
byId('calls').hidden = callLines === 0;
byId('calls').style.setProperty('--lines', String(callLines));
byId('unlisted').textContent = eventList.notice;
byId('ring').append(ring.element);
byId('logs').append(logs.element);
byId('lanes').style.setProperty('--nodes', String(recording.nodes));
byId('lanes').append(timeline.element);
if (eventList.isEmpty) byId('story').hidden = true;
else byId('story').append(eventList.element);
if (logLines.length > 0) byId('lines').append(lines.element);
speed.addEventListener('change', () => {
  player.speed = Number(speed.value);
});
// On a phone, the header may leave no room for the picture and its caption. A reader who has scrolled further stays there.
for (const id of ['back', 'play', 'on'])
  click(id, () => {
    if (oneColumn.matches && byId('player').getBoundingClientRect().top > 0) byId('player').scrollIntoView();
  });
click('begin', () => player.goTo(beginning));
click('back', goBack);
click('play', () => player.toggle());
click('on', advance);
click('end', () => player.goTo(moments.last));
click('theme', toggleTheme);
addEventListener('hashchange', () => void moveToAddress());
addEventListener('resize', () => show(player.at, player.isPlaying));
addEventListener('beforeprint', () => byId('paper').replaceChildren(stripElement(moments)));
addEventListener('afterprint', () => byId('paper').replaceChildren());
if (!moveToAddress()) player.goTo(texts[0] ?? firstPicture());
