/**
 * The action of each key. An action that changes the cluster sends a line of the command language, as if the user had
 * typed it.
 *
 * @module
 */

import type { ShownClient } from '../../src/explain/view/activity-views.ts';
import { isForeign } from '../../src/explain/view/status-facts.ts';
import { selectedSubject } from '../explain/explain.ts';
import type { ActionName } from '../keys/keys.ts';
import { lessonPage } from '../layout/lesson-lines.ts';
import { layoutFor } from '../layout/screen-layout.ts';
import { isLookingBack, isSlowReplay } from '../state/cursor.ts';
import { EVENT_FILTERS, shownLine } from '../state/event-lines.ts';
import { isGuided } from '../state/guided.ts';
import { namedClient, selectedClient } from '../state/lists/clients.ts';
import { selectedKey } from '../state/lists/key-list.ts';
import { messageFilters } from '../state/lists/message-list.ts';
import { FAR, moveSelection } from '../state/lists/selection.ts';
import type { LocalCommand } from '../state/local-command.ts';
import { isOverview } from '../state/overview.ts';
import { EMPTY_LINE } from '../state/prompt/line-editor.ts';
import { send, sendUndoable, withoutEndedLesson } from '../state/send.ts';
import { digitOf, LINK_METRICS, PANELS, type State } from '../state/state.ts';
import { type ActionHandler, note, only, type ReplayMove, withEffect } from '../state/step.ts';
import { linesBack } from '../state/undoable-commands.ts';
import { openCalls } from './calls-input.ts';
import { copy } from './copy-action.ts';
import { dropFilter, openFilter, withQuery } from './filter-input.ts';
import { cancelJobs } from './job-actions.ts';
import { changeLoss, clearLoss, cutLink, toggleSymmetric, typeLoss } from './link-actions.ts';
import { openMenu } from './menu-input.ts';
import { heal, isolateNode, killLeader, killNode, onNode, pauseNode, reviveNode } from './node-actions.ts';
import { openExplanation } from './open-explanation.ts';
import { answerNo, answerYes, interrupt, quit } from './questions.ts';
import { reverseOrder, sortOrMove } from './sort-actions.ts';
import { dropMessage, faster, slower, stepEvent, stepMessage, stepTerm, stopOrGoOn } from './time-actions.ts';

/** Sends a command about the selected client. */
function onClient(line: (client: ShownClient, state: State) => string): ActionHandler {
  return (state, _key, around) => {
    const client = selectedClient(state);
    if (client !== null) return sendUndoable(state, [line(client, state)], around.nowMs);
    return note(state, 'no client is selected');
  };
}

/** Switches a fault of the whole connection on or off. A matching fault that was set by a typed command is switched off too. */
function toggled(kind: 'silence' | 'delay', words: string): ActionHandler {
  return onClient((client, { clients }) => {
    const set = clients?.faults.find(
      ({ effect, clients: which, commands }) =>
        effect.kind === kind &&
        commands === null &&
        which.node === client.node &&
        which.address === client.address,
    );
    return set === undefined ? `${namedClient(client)} ${words}` : `clients heal ${set.id}`;
  });
}

/** Returns the next (or previous) item. After the last item comes the first. */
function cycle<Item>(items: readonly Item[], current: Item, step: number): Item {
  const next = items[(items.indexOf(current) + step + items.length) % items.length];
  return next ?? current;
}

/** Returns the panels on the screen in their order. Tab moves only between these panels. */
function visiblePanels(state: State): readonly State['focus'][] {
  const { focus } = state;
  const layout = layoutFor({ ...state, focus: 'nodes', zoomed: false, enlarged: null });
  if (layout.kind === 'too-small') return [focus];
  const placed = layout.bands.flatMap(band => (band.kind === 'panels' ? band.panels : []));
  return PANELS.filter(panel => placed.some(one => one.panel === panel));
}

