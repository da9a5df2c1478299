/**
 * Mutants that break the rules of durable storage.
 *
 * @module
 */
import { type Disk, ForwardingFile, type SyncDone } from '../../store/storage/disk/disk.ts';
import { FaultyDisk } from '../../store/storage/disk/faulty-disk.ts';
import { MemoryDisk } from '../../store/storage/disk/memory-disk.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { segmentSequence } from '../../store/storage/segment-header.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import type { Mutant } from './mutant.ts';

/** A file that reports a sync without syncing. */
class UnsyncedFile extends ForwardingFile {
  override sync(done: SyncDone): void {
    done(null);
  }

  override syncNow(): void {}
}

/** Cuts the log at the damage, so that recovery treats the damage as the end of the log. */
function cutAtDamage(disk: Disk, { place }: StorageError): boolean {
  const { file, offset } = place;
  if (file === undefined || offset === undefined || offset === 0) return false;
  const damaged = segmentSequence(file);
  if (damaged === null) return false;
  for (const name of disk.list()) {
    const sequence = segmentSequence(name);
    if (sequence !== null && sequence > damaged) disk.remove(name);
  }
  const segment = disk.open(file, 'log');
  segment.truncate(offset);
  segment.syncNow();
  segment.close();
  disk.syncDirectory();
  return true;
}

export const DURABILITY_MUTANTS: readonly Mutant[] = [
  {
    name: 'sync-does-nothing',
    breaks: 'A sync of the log reports success without writing anything.',
    source: 'Raft paper, Figure 2; write() taken for fsync()',
    install: patches =>
      patches.method(FaultyDisk, 'sync', () => (_, done) => {
        done(null);
      }),
  },
  {
    name: 'sync-error-ignored',
    breaks: 'A node treats a failed sync as successful.',
    source: 'PostgreSQL fsyncgate (2018); logcabin and etcd treat it as fatal',
    needsExactTiming: true,
    install: patches =>
      patches.method(
        FaultyDisk,
        'sync',
        original =>
          function (file, done) {
            original.call(this, file, () => done(null));
          },
      ),
  },
  {
    name: 'damage-ends-the-log',
    breaks: 'Recovery silently stops at the first bad checksum, even in the middle of durable records.',
    source: 'Protocol-aware recovery (Alagappan et al. 2018)',
    needsExactTiming: true,
    install: patches =>
      patches.staticMethod(NodeStorage, 'open', original => (disk, options) => {
        try {
          return original(disk, options);
        } catch (error) {
          // Only for a node that starts. Code that inspects a copy of the files must see them unchanged.
          const cut =
            error instanceof StorageError && !(disk instanceof MemoryDisk) && cutAtDamage(disk, error);
          if (!cut) throw error;
          return original(disk, options);
        }
      }),
  },
  {
    name: 'snapshot-renamed-before-sync',
    breaks: 'A node renames a snapshot and deletes the old log before the snapshot is durable.',
    source: 'Pillai et al. 2014 (rename without fsync); etcd issue 6368',
    install: patches =>
      patches.method(
        FaultyDisk,
        'create',
        original =>
          function (name, use) {
            const file = original.call(this, name, use);
            return use === 'bulk' ? new UnsyncedFile(file) : file;
          },
      ),
  },
  {
    name: 'rotation-not-synced',
    breaks: 'A node begins a new log segment before the previous one is durable.',
    source: 'tigerbeetle pull request 2345; syncs of all but the last file',
    install: patches => patches.method(FaultyDisk, 'syncNow', () => () => undefined),
  },
  {
    name: 'directory-not-synced',
    breaks: 'A node creates and renames files without syncing their directory.',
    source: 'etcd issue 6368',
    install: patches => patches.method(FaultyDisk, 'syncDirectory', () => () => undefined),
  },
];
