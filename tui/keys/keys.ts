/**
 * The table of all keys. It determines the action of each key, and the help, the bottom line and the manual are
 * generated from it.
 *
 * @module
 */

import { isLookingBack, isRecorded } from '../state/cursor.ts';
import { willStandStill } from '../state/expected-speed.ts';
import { mayStartAfresh } from '../state/fresh-start.ts';
import { isGuided } from '../state/guided.ts';
import type { PanelId } from '../state/state.ts';
import { ACTIVITY_KEYS } from './activity-keys.ts';
import { CLIENT_KEYS } from './client-keys.ts';
import type { ActionName, KeyBinding, KeyContext, KeyScope } from './key-binding.ts';
import { TIME_KEYS } from './time-keys.ts';

export type { ActionName, KeyBinding, KeyScope } from './key-binding.ts';

const NODE_PANELS = ['nodes', 'log', 'roles'] as const;

export const KEYS: readonly KeyBinding[] = [
  ...ACTIVITY_KEYS,
  ...CLIENT_KEYS,
  {
    keys: ['?'],
    scopes: ['panels'],
    action: 'help',
    summary: 'show the help for this panel; tab then shows all help',
    footer: 'help',
  },
  { keys: [':'], scopes: ['panels'], action: 'prompt', summary: 'type a command' },
  { keys: ['tab'], scopes: ['panels'], action: 'focus-next', summary: 'next panel', footer: 'panel' },
  { keys: ['shift-tab'], scopes: ['panels'], action: 'focus-previous', summary: 'previous panel' },
  {
    keys: ['x'],
    scopes: NODE_PANELS,
    action: 'kill',
    summary: 'kill the node, as in a crash',
    footer: 'kill',
  },
  {
    keys: ['r'],
    scopes: NODE_PANELS,
    action: 'revive',
    summary: 'revive the node; if it runs, the node that died last',
    footer: 'revive',
  },
  {
    keys: ['p'],
    scopes: NODE_PANELS,
    action: 'pause',
    summary: 'pause or resume the node',
    footer: 'pause',
  },
  {
    keys: ['i'],
    scopes: NODE_PANELS,
    action: 'isolate',
    summary: 'cut all links of the node',
    footer: 'isolate',
  },
  { keys: ['I'], scopes: NODE_PANELS, action: 'rejoin', summary: 'heal all links of the node' },
  { keys: ['t'], scopes: NODE_PANELS, action: 'transfer', summary: 'transfer leadership to the node' },
  { keys: ['s'], scopes: NODE_PANELS, action: 'snapshot', summary: 'take a snapshot on the node' },
  {
    keys: ['+', '='],
    scopes: ['links'],
    action: 'loss-more',
    summary: 'lose 10 % more of the messages',
    footer: 'loss',
    footerKey: '+-',
  },
  { keys: ['-', '_'], scopes: ['links'], action: 'loss-less', summary: 'lose 10 % fewer' },
  {
    keys: ['.'],
    scopes: ['links'],
    action: 'loss-type',
    summary: 'type the share of lost messages, from 0 to 1',
    footer: 'type',
  },
  { keys: ['0', 'backspace', 'delete'], scopes: ['links'], action: 'loss-none', summary: 'lose no messages' },
  { keys: ['X', 'x'], scopes: ['links'], action: 'loss-cut', summary: 'cut the link', footer: 'cut' },
  {
    keys: ['s'],
    scopes: ['links'],
    action: 'symmetric',
    summary: 'edit both directions at once, or only one',
    footer: 'both',
  },
  {
    keys: ['v'],
    scopes: ['links'],
    action: 'messages',
    summary: 'show the messages of the link',
    footer: 'messages',
  },
  {
    keys: ['m'],
    scopes: ['links'],
    action: 'metric',
    summary: 'switch between loss, delay, drops/s and messages/s',
    footer: 'metric',
  },
  {
    keys: ['/'],
    scopes: ['panels'],
    action: 'filter',
    summary: 'filter nodes, links, events or keys; start with ! to exclude matches',
    footer: 'filter',
  },
  {
    keys: ['e'],
    scopes: ['events'],
    action: 'filter-kind',
    summary: 'show all events, or only elections, faults, commands or trouble',
    footer: 'kind',
  },
  {
    keys: ['o'],
    scopes: ['events'],
    action: 'filter-node',
    summary: 'show only the events of the selected node, or all',
    footer: 'only node',
  },
  { keys: ['up', 'k'], scopes: ['panels', 'overlay'], action: 'up', summary: 'up', shown: '↑ k' },
  { keys: ['down', 'j'], scopes: ['panels', 'overlay'], action: 'down', summary: 'down', shown: '↓ j' },
  {
    keys: ['left', 'h'],
    scopes: ['panels'],
    action: 'left',
    summary: 'left; in tables: sort by the previous column',
    shown: '← h',
  },
  {
    keys: ['right', 'l'],
    scopes: ['panels'],
    action: 'right',
    summary: 'right; in tables: sort by the next column',
    shown: '→ l',
  },
  {
    keys: ['o'],
    scopes: ['nodes', 'store', 'clients'],
    action: 'order-reverse',
    summary: 'reverse the order of the rows',
  },
  {
    keys: ['y'],
    scopes: ['panels', 'overlay'],
    action: 'copy',
    summary: 'copy the selection, or the text of a window',
  },
  {
    keys: ['page-up', 'ctrl-u', 'ctrl-b'],
    scopes: ['panels', 'overlay'],
    action: 'page-up',
    summary: 'half a page up',
    shown: 'pgup ctrl-u',
  },
  {
    keys: ['page-down', 'ctrl-d', 'ctrl-f', 'space'],
    scopes: ['panels', 'overlay'],
    action: 'page-down',
    summary: 'half a page down',
    shown: 'pgdn ctrl-d space',
  },
  { keys: ['home', 'g'], scopes: ['panels', 'overlay'], action: 'first', summary: 'first or oldest' },
  {
    keys: ['end', 'G'],
    scopes: ['panels', 'overlay'],
    action: 'last',
    summary: 'last; in the events: follow the newest',
  },
  {
    keys: ['enter'],
    scopes: ['panels'],
    action: 'explain',
    summary: 'explain the selected item',
    footer: 'explain',
  },
  {
    keys: ['z'],
    scopes: ['panels'],
    action: 'zoom',
    summary: 'show this panel alone, or all panels',
    footer: 'zoom',
  },
  {
    keys: ['f'],
    scopes: ['panels'],
    action: 'replay-freeze',
    summary: 'freeze the view, or return to the present; the cluster keeps running',
  },
  ...TIME_KEYS,
  { keys: ['V'], scopes: ['panels'], action: 'view', summary: 'switch between the overview and the tables' },
  { keys: ['K'], scopes: ['panels'], action: 'kill-leader', summary: 'kill the leader' },
  {
    keys: ['F'],
    scopes: ['panels', 'overlay'],
    when: mayStartAfresh,
    action: 'fresh',
    summary: 'after a rule was off: start a fresh cluster',
  },
  { keys: ['C'], scopes: ['panels'], action: 'cancel', summary: 'cancel the newest job, such as a test' },
  { keys: ['H'], scopes: ['panels'], action: 'heal', summary: 'heal all links', footer: 'heal' },
  {
    keys: ['u'],
    scopes: ['panels'],
    action: 'undo',
    summary: 'undo your last change to the cluster',
    footer: 'undo',
  },
  {
    keys: ['T'],
    scopes: ['panels'],
    action: 'tour',
    summary: 'open the menu of tour, scenes and scripts',
  },
  {
    keys: ['1', '2', '3', '4', '5', '6', '7', '8', '9', '0'],
    scopes: ['panels'],
    action: 'focus-panel',
    summary: 'focus and enlarge a panel; 0 is the tenth (in the links: alt-0)',
    shown: '1–9 0',
  },
  {
    keys: ['alt-1', 'alt-2', 'alt-3', 'alt-4', 'alt-5', 'alt-6', 'alt-7', 'alt-8', 'alt-9', 'alt-0'],
    scopes: ['panels'],
    action: 'focus-panel',
    summary: 'the same',
    shown: 'alt-1–9 0',
  },
  {
    keys: ['M', 'm'],
    scopes: ['panels'],
    action: 'mouse',
    summary: 'turn the mouse on or off (in the links: only M); a click selects or presses a key',
  },
  {
    keys: ['W'],
    scopes: ['panels'],
    action: 'page',
    summary: 'write a web page that plays the last ten minutes, or the replay',
  },
  { keys: ['S'], scopes: ['panels'], action: 'screenshot', summary: 'write the screen to a text file' },
  {
    keys: ['escape'],
    scopes: ['panels'],
    action: 'back',
    summary: 'leave zoom and filters; cancel a search',
  },
  { keys: ['ctrl-l'], scopes: ['panels', 'overlay'], action: 'repaint', summary: 'draw the screen again' },
  { keys: ['ctrl-z'], scopes: ['panels', 'overlay'], action: 'suspend', summary: 'suspend; fg resumes' },
  {
    keys: ['ctrl-c'],
    scopes: ['panels', 'overlay', 'confirm', 'confirm-attached'],
    action: 'interrupt',
    summary: 'quit; press twice to skip the confirmation',
  },
  { keys: ['q'], scopes: ['panels'], action: 'quit', summary: 'quit', footer: 'quit' },
  {
    keys: ['escape', 'q', '?', 'enter'],
    scopes: ['overlay'],
    action: 'close',
    summary: 'close',
    footer: 'close',
    shown: 'esc',
  },
  { keys: ['y', 'Y'], scopes: ['confirm'], action: 'yes', summary: 'yes, do it', footer: 'yes', shown: 'y' },
  { keys: ['ctrl-y'], scopes: ['confirm-attached'], action: 'yes', summary: 'yes, do it', footer: 'yes' },
  {
    keys: ['n', 'N', 'escape', 'enter', 'q'],
    scopes: ['confirm', 'confirm-attached'],
    action: 'no',
    summary: 'no',
    footer: 'no',
    shown: 'n',
  },
];

