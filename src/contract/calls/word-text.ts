/**
 * Formats one argument of a recorded call.
 *
 * @module
 */
import { printBytes } from '../../base/stored-text.ts';

/** This many characters are enough to recognise an argument. */
const MAX_WORD = 40;
const PLAIN = /^[\w.:+@/*{}-]+$/;

export function wordText(bytes: string): string {
  const shown = bytes.length > MAX_WORD ? `${bytes.slice(0, MAX_WORD)}…` : bytes;
  return PLAIN.test(bytes) ? shown : `"${printBytes(bytes.slice(0, MAX_WORD))}${shown === bytes ? '' : '…'}"`;
}