function focusStep(step: 1 | -1): ActionHandler {
  return state => {
    const panels = state.zoomed ? PANELS : visiblePanels(state);
    return only({
      ...state,
      enlarged: null,
      focus: panels.includes(state.focus) ? cycle(panels, state.focus, step) : (panels[0] ?? 'nodes'),
    });
  };
}

function move(down: number, right: number): ActionHandler {
  return state => only(moveSelection(state, down, right));
}

const HALF_PAGE = 8;

function closeOverlay(state: State): State {
  const isOverPrompt = state.mode.kind === 'text' && state.mode.fromPrompt;
  return { ...state, mode: { kind: isOverPrompt ? 'prompt' : 'panels' } };
}

/** Returns the commands that cancel a search. In the overview, they also undo `browse`, `database` and `watch`. */
function allKeysAgain(state: State): readonly LocalCommand[] {
  const { store } = state;
  if (store === null) return [];
  const commands: LocalCommand[] = [];
  const isSearching = store.search?.isDone === false;
  if (store.prefix !== '' && (isSearching || isOverview(state)))
    commands.push({ kind: 'browse', prefix: '' });
  if (!isOverview(state)) return commands;
  if (store.database !== 0) commands.push({ kind: 'database', database: 0 });
  if (store.watch !== null) commands.push({ kind: 'watch', key: null });
  return commands;
}

/** The digit of an enlarged panel makes it small again. */
const focusPanel: ActionHandler = (state, key) => {
  const focus = PANELS.find(panel => digitOf(panel) === key.slice(-1)) ?? state.focus;
  const isLarge = state.focus === focus && state.enlarged === focus;
  return only({ ...state, focus, enlarged: isLarge ? null : focus });
};

const goHome: ActionHandler = state => withEffect(state, { kind: 'local', command: { kind: 'home' } });

/** Shows the rest of a long caption, or lets the tour or the script continue. After the end of the script, returns to the user's cluster. */
const nextText: ActionHandler = (state, key, around) => {
  const { lesson, lessonScroll } = state;
  if (isLookingBack(state)) return withEffect(state, { kind: 'replay', move: 'step-on' });
  if (state.tour !== null) return withEffect(state, { kind: 'tour', move: 'next' });
  if (isSlowReplay(state))
    return withEffect(state, { kind: 'replay', move: key === 'enter' ? 'end' : 'step-on' });
  if (lesson?.state === 'ended') return goHome(state, key, around);
  if (lesson?.state !== 'reading') return only(state);
  const { lines, hasMore } = lessonPage(lesson, state);
  if (hasMore) return only({ ...state, lessonScroll: lessonScroll + lines.length });
  return withEffect(state, { kind: 'script', move: 'next' });
};

/**
 * Leaves a guest cluster, or removes all filters and the zoom. The event selected by a filter stays selected in the
 * full list. Without a filter, the events follow the newest again.
 */
const back: ActionHandler = (state, key, around) => {
  const isDone = state.script?.state !== 'running';
  if (state.facts.isGuest === true && isDone) return goHome(state, key, around);
  const { state: unfiltered, effects } = dropFilter(state);
  const { filter, text, node } = unfiltered.query;
  const isFiltered = unfiltered !== state || filter !== 'all' || text !== '' || node !== null;
  const all = withQuery(unfiltered, { filter: 'all', text: '', node: null });
  const eventScroll = isFiltered ? all.eventScroll : 0;
  // A panel that the first screen lacks would keep its room.
  const focus = isOverview(state) && !visiblePanels(state).includes(all.focus) ? 'nodes' : all.focus;
  return {
    state: {
      ...withoutEndedLesson(all),
      eventScroll,
      focus,
      zoomed: false,
      enlarged: null,
      welcome: false,
      lastReplay: null,
    },
    effects: [...effects, ...allKeysAgain(state).map(command => ({ kind: 'local', command }) as const)],
  };
};

