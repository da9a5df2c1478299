/**
 * Formats the proof of a violation, with a picture of its calls that fits the terminal.
 *
 * @module
 */
import type { Violation } from '../harness/check.ts';
import { isProbeCall } from '../harness/history/history.ts';
import { drawOperations } from '../harness/history/picture.ts';

export const violationText = ({ explanation, operations }: Violation): string =>
  operations.some(({ op }) => isProbeCall(op))
    ? explanation
    : `${explanation}\n\n${drawOperations(operations, { width: Math.min(160, process.stdout.columns ?? 110) })}`;
