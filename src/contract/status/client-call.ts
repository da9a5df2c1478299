/**
 * A key command that a user has typed or a script has sent, and what its client was told.
 *
 * @module
 */

export interface CallReply {
  /** `refused`: the client got an error, or the command was not sent. `unknown`: the command may still take effect. */
  readonly outcome: 'done' | 'refused' | 'unknown';
  /** The beginning of the reply in one line, as redis-cli prints it, or the reason why there is none. */
  readonly text: string;
  readonly atMs: number;
}

/** The texts have no passwords and no control characters. Times are on the clock of the status. */
export interface ClientCall {
  /** Increases by 1 with each call of this server. */
  readonly id: number;
  /** The name after `as`; null: the line has none. */
  readonly client: string | null;
  /** Null if the command was not sent, or if the cluster has not said which node it chose. */
  readonly node: number | null;
  /** The beginning of the command, such as `get balance`. */
  readonly command: string;
  readonly sentAtMs: number;
  /** Null while the client waits. */
  readonly reply: CallReply | null;
}

/** Of more calls, the one with the oldest reply is dropped, or else the oldest open call. */
const MAX_CALLS = 20;

/** Adds a call, or its reply. The calls stay in the order in which they were sent. */
export function withCall(calls: readonly ClientCall[], call: ClientCall): readonly ClientCall[] {
  const others = calls.filter(({ id }) => id !== call.id);
  const dropped = others.length < MAX_CALLS ? null : (inOrderOfReply(others)[0] ?? others[0]);
  return [...others.filter(other => other !== dropped), call].sort((one, other) => one.id - other.id);
}

/** Returns the calls that have ended, the oldest reply first. */
export const inOrderOfReply = (calls: readonly ClientCall[]): readonly ClientCall[] =>
  calls
    .filter(({ reply }) => reply !== null)
    .sort((one, other) => (one.reply?.atMs ?? 0) - (other.reply?.atMs ?? 0));
