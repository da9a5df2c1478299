/**
 * Groups the keys for the help and the manual.
 *
 * @module
 */
import { KEYS, type KeyBinding, type KeyScope } from './keys.ts';

/** Sections of the help and of the manual. Each lists the keys of one scope. */
export const KEY_SECTIONS: readonly {
  readonly title: string;
  readonly scope: KeyScope;
  readonly note: string;
}[] = [
  { title: 'Everywhere', scope: 'panels', note: '' },
  { title: 'Tour and lessons', scope: 'guided', note: 'instead of the keys of the panels' },
  { title: 'Questions of the tour', scope: 'asked', note: 'when the tour asks what you expect' },
  { title: 'After a slow replay', scope: 'after-replay', note: 'until your next fault or write, or esc' },
  { title: 'Stopped time', scope: 'stopped', note: 'after P, speed 0 or a step' },
  { title: 'Nodes, log and roles', scope: 'nodes', note: 'for the selected node' },
  { title: 'Links', scope: 'links', note: 'for the selected link of the matrix, from row to column' },
  { title: 'Events', scope: 'events', note: '' },
  { title: 'Keys of the store', scope: 'store', note: '' },
  { title: 'Messages', scope: 'messages', note: '← and → select other receivers' },
  { title: 'Clients', scope: 'clients', note: 'for the selected client' },
  { title: 'Session', scope: 'session', note: 'while a script runs' },
  { title: 'The past', scope: 'past', note: 'in a slow replay, after [ or f, and with --replay' },
  { title: 'Windows', scope: 'overlay', note: 'over the panels' },
  { title: 'Questions', scope: 'confirm', note: 'before changes that cannot be undone or stop clients' },
  { title: 'Questions with --connect', scope: 'confirm-attached', note: 'before a key causes a fault' },
];

export function bindingsOf(scope: KeyScope): readonly KeyBinding[] {
  return KEYS.filter(binding => binding.scopes.includes(scope));
}