/** From any panel of the tables, the key leads to the overview. */
const switchView: ActionHandler = state => {
  const isThere = state.view === 'overview';
  const view = isThere ? 'tables' : 'overview';
  const next: State = {
    ...state,
    view,
    zoomed: false,
    enlarged: null,
    focus: isThere ? state.focus : 'nodes',
  };
  if (isOverview(next) === isOverview(state))
    return note(state, 'the overview needs raftkv nodes and 70×20 characters, in the tour 70×22');
  return withEffect(next, { kind: 'remember-view', view });
};

function replayMove(move: ReplayMove): ActionHandler {
  return state => withEffect(state, { kind: 'replay', move });
}

/** Undoes the last command of this terminal, or explains why that is not possible. */
const undoLast: ActionHandler = (state, _key, around) => {
  const last = state.undo.at(-1);
  const { status } = state;
  if (last === undefined || status === null) return note(state, 'nothing to undo');
  const line = shownLine(last.line);
  const undone: State = { ...state, undo: state.undo.slice(0, -1) };
  if (typeof last.change !== 'string') {
    const next = undone.undo.length === 0 ? '' : '; press u again to undo the change before it';
    return note(undone, `"${line}" cannot be undone: ${last.change.stays}${next}`);
  }
  const lines = linesBack(last, status);
  if (lines.length > 0) return send(undone, lines, around.nowMs);
  // The status does not contain the change of the command yet.
  if (status.atMs === last.atMs) return note(state, `"${line}" is still running: undo it later`);
  return note(undone, `"${line}" has already been undone`);
};

