/**
 * The data directory of a simulated host. The real `DataDirectory` works on it.
 *
 * @module
 */

import {
  CLUSTER_FILE,
  type ClusterFile,
  encodeClusterFile,
  parseClusterFile,
} from '../../cluster/data/cluster-file.ts';
import { type DirectoryFiles, readableMeta } from '../../cluster/data/directory-files.ts';
import type { HostSurroundings } from '../../cluster/hosts/host-surroundings.ts';
import { type Disk, readWholeFile } from '../../store/storage/disk/disk.ts';
import { MemoryDisk } from '../../store/storage/disk/memory-disk.ts';
import type { Meta } from '../../store/storage/meta-file.ts';
import type { Random } from '../random.ts';
import type { DiskImage } from './disk-damage.ts';

export class HostDisk implements DirectoryFiles {
  readonly path = 'data';
  /** The content of the file `heard-of-cluster`. */
  heardOf: string | null = null;
  /** Whether writes of the cluster file fail, as on a full disk. */
  refusesClusterFile = false;
  /** Called before the files of a node are moved aside. */
  onSetAside: (node: number) => void = () => {};
  /** Holds the file `witness`. */
  root = new MemoryDisk();
  #clusterFile: string | null = null;
  readonly #nodes = new Map<number, MemoryDisk>();

  surroundings(later: HostSurroundings['later'], random: Random): HostSurroundings {
    return {
      files: this,
      witnessDisk: () => this.root,
      former: null,
      heardOf: this.heardOf,
      remember: clusterId => {
        this.heardOf = clusterId;
      },
      drawId: () => random.unit().toString(16).slice(2),
      later,
    };
  }

  create(): void {}

  keepDamaged(): void {}

  read(): ClusterFile | null {
    return this.#clusterFile === null ? null : parseClusterFile(this.#clusterFile, CLUSTER_FILE);
  }

  write(content: ClusterFile): void {
    if (this.refusesClusterFile) throw new Error('no space left on device');
    this.#clusterFile = encodeClusterFile(content);
  }

  /** Flips one bit. @param share its place, from 0 to 1 */
  flipClusterFile(share: number): void {
    const bytes = new TextEncoder().encode(this.#clusterFile ?? '');
    const bit = Math.floor(share * 8 * bytes.length);
    this.#clusterFile = new TextDecoder().decode(
      bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit % 8)) : byte)),
    );
  }

  owners(): readonly Meta[] {
    return [...this.#nodes.values()].flatMap(disk => readableMeta(() => disk));
  }

  createNode(node: number): void {
    this.diskOf(node);
  }

  hasNodeData(node: number): boolean {
    return (this.#nodes.get(node)?.list().length ?? 0) > 0;
  }

  setAside(node: number): string | null {
    if (!this.hasNodeData(node)) return null;
    this.onSetAside(node);
    this.#nodes.delete(node);
    return `node-${node}.aside`;
  }

  /** Returns the disk for one run of a node. */
  openNode(node: number): Disk {
    return this.diskOf(node);
  }

  diskOf(node: number): MemoryDisk {
    const disk = this.#nodes.getOrInsertComputed(node, () => new MemoryDisk());
    return disk;
  }

  /** Loses the files of all nodes, and keeps the cluster file. */
  loseNodes(): void {
    this.#nodes.clear();
  }

  /** Loses all that the nodes have not synced. */
  losePower(): void {
    // Only every second sector of the unsynced writes survives, which tears a slot of several sectors.
    let sectors = 0;
    this.root.crash({ keeps: () => sectors++ % 2 === 1 });
    for (const disk of this.#nodes.values()) disk.crash();
  }

  copy(): HostDisk {
    const copy = new HostDisk();
    copy.#clusterFile = this.#clusterFile;
    copy.putImage(this.image());
    return copy;
  }

  /** Returns all files but the cluster file. */
  image(): DiskImage {
    const image = new Map(this.root.list().map(name => [name, readWholeFile(this.root, name)]));
    for (const [node, disk] of this.#nodes) {
      for (const name of disk.list()) image.set(`node-${node}/${name}`, readWholeFile(disk, name));
    }
    return image;
  }

  /** Replaces all files but the cluster file, durably. */
  putImage(image: DiskImage): void {
    this.root = new MemoryDisk();
    this.#nodes.clear();
    this.#addFiles(image);
  }

  /** Replaces the files of one node with an image that has only these. */
  putNodeImage(node: number, image: DiskImage): void {
    this.#nodes.delete(node);
    this.#addFiles(image);
  }

  nodeImage(node: number): DiskImage {
    return new Map([...this.image()].filter(([path]) => path.startsWith(`node-${node}/`)));
  }

  #addFiles(image: DiskImage): void {
    for (const [path, bytes] of image) {
      const [, node, name = path] = /^node-(\d+)\/(.*)/.exec(path) ?? [];
      const disk = node === undefined ? this.root : this.diskOf(Number(node));
      const file = disk.create(name, 'bulk');
      file.write(bytes, 0);
      file.syncNow();
      file.close();
      disk.syncDirectory();
    }
  }
}
