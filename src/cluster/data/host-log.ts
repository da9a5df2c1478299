/**
 * The one log that the nodes of a host have together, with their history. A committed entry is the same on every node, so one node can fill
 * the gap of another. The nodes may run meanwhile.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { DiskError } from '../../store/storage/disk/disk.ts';
import { DryRunDisk } from '../../store/storage/disk/dry-run-disk.ts';
import { META_FILE } from '../../store/storage/meta-file.ts';
import type { Entry } from '../../store/storage/model.ts';
import { readLog } from '../../store/storage/read-log.ts';
import { snapshotIndex, snapshotName } from '../../store/storage/snapshot-format.ts';
import { SnapshotReader } from '../../store/storage/snapshot-reader.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import { type LogEnd, readSyncedEnd } from '../../store/storage/synced-file.ts';
import { DataDirectory } from './data-directory.ts';
import { readableMeta } from './directory-files.ts';

export interface HostEntry {
  readonly entry: Entry;
  /** Node from whose files the entry comes. */
  readonly node: number;
  /** False if no node of the host has stored that the entry is committed. */
  readonly isCommitted: boolean;
}

interface Source {
  readonly node: number;
  readonly synced: LogEnd | null;
  readonly disk: DryRunDisk;
}

export interface HostSnapshot {
  readonly index: number;
  readonly node: number;
}

export class HostLog {
  /** Oldest first. */
  readonly snapshots: readonly HostSnapshot[];
  /** The nodes whose log `entries` has read to its durable end. */
  readonly wholeNodes = new Set<number>();
  readonly #clusterId: string;
  readonly #sources: readonly Source[];

  /** @param folders the directory of each node */
  private constructor(clusterId: string, folders: ReadonlyMap<number, string>) {
    this.#clusterId = clusterId;
    this.#sources = [...folders]
      .filter(([, folder]) => existsSync(folder))
      .map(([node, folder]) => ({
        node,
        synced: readSyncedEnd(new DryRunDisk(folder)),
        disk: new DryRunDisk(folder, { hasHistory: true }),
      }));
    this.snapshots = this.#sources
      .flatMap(({ node, disk }) =>
        disk.list().flatMap(name => {
          const index = snapshotIndex(name);
          return index === null ? [] : [{ index, node }];
        }),
      )
      .sort((a, b) => a.index - b.index);
  }

  /** Uses removed nodes too, because one of them may have the oldest history. @throws DiskError */
  static of(directory: DataDirectory, isUsed: (node: number) => boolean = () => true): HostLog {
    const nodes = directory.nodes.map(({ node }) => node).filter(isUsed);
    return new HostLog(
      directory.clusterId,
      new Map(nodes.map(node => [node, directory.nodeDirectory(node)])),
    );
  }

  /** @param path data directory of a cluster or of one node @throws DataDirectoryError, DiskError */
  static at(path: string): HostLog {
    const [meta] = existsSync(join(path, META_FILE)) ? readableMeta(() => new DryRunDisk(path)) : [];
    return meta === undefined
      ? HostLog.of(DataDirectory.salvaged(path))
      : new HostLog(meta.clusterId, new Map([[meta.node, path]]));
  }

  /**
   * Yields the entries after `after` in their order. The index jumps where no node has the next entry. The uncommitted entries of the newest
   * log come last.
   */
  *entries(after = { index: 0, term: 0 }): Generator<HostEntry, void> {
    let next = after.index + 1;
    let { term } = after;
    const tails: { readonly node: number; readonly entries: readonly Entry[] }[] = [];
    const unfinished = new Set(this.#sources);
    while (unfinished.size > 0) {
      const first = next;
      let afterGap = Number.POSITIVE_INFINITY;
      for (const source of unfinished) {
        const { node, disk, synced } = source;
        const log = readLog(disk, this.#clusterId, synced, next);
        let step = log.next();
        for (; step.done !== true && step.value.index <= next; step = log.next()) {
          if (step.value.index < next) continue;
          yield { entry: step.value, node, isCommitted: true };
          term = step.value.term;
          next++;
        }
        if (step.done === true) {
          unfinished.delete(source);
          tails.push({ node, entries: step.value.uncommitted });
          if (step.value.isWhole) this.wholeNodes.add(node);
        } else afterGap = Math.min(afterGap, step.value.index);
      }
      if (next === first && unfinished.size > 0) next = afterGap;
    }
    let newest = { term, index: next - 1, node: 0, entries: [] as readonly Entry[] };
    for (const tail of tails) {
      const last = tail.entries.at(-1) ?? newest;
      if (last.term > newest.term || (last.term === newest.term && last.index > newest.index))
        newest = { term: last.term, index: last.index, ...tail };
    }
    for (const entry of newest.entries)
      if (entry.index >= next) yield { entry, node: newest.node, isCommitted: false };
  }

  /** Returns null if the snapshot is damaged, belongs to another cluster, or has been deleted meanwhile. */
  readSnapshot<Result>(
    { index, node }: HostSnapshot,
    read: (reader: SnapshotReader) => Result,
  ): Result | null {
    const source = this.#sources.find(each => each.node === node);
    if (source === undefined) return null;
    try {
      using reader = SnapshotReader.open(source.disk, snapshotName(index), null);
      return reader.owner.clusterId === this.#clusterId ? read(reader) : null;
    } catch (error) {
      const isLost = error instanceof DiskError && error.code === 'not-found';
      if (isLost || (error instanceof StorageError && error.code === 'snapshot-damaged')) return null;
      throw error;
    }
  }
}
