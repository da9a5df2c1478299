/**
 * Formats the proof of a violation, with a picture of its calls that fits the terminal.
 *
 * @module
 */
import type { Violation } from '../harness/check.js';
import { isProbeCall } from '../harness/history/history.js';
import { drawOperations } from '../harness/history/picture.js';

export const violationText = ({ explanation, operations }: Violation): string =>
  operations.some(({ op }) => isProbeCall(op))
    ? explanation
    : `${explanation}\n\n${drawOperations(operations, { width: Math.min(160, process.stdout.columns ?? 110) })}`;
