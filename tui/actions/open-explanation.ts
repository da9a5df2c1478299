/**
 * Opens an explanation at once. The content of its entry, key or call is requested and added later.
 *
 * @module
 */
import type { Explanation } from '../../src/explain/texts/explanation.js';
import { entryHolders } from '../explain/explain-entry.js';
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
