/**
 * Finds the starts and replies of calls in the successive statuses of a live cluster.
 *
 * @module
 */
import { count } from '../../../base/text/count.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { callEventText } from '../../texts/client-lines.ts';
import type { Note } from '../recording/page-recording.ts';

interface TimedNote {
  readonly atMs: number;
  readonly note: Note;
}

/** Sorts by time. Within a millisecond, commands come before the events of nodes. */
export function causesFirst(notes: readonly TimedNote[]): readonly Note[] {
  const rankOf = ({ note: [, node] }: TimedNote): number => (node === -1 ? 0 : 1);
  return notes
    .toSorted((one, other) => one.atMs - other.atMs || rankOf(one) - rankOf(other))
    .map(({ note }) => note);
}

export class CallNotes {
  readonly #sinceMs: number;
  /** By the id of a call, whether its reply was seen. */
  readonly #seen = new Map<number, boolean>();
  /** Null before the first status. */
  #lastId: number | null = null;
  #missed = 0;

  /** @param sinceMs earlier starts and replies get no note */
  constructor(sinceMs: number) {
    this.#sinceMs = sinceMs;
  }

  /** A status has only the newest calls, so a fast script can send calls that no status shows. */
  get leftOut(): readonly string[] {
    return this.#missed === 0
      ? []
      : [`The list lacks ${count(this.#missed, 'call')} of clients; a trace has all.`];
  }

  next({ calls = [] }: ClusterStatus): TimedNote[] {
    const notes: TimedNote[] = [];
    this.#lastId ??= calls.at(-1)?.id ?? 0;
    for (const call of calls) {
      const { id, sentAtMs, reply } = call;
      if (!this.#seen.has(id))
        notes.push({ atMs: sentAtMs, note: ['kv', -1, callEventText({ ...call, reply: null })] });
      if (reply !== null && this.#seen.get(id) !== true)
        notes.push({ atMs: reply.atMs, note: ['kv', -1, callEventText(call)] });
      this.#seen.set(id, reply !== null);
      this.#missed += Math.max(0, id - this.#lastId - 1);
      this.#lastId = Math.max(this.#lastId, id);
    }
    return notes.filter(({ atMs }) => atMs >= this.#sinceMs);
  }
}
