import { type Key, useInput } from 'ink';
import { useCallback } from 'react';
import type { KeyPress } from '../terminal/input.ts';

/** Names in the table of keys, by the flags of Ink. */
const NAMES = {
  upArrow: 'up',
  downArrow: 'down',
  leftArrow: 'left',
  rightArrow: 'right',
  pageUp: 'page-up',
  pageDown: 'page-down',
  home: 'home',
  end: 'end',
  return: 'enter',
  escape: 'escape',
  tab: 'tab',
  backspace: 'backspace',
  delete: 'delete',
} as const satisfies Partial<Record<keyof Key, string>>;

const FLAGS = Object.keys(NAMES) as readonly (keyof typeof NAMES)[];

function keyPressOf(input: string, key: Key): KeyPress {
  const modifiers = (key.ctrl ? 'ctrl-' : '') + (key.meta ? 'alt-' : '');
  const flag = FLAGS.find(name => key[name]);
  if (flag !== undefined) {
    return { kind: 'key', name: modifiers + (key.shift ? 'shift-' : '') + NAMES[flag], text: '' };
  }
  return {
    kind: 'key',
    name: modifiers + (input === ' ' ? 'space' : input),
    text: modifiers === '' ? input : '',
  };
}

/** Calls `onKey` for each key, with its name in the table of keys: `x`, `enter`, `ctrl-u`. */
export function useKeys(onKey: (key: KeyPress) => void): void {
  useInput(useCallback((input, key) => onKey(keyPressOf(input, key)), [onKey]));
}
