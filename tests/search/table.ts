/**
 * All searches. To add one, add a row:
 *
 * - `load: () => import('./rows/NAME.js')`, if that module exports `run(seed)`, and for a finite sweep also `cases` (`search.ts`);
 * - `load: testFile('PATH')`, if a test file draws its inputs from `testSeed()`.
 *
 * @module
 */
import type { Row } from './search.js';
import { testFile } from './test-file.js';

export const ROWS: readonly Row[] = [
  // Raft and the cluster in virtual time
  { name: 'sim', shares: 4, load: () => import('./rows/sim.js') },
  { name: 'hosts', shares: 2, load: () => import('./rows/hosts.js') },

  // The state machine and its parsers
  { name: 'whole-or-absent', load: testFile('store/kv/atomic/whole-or-absent') },

  // Comparisons with Redis and Lua
  { name: 'redis-conversations', load: testFile('cluster/gateway/conversations/against-redis') },

  // Real threads and processes
  { name: 'real-threads', load: testFile('cluster/supervisor/real-threads') },

  // The checkers and the tools
  { name: 'checker', load: () => import('./rows/checker.js') },
];
