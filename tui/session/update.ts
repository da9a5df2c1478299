/**
 * The program as a pure function: computes the next state and the side effects from a state and an event.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util';
import { textWidth } from '../../src/base/display/clusters.ts';
import { count, latency } from '../../src/base/display/format.ts';
import { printable } from '../../src/base/display/text.ts';
import { replyHeading } from '../../src/cluster/chaos/open-calls.ts';
import type { CommandResult } from '../../src/cluster/control/handle.ts';
import { brokenRulesText } from '../../src/contract/raft-rules.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { replyOnScreen } from '../../src/explain/texts/reply-on-screen.ts';
import type { LiveView, TourView } from '../../src/explain/view/activity-views.ts';
import { leaderKills } from '../../src/explain/view/status-facts.ts';
import { ACTIONS } from '../actions/actions.ts';
import { askIfAttached } from '../actions/attached-keys.ts';
import { callsKey, takeCalls } from '../actions/calls-input.ts';
import { filterKey } from '../actions/filter-input.ts';
import { helpKey } from '../actions/help-input.ts';
import { menuKey } from '../actions/menu-input.ts';
import { mouseInput } from '../actions/mouse-input.ts';
import { takeDetails, withFreshExplanation } from '../actions/open-explanation.ts';
import {
  isTypedAhead,
  pasteText,
  promptKey,
  reverseSearchKey,
  runLine,
  withRefusalTold,
  withRest,
} from '../actions/prompt-input.ts';
import { ignoreKey } from '../actions/questions.ts';
import { sendWaitingStep } from '../actions/time-actions.ts';
import { beginText, endWord, typeKey } from '../actions/typed-word.ts';
import { bindingOf, isWithheld } from '../keys/keys.ts';
import { windowRoom } from '../layout/screen-layout.ts';
import { parseTest } from '../prompt/test-command.ts';
import { withChangesAt } from '../state/as-of.ts';
import {
  addClusterEvents,
  addCommand,
  answerCommand,
  keptText,
  outcomeOf,
  removeLine,
  selectLines,
  shownLine,
  withFate,
} from '../state/event-lines.ts';
import {
  isOlder,
  isStopped,
  NEXT_EVENT,
  recordIn,
  withoutFinishedRecord,
  withStepLines,
} from '../state/following.ts';
import { placeOfSelected } from '../state/lists/clients.ts';
import { withSelectedKey } from '../state/lists/key-list.ts';
import { withLogPlace } from '../state/log-place.ts';
import { isOverview } from '../state/overview.ts';
import { actNow, inPresent, showMoment, showPresent, withWayBack } from '../state/past.ts';
import { isRestarted, nextPicture } from '../state/picture.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import { setLine } from '../state/prompt/line-editor.ts';
import type { SessionEvent } from '../state/session-event.ts';
import type { Activities, Phase, State, Toast } from '../state/state.ts';
import { andThen, only, type Surroundings, type Transition, withEffect } from '../state/step.ts';
import { forgetFailed } from '../state/undoable-commands.ts';
import { withFates } from '../state/write-fates.ts';
import { withWriteAt } from '../state/write-replay.ts';
import type { TerminalAnswer } from '../terminal/answers.ts';
import type { KeyPress } from '../terminal/input.ts';

/**
 * Keys that scroll a reply opened above the prompt. Any other key closes the reply and goes to the prompt, so that text
 * typed or pasted ahead is not lost.
 */
const READING_KEYS: readonly string[] = [
  'up',
  'down',
  'page-up',
  'page-down',
  'home',
  'end',
  'escape',
  'ctrl-l',
  'ctrl-z',
];

const THROUGH_WINDOWS: readonly string[] = [':', 'P', 'K', 'C'];

const typeInPrompt = (state: State, key: KeyPress, around: Surroundings): Transition =>
  actNow(state, at => promptKey(at, key, around));

