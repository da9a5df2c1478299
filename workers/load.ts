/**
 * Entry of a load thread, which runs some of the clients.
 *
 * @module
 */

import { runLoad } from '../src/harness/load/load-task.ts';
import { poolTask } from './pass-bugs.ts';

// biome-ignore lint/style/noDefaultExport: the pool calls the default export
export default poolTask(runLoad);
