/**
 * Entry of the thread that loads a backup for `inspect`, `restore` and `migrate`.
 *
 * @module
 */
import './pass-bugs.ts';
import { workerData } from 'node:worker_threads';
import { exposeRpc } from '../src/cluster/common/rpc/rpc.ts';
import type { BackupThreadApi, BackupThreadData } from '../src/ops/backup/backup-thread.ts';
import { largestIn } from '../src/ops/backup/data-size.ts';
import { foundCluster } from '../src/ops/backup/found-cluster.ts';
import { loadBackup } from '../src/ops/backup/load-backup.ts';
import { LoadMemory } from '../src/ops/backup/load-memory.ts';
import { AppliedState } from '../src/store/kv/applied-state.ts';
import { StateMachine } from '../src/store/kv/state-machine.ts';

const { port, plan } = workerData as BackupThreadData;
let loaded = new AppliedState();
let machine: StateMachine | undefined;

exposeRpc<BackupThreadApi>(
  {
    load(file) {
      const memory = new LoadMemory(plan);
      const { backup, rdb, state } = loadBackup(file, (name, done) => memory.check(name, done));
      loaded = state;
      const { size: keys, byteSize: dataBytes } = state.databases;
      return {
        backup,
        rdb,
        keys,
        hosts: state.hosts,
        size: { ...largestIn(state), dataBytes, ...memory.measure() },
      };
    },
    ping() {},
    found: founding => foundCluster(loaded, founding),
    living() {
      const { databases, context } = loaded;
      const { size, shared } = databases;
      shared.nowMs = Math.max(shared.nowMs, Date.now() + shared.aheadMs);
      databases.removeDue(Number.POSITIVE_INFINITY);
      return {
        databases: databases.used.map(({ database }) => database),
        libraries: context.scripts.libraries().map(({ name, text }) => [name, text]),
        expired: size - databases.size,
      };
    },
    read(database, commands) {
      machine ??= new StateMachine(loaded);
      const reader = machine;
      return commands.map(words => reader.readWords(words, 0, database));
    },
  },
  port,
);
