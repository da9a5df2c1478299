/**
 * Keys that control the time of a live cluster: go back to the past, slow down, and run step by step.
 *
 * @module
 */
import type { KeyBinding } from './key-binding.ts';

export const TIME_KEYS: readonly KeyBinding[] = [
  {
    keys: ['['],
    scopes: ['panels'],
    action: 'replay-step-back',
    summary: 'view the past, one event back; ] goes forward',
  },
  {
    keys: ['{'],
    scopes: ['panels'],
    action: 'replay-far-back',
    summary: 'go back ten seconds; } goes forward',
  },
  {
    keys: ['%'],
    scopes: ['panels'],
    action: 'time-slower',
    summary: 'slow the cluster down, to follow an election vote by vote',
  },
  {
    keys: ['*'],
    scopes: ['panels'],
    action: 'time-faster',
    summary: 'speed the cluster up, to at most real time',
  },
  {
    keys: ['P'],
    scopes: ['panels'],
    action: 'time-stop',
    summary: 'stop or continue all nodes and messages',
  },
  {
    keys: ['.'],
    scopes: ['stopped'],
    action: 'time-step',
    summary:
      'go to the next event of your command, the election or the repair; otherwise to the next message',
    footer: 'next',
  },
  {
    keys: ['D'],
    scopes: ['stopped'],
    action: 'time-drop',
    summary: 'drop the next message',
    footer: 'drop',
  },
  {
    keys: [','],
    scopes: ['stopped'],
    action: 'time-step-message',
    summary: 'continue until the next message of any kind arrives',
  },
  {
    keys: ['>'],
    scopes: ['stopped'],
    action: 'time-step-term',
    summary: 'continue until a node changes its term',
    footer: 'next term',
  },
  {
    keys: ['space'],
    scopes: ['stopped'],
    action: 'time-stop',
    summary: 'continue',
    footer: 'go on',
  },
];
