/**
 * Loads a backup in a thread that has the heap and the stack of a node. The heap of the main thread is smaller, and Node.js aborts when it is
 * full.
 *
 * @module
 */

import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { threadEntry } from '../../base/system/entries.ts';
import { codeOf } from '../../base/text/errors.ts';
import { nameOfFile } from '../../base/text/read-text.ts';
import { NodeGone, RpcClient } from '../../cluster/common/rpc/rpc.ts';
import { type MemoryPlan, planMemory } from '../../cluster/common/threads/memory-plan.ts';
import { startThread } from '../../cluster/common/threads/thread-task.ts';
import { LONGEST_TIMER_MS } from '../../cluster/common/time/real-time.ts';
import { limitsOfNodes } from '../../cluster/supervisor/node-limits.ts';
import type { HostList } from '../../store/kv/host-list.ts';
import type { Reply } from '../../store/kv/replies/reply.ts';
import type { BackupDescription } from './backup-file.ts';
import type { DataSize } from './data-size.ts';
import type { Founding } from './found-cluster.ts';
import { tooLarge } from './load-memory.ts';
import type { RdbDescription } from './rdb-file.ts';

export interface BackupFacts {
  readonly backup: BackupDescription;
  /** Null unless the file is an RDB file. */
  readonly rdb: RdbDescription | null;
  readonly keys: number;
  readonly size: DataSize;
  /** The hosts of the cluster at the time of the backup, if its log had them. */
  readonly hosts: HostList | null;
}

interface LivingData {
  /** The databases that have keys. */
  readonly databases: readonly number[];
  readonly libraries: readonly (readonly [name: string, code: string])[];
  /** Number of removed keys. */
  readonly expired: number;
}

/** Methods of the thread. */
export interface BackupThreadApi {
  /** Reads and verifies the whole file, and keeps its state. */
  load(file: string): BackupFacts;
  ping(): void;
  /** Writes the state into a new data directory. Resolves with the number of its nodes. */
  found(founding: Founding): Promise<number>;
  /** Removes the keys that have expired by now, and describes the rest. */
  living(): LivingData;
  /** Executes read-only commands. */
  read(database: number, commands: readonly (readonly string[])[]): readonly Reply[];
}

type BackupThread = {
  readonly [Name in Exclude<keyof BackupThreadApi, 'load' | 'ping'>]: (
    ...args: Parameters<BackupThreadApi[Name]>
  ) => Promise<Awaited<ReturnType<BackupThreadApi[Name]>>>;
};

export interface BackupThreadData {
  readonly port: MessagePort;
  readonly plan: MemoryPlan;
}

/**
 * Loads `file` and calls `use`, which can read the loaded state or write it to a directory. Errors of the thread keep their message and their `code`, but
 * not their class.
 */
export async function withLoadedBackup<Result>(
  file: string,
  use: (facts: BackupFacts, thread: BackupThread) => Result | Promise<Result>,
): Promise<Result> {
  const { port1, port2 } = new MessageChannel();
  const plan = planMemory(1);
  const rpc = new RpcClient<BackupThreadApi>(port1, 'the thread of the backup', LONGEST_TIMER_MS);
  const data: BackupThreadData = { port: port2, plan };
  const onError = (error: Error): void => {
    const isFull = codeOf(error) === 'ERR_WORKER_OUT_OF_MEMORY';
    rpc.end(isFull ? tooLarge(nameOfFile(file), 'it has filled the heap of a node') : error);
  };
  const resourceLimits = limitsOfNodes(plan);
  const worker = startThread(
    { entry: threadEntry('backup'), name: 'backup', resourceLimits, data, ports: [port2] },
    { onError },
  );
  /** An unhandled rejection ends the thread only after its answer, so a second call must succeed too. */
  const confirmed = async <Value>(answer: Promise<Value>): Promise<Value> => {
    const value = await answer;
    await rpc.call('ping', []);
    return value;
  };
  try {
    return await use(await confirmed(rpc.call('load', [file])), {
      found: founding => confirmed(rpc.call('found', [founding])),
      living: () => rpc.call('living', []),
      read: (database, commands) => rpc.call('read', [database, commands]),
    });
  } finally {
    rpc.end(new NodeGone('the thread of the backup', null));
    await worker.terminate();
  }
}