function keyPressed(state: State, key: KeyPress, around: Surroundings): Transition {
  const isOver = state.mode.kind === 'panels' || state.mode.kind === 'text';
  if (isOver && isTypedAhead(state, key))
    return typeInPrompt({ ...state, mode: { kind: 'prompt' } }, key, around);
  switch (state.mode.kind) {
    case 'prompt': {
      const typed = typeInPrompt(state, key, around);
      return state.mode.isPrefilled ? askIfAttached(state, typed) : typed;
    }
    case 'reverse-search':
      return actNow(state, at => reverseSearchKey(at, key, around));
    case 'filter': {
      const { line } = state.mode;
      return actNow(state, at => filterKey(at, line, key));
    }
    case 'text':
      // The reply of a job opens its window at any moment, and must not swallow a control.
      if (!state.mode.fromPrompt && THROUGH_WINDOWS.includes(key.name))
        return keyPressed({ ...state, mode: { kind: 'panels' } }, key, around);
      return state.mode.fromPrompt && !READING_KEYS.includes(key.name)
        ? typeInPrompt({ ...state, mode: { kind: 'prompt' } }, key, around)
        : boundKey(state, key, around);
    case 'calls':
      return callsKey(state, key);
    case 'menu': {
      const { mode } = state;
      return actNow(state, at => menuKey(at, mode, key));
    }
    case 'help':
      return helpKey(state, state.mode, key) ?? boundKey(state, key, around);
    case 'panels':
      return withoutOldAnswer(state, at =>
        askIfAttached(at, ownKey(at, key, around) ?? boundKey(at, key, around)),
      );
    case 'confirm':
    case 'offer': {
      const held = isTypedAhead(state, key) ? withRest(state, key.text || '\n') : null;
      return held === null ? boundKey(state, key, around) : only(held);
    }
  }
}

/** A long reply takes rows from the panels, so the next key removes it. */
function withoutOldAnswer(state: State, act: (state: State) => Transition): Transition {
  const isInTheWay = (state.toast?.text.length ?? 0) > state.columns;
  return act(isInTheWay ? { ...state, toast: null } : state);
}

const keyNamed = (name: string): KeyPress => ({ kind: 'key', name, text: name.length === 1 ? name : '' });

/** Performs the action that the user's settings assign to a key in the panels. Returns null if they assign none. */
function ownKey(state: State, key: KeyPress, around: Surroundings): Transition | null {
  const does = Object.hasOwn(state.ownKeys, key.name) ? state.ownKeys[key.name] : undefined;
  if (does === undefined) return null;
  if (does === 'none') return only(state);
  const isLine = does.startsWith(':') && does !== ':';
  return isLine
    ? actNow(state, at => runLine(at, does.slice(1), around))
    : boundKey(state, keyNamed(does), around);
}

function boundKey(state: State, key: KeyPress, around: Surroundings): Transition {
  const binding = bindingOf(key.name, state);
  if (binding === null) return only(ignoreKey(state, key.name));
  if (isWithheld(binding, state)) return only(withWayBack(state, key.name));
  return actNow(state, at => ACTIONS[binding.action](at, key.name, around));
}

/** Keys that move within the tour and in time. */
const TOUR_KEYS: ReadonlySet<string> = new Set([...'yb[]{}<>', 'space', 'escape', 'left', 'page-up']);

/** Any other key ends the time after the tour, in which its keys still work. */
function leaveTour(state: State, key: KeyPress): State {
  return state.isAfterTour && !TOUR_KEYS.has(key.name) ? { ...state, isAfterTour: false } : state;
}

const pressIn =
  (around: Surroundings) =>
  (state: State, key: KeyPress): Transition =>
    keyPressed(leaveTour(state, key), key, around);

/** One character directly after a line, also a repeated one, counts as a key and not as the next command. */
const KEYS_AHEAD = /^(.)\1*$/;

