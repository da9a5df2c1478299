/**
 * Begins some work on a file, and then stands still until its thread is killed.
 *
 * @module
 */
import { pbkdf2 } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { NO_HASHES, writeStoredHashes } from '../../../../src/cluster/data/stored-hashes.ts';
import { RealDisk } from '../../../../src/store/storage/disk/real-disk.ts';

const { work, directory } = workerData as { work: 'store hashes' | 'remove a snapshot'; directory: string };

if (work === 'store hashes') {
  void writeStoredHashes(directory, NO_HASHES);
} else {
  writeFileSync(join(directory, 'snapshot'), Buffer.alloc(2 * 2 ** 20));
  // The thread pool is busy, so the calls of the removal wait in its queue.
  for (let job = 0; job < 64; job++) pbkdf2('', '', 20_000, 32, 'sha256', () => {});
  new RealDisk(directory).remove('snapshot');
}
parentPort?.postMessage('begun');
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
