/**
 * Creates the data directory of a new cluster from a backup.
 *
 * The new cluster gets its own cluster id, so that data of the old cluster cannot be mistaken for its own. Every node
 * starts with the backup as its snapshot.
 *
 * In a cluster of several hosts, one host gets the restored directory, and its nodes are the first members. The nodes
 * of the other hosts join like nodes that have lost their data: empty, and each as a new member.
 *
 * @module
 */

import { existsSync, lchownSync, readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DEFAULT_CONFIG } from '../../base/config/cluster-config.js';
import { nameOfFile } from '../../base/text/read-text.js';
import { CLUSTER_FILE } from '../../cluster/data/cluster-file.js';
import { UNFINISHED_RESTORE } from '../../cluster/data/directory-files.js';
import { DirectoryLock, DirectoryUnusable, isLockFile } from '../../cluster/data/directory-lock.js';
import { formerClusterOf, HEARD_OF_CLUSTER, START_EMPTY } from '../../cluster/data/empty-directory.js';
import { NEWEST_LEVEL } from '../../store/kv/level.js';
import { makeDataDirectory } from '../../store/storage/disk/make-directory.js';
import { RealDisk } from '../../store/storage/disk/real-disk.js';
import { renameFile } from '../../store/storage/disk/rename-file.js';
import { BackupFileError } from './backup-error.js';
import { type BackupFacts, withLoadedBackup } from './backup-thread.js';
import { type Fit, fitOf, type SizeLimits } from './fit.js';
import type { RestoredHost } from './found-cluster.js';
import { restoredHosts } from './restored-hosts.js';

export interface RestoredCluster extends BackupFacts {
  /** Number of nodes in the directory. */
  readonly nodes: number;
  /** The hosts that must start empty. */
  readonly otherHosts: readonly string[];
  readonly fit: Fit;
  /** Id of the user that owns the files. */
  readonly owner: number;
}

class RestoreError extends Error {
  override readonly name = 'RestoreError';
  readonly code = 'directory-in-use';
}

/**
 * Restores the backup into `directory`. An existing directory keeps its owner, mode, mount or link. If `nodes` is null,
 * the new cluster has as many nodes as the backed-up one. After a failure, the directory contains no cluster.
 *
 * @param maxLevel level of the new cluster according to its config; null if the config is unknown
 * @param limits limits of the new cluster
 * @param say receives a message before anything is written, if the config and the data name different hosts
 * @throws BackupFileError, RestoreError if the directory is not empty, DirectoryLocked, DirectoryUnusable, DiskError
 */
export async function restoreBackup(
  file: string,
  directory: string,
  nodes: number | null,
  home: RestoredHost | null = null,
  maxLevel: number | null = null,
  limits: SizeLimits = DEFAULT_CONFIG,
  say: (text: string) => void = () => {},
): Promise<RestoredCluster> {
  const path = resolve(directory);
  // Check this first, because reading a large backup takes a while.
  demandEmpty(path);
  return withLoadedBackup(file, async (facts, found) => {
    const level = levelOf(facts, maxLevel);
    const count = home?.config.nodesPerServer ?? nodes ?? facts.backup.nodes;
    const fit = fitOf(facts.size, { limits, nodes: count }, facts.rdb === null);
    if (fit.refusals.length > 0) {
      const message = [`${nameOfFile(file)} is not restored, and nothing was written:`, ...fit.refusals];
      throw new BackupFileError('does-not-fit', message.join('\n  '));
    }
    const { hosts = [], remark = null } =
      home === null ? {} : restoredHosts(home, formerClusterOf(path), facts);
    if (remark !== null) say(remark);
    const founding = { nodes: count, home: home && { ...home, hosts }, level };
    const members = await inPlace(path, unfinished => found({ ...founding, path: unfinished }));
    const otherHosts = hosts.filter(host => host !== home?.host);
    return { ...facts, fit, nodes: members, otherHosts, owner: statSync(join(path, CLUSTER_FILE)).uid };
  });
}