const NAMED_KEYS =
  /^(?:(?:ctrl|alt|shift)-)*(?:[^\s]|f(?:[1-9]|1[0-2])|enter|tab|space|escape|backspace|delete|insert|home|end|page-up|page-down|up|down|left|right)$/u;

/** Whether the name has the form of a key name of the input decoder. */
export const isKeyName = (name: string): boolean => NAMED_KEYS.test(name);

/** Keys of the command line, for help and manual. The line editor and the prompt implement them. */
export const PROMPT_KEYS: readonly { readonly keys: string; readonly summary: string }[] = [
  { keys: 'enter', summary: 'run the line' },
  { keys: 'tab', summary: 'complete; again: next suggestion' },
  { keys: '→ or end', summary: 'at the end of the line: accept the grey suggestion' },
  { keys: '↑ ↓', summary: 'earlier lines that begin with the same text' },
  { keys: 'ctrl-r', summary: 'search the history; again: next older match' },
  { keys: 'ctrl-a ctrl-e', summary: 'start, end of the line' },
  { keys: 'alt-b alt-f', summary: 'one word left, right' },
  { keys: 'ctrl-w ctrl-u ctrl-k', summary: 'cut the previous word, all before, all after the cursor' },
  { keys: 'ctrl-y', summary: 'paste the text that was cut' },
  { keys: 'ctrl-c', summary: 'clear the line; on an empty line: close' },
  { keys: 'esc', summary: 'close; ctrl-y restores the line' },
];

