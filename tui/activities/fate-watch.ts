/**
 * Reads the fates of the typed writes from the cluster, while a write waits for its reply or its fate may still change.
 *
 * @module
 */
import type { ListedFate } from '../../src/cluster/common/actions/write-fate.js';
import type { ClusterHandle } from '../../src/cluster/control/handle.js';
import { debugValueOf } from '../../src/cluster/control/old-texts.js';
import type { PolledFates } from '../state/write-fates.js';

const LOOK_MS = 200;

export interface WantedFates {
  readonly ids: readonly string[];
  /** One node of each host. A host tracks the writes that were sent to its nodes. */
  readonly nodes: readonly number[];
}

export interface FateWatchContext {
  readonly handle: Pick<ClusterHandle, 'execute'>;
  /** Returns null if no fate can change. */
  readonly wantedFates: () => WantedFates | null;
  readonly showFates: (polled: PolledFates) => void;
}

export async function readFates(
  handle: FateWatchContext['handle'],
  { ids, nodes }: WantedFates,
): Promise<PolledFates> {
  const results = await Promise.all(
    nodes.map(node => handle.execute(`debug fates ${node}`, 'tui').catch(() => null)),
  );
  const listed = results.flatMap(result =>
    result?.kind === 'done' ? (debugValueOf(result) as readonly ListedFate[]) : [],
  );
  const isComplete = results.every(result => result?.kind === 'done');
  const missing = isComplete ? ids.filter(id => !listed.some(({ fate }) => fate.id === id)) : [];
  return { listed, missing };
}

export class FateWatch {
  readonly #context: FateWatchContext;
  readonly #timer: NodeJS.Timeout;
  #isLooking = false;

  constructor(context: FateWatchContext) {
    this.#context = context;
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    const { handle, wantedFates, showFates } = this.#context;
    const wanted = this.#isLooking ? null : wantedFates();
    if (wanted === null) return;
    this.#isLooking = true;
    const polled = await readFates(handle, wanted);
    this.#isLooking = false;
    showFates(polled);
  }
}
