#!/usr/bin/env node
/**
 * Entry point of `raftkv`. Older versions of Node.js can read this file too, so that they can report the required version.
 *
 * @module
 */
import { isNodeRecent } from '../base/config/node-version.js';

if (isNodeRecent('raftkv')) {
  void import('../base/system/start-program.js').then(({ startProgram }) =>
    startProgram(new URL('../../program/raftkv.js', import.meta.url), () => import('./raftkv.js')),
  );
}
