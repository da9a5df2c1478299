/**
 * Owns the named clients of one run of a script: reports the replies to its open calls, and closes the clients at its end.
 *
 * @module
 */
import type { ClusterHandle, OwnedSource } from '../../control/handle.ts';
import { type LateReply, lateReplyTo } from '../open-calls.ts';
import { END_REQUEST } from '../owner-requests.ts';
import type { ScriptStep } from './run-script.ts';

/** The reply to a line with `start`. */
export interface ScriptReply extends LateReply {
  readonly line: number;
  /** Time of the arrival, in milliseconds since the script began. */
  readonly atMs: number;
}

let runs = 0;

export class ScriptClients {
  /** The sender of the script's lines. */
  readonly sender: OwnedSource;
  readonly #cluster: Pick<ClusterHandle, 'execute'>;
  readonly #startedAtMs = performance.now();
  readonly #awaited = new Set<Promise<void>>();

  constructor(
    cluster: Pick<ClusterHandle, 'execute'>,
    source: OwnedSource['source'] = 'script',
    isLasting = false,
  ) {
    this.#cluster = cluster;
    this.sender = { source, owner: isLasting ? '' : `run-${++runs}` };
  }

  /** If the step has started a call, `onReply` gets its outcome: when it arrives, or else at `end`. */
  follow({ line, result }: ScriptStep, onReply: (reply: ScriptReply) => void): void {
    const reported = lateReplyTo(result, request => this.#cluster.execute(request, this.sender))?.then(
      reply => {
        if (reported !== undefined) this.#awaited.delete(reported);
        onReply({ line, atMs: performance.now() - this.#startedAtMs, ...reply });
      },
    );
    if (reported !== undefined) this.#awaited.add(reported);
  }

  /** Never rejects, because a cluster that cannot be asked ends the clients itself. */
  async end(): Promise<void> {
    const result = await this.#cluster.execute(END_REQUEST, this.sender).catch(() => null);
    if (result?.kind === 'done') await Promise.all(this.#awaited);
  }
}
