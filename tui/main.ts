#!/usr/bin/env node
/**
 * Entry point of `raftkv-tui`. This file also runs on older versions of Node.js, so that it can report the required
 * version.
 *
 * @module
 */
import { isNodeRecent } from '../src/base/config/node-version.ts';

if (isNodeRecent('raftkv-tui')) {
  void import('../src/base/system/start-program.ts').then(({ startProgram }) =>
    startProgram(new URL('../dist/program/raftkv-tui.js', import.meta.url), () => import('./raftkv-tui.ts')),
  );
}
