/**
 * Opens an explanation at once. The content of its entry, key or call is requested and added later.
 *
 * @module
 */
import type { Explanation } from '../../src/explain/texts/explanation.js';
import { entryHolders } from '../explain/explain-entry.js';
import { explainEvent } from '../explain/explain-event.js';
import type { State } from '../state/state.js';
import { only, type Transition, withEffect } from '../state/step.js';

export function openExplanation(state: State, text: Explanation): Transition {
  const explained: State = { ...state, mode: { kind: 'text', ...text, scroll: 0, fromPrompt: false } };
  const { key, life, sinceMs = 0, repliedAtMs, entry } = text;
  if (key !== undefined) return withEffect(explained, { kind: 'read-key', key });
  if (life !== undefined) {
    return withEffect(explained, {
      kind: 'read-life',
      life,
      sinceMs,
      ...(repliedAtMs === undefined ? {} : { repliedAtMs }),
    });
  }
  if (entry === undefined || state.status === null) return only(explained);
  return withEffect(explained, { kind: 'read-entry', at: entry, nodes: entryHolders(entry, state.status) });
}

/** Explains the command in the open window again, if the transition has changed its line. */
export function withFreshExplanation(before: State, transition: Transition): Transition {
  const { state, effects } = transition;
  const { mode, status } = state;
  if (mode.kind !== 'text' || mode.command === undefined || status === null) return transition;
  const [old, line] = [before, state].map(({ events }) => events.lines.find(({ id }) => id === mode.command));
  if (line === undefined || line === old) return transition;
  const opened = openExplanation(state, explainEvent(line, status));
  return { state: opened.state, effects: [...effects, ...opened.effects] };
}
