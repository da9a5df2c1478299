/**
 * Formats the line below the title of a page.
 *
 * @module
 */
import { programVersion } from '../../base/config/program-version.ts';
import { count } from '../../base/display/format.ts';

export function aboutText(
  nodes: number,
  lengthMs: number,
  source: string,
): { readonly length: string; readonly about: string } {
  const length = `${count(nodes, 'node')}, ${(lengthMs / 1_000).toFixed(1)} s`;
  return { length, about: `${length}, from ${source}; raftkv ${programVersion()}` };
}
