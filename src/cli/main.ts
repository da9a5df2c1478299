#!/usr/bin/env node
/**
 * Entry point of `raftkv`. Older versions of Node.js can read this file too, so that they can report the required version.
 *
 * @module
 */
import { isNodeRecent } from '../base/config/node-version.ts';
import { restartUnderLimit } from '../base/system/address-space.ts';

// Linux drops a signal that the first process of a container does not handle, and a command installs its handlers only after it has loaded.
if (process.pid === 1) {
  for (const [signal, exitCode] of Object.entries({ SIGINT: 130, SIGTERM: 143 })) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(exitCode);
    });
  }
}

if (isNodeRecent('raftkv')) {
  restartUnderLimit();
  void (process.argv[2] === 'client' ? import('./raftkv-client.ts') : import('./raftkv.ts'));
}
