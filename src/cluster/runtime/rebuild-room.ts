/**
 * Lets a rebuild begin only if it fits on the disk. The nodes of a host share that disk, so a rebuild that fills it makes the intact nodes
 * read-only too.
 *
 * @module
 */
import type { DiskSpace } from '../data/disk-space.ts';
import { lacksRoomText } from '../data/rebuild-texts.ts';
import type { RebuildingHost } from './rebuilding-host.ts';

/** The logs of all nodes grow during the rebuild, so this share of a node's size must stay free. */
const MARGIN_SHARE = 0.25;
/** The folder of a former member. */
const SET_ASIDE = /^node-\d+\.(damaged|removed|moved)-\d+$/;

type Host = Pick<RebuildingHost, 'roster' | 'board'> & {
  readonly disks: Pick<RebuildingHost['disks'], 'isRefused'>;
};

export class RebuildRoom {
  readonly #host: Host;
  /** The missing bytes of each node that waits. */
  readonly #waiting = new Map<number, number>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Undefined unless the rebuild of the node waits for space. */
  missingBytes(node: number): number | undefined {
    return this.#needsRebuild(node) ? this.#waiting.get(node) : undefined;
  }

  /**
   * Returns false if the node needs a rebuild that does not fit, and tells the operator once. Call this only when a majority works without the
   * node, because the message allows deleting the node's files.
   */
  mayBegin(node: number): boolean {
    const { roster, board } = this.#host;
    const space = this.#needsRebuild(node) ? (roster.directory?.space() ?? null) : null;
    const missingBytes = space === null ? 0 : this.#neededBytes(node, space) - space.freeBytes;
    if (space === null || missingBytes <= 0) {
      this.#waiting.delete(node);
      return true;
    }
    if (!this.#waiting.has(node)) {
      const deletable = [...space.folders].filter(
        ([name, bytes]) => bytes > 0 && (name === `node-${node}` || SET_ASIDE.test(name)),
      );
      const message = lacksRoomText(node, missingBytes, roster.directory?.path ?? '', deletable);
      board.event(null, { code: 'host-problem', message });
    }
    this.#waiting.set(node, missingBytes);
    return false;
  }

  #needsRebuild(node: number): boolean {
    const { roster, disks } = this.#host;
    return roster.has(node) && (disks.isRefused(node) || roster.hasLost(node));
  }

  #neededBytes(node: number, { folders }: DiskSpace): number {
    const { roster, board } = this.#host;
    const sizeOf = (one: number): number => folders.get(`node-${one}`) ?? 0;
    const raftOf = (one: number) => board.lastReport(one)?.raft ?? null;
    const neighbours = roster.nodes.filter(
      one => roster.isLocal(one) && !roster.get(one).record.isRemoved && !this.#needsRebuild(one),
    );
    const growing = neighbours.filter(one => raftOf(one)?.lacksVote ?? raftOf(one) === null);
    const whole = neighbours.filter(one => !growing.includes(one));
    // Other hosts report only the size of their data, and not that of their files.
    const sizes =
      whole.length > 0
        ? whole.map(sizeOf)
        : [sizeOf(node), ...roster.nodes.map(one => board.lastReport(one)?.dataBytes ?? 0)];
    const nodeBytes = Math.max(...sizes);
    const promised = growing.reduce((total, one) => total + Math.max(0, nodeBytes - sizeOf(one)), 0);
    return promised + Math.ceil(nodeBytes * (1 + MARGIN_SHARE));
  }
}
