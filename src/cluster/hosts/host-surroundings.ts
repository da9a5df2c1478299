/**
 * What the decisions of a host need from outside. The simulator supplies its own disk, timers and random numbers.
 *
 * @module
 */

import { randomUUID } from 'node:crypto';
import type { Disk } from '../../store/storage/disk/disk.ts';
import { RealDisk } from '../../store/storage/disk/real-disk.ts';
import { type DirectoryFiles, RealFiles } from '../data/directory-files.ts';
import {
  type FormerCluster,
  formerClusterOf,
  heardOfCluster,
  rememberCluster,
} from '../data/empty-directory.ts';

export interface HostSurroundings {
  /** Null: the host keeps all data in memory. */
  readonly files: DirectoryFiles | null;
  /** Opens the directory for the file `witness`. Without it, the host remembers the disks of the nodes only while it runs. */
  readonly witnessDisk?: () => Disk | null;
  /** Cluster that this host has left for a restored one, or null. */
  readonly former: FormerCluster | null;
  /** Cluster of which an earlier run without data has heard, or null. */
  readonly heardOf: string | null;
  readonly remember: (clusterId: string) => void;
  readonly drawId: () => string;
  readonly later: (action: () => void, delayMs: number) => void;
}

/** @param directory null: the host keeps all data in memory */
export const realSurroundings = (directory: string | null): HostSurroundings => ({
  files: directory === null ? null : new RealFiles(directory),
  witnessDisk: () => (directory === null ? null : new RealDisk(directory)),
  former: directory === null ? null : formerClusterOf(directory),
  heardOf: directory === null ? null : heardOfCluster(directory),
  remember: clusterId => {
    try {
      if (directory !== null) rememberCluster(directory, clusterId);
    } catch {
      // This run remembers the cluster anyway, and a disk that takes no file cannot found another one.
    }
  },
  drawId: randomUUID,
  later: (action, delayMs) => void setTimeout(action, delayMs).unref(),
});
