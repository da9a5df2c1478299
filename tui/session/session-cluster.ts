/**
 * Opens and stops what a session shows: a cluster, or a recording that takes its place.
 *
 * @module
 */
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import { ReplayPlayer } from '../activities/replay/recorded-cluster.ts';
import type { SessionSource } from '../start/open-cluster.ts';
import type { SessionEvent } from '../state/session-event.ts';

/** Time limit for stopping the cluster. A slower cluster ends with the process. */
const STOP_LIMIT_MS = 5000;

export class SessionCluster {
  readonly opening: Promise<ClusterHandle>;
  /** Resolves when the cluster's threads are starting, or the start has ended. */
  readonly launched: Promise<unknown>;
  /** Path of the recording; null: the cluster is live. */
  readonly trace: string | null;
  #player: ReplayPlayer | null = null;
  /** Cancels the start of the cluster if the program ends first. */
  readonly #starting = new AbortController();

  /** @param replayed receives the pictures of a recording */
  constructor(source: SessionSource, replayed: (sessionEvent: SessionEvent) => void) {
    this.trace = source.kind === 'replay' ? source.path : null;
    let onLaunch = (): void => {};
    this.launched = new Promise<void>(resolve => {
      onLaunch = resolve;
    });
    this.opening = this.#open(source, replayed, onLaunch).finally(onLaunch);
  }

  /** The player of the recording; null: the cluster is live. */
  get player(): ReplayPlayer | null {
    return this.#player;
  }

  async stop(): Promise<void> {
    this.#starting.abort();
    const stopped = this.opening.then(handle => handle.stop()).catch(() => {});
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise<void>(resolve => {
      timer = setTimeout(resolve, STOP_LIMIT_MS);
    });
    await Promise.race([stopped, limit]);
    clearTimeout(timer);
  }

  async #open(
    source: SessionSource,
    replayed: (sessionEvent: SessionEvent) => void,
    onLaunch: () => void,
  ): Promise<ClusterHandle> {
    if (source.kind === 'cluster') return source.open(this.#starting.signal, onLaunch);
    this.#player = new ReplayPlayer(source.open(), replayed);
    return this.#player.handle();
  }
}