function isNodePanel(panel: PanelId): boolean {
  return (NODE_PANELS as readonly PanelId[]).includes(panel);
}

/** Actions with a hint in the bottom line that are not available with `--readonly`. */
export const CHANGING_ACTIONS: readonly ActionName[] = [
  'kill',
  'revive',
  'pause',
  'isolate',
  'heal',
  'undo',
  'loss-more',
  'loss-type',
  'loss-cut',
  'symmetric',
  'client-break',
  'client-lose-reply',
  'client-lose-command',
  'client-silence',
  'clients-heal',
];

const FAULT_ACTIONS: ReadonlySet<ActionName> = new Set([
  'kill',
  'kill-leader',
  'pause',
  'isolate',
  'transfer',
  'undo',
  'loss-more',
  'loss-type',
  'loss-cut',
  'client-break',
  'client-lose-reply',
  'client-lose-command',
  'client-silence',
  'client-delay',
] as const);

/** A key causes no fault while the screen shows the past, because the user does not see what the fault would hit. */
export const isWithheld = ({ action }: KeyBinding, { cursor }: KeyContext): boolean =>
  cursor?.isLive === true && FAULT_ACTIONS.has(action);

/** Returns the key that confirms the current question. Ordinary typing must not confirm a change of an attached cluster. */
export const yesKey = ({ mode, facts }: KeyContext): 'y' | 'ctrl-y' =>
  facts?.isAttached === true && mode.kind === 'confirm' && mode.effect !== 'quit' ? 'ctrl-y' : 'y';

