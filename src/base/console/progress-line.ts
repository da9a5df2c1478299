/**
 * Shows the progress of a long operation. On a terminal it redraws one line; otherwise it prints a line from time to time. Output goes to
 * stderr, so that results can be piped.
 *
 * @module
 */
import { printableLine, textFor } from '../text/printable.ts';

export interface ProgressLine {
  /** @param share progress from 0 to 1, or null if the end is not known */
  update(share: number | null, text: string): void;
  /** Removes the line. A terminal then shows the next update at once. */
  end(): void;
}

const BAR_COLUMNS = 24;
const PLAIN_INTERVAL_MS = 10_000;
const DRAW_INTERVAL_MS = 100;

const bar = (share: number): string => {
  const filled = Math.round(Math.min(1, share) * BAR_COLUMNS);
  return `${'█'.repeat(filled)}${'░'.repeat(BAR_COLUMNS - filled)} ${String(Math.round(share * 100)).padStart(3)} %`;
};

/** Returns the remaining time, for example `ETA 12 s`, from the elapsed time and the progress. */
export const timeLeftText = (share: number, elapsedMs: number): string =>
  share <= 0 ? '' : `ETA ${Math.max(0, Math.round((elapsedMs / share - elapsedMs) / 1000))} s`;

/** Prints nothing. */
export const SILENT: ProgressLine = { update: () => undefined, end: () => undefined };

export const progressLine = (stream: NodeJS.WriteStream, now = () => performance.now()): ProgressLine => {
  const startedAt = now();
  const isTerminal = stream.isTTY === true;
  const intervalMs = isTerminal ? DRAW_INTERVAL_MS : PLAIN_INTERVAL_MS;
  let lastAt = isTerminal ? Number.NEGATIVE_INFINITY : startedAt;
  let drawn = false;
  return {
    update: (share, given) => {
      if (now() - lastAt < intervalMs) return;
      const text = printableLine(textFor({}, given));
      lastAt = now();
      if (!isTerminal) {
        stream.write(`${text}${share === null ? '' : `, ${Math.round(share * 100)} % done`}\n`);
        return;
      }
      const left = share === null ? '' : `${bar(share)} ${timeLeftText(share, now() - startedAt)} `;
      stream.write(`\r\x1b[2K${`${left} ${text}`.slice(0, Math.max(20, (stream.columns || 80) - 1))}`);
      drawn = true;
    },
    end: () => {
      if (!drawn) return;
      stream.write('\r\x1b[2K');
      lastAt = Number.NEGATIVE_INFINITY;
    },
  };
};
