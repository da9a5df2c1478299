/**
 * Runs the terminal program for a benchmark, and watches its output.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const THIS_BUILD = fileURLToPath(new URL('../dist', import.meta.url));
const FRAME_START = '\x1b[?2026h';

/** Starts the program in a pseudo-terminal, as a new user. */
export function startProgram(
  columns: number,
  rows: number,
  limitMs: number,
  { nodeOptions = '', build = THIS_BUILD } = {},
) {
  const home = mkdtempSync(join(tmpdir(), 'raftkv-screen-'));
  const line = `stty cols ${columns} rows ${rows}; exec '${process.execPath}' ${nodeOptions} '${join(build, 'tui/main.js')}' --port auto`;
  const child = spawn('script', ['-qfec', `TERM=xterm-256color sh -c "${line}"`, '/dev/null'], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, XDG_STATE_HOME: home, XDG_CONFIG_HOME: home },
    timeout: limitMs,
  });
  const closed = new Promise(resolve => child.once('close', resolve));
  let onOutput = (_text: string): void => {};
  let frames = 0;
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    frames += text.split(FRAME_START).length - 1;
    onOutput(text);
  });
  /** Sends input, and returns the milliseconds until the output matches. */
  const timeUntil = async (mark: RegExp, input = ''): Promise<number> => {
    const shown = new Promise<void>(resolve => {
      // A frame arrives in pieces, which may end within the mark.
      let before = '';
      onOutput = text => {
        if (mark.test(before + text)) resolve();
        before = text;
      };
    });
    const sentMs = performance.now();
    child.stdin.write(input);
    if ((await Promise.race([shown, closed])) !== undefined)
      throw new Error(`the screen never showed ${mark}`);
    return performance.now() - sentMs;
  };
  const stop = async (): Promise<void> => {
    child.kill();
    await closed;
    rmSync(home, { recursive: true, force: true });
  };
  return { child, timeUntil, stop, frames: () => frames };
}