/** Lets `write` create a cluster in a folder of its own, and then makes it the cluster of `path`. */
async function inPlace<Result>(
  path: string,
  write: (unfinished: string) => Promise<Result>,
): Promise<Result> {
  const made = makeUsable(path);
  const lock = await DirectoryLock.acquireExisting(path);
  let isDone = false;
  try {
    demandEmpty(path);
    removeUnfinished(path);
    const result = await write(join(path, UNFINISHED_RESTORE));
    giveToOwner(path, made);
    moveUp(path);
    isDone = true;
    return result;
  } finally {
    if (!isDone) removeUnfinished(path);
    lock.release();
    if (!isDone && made !== null) rmSync(made, { recursive: true, force: true });
  }
}

/**
 * Creates the directory and missing parent directories. Returns the topmost directory created, or null if the path
 * existed.
 * @throws DirectoryUnusable
 */
function makeUsable(path: string): string | null {
  try {
    return makeDataDirectory(path);
  } catch (error) {
    throw new DirectoryUnusable(path, error);
  }
}

/** @throws RestoreError */
function demandEmpty(path: string): void {
  if (!existsSync(path)) return;
  const names = readdirSync(path);
  const isOurs = names.includes(UNFINISHED_RESTORE) && !names.includes(CLUSTER_FILE);
  const other = names.find(name => !mayBeThere(name) && !(isOurs && isPart(name)));
  if (other === undefined) return;
  throw new RestoreError(
    `${path} is not empty (${other}): a backup is restored into a new or empty directory`,
  );
}

/** True for files that an empty directory may contain: `lost+found` of the file system, the files of a host without data, and lock files. */
const mayBeThere = (name: string): boolean =>
  name === 'lost+found' || name === START_EMPTY || name === HEARD_OF_CLUSTER || isLockFile(name);

const isPart = (name: string): boolean => name === UNFINISHED_RESTORE || /^node-\d+$/.test(name);

/** Removes the files of an earlier restore that was interrupted. */
function removeUnfinished(path: string): void {
  const names = readdirSync(path);
  if (!names.includes(UNFINISHED_RESTORE)) return;
  // The directory `restore.unfinished` is removed last: without this mark, the other files would look like user data.
  // If there is a cluster file, the other files are the data of the cluster and stay.
  const parts = names.includes(CLUSTER_FILE) ? [UNFINISHED_RESTORE] : names.filter(isPart).sort();
  for (const name of parts) rmSync(join(path, name), { recursive: true, force: true });
}

/** Moves the restored files to their final place. The cluster file, which makes the directory a cluster, comes last. */
function moveUp(path: string): void {
  const from = join(path, UNFINISHED_RESTORE);
  const names = readdirSync(from).filter(name => name !== CLUSTER_FILE);
  const disk = new RealDisk(path);
  for (const name of names) renameFile(join(from, name), join(path, name));
  disk.syncDirectory();
  renameFile(join(from, CLUSTER_FILE), join(path, CLUSTER_FILE));
  rmSync(from, { recursive: true });
  disk.syncDirectory();
}

/**
 * If root restores, gives the files to the owner of the data directory, who runs the server. For a new directory, the owner of its parent
 * counts.
 *
 * @param made topmost directory that the restore created
 */
function giveToOwner(path: string, made: string | null): void {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = statSync(made === null ? path : dirname(made));
  if (uid === 0) return;
  const unfinished = join(path, UNFINISHED_RESTORE);
  for (const name of readdirSync(unfinished, { recursive: true, encoding: 'utf8' }))
    lchownSync(join(unfinished, name), uid, gid);
  if (made === null) return;
  for (let folder = path; folder.length >= made.length; folder = dirname(folder))
    lchownSync(folder, uid, gid);
}

/** Without a config, a backup keeps its level, which every config that it can start with allows. The first start raises the level. */
function levelOf({ backup, rdb }: BackupFacts, maxLevel: number | null): number {
  if (maxLevel !== null && backup.level > maxLevel) {
    const message = `the backup needs format level ${backup.level}, and the config has max_level: ${maxLevel}`;
    throw new BackupFileError('not-loadable', message);
  }
  return maxLevel ?? (rdb === null ? backup.level : NEWEST_LEVEL);
}
