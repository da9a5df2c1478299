/**
 * Prepares text so that Ink gives it as many cells as a terminal does.
 *
 * Reason: Ink 6 joins Indic consonants into one cell, and keeps half of a wide character that a box covers.
 * Ends with: no version is known to. Check both at each upgrade.
 *
 * @module
 */
import { createContext } from 'react';
import { clustersOf, isSimple } from '../../src/base/display/clusters.js';

/** True for the panels while a window is open. */
export const CoveredContext = createContext(false);

/** Ends a style that no theme uses. It keeps Ink from joining Indic consonants, which terminals show in separate cells. */
const BREAK = '\x1b[55m';

/**
 * @param isCovered whether a window may cover the text. Wide characters then become dots, because Ink would draw the
 *   window's edge over one half of such a character and keep the other half, which shifts the row
 */
export function cellText(text: string, isCovered: boolean): string {
  if (isSimple(text)) return text;
  const clusters = Array.from(clustersOf(text), each =>
    isCovered && each.width > 1 ? '.'.repeat(each.width) : each.text,
  );
  return clusters.join(BREAK);
}
