/**
 * Prepares text so that Ink gives it as many cells as a terminal does.
 *
 * Reason: Ink 8 joins Indic consonants into one cell, but terminals show them in separate cells.
 * Ends with: no version is known to. Check it at each upgrade.
 *
 * @module
 */
import { clustersOf, isSimple } from '../../src/base/display/clusters.ts';

/** Ends a style that no theme uses. Ink joins no characters across it. */
const BREAK = '\x1b[55m';

export function cellText(text: string): string {
  if (isSimple(text)) return text;
  return Array.from(clustersOf(text), cluster => cluster.text).join(BREAK);
}
