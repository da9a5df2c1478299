/**
 * Measures a text with styles. The bundle uses this function in place of the package `string-width`.
 *
 * Reason: the package compiles large patterns of emoji at the start, and segments every text of every frame that is not ASCII.
 * Ends with: no version is known to.
 *
 * @module
 */
import { stripVTControlCharacters } from 'node:util';
import { textWidth } from '../../src/base/display/clusters.ts';

export const stringWidth = (text: string): number =>
  textWidth(text.includes('\x1b') ? stripVTControlCharacters(text) : text);
