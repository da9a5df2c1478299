/**
 * Ends a test of the user's nodes at the first bug of raftkv. Any later verdict could accuse a correct program.
 *
 * @module
 */

import { EXIT_BUG } from '../../../src/base/console/cli-error.ts';
import { printError, printJson } from '../../../src/base/console/terminal.ts';
import { BugWatch } from '../../../src/base/text/bug-log.ts';

/** The program has printed the bug by then. The watchdog ends the nodes, and removes their files. */
export function endAtBug(json: boolean): void {
  const { signal } = new BugWatch();
  signal.addEventListener('abort', () => {
    if (json) printJson({ bug: signal.reason });
    printError('raftkv: there is no verdict on your program, because raftkv itself has failed');
    process.exit(EXIT_BUG);
  });
}
