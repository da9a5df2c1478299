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
  { name: 'chaos', load: () => import('./rows/chaos.js') },
  { name: 'chaos-hosts', load: () => import('./rows/chaos-hosts.js') },
  { name: 'core-schedules', load: async () => (await import('./rows/schedules.js')).schedulesOf('cores') },
  {
    name: 'driver-schedules',
    load: async () => (await import('./rows/schedules.js')).schedulesOf('drivers'),
  },
  { name: 'swarm', load: testFile('store/node/swarm') },
  { name: 'specification', load: () => import('./rows/specification.js') },
  { name: 'changes', shares: 3, load: () => import('./rows/changes.js') },
  { name: 'endurance', shares: 4, load: () => import('./rows/endurance.js') },
  { name: 'mutants', shares: 3, load: () => import('./rows/mutants.js') },

  // The state machine and its parsers
  { name: 'parsers', load: () => import('./rows/parsers.js') },
  { name: 'resp-parser', load: testFile('cluster/gateway/resp/parser-fuzz') },
  { name: 'properties', load: () => import('./rows/properties.js') },
  { name: 'extremes', load: testFile('store/kv/bounds/extremes') },
  { name: 'waiters', load: testFile('store/kv/waiters/waiters') },
  { name: 'waiter-accounting', load: testFile('store/kv/waiters/accounting') },
  { name: 'waiter-gaps', load: testFile('store/kv/waiters/gaps') },
  { name: 'whole-or-absent', load: testFile('store/kv/atomic/whole-or-absent') },

  // Comparisons with Redis and Lua
  { name: 'redis-agreement', load: () => import('./rows/redis-agreement.js') },
  { name: 'side-by-side', load: () => import('./rows/side-by-side.js') },
  { name: 'blocked-clients', load: testFile('e2e/blocking/differential') },
  { name: 'redis-scripts', load: testFile('store/kv/commands/random-scripts') },
  { name: 'lua-agreement', load: testFile('store/lua/agreement') },
  { name: 'redis-conversations', load: testFile('cluster/gateway/conversations/against-redis') },

  // Real threads and processes
  { name: 'power-loss', shares: 2, load: () => import('./rows/power-loss.js') },
  { name: 'planned-stops', load: () => import('./rows/planned-stops.js') },
  { name: 'rolling-restarts', load: () => import('./rows/rolling-restarts.js') },
  { name: 'damaged-disks', load: () => import('./rows/damaged-disks.js') },
  { name: 'damaged-single-host', load: () => import('./rows/damaged-single-host.js') },
  { name: 'error-contract', load: testFile('cluster/gateway/contract') },
  { name: 'etcd-engine', load: testFile('store/engine/etcd-gateway') },
  { name: 'copies', load: testFile('ops/copies/copies') },
  { name: 'real-threads', load: testFile('cluster/supervisor/real-threads') },

  // The checkers and the tools
  { name: 'conversations', load: testFile('harness/conversations/correct-stores') },
  { name: 'raft-scenes', load: () => import('./rows/raft-scenes.js') },
  { name: 'tui-session', load: testFile('tui/random-session') },
  { name: 'checker', load: () => import('./rows/checker.js') },
];
