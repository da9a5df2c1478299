/**
 * Records the Redis commands that the user or a directed scene sends, with their replies. Each node has one such client: A at n0, B at n1, and so on.
 *
 * @module
 */

import type { ClientReply } from '../../../base/client/reply.js';
import { checkLinearizable, ModelError, type Operation, type Violation } from '../../../check/check.js';
import { clientNamed } from '../../../check/history/history.js';
import type { CommandResult } from '../../../cluster/handle.js';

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

/** Number of calls after which the log stops checking, because each check looks at all of them. */
const MAX_CHECKED = 200;

export const utf8Of = (latin1: string): string => Buffer.from(latin1, 'latin1').toString('utf8');

export class CallLog {
  readonly #calls: ClientCall[] = [];
  readonly #nowMs: () => number;
  #isChecked: boolean;
  #violation: Violation | null = null;

  /** @param isChecked whether these calls are the only ones of the run, so that the checker can decide about them */
  constructor(nowMs: () => number, isChecked: boolean) {
    this.#nowMs = nowMs;
    this.#isChecked = isChecked;
  }

  get calls(): readonly ClientCall[] {
    return this.#calls;
  }

  get violation(): Violation | null {
    return this.#violation;
  }

  /** The calls as a history for the checker. Empty if the log does not check them. */
  get history(): readonly Operation[] {
    return this.#isChecked ? this.#calls.flatMap(call => operationOf(call) ?? []) : [];
  }

  /** Must be called when something else may change keys. The checker would otherwise blame the store for that change. */
  stopChecking(): void {
    this.#isChecked = false;
  }

  /** Records a call, and returns the function that records its end. */
  begin(node: number, words: readonly string[]): (result: CommandResult, reply: ClientReply | null) => void {
    const client = String.fromCharCode(65 + node);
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
    if (operationOf(call) === null || at >= MAX_CHECKED) this.stopChecking();
    return (result, reply) => {
      this.#calls[at] = { ...call, end: { atMs: this.#nowMs(), result, reply } };
      this.#check();
    };
  }

  #check(): void {
    if (!this.#isChecked || this.#violation !== null) return;
    try {
      this.#violation = checkLinearizable(this.history).violations[0] ?? null;
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      this.stopChecking();
    }
  }
}

export const nanosecondsOf = (ms: number): number => Math.round(ms * 1e6);

/** Returns null for commands other than a plain SET, GET or INCR. */
function operationOf({ client, words, sentMs, end }: ClientCall): Operation | null {
  const [name = '', key = '', value = ''] = words.map(utf8Of);
  const form = `${name.toUpperCase()}/${words.length}`;
  const op = form === 'SET/3' ? 'put' : form === 'GET/2' ? 'get' : form === 'INCR/2' ? 'incr' : null;
  // Other bytes have no text of their own, so two different values could look the same.
  if (op === null || words.some(word => /[^ -~]/.test(word))) return null;
  const call = {
    ...clientNamed(client),
    op,
    key,
    ...(op === 'put' ? { value } : {}),
    callNs: nanosecondsOf(sentMs),
  };
  if (end === null || end.reply === null || end.reply.kind === 'error')
    return { ...call, ok: 'unknown', returnNs: null };
  const { reply } = end;
  const output = reply.kind === 'bulk' ? reply.text : reply.kind === 'integer' ? Number(reply.value) : null;
  return { ...call, ...(op === 'put' ? {} : { output }), ok: true, returnNs: nanosecondsOf(end.atMs) };
}