function scopesOf(context: KeyContext): readonly KeyScope[] {
  const { mode, focus, tour, cursor, status, isAfterTour, lastReplay, view, jobs = [] } = context;
  const only = (scope: KeyScope, applies: boolean): readonly KeyScope[] => (applies ? [scope] : []);
  switch (mode.kind) {
    case 'panels':
      return [
        ...only('asked', tour?.state === 'asking' && !isLookingBack(context)),
        ...only(
          'after-replay',
          cursor === null && lastReplay != null && focus === 'nodes' && view === 'overview',
        ),
        ...only('guided', isGuided(context)),
        ...only('past', cursor !== null),
        ...only('after-tour', isAfterTour === true),
        ...only('stopped', cursor === null && status != null && willStandStill(status, jobs)),
        // Keys that act on nodes have no effect in a trace.
        ...only(focus, !isRecorded(context) || !isNodePanel(focus)),
        'panels',
      ];
    case 'help':
    case 'text':
      return ['overlay'];
    case 'confirm':
    case 'offer':
      return [yesKey(context) === 'y' ? 'confirm' : 'confirm-attached'];
    case 'prompt':
    case 'reverse-search':
    case 'filter':
    case 'menu':
    case 'calls':
      return [];
  }
}

/**
 * Returns the current binding of a key. Keys of the focused panel take precedence over keys of all panels. Returns null
 * if the key has no binding.
 */
export function bindingOf(name: string, context: KeyContext): KeyBinding | null {
  for (const scope of scopesOf(context)) {
    const found = KEYS.find(
      ({ scopes, keys, when }) => scopes.includes(scope) && keys.includes(name) && when?.(context) !== false,
    );
    if (found !== undefined) return found;
  }
  return null;
}

/** Returns the keys for the bottom line, starting with those of the focused panel. */
export function footerBindings(context: KeyContext): readonly KeyBinding[] {
  // The tour and a lesson offer no keys that would disturb them.
  const scopes = scopesOf(context).filter(
    scope => !isGuided(context) || (scope !== 'stopped' && scope !== context.focus),
  );
  const bindings = scopes.flatMap(scope =>
    KEYS.filter(
      binding =>
        binding.footer !== undefined &&
        !isWithheld(binding, context) &&
        binding.scopes.includes(scope) &&
        bindingOf(binding.keys[0] ?? '', context) === binding,
    ),
  );
  // Of two keys that do the same, the bottom line offers the first.
  return bindings.filter(({ footer }, at) => bindings.findIndex(other => other.footer === footer) === at);
}

export function shownKeys(binding: KeyBinding): string {
  return binding.shown ?? binding.keys.join(' ');
}
