import { createContext, useContext } from 'react';
import type { Size } from '../layout/frame-size.ts';
import type { PanelId } from '../state/state.ts';

/** A panel, and the number of cells inside its frame. */
export interface PanelSlot extends Size {
  readonly id: PanelId;
}

export const PanelContext = createContext<PanelSlot | null>(null);

/** Returns the room of the surrounding panel, so that a list can render only the rows that fit. */
export function usePanel(): PanelSlot {
  const slot = useContext(PanelContext);
  if (slot === null) throw new Error('this component must be rendered inside a panel');
  return slot;
}