/** Ends the time in which keys belong to the next line. On a busy machine, keys may have arrived together with Enter. */
function afterQuiet(state: State, wasPasted: boolean, language: CommandLanguage): Transition {
  const { ranLineMs: nowMs, mode, line } = state;
  if (nowMs === null) return only(state);
  const quiet = withRefusalTold({ ...state, ranLineMs: null }, nowMs);
  if (wasPasted || mode.kind !== 'prompt' || !KEYS_AHEAD.test(line.text)) return only(quiet);
  const press = pressIn({ language, nowMs });
  return [...line.text].reduce(
    (step, name) =>
      andThen(step, at => typeKey(at, keyNamed(name === ' ' ? 'space' : name), press, language)),
    only({ ...quiet, mode: { kind: 'panels' }, line: setLine(line, '') }),
  );
}

function takeStatus(state: State, status: ClusterStatus): State {
  const isHeardAgain = state.phase.kind === 'starting' || state.phase.kind === 'silent';
  const phase: Phase = isHeardAgain ? { kind: 'running' } : state.phase;
  const events = addClusterEvents(state.events, status, state.tour !== null);
  const { eventScroll } = state;
  const added =
    eventScroll === 0
      ? 0
      : selectLines(events.lines, state.query).filter(({ id }) => id >= state.events.nextId).length;
  const leadersKilled =
    state.leadersKilled +
    leaderKills(
      status,
      state.status?.leader ?? null,
      isRestarted(state.status, status) ? 0 : state.events.seen,
    );
  const ofThisRun = isRestarted(state.status, status)
    ? { following: null, dismissedRecord: 0, write: null, lastReplay: null }
    : {};
  const shown = {
    ...state,
    ...nextPicture(state, status),
    phase,
    events,
    leadersKilled,
    eventScroll: eventScroll + added,
    ...ofThisRun,
    node: Math.min(state.node, Math.max(0, status.nodes.length - 1)),
  };
  return isStopped(shown) ? shown : withoutFinishedRecord(shown);
}

function takeBackground(state: State, { says }: TerminalAnswer): State {
  return says === 'done' ? state : { ...state, look: { ...state.look, background: says } };
}

/** Formats the log position of a write or read, if the reply contains one. */
function logPosition(result: CommandResult): string {
  if (result.kind !== 'done' || typeof result.data !== 'object' || result.data === null) return '';
  const { index, term, elapsedMs } = result.data as Readonly<Record<string, unknown>>;
  if (typeof elapsedMs !== 'number') return '';
  const parts = [
    typeof index === 'number' ? `index ${index}` : '',
    typeof term === 'number' ? `term ${term}` : '',
  ];
  return parts.map(part => (part === '' ? '' : `, ${part}`)).join('');
}

function entryIndex(result: CommandResult): number | null {
  const { index } = (result.kind === 'done' ? (result.data ?? {}) : {}) as { readonly index?: unknown };
  return typeof index === 'number' ? index : null;
}

const TOAST_KINDS = { done: 'good', failed: 'bad', unknown: 'unknown' } as const;

/** Cells of the result line that the command and the latency need. */
const REPLY_MARGIN = 20;

