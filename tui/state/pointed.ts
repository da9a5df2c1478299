/**
 * What is under the mouse pointer.
 *
 * @module
 */
import type { PanelId, State } from './state.ts';

/** Effect of a click: it presses a key, or it changes the selection. */
export type Click = { readonly press: string } | { readonly select: Partial<State> };

export interface Pointed {
  /** Null: there is no panel, or a window covers it. */
  readonly panel: PanelId | null;
  readonly click: Click | null;
}
