/**
 * Formats the proof of a violation, with a picture of its calls that fits the terminal.
 *
 * @module
 */
import type { Violation } from '../harness/check.js';
import { drawOperations } from '../harness/history/picture.js';

export const violationText = ({ explanation, operations }: Violation): string =>
  `${explanation}\n\n${drawOperations(operations, { width: Math.min(160, process.stdout.columns ?? 110) })}`;
