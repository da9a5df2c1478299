/**
 * Records the key commands of a session for `expect linearizable`.
 *
 * @module
 */

import { DATABASE_CHANGING_COMMANDS } from '../../../../base/command-names.ts';
import type { ScriptCall, ScriptCalls } from '../../../../contract/calls/script-call.ts';
import { commandNamed } from '../../../../store/kv/commands/all-commands.ts';
import type { KvResult } from '../../../common/actions/action.ts';

/** At either limit the record ends, and later calls are only counted. */
const MAX_CALLS = 100_000;
const MAX_CHARACTERS = 16 * 1024 * 1024;

type Begun = Omit<ScriptCall, 'callNs' | 'end'>;

export class CallLog {
  /** The name of a call since the start of the first workload that may have deleted its keys. */
  flush: string | null = null;
  readonly #now: () => number;
  readonly #zeroMs: number;
  readonly #startsEmpty: boolean;
  readonly #calls: ScriptCall[] = [];
  /** By the place of a call, who has sent it. */
  readonly #owners: object[] = [];
  #dropped: ScriptCalls['dropped'] = null;
  #characters = 0;
  #lastNs = 0;

  constructor(now: () => number, startsEmpty: boolean) {
    this.#now = now;
    this.#zeroMs = now();
    this.#startsEmpty = startsEmpty;
  }

  get elapsedMs(): number {
    return this.#now() - this.#zeroMs;
  }

  get isEmpty(): boolean {
    return this.#calls.length === 0;
  }

  /** Returns the function that records the end of the call. */
  begin(begun: Begun, owner: object): (result: KvResult, node: number | null) => void {
    const name = begun.args[0]?.toUpperCase() ?? '';
    if (DATABASE_CHANGING_COMMANDS.includes(name.toLowerCase())) this.flush = name;
    const call = { ...begun, callNs: this.#nextNs(), end: null };
    if (this.#calls.length >= MAX_CALLS || this.#characters > MAX_CHARACTERS) {
      const { sinceNs = call.callNs, count = 0 } = this.#dropped ?? {};
      this.#dropped = { sinceNs, count: count + 1 };
      return () => {};
    }
    for (const word of call.args) this.#characters += word.length;
    const place = this.#calls.push(call) - 1;
    this.#owners.push(owner);
    return (result, node) => {
      this.#characters += result.text.length;
      this.#calls[place] = { ...call, node, end: this.#endOf(result) };
    };
  }

  /**
   * Returns the calls so far.
   *
   * @param owner leaves out the reads of other owners; null: none
   * @param since leaves out the calls that had ended before the first call of this owner; null: none
   * @param zeroMs the time that a proof calls 0; null: the beginning of this log
   */
  snapshot(
    probe: (args: readonly string[]) => Promise<KvResult>,
    owner: object | null,
    since: object | null,
    zeroMs: number | null,
  ): ScriptCalls {
    const fromNs =
      since === null ? 0 : (this.#calls[this.#owners.indexOf(since)]?.callNs ?? Number.POSITIVE_INFINITY);
    const isEarlier = ({ end }: ScriptCall): boolean => end !== null && end.atNs < fromNs;
    const isRead = ([name = '']: readonly string[]): boolean => commandNamed(name)?.access === 'read';
    return {
      calls: this.#calls.filter(
        (call, at) =>
          !isEarlier(call) && (owner === null || this.#owners[at] === owner || !isRead(call.args)),
      ),
      startsEmpty: this.#startsEmpty && !this.#calls.some(isEarlier),
      zeroNs: zeroMs === null ? 0 : Math.round((zeroMs - this.#zeroMs) * 1e6),
      dropped: this.#dropped,
      read: async args => {
        const callNs = this.#nextNs();
        return {
          client: 'expect',
          node: null,
          args,
          isPlain: true,
          callNs,
          end: this.#endOf(await probe(args)),
        };
      },
    };
  }

  #endOf({ ok, unknown, reply }: KvResult): ScriptCall['end'] {
    return unknown ? null : { atNs: this.#nextNs(), ok, reply: reply ?? null };
  }

  /** No two times are equal, because the checker would take two lines at one virtual moment for concurrent. */
  #nextNs(): number {
    this.#lastNs = Math.max(this.#lastNs + 1, Math.round(this.elapsedMs * 1e6));
    return this.#lastNs;
  }
}
