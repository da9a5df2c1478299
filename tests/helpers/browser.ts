/**
 * Starts a browser without a window.
 *
 * Debian's `chromium-headless-shell` needs much less processor time than a complete browser, so the tests prefer it.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import { HANG_MS } from './hang-limit.ts';

const PROGRAMS = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome'];
const executablePath = [process.env.CHROMIUM_PATH ?? '', ...PROGRAMS.map(name => `/usr/bin/${name}`)].find(
  path => existsSync(path),
);
const QUIET = [
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Returns whether a browser is installed, and prints a message if not. */
export function hasBrowser(): boolean {
  if (executablePath === undefined) process.stdout.write('skipped: needs chromium, which is not installed\n');
  return executablePath !== undefined;
}

export function openBrowser(): Promise<Browser> {
  if (executablePath === undefined) throw new Error('there is no browser');
  return chromium.launch({ executablePath, args: QUIET, timeout: HANG_MS });
}
