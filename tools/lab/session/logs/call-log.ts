/**
 * Records the Redis commands that the user or a directed scene sends, with their replies. Each node has one such client.
 *
 * @module
 */

import type { ClientReply } from '../../../../src/base/client/reply.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import { ownClientName } from './client-names.ts';

export interface ClientCall {
  readonly node: number;
  readonly client: string;
  /** Words as latin1 strings, one character per byte. */
  readonly words: readonly string[];
  /** The words and the whole command for people to read. */
  readonly shownWords: readonly string[];
  readonly text: string;
  readonly sentMs: number;
  /** Null while the client waits. */
  readonly end: {
    readonly atMs: number;
    readonly result: CommandResult;
    readonly reply: ClientReply | null;
  } | null;
}

export const utf8Of = (latin1: string): string => Buffer.from(latin1, 'latin1').toString('utf8');

export class CallLog {
  readonly #calls: ClientCall[] = [];
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get calls(): readonly ClientCall[] {
    return this.#calls;
  }

  /** Records a call, and returns the function that records its end. */
  begin(node: number, words: readonly string[]): (result: CommandResult, reply: ClientReply | null) => void {
    const client = ownClientName(node);
    const shownWords = words.map(utf8Of);
    const call = {
      node,
      client,
      words,
      shownWords,
      text: shownWords.join(' '),
      sentMs: this.#nowMs(),
      end: null,
    };
    const at = this.#calls.push(call) - 1;
    return (result, reply) => {
      this.#calls[at] = { ...call, end: { atMs: this.#nowMs(), result, reply } };
    };
  }
}

export const nanosecondsOf = (ms: number): number => Math.round(ms * 1e6);