export const ACTIONS: Readonly<Record<ActionName, ActionHandler>> = {
  quit,
  interrupt,
  cancel: state => cancelJobs(state, 'newest'),
  suspend: state => withEffect(state, { kind: 'suspend' }),
  repaint: state => withEffect(state, { kind: 'repaint' }),
  screenshot: state => withEffect(state, { kind: 'screenshot' }),
  page: state => withEffect(state, { kind: 'page' }),
  help: state => only({ ...state, mode: { kind: 'help', scroll: 0, filter: EMPTY_LINE } }),
  prompt: state => only({ ...state, mode: { kind: 'prompt' } }),
  'focus-next': focusStep(1),
  'focus-previous': focusStep(-1),
  'focus-panel': focusPanel,
  view: switchView,
  zoom: state => only({ ...state, zoomed: !state.zoomed }),
  back,
  // An impatient second Enter in the menu must not cover the first picture.
  explain: state => (state.isStarting ? only(state) : openExplanation(state, selectedSubject(state))),
  up: move(-1, 0),
  down: move(1, 0),
  left: sortOrMove(-1),
  right: sortOrMove(1),
  'page-up': move(-HALF_PAGE, 0),
  'page-down': move(HALF_PAGE, 0),
  first: move(-FAR, 0),
  last: move(FAR, 0),
  kill: killNode,
  revive: reviveNode,
  pause: pauseNode,
  isolate: isolateNode,
  rejoin: onNode(node => `heal ${node}`),
  transfer: onNode(node => `transfer ${node}`),
  snapshot: onNode(node => `snapshot ${node}`),
  'kill-leader': killLeader,
  fresh: state => withEffect(state, { kind: 'fresh' }),
  heal,
  'loss-more': changeLoss(drop => drop + 0.1),
  'loss-less': changeLoss(drop => drop - 0.1),
  'loss-type': typeLoss,
  'loss-none': clearLoss,
  'loss-cut': cutLink,
  symmetric: toggleSymmetric,
  metric: state => only({ ...state, metric: cycle(LINK_METRICS, state.metric, 1) }),
  undo: undoLast,
  tour: openMenu,
  filter: state => only(openFilter(state)),
  'order-reverse': reverseOrder,
  copy,
  'filter-kind': state => {
    const filter = cycle(EVENT_FILTERS, state.query.filter, 1);
    return only(withQuery(state, { ...state.query, filter }));
  },
  'filter-node': state => {
    const node = state.query.node === null ? state.node : null;
    return only(withQuery(state, { ...state.query, node }));
  },
  'guided-next': nextText,
  'tour-back': state => withEffect(state, { kind: 'tour', move: 'back' }),
  'tour-auto': state => withEffect(state, { kind: 'tour', move: 'auto' }),
  'guided-stop': (state, key, around) =>
    state.tour === null ? goHome(state, key, around) : withEffect(state, { kind: 'tour', move: 'stop' }),
  'tour-yes': state => withEffect(state, { kind: 'tour', move: 'yes' }),
  'tour-no': state => withEffect(state, { kind: 'tour', move: 'no' }),
  'client-break': onClient(client => `${namedClient(client)} break`),
  'client-lose-reply': onClient(client => `${namedClient(client)} lose reply of next *`),
  'client-lose-command': onClient(client => `${namedClient(client)} lose command of next *`),
  'client-silence': toggled('silence', 'silence'),
  'client-delay': toggled('delay', 'delay 200ms'),
  'clients-heal': (state, _key, around) => sendUndoable(state, ['clients heal'], around.nowMs),
  calls: openCalls,
  mouse: state => {
    const on = !state.mouse;
    const text = on ? 'mouse on; hold shift to select text' : 'mouse off';
    return {
      state: { ...state, mouse: on, toast: { kind: 'note', line: '', text } },
      effects: [{ kind: 'mouse', on }],
    };
  },
  watch: state => {
    const key = selectedKey(state)?.key;
    const isSame = key === undefined || key === state.store?.watch?.key;
    return withEffect(state, { kind: 'local', command: { kind: 'watch', key: isSame ? null : key } });
  },
  messages: state => {
    const { from, to } = state.link;
    const text = 'a node does not send messages to itself';
    return only(
      from === to && !isForeign(state.status)
        ? { ...state, toast: { kind: 'note', line: '', text } }
        : { ...state, focus: 'messages', message: null },
    );
  },
  'messages-filter': state =>
    only({ ...state, messageFilter: cycle(messageFilters(state), state.messageFilter, 1), message: null }),
  'messages-leave': state => only({ ...state, focus: 'links', zoomed: false, message: null }),
  'time-slower': slower,
  'time-faster': faster,
  'time-stop': stopOrGoOn,
  'time-step': stepEvent,
  'time-step-message': stepMessage,
  'time-drop': dropMessage,
  'time-step-term': stepTerm,
  'script-pause': state => withEffect(state, { kind: 'script', move: 'pause' }),
  'script-step': state => withEffect(state, { kind: 'script', move: 'step' }),
  'script-stop': state => withEffect(state, { kind: 'script', move: 'stop' }),
  'replay-play': replayMove('play'),
  'replay-freeze': state => {
    const isHeld = state.present !== null && state.cursor?.isPlaying === false && isLookingBack(state);
    return withEffect(state, { kind: 'replay', move: isHeld ? 'end' : 'freeze' });
  },
  'replay-stage-back': replayMove('stage-back'),
  'replay-event-on': replayMove('event-on'),
  'replay-event-back': replayMove('event-back'),
  'replay-step-on': replayMove('step-on'),
  // A held arrow stops at the first stage of a slow replay.
  'replay-step-back': (state, key) => {
    const staysInReplay = key === 'left' && isSlowReplay(state) && !isGuided(state);
    return withEffect(state, { kind: 'replay', move: staysInReplay ? 'stage-back' : 'step-back' });
  },
  'replay-second-on': replayMove('second-on'),
  'replay-second-back': replayMove('second-back'),
  'replay-far-on': replayMove('far-on'),
  'replay-far-back': replayMove('far-back'),
  'replay-begin': replayMove('begin'),
  'replay-end': replayMove('end'),
  'replay-faster': replayMove('faster'),
  'replay-slower': replayMove('slower'),
  close: state => only(closeOverlay(state)),
  yes: answerYes,
  no: answerNo,
};