/** Shows the reply to a command. Long replies open in a window, short ones are shown in the result line. */
function takeAnswer(state: State, sessionEvent: Extract<SessionEvent, { kind: 'answer' }>): State {
  const { result, line, id, elapsedMs } = sessionEvent;
  const isDone = result.kind === 'done';
  const text = replyOnScreen(result) || (isDone ? 'ok' : 'failed');
  const lines = text.split('\n').map(printable);
  const more = lines.length > 1 ? ` (+${count(lines.length - 1, 'line')})` : '';
  // An invalid line has not run, and a time after `found kil` would read as a part of the error.
  const took = result.kind === 'invalid' ? '' : `, ${latency(elapsedMs)}`;
  const first = keptText(lines[0] ?? '');
  const answer = `${first}${more}${logPosition(result)}${took}`;
  const reason = result.kind === 'invalid' ? result.reason : undefined;
  const short = reason === undefined ? {} : { shortText: printable(reason) };
  const outcome = outcomeOf(result);
  const ran = result.kind === 'invalid' ? {} : { ranLine: shownLine(line) };
  const toast: Toast = {
    kind: TOAST_KINDS[outcome],
    line: shownLine(line),
    text: answer,
    lineId: id,
    ...short,
    ...ran,
  };
  const index = entryIndex(result);
  const stepped = recordIn(result);
  const replied = answerCommand(state.events, id, outcome, answer, { lines, elapsedMs, index });
  // A line that was cancelled keeps the fate that it has got while it waited.
  const keepsFate = result.kind === 'invalid' || (result.kind === 'failed' && result.isUnanswered);
  const sentAtMs = state.events.lines.find(one => one.id === id)?.atMs ?? state.nowMs;
  const changed = keepsFate ? replied : withFate(replied, id, result.fate);
  const events = withChangesAt(state.events, changed, sentAtMs + Math.floor(elapsedMs));
  // The events have the same reply, and a lesson needs the row for them.
  const isStagecraft = isDone && state.lesson?.isGuided === true && state.lesson.state === 'acting';
  const answered: State = {
    ...(line === NEXT_EVENT && stepped === null ? withoutFinishedRecord(state) : state),
    events: stepped === null ? events : removeLine(events, id),
    // The bar of the followed command explains a step, and the events get its sentence instead of the command.
    ...(stepped === null ? { toast: isStagecraft ? null : toast } : { following: { record: stepped } }),
    jobs: state.jobs.filter(job => job.id !== id),
    undo: isDone ? state.undo : forgetFailed(state.undo, id),
  };
  if (stepped !== null) return withStepLines(answered);
  const { kind } = state.mode;
  // A window would cover the steps of a script.
  const isIdle =
    state.script?.state !== 'running' && (kind === 'panels' || (kind === 'prompt' && state.line.text === ''));
  const isLong = lines.length > 1 || (isDone && textWidth(first) > state.columns - REPLY_MARGIN);
  if (!isLong || !isIdle || answered.jobs.some(job => job.id > id)) return answered;
  const mode = {
    kind: 'text',
    title: shownLine(line),
    lines,
    scroll: 0,
    fromPrompt: kind === 'prompt',
    asOfMs: sentAtMs + Math.round(elapsedMs),
  } as const;
  if (parseTest(line) === null || lines.length === 1) return { ...answered, mode };
  // The first line of a test is its short reply. The result ends with the verdict, so the window shows its end.
  const screen = lines.slice(1);
  const scroll = Math.max(0, screen.length - windowRoom(answered).rows);
  return { ...answered, mode: { ...mode, lines: screen, scroll, isResult: true } };
}

/** Gives the reply to an open call a line of its own in the events. A short list fits into that line. */
function takeLateReply(
  state: State,
  { id, reply, nowMs }: Extract<SessionEvent, { kind: 'late-reply' }>,
): State {
  const line = replyHeading(reply);
  const text = shownLine(reply.text.replace(/\n */g, ' '));
  const isDone = reply.outcome === 'done';
  const { nextId } = state.events;
  const outcome = reply.outcome === 'refused' ? 'failed' : reply.outcome;
  const added = answerCommand(addCommand(state.events, line, nowMs), nextId, outcome, text);
  // If the call has failed or has no reply, the line with its `start` shows that outcome too.
  const started = isDone ? added : answerCommand(added, id, outcome, text);
  const changed = withFate(withFate(started, id, reply.fate), nextId, reply.fate);
  const events = withChangesAt(state.events, changed, nowMs);
  const startLine = events.lines.find(one => one.id === id);
  const ran = startLine === undefined ? {} : { ranLine: startLine.text };
  return { ...state, events, toast: { kind: TOAST_KINDS[outcome], line, text, lineId: nextId, ...ran } };
}

/** Takes a reply with its status, and sends the next waiting step. Waiting steps do not go past a failure or past the last event. */
function takeReply(state: State, answer: Extract<SessionEvent, { kind: 'answer' }>): Transition {
  const { status, result, id, elapsedMs } = answer;
  const job = state.jobs.find(one => one.id === id);
  const answered = takeAnswer(status === undefined ? state : takeStatus(state, status), answer);
  if (job?.timeEffect === undefined) return only(answered);
  const isEnd = result.kind !== 'done' || recordIn(result)?.isOver === true;
  return isEnd
    ? only({ ...answered, waitingSteps: [] })
    : sendWaitingStep(answered, job.startedMs + Math.round(elapsedMs));
}

