#!/usr/bin/env node
/**
 * Entry point of `raftkv-tui`. This file also runs on older versions of Node.js, so that it can report the required
 * version.
 *
 * @module
 */
import { isNodeRecent } from '../src/base/config/node-version.ts';
import { restartUnderLimit } from '../src/base/system/address-space.ts';

if (isNodeRecent('raftkv-tui')) {
  restartUnderLimit();
  void import('./raftkv-tui.ts');
}
