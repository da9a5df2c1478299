/**
 * Measures the memory, the descriptors and the disk space of a server (Linux only).
 *
 * @module
 */
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { connect, plain } from '../../src/base/client/index.ts';
import { isHistoryName } from '../../src/store/storage/disk/history-names.ts';
import { usageOf } from '../process-usage.ts';
import type { Served } from '../serve.ts';

const MEBIBYTE = 2 ** 20;

export interface Room {
  readonly residentMiB: number;
  /** Total heap size of the nodes' threads. */
  readonly heapMiB: number;
  readonly externalMiB: number;
  readonly descriptors: number;
  /** Includes removed files that are still open, but not the history, which grows to a limit of its own. */
  readonly diskMiB: number;
}

export async function roomOf(served: Served): Promise<Room> {
  const memory = await Promise.all(served.ports.map(threadMemory));
  const sum = (name: string): number =>
    memory.reduce((total, fields) => total + (fields.get(name) ?? 0), 0) / MEBIBYTE;
  const names = readdirSync(served.dataDirectory, { recursive: true, encoding: 'utf8' });
  // A file can disappear while the folder is read.
  const files = names
    .filter(name => !isHistoryName(basename(name)))
    .flatMap(name => statSync(join(served.dataDirectory, name), { throwIfNoEntry: false }) ?? []);
  const sizes = [...files.filter(file => file.isFile()).map(({ size }) => size), ...removedOpenFiles(served)];
  return {
    residentMiB: usageOf([served.pid]).residentBytes / MEBIBYTE,
    heapMiB: sum('used_memory'),
    externalMiB: sum('used_memory_external'),
    descriptors: readdirSync(`/proc/${served.pid}/fd`).length,
    diskMiB: sizes.reduce((total, size) => total + size, 0) / MEBIBYTE,
  };
}

/** Returns the sizes of the removed files that the server has open. */
export function removedOpenFiles({ pid }: Served): readonly number[] {
  return readdirSync(`/proc/${pid}/fd`).flatMap(descriptor => {
    const file = statSync(`/proc/${pid}/fd/${descriptor}`, { throwIfNoEntry: false });
    return file?.isFile() === true && file.nlink === 0 ? [file.size] : [];
  });
}

/** Returns the fields of `INFO memory` in bytes. The heap fields describe the thread of the node that answers. */
async function threadMemory(port: number): Promise<ReadonlyMap<string, number>> {
  using client = await connect({ host: '127.0.0.1', port, timeoutMs: 60_000 });
  const text = String(plain(await client.command(['INFO', 'memory'])));
  const fields = text.split('\r\n').map(field => field.split(':'));
  return new Map(fields.map(([name = '', value]) => [name, Number(value)]));
}
