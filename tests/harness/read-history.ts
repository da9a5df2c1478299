/**
 * Reads a whole history file.
 *
 * @module
 */
import { type Operation, parseOperation } from '../../src/harness/history/history.ts';
import { HistoryClock } from '../../src/harness/history/history-clock.ts';
import { readLines } from '../../src/harness/history/history-file.ts';

/** Returns all operations of a file. @throws HistoryError for the first invalid line */
export function readHistory(path: string): Operation[] {
  const operations: Operation[] = [];
  const clock = new HistoryClock();
  readLines(path, {
    onLine: (text, line) => {
      if (text.trim() !== '') operations.push(parseOperation(text, line, clock));
    },
  });
  return operations;
}
