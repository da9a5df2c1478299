/**
 * Frees the disks that earlier tasks of a kept thread have left in shared memory. Shared memory triggers no garbage collection. A forced
 * collection discards optimized code and slows the next task. So a node reuses the memory of the previous node in its thread, and a
 * thread collects only when enough new memory is at stake.
 *
 * @module
 */
import { collectGarbage } from '../../../base/system/collect-garbage.ts';
import type { SharedFileChange } from '../../../store/storage/disk/shared-memory-disk.ts';

const COLLECT_FROM_BYTES = 32 * 1024 * 1024;

/** The new memory of files that this thread has seen since its last collection. Null in a thread that is not kept. */
let files: WeakRef<SharedArrayBuffer>[] | null = null;

export function trackSharedFiles(): void {
  files = [];
}

export function noteSharedFile(change: SharedFileChange): void {
  if (change.kind === 'put' && change.isReused !== true) files?.push(new WeakRef(change.content));
}

/** Call this between two tasks. */
export function collectSharedFiles(): void {
  if (files === null) return;
  files = files.filter(file => file.deref() !== undefined);
  const bytes = files.reduce((sum, file) => sum + (file.deref()?.byteLength ?? 0), 0);
  if (bytes < COLLECT_FROM_BYTES) return;
  files = [];
  // `deref` keeps the files alive until this turn ends.
  setImmediate(collectGarbage);
}
