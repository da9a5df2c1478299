/**
 * Prints a notice of the store's thread.
 *
 * @module
 */

import { writeSync } from 'node:fs';
import { textFor } from '../../../../src/base/text/printable.ts';

const STANDARD_ERROR = 2;

/** A test runner may hide the streams of this thread, but not the descriptor. */
export const report = (text: string): void =>
  void writeSync(STANDARD_ERROR, textFor({}, `raftkv: ${text}\n`));
