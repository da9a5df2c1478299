import { Box } from 'ink';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { FitRow } from '../components/fit-row.tsx';
import { KeyHint } from '../components/key-hint.tsx';
import { useAppState, useTheme } from '../hooks/use-app-state.ts';
import type { ActionName } from '../keys/key-binding.ts';
import { CHANGING_ACTIONS, footerBindings, type KeyBinding } from '../keys/keys.ts';
import { hasJobLine, hasLinkFault } from '../layout/screen-layout.ts';
import { isLookingBack } from '../state/cursor.ts';
import { isGuided, isLesson } from '../state/guided.ts';
import { shownJobs } from '../state/jobs.ts';
import { isOverview } from '../state/overview.ts';
import type { Mode, State } from '../state/state.ts';
import { hasTroubledWrite } from '../state/write-fates.ts';

/** The key as shown, its action, and the key that a click on the hint presses. */
type Hint = readonly [shown: string, word: string, press: string];

/** Hints for the modes in which the user types text. The key bindings do not apply there. */
const TYPING_HINTS: Partial<Record<Mode['kind'], readonly Hint[]>> = {
  prompt: [
    ['enter', 'run', 'enter'],
    ['tab', 'complete', 'tab'],
    ['↑↓', 'history', 'up'],
    ['ctrl-r', 'search', 'ctrl-r'],
    ['esc', 'leave', 'escape'],
  ],
  'reverse-search': [
    ['enter', 'run', 'enter'],
    ['ctrl-r', 'older', 'ctrl-r'],
    ['esc', 'edit', 'escape'],
  ],
  filter: [
    ['enter', 'keep the filter', 'enter'],
    ['esc', 'drop it', 'escape'],
    ['↑↓', 'select', 'down'],
  ],
  calls: [
    ['enter', 'details', 'enter'],
    ['↑↓', 'choose', 'down'],
    ['esc', 'close', 'escape'],
  ],
  menu: [
    ['enter', 'play it', 'enter'],
    ['↑↓', 'choose', 'down'],
    ['esc', 'close', 'escape'],
  ],
  help: [
    ['tab', 'all or fewer', 'tab'],
    ['a–z', 'search', ''],
    ['↑↓', 'scroll', 'page-down'],
    ['esc', 'close', 'escape'],
  ],
};

/** The keys for the first minute. They replace the hints of the ring. */
const FIRST_HINTS: readonly Hint[] = [
  ['?', 'help', '?'],
  ['x', 'kill', 'x'],
  ['r', 'revive', 'r'],
  ['P', 'stop time', 'P'],
  ['T', 'tour', 'T'],
  ['V', 'tables', 'V'],
  ['i', 'isolate', 'i'],
  ['enter', 'explain', 'enter'],
  ['tab', 'panel', 'tab'],
  ['u', 'undo', 'u'],
];

const OF_SLOW_REPLAY: readonly ActionName[] = [
  'replay-play',
  'replay-step-back',
  'replay-step-on',
  'replay-stage-back',
  'replay-end',
];
const FATE_HINT: Hint = ['L', 'fate of your write', 'L'];
const HEAL_HINT: Hint = ['H', 'heal', 'H'];
const CANCEL_HINT: Hint = ['C', 'cancel', 'C'];

/** Returns the keys that the situation calls for. They come first. */
function urgentHints(state: State): readonly Hint[] {
  if (state.mode.kind !== 'panels') return [];
  const isUsersTurn = !isLookingBack(state) && !isGuided(state);
  // The line of a job has this hint itself.
  const hasWaitingCall = shownJobs(state).some(({ isKeyCommand }) => isKeyCommand) && !hasJobLine(state);
  const isStopped = state.status !== null && standsStill(state.status);
  return [
    ...(!isLesson(state) && hasTroubledWrite(state.events, state.nowMs) ? [FATE_HINT] : []),
    ...(isUsersTurn && !state.facts.isReadOnly && hasLinkFault(state) ? [HEAL_HINT] : []),
    ...(isUsersTurn && hasWaitingCall && !isStopped ? [CANCEL_HINT] : []),
  ];
}

const hasFirstHints = (state: State): boolean =>
  isOverview(state) &&
  state.focus === 'nodes' &&
  state.mode.kind === 'panels' &&
  state.cursor === null &&
  !isGuided(state) &&
  !state.facts.isReadOnly &&
  !(state.status !== null && standsStill(state.status));

const hintOf = ({ footerKey, shown, footer = '', keys: [first = ''] }: KeyBinding): Hint => [
  footerKey ?? shown ?? first,
  footer,
  first,
];

/** As many of the valid keys as fit. The key that quits always has room. */
export function KeyBar() {
  const state = useAppState();
  const { ascii } = useTheme();
  const typing = TYPING_HINTS[state.mode.kind];
  const bindings = (typing === undefined ? footerBindings(state) : []).filter(
    ({ action }) => !state.facts.isReadOnly || !CHANGING_ACTIONS.includes(action),
  );
  const usual = hasFirstHints(state)
    ? FIRST_HINTS
    : bindings.filter(({ action }) => action !== 'quit').map(hintOf);
  const ofReplay =
    isGuided(state) || isLookingBack(state)
      ? []
      : bindings.filter(({ action }) => OF_SLOW_REPLAY.includes(action));
  const urgent = [...urgentHints(state), ...ofReplay.map(hintOf)];
  const hints = typing ?? [...urgent, ...usual.filter(([name]) => !urgent.some(([shown]) => shown === name))];
  const show = ([name, does, press]: Hint) => (
    <KeyHint
      key={name}
      name={ascii ? name.replace('↑↓', 'up/down').replace('←', 'left').replace('→', 'right') : name}
      does={does}
      press={press}
      as="dim"
    />
  );
  return (
    <Box height={1} flexShrink={0} paddingX={1} columnGap={2}>
      <FitRow flexGrow={1} flexBasis={0} columnGap={2}>
        {hints.map(show)}
      </FitRow>
      {bindings
        .filter(({ action }) => action === 'quit')
        .map(hintOf)
        .map(show)}
    </Box>
  );
}
