/**
 * Keys of the clients panel.
 *
 * @module
 */
import type { KeyBinding } from './key-binding.ts';

export const CLIENT_KEYS: readonly KeyBinding[] = [
  {
    keys: ['L'],
    scopes: ['panels'],
    action: 'calls',
    summary: 'list the last calls: yours, then slow and unanswered ones',
  },
  {
    keys: ['L'],
    scopes: ['clients', 'events'],
    action: 'calls',
    summary: 'list the last calls',
    footer: 'calls',
  },
  {
    keys: ['x'],
    scopes: ['clients'],
    action: 'client-break',
    summary: 'close its connection',
    footer: 'break',
  },
  {
    keys: ['r'],
    scopes: ['clients'],
    action: 'client-lose-reply',
    summary: 'execute its next command, but lose the reply',
    footer: 'lose reply',
  },
  {
    keys: ['c'],
    scopes: ['clients'],
    action: 'client-lose-command',
    summary: 'lose its next command without executing it',
    footer: 'lose command',
  },
  {
    keys: ['p'],
    scopes: ['clients'],
    action: 'client-silence',
    summary: 'stop all its traffic, or continue',
    footer: 'silence',
  },
  {
    keys: ['d'],
    scopes: ['clients'],
    action: 'client-delay',
    summary: 'delay its replies by 200 ms, on or off',
  },
  {
    keys: ['H'],
    scopes: ['clients'],
    action: 'clients-heal',
    summary: 'remove all client faults',
    footer: 'heal',
  },
];
