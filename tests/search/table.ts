/**
 * All searches. To add one, add a row:
 *
 * - `load: () => import('./rows/NAME.ts')`, if that module exports `run(seed)`, and for a finite sweep also `cases` (`search.ts`);
 * - `load: testFile('PATH')`, if a test file draws its inputs from `testSeed()`.
 *
 * @module
 */
import type { Row } from './search.ts';
import { testFile } from './test-file.ts';

export const ROWS: readonly Row[] = [
  // Raft and the cluster in virtual time
  { name: 'sim', shares: 4, load: () => import('./rows/sim.ts') },
  { name: 'hosts', shares: 2, load: () => import('./rows/hosts.ts') },
  { name: 'chaos', load: () => import('./rows/chaos.ts') },
  { name: 'chaos-hosts', load: () => import('./rows/chaos-hosts.ts') },
  { name: 'core-schedules', load: async () => (await import('./rows/schedules.ts')).schedulesOf('cores') },
  {
    name: 'driver-schedules',
    load: async () => (await import('./rows/schedules.ts')).schedulesOf('drivers'),
  },
  { name: 'swarm', load: testFile('store/node/swarm') },
  { name: 'specification', load: () => import('./rows/specification.ts') },
  { name: 'changes', shares: 3, load: () => import('./rows/changes.ts') },
  { name: 'endurance', shares: 4, load: () => import('./rows/endurance.ts') },
  { name: 'mutants', shares: 3, load: () => import('./rows/mutants.ts') },

  // The state machine and its parsers
  { name: 'parsers', load: () => import('./rows/parsers.ts') },
  { name: 'resp-parser', load: testFile('cluster/gateway/resp/parser-fuzz') },
  { name: 'properties', load: () => import('./rows/properties.ts') },
  { name: 'extremes', load: testFile('store/kv/bounds/extremes') },
  { name: 'waiters', load: testFile('store/kv/waiters/waiters') },
  { name: 'waiter-accounting', load: testFile('store/kv/waiters/accounting') },
  { name: 'waiter-gaps', load: testFile('store/kv/waiters/gaps') },
  { name: 'whole-or-absent', load: testFile('store/kv/atomic/whole-or-absent') },

  // Comparisons with Redis and Lua
  { name: 'redis-agreement', load: () => import('./rows/redis-agreement.ts') },
  { name: 'side-by-side', load: () => import('./rows/side-by-side.ts') },
  { name: 'blocked-clients', load: testFile('e2e/blocking/differential') },
  { name: 'redis-scripts', load: testFile('store/kv/commands/random-scripts') },
  { name: 'lua-agreement', load: testFile('store/lua/agreement') },
  { name: 'redis-conversations', load: testFile('cluster/gateway/conversations/against-redis') },

  // Real threads and processes
  { name: 'power-loss', shares: 2, load: () => import('./rows/power-loss.ts') },
  { name: 'planned-stops', load: () => import('./rows/planned-stops.ts') },
  { name: 'rolling-restarts', load: () => import('./rows/rolling-restarts.ts') },
  { name: 'damaged-disks', load: () => import('./rows/damaged-disks.ts') },
  { name: 'damaged-single-host', load: () => import('./rows/damaged-single-host.ts') },
  { name: 'error-contract', load: testFile('cluster/gateway/contract') },
  { name: 'etcd-engine', load: testFile('store/engine/etcd-gateway') },
  { name: 'copies', load: testFile('ops/copies/copies') },
  { name: 'real-threads', load: testFile('cluster/supervisor/real-threads') },

  // The checkers and the tools
  { name: 'conversations', load: testFile('harness/conversations/correct-stores') },
  { name: 'raft-scenes', load: () => import('./rows/raft-scenes.ts') },
  { name: 'tui-session', load: testFile('tui/random-session') },
  { name: 'statements', shares: 2, load: testFile('explain/judge/statements') },
  { name: 'checker', load: () => import('./rows/checker.ts') },
];
