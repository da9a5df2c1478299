#!/usr/bin/env node
/**
 * Entry point of `raftkv-tui`. This file also runs on older versions of Node.js, so that it can report the required
 * version.
 *
 * @module
 */
import { isNodeRecent } from '../src/base/config/node-version.js';

if (isNodeRecent('raftkv-tui')) {
  void import('../src/base/system/start-program.js').then(({ startProgram }) =>
    startProgram(new URL('../program/raftkv-tui.js', import.meta.url), () => import('./raftkv-tui.js')),
  );
}
