/**
 * Determines the results of a test file from its output.
 *
 * @module
 */
/**
 * A process with test files prints this when it is ready for the next file. All following output belongs to that file. It is one character,
 * so it always arrives whole, and no text uses it.
 */
export const NEXT_MARK = '\uE5F1';
/** Such a process prints the name of each test that begins between two of these marks. The name is empty between two suites. */
export const TEST_MARK = '\uE5F2';
/** Descriptor from which such a process reads the path of the file. */
export const FILES_FD = 3;
/** Label of the line that such a process adds to uvu's summary. */
export const PROCESSOR_LABEL = 'Processor ms';

export interface Result {
  readonly file: string;
  readonly passed: number;
  readonly total: number;
  readonly skipped: number;
  readonly failed: number;
  readonly output: string;
  readonly elapsedMs: number;
  /** Processor time of the file and of the programs that it has started. */
  readonly processorMs: number;
  /** Reason of the failure; empty if the file passed. */
  readonly verdict: string;
}

/** Reads a number from uvu's summary at the end of the output: `Total:`, `Passed:` and `Skipped:`, one per line. */
function count(output: string, label: string): number {
  const lines = [...output.matchAll(new RegExp(`^\\s*${label}:\\s+(\\d+)$`, 'gm'))];
  return Number(lines.at(-1)?.[1] ?? 0);
}

/** @param end how the process ended if that was wrong, otherwise empty */
export function judge(file: string, printed: string, end: string, elapsedMs: number): Result {
  const pieces = printed.split(TEST_MARK);
  const output = pieces.filter((_, at) => at % 2 === 0).join('');
  const running = pieces.findLast((_, at) => at % 2 === 1) ?? '';
  const place = running === '' ? '' : `, in the test "${running}"`;
  const total = count(output, 'Total');
  const passed = count(output, 'Passed');
  const skipped = count(output, 'Skipped');
  const verdict =
    end !== ''
      ? end + place
      : total === 0 && skipped === 0
        ? 'no test was run'
        : passed !== total
          ? 'failed'
          : '';
  const failed = verdict === '' ? 0 : Math.max(1, total - passed);
  const processorMs = count(output, PROCESSOR_LABEL);
  return { file, passed, total, skipped, failed, output, elapsedMs, processorMs, verdict };
}
