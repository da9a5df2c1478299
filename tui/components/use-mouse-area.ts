import type { DOMElement } from 'ink';
import { useContext } from 'react';
import { PanelContext } from '../hooks/use-panel.ts';
import { markArea } from '../ink-workarounds/mouse-areas.ts';
import type { Click } from '../state/pointed.ts';

/**
 * Returns the `ref` that makes a box a target of the mouse.
 *
 * @param clickAt returns the effect of a click at this distance from the upper left corner of the box
 */
export function useMouseArea(clickAt: ((column: number, row: number) => Click) | null = null) {
  const panel = useContext(PanelContext)?.id ?? null;
  return (box: DOMElement | null): void => markArea(box, { panel, clickAt });
}
