/**
 * A progress line that also shows how long the current run has lasted, so that a slow or hanging program does not look like a stuck tool.
 *
 * @module
 */
import type { ProgressLine } from '../../base/console/progress-line.js';

const TICK_MS = 1000;
/** Shorter runs need no clock. */
const LONG_RUN_S = 5;

/** Repeats the last update every second, until the next update or the end. */
export function withClock(line: ProgressLine, limitS: number): ProgressLine {
  let timer: NodeJS.Timeout | undefined;
  return {
    update: (share, text) => {
      clearInterval(timer);
      line.update(share, text);
      const startedAt = performance.now();
      timer = setInterval(() => {
        const seconds = Math.round((performance.now() - startedAt) / 1000);
        line.update(share, seconds < LONG_RUN_S ? text : `${text} (${seconds} s, --time-limit ${limitS})`);
      }, TICK_MS).unref();
    },
    end: () => {
      clearInterval(timer);
      line.end();
    },
  };
}
