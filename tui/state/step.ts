/**
 * The result of a key or event: the next state, and the side effects.
 *
 * @module
 */

import type { TourMove } from '../../src/explain/tour/tour.ts';
import type { EntryAt } from '../../src/explain/view/selected.ts';
import type { LocalCommand } from './local-command.ts';
import type { CommandLanguage } from './prompt/command-language.ts';
import type { State } from './state.ts';

export type Effect =
  /** Send a command to the cluster. Its reply arrives with `id`. `follows`: it waits for the reply to the previous command. */
  | { readonly kind: 'execute'; readonly id: number; readonly line: string; readonly follows?: true }
  /** Cancel the commands with these ids. */
  | { readonly kind: 'cancel'; readonly ids: readonly number[] }
  | { readonly kind: 'remember'; readonly line: string }
  | { readonly kind: 'remember-view'; readonly view: State['view'] }
  | { readonly kind: 'quit' }
  /** Show the cluster at this address instead of starting one. */
  | { readonly kind: 'connect'; readonly address: string }
  /** Replace the own cluster with a new one. */
  | { readonly kind: 'fresh' }
  | { readonly kind: 'suspend' }
  | { readonly kind: 'repaint' }
  | { readonly kind: 'screenshot' }
  /** Write the recent past, or the recording, as a page for a browser. */
  | { readonly kind: 'page' }
  | { readonly kind: 'copy'; readonly text: string }
  | { readonly kind: 'mouse'; readonly on: boolean }
  /** Read the content of an entry from one of these nodes: the first one that replies. */
  | { readonly kind: 'read-entry'; readonly at: EntryAt; readonly nodes: readonly number[] }
  /** Read the content of a key. */
  | { readonly kind: 'read-key'; readonly key: string }
  /** Read the last calls of clients. */
  | { readonly kind: 'read-calls' }
  /** Read the life of a call or an entry. */
  | {
      readonly kind: 'read-life';
      readonly life: string;
      readonly sinceMs: number;
      readonly repliedAtMs?: number;
    }
  /** Execute a command of the terminal program itself. */
  | { readonly kind: 'local'; readonly command: LocalCommand }
  | { readonly kind: 'tour'; readonly move: TourMove }
  | { readonly kind: 'script'; readonly move: ScriptMove }
  | { readonly kind: 'replay'; readonly move: ReplayMove };

export type ReadEffect = Extract<Effect, { kind: `read-${string}` }>;

export type ReplayMove =
  | 'play'
  | 'freeze'
  /** One stage back within a slow replay, or back into the one that has just ended. */
  | 'stage-back'
  | 'event-on'
  | 'event-back'
  | 'step-on'
  | 'step-back'
  | 'second-on'
  | 'second-back'
  | 'far-on'
  | 'far-back'
  | 'begin'
  | 'end'
  | 'faster'
  | 'slower';

export type ScriptMove = 'pause' | 'step' | 'stop' | 'next';

export interface Transition {
  readonly state: State;
  readonly effects: readonly Effect[];
}

/** Input of the key handlers besides the state. */
export interface Surroundings {
  readonly language: CommandLanguage;
  readonly nowMs: number;
}

/** Handles a key. */
export type ActionHandler = (state: State, key: string, around: Surroundings) => Transition;

export function only(state: State): Transition {
  return { state, effects: [] };
}

/** Continues a transition with another one. */
export function andThen(first: Transition, next: (state: State) => Transition): Transition {
  const { state, effects } = next(first.state);
  return { state, effects: [...first.effects, ...effects] };
}

export function withEffect(state: State, effect: Effect): Transition {
  return { state, effects: [effect] };
}

/** Shows a short message and changes nothing else. */
export const note = (state: State, text: string): Transition =>
  only({ ...state, toast: { kind: 'note', line: '', text } });
