/**
 * The flags of Node.js for a worker thread. Threads inherit no other flags.
 *
 * @module
 */

/** With these flags of the process, each thread writes its own profile. */
const PROFILING = process.execArgv.filter(flag => /^--cpu-prof(-(dir|interval)=.+)?$/.test(flag));

/**
 * Lets a thread start after the working directory was deleted. The first `process.cwd()` of a thread then throws, and
 * later calls return an empty path. Without a preloaded module, the first call ends the thread. The loader of preloaded
 * modules calls it earlier and catches the error (seen on Node.js 26.15).
 */
const PRELOAD = '--require=node:path';

/** `vm.measureMemory` and `node:ffi` (`idle-collector.ts`) would write such warnings into the server's log. */
const NO_WARNING = '--disable-warning=ExperimentalWarning';

export const THREAD_FLAGS = [PRELOAD, NO_WARNING, ...PROFILING];