/** The selection stays on its line if the user has scrolled back. */
function takeFates(state: State, { polled, nowMs }: Extract<SessionEvent, { kind: 'fates' }>): State {
  const changed = withFates(state.events, polled, nowMs);
  if (changed === state.events) return state;
  const events = withChangesAt(state.events, changed, nowMs);
  const added = selectLines(events.lines, state.query).filter(({ id }) => id >= state.events.nextId).length;
  return { ...state, events, eventScroll: state.eventScroll === 0 ? 0 : state.eventScroll + added };
}

/** The tables have no room for all panels, so each scene focuses its own. A new step removes the last reply. */
function placeOfTour(state: State, tour: TourView): Partial<State> {
  const isNew = state.tour?.scene !== tour.scene || state.tour.panel !== tour.panel;
  const focus = isOverview({ ...state, tour }) ? 'nodes' : tour.panel;
  const entry =
    focus === 'log' && tour.entry != null ? { node: tour.entry.node, entry: tour.entry.index } : {};
  return { toast: null, ...entry, ...(isNew ? { focus, zoomed: false } : {}) };
}

/** Whether a polled result changes nothing on the screen. */
function isNoNews(state: State, { store, replicas, following }: Partial<Activities>): boolean {
  if (replicas === undefined && following === undefined) return false;
  if (following !== undefined) return isDeepStrictEqual(following, state.following);
  return isDeepStrictEqual([store, replicas], [state.store, state.replicas]);
}

/** A record that ends while time runs is never explained step by step. */
function takeFollowing(state: State, following: State['following']): State {
  const isFirst = state.following === null;
  if (isOlder(following?.record, state.following?.record)) return state;
  const taken = { ...state, following };
  return isStopped(state) && !isFirst ? withStepLines(taken) : withoutFinishedRecord(taken);
}

/** A violation freezes the view, and shows its proof. */
function takeViolation(state: State, check: LiveView): Transition {
  const title = `Not linearizable: seen after ${count(check.checked, 'operation')}; the view is frozen`;
  const present = showPresent(state);
  const rules = present.status?.rules;
  const lines =
    rules === undefined
      ? check.proof
      : [brokenRulesText(rules), '', ...check.proof, '', 'F starts a fresh cluster.'];
  const mode = { kind: 'text', title, lines, scroll: 0, fromPrompt: false } as const;
  const shownProof = check.userProofs ?? 0;
  return withEffect({ ...present, check, mode, shownProof }, { kind: 'replay', move: 'freeze' });
}

/** Each proof about a key of the user opens. Of the load's proofs only the first does, and it waits while the user types. */
function opensProof({ shownProof, mode, word }: State, { verdict, userProofs = 0 }: LiveView): boolean {
  if (verdict !== 'not-linearizable') return false;
  return userProofs > (shownProof ?? 0) || (shownProof === null && mode.kind !== 'prompt' && word === null);
}

function takeActivity(state: State, changed: Partial<Activities>): State {
  const { tour } = changed;
  // Keep the list unchanged while a message is selected.
  const isOther =
    changed.messages?.link.from !== state.messages?.link.from ||
    changed.messages?.link.to !== state.messages?.link.to;
  if (isNoNews(state, changed)) return state;
  if (changed.following !== undefined) return takeFollowing(state, changed.following);
  if (changed.messages != null && state.message !== null && !isOther) return state;
  const place = {
    ...(changed.clients == null ? {} : { client: placeOfSelected(state, changed.clients) }),
    ...(changed.lesson === undefined ? {} : { lessonScroll: 0 }),
    ...(changed.store == null ? {} : withSelectedKey(state, changed.store)),
  };
  const isAfterTour = tour === undefined ? state.isAfterTour : tour === null && state.tour !== null;
  const front = tour == null ? {} : placeOfTour(state, tour);
  return { ...state, ...changed, ...place, isAfterTour, ...front };
}

/** Events that come from the cluster, and not from the user. */
const OF_THE_CLUSTER: ReadonlySet<SessionEvent['kind']> = new Set([
  'status',
  'answer',
  'late-reply',
  'fates',
  'phase',
  'activity',
]);

/** Lets a lesson go on that has waited for its replay. */
function afterReplay(state: State): Transition {
  const { lesson, cursor } = state;
  if (lesson?.state !== 'replaying' || cursor !== null) return only(state);
  const next: State = { ...state, lesson: { ...lesson, state: 'acting' } };
  return withEffect(next, { kind: 'script', move: 'next' });
}

export function update(state: State, sessionEvent: SessionEvent, language: CommandLanguage): Transition {
  return andThen(takeEvent(state, sessionEvent, language), next =>
    afterReplay(withFreshExplanation(withLogPlace(next))),
  );
}

function takeEvent(state: State, sessionEvent: SessionEvent, language: CommandLanguage): Transition {
  const check = sessionEvent.kind === 'activity' ? sessionEvent.changed.check : null;
  if (check != null && opensProof(state, check)) return takeViolation(state, check);
  if (check?.verdict === 'linearizable' && state.shownProof !== null)
    return takeEvent({ ...state, shownProof: null }, sessionEvent, language);
  if (state.present !== null && OF_THE_CLUSTER.has(sessionEvent.kind)) {
    return inPresent(state, present => takeEvent(present, sessionEvent, language));
  }
  switch (sessionEvent.kind) {
    case 'input': {
      const around: Surroundings = { language, nowMs: sessionEvent.nowMs };
      const { event } = sessionEvent;
      if (event.kind === 'answer') return only(takeBackground(state, event));
      if (event.kind === 'key') return typeKey(state, event, pressIn(around), language);
      return actNow(beginText(state), at => pasteText(at, event.text, around));
    }
    case 'typing-paused':
      return endWord(state, pressIn({ language, nowMs: sessionEvent.nowMs }));
    case 'mouse': {
      const around: Surroundings = { language, nowMs: sessionEvent.nowMs };
      const press = pressIn(around);
      return andThen(endWord(state, press), at => {
        const clicked = mouseInput(at, sessionEvent.button, sessionEvent.pointed, around);
        return 'press' in clicked ? press(at, keyNamed(clicked.press)) : clicked;
      });
    }
    case 'status':
      return only(takeStatus(state, sessionEvent.status));
    case 'answer':
      return takeReply(state, sessionEvent);
    case 'late-reply':
      return only(takeLateReply(state, sessionEvent));
    case 'fates':
      return only(takeFates(state, sessionEvent));
    case 'size':
      return only({
        ...state,
        columns: sessionEvent.columns,
        rows: sessionEvent.rows,
        repaints: state.repaints + 1,
      });
    case 'repaint':
      return only({ ...state, repaints: state.repaints + 1 });
    case 'phase':
      return only({ ...state, phase: sessionEvent.phase });
    case 'toast':
      return only({ ...state, toast: sessionEvent.toast });
    case 'cursor':
      return only(showMoment(state, sessionEvent));
    case 'quiet':
      return afterQuiet(state, sessionEvent.wasPasted === true, language);
    case 'tick':
      return only(withWriteAt({ ...state, nowMs: sessionEvent.nowMs }, sessionEvent.nowMs));
    case 'progress': {
      const { id, progress, takesMs } = sessionEvent;
      return only({
        ...state,
        jobs: state.jobs.map(job => (job.id === id ? { ...job, progress, takesMs } : job)),
      });
    }
    case 'present':
      return only({ ...showPresent(state), lastReplay: sessionEvent.lastReplay ?? null });
    case 'activity':
      return only(takeActivity(state, sessionEvent.changed));
    case 'calls':
      return only(takeCalls(state, sessionEvent));
    case 'text': {
      const { title, lines } = sessionEvent;
      return only({ ...state, mode: { kind: 'text', title, lines, scroll: 0, fromPrompt: false } });
    }
    case 'entry':
    case 'key':
    case 'life':
      return only(takeDetails(state, sessionEvent));
  }
}
