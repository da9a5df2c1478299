/**
 * Records the calls of the background load for the picture: the node of each call, its reply, and the log entry of a write.
 *
 * @module
 */

import type { Operation } from '../../../../src/harness/check.ts';
import type { EntryId } from '../../../../src/sim/checks/violation.ts';
import type { Machine } from '../../../../src/sim/machine/machine.ts';
import type { CallListener, Invocation } from '../../../../src/sim/planned-load.ts';
import { loadClientName } from './client-names.ts';
import type { EntryLog } from './entry-log.ts';

export interface LoadCall {
  readonly client: number;
  readonly node: number;
  readonly words: readonly string[];
  /** Null while the client waits. */
  readonly ended: Operation | null;
  /** Whether the reply is one of those that contradict each other. */
  readonly isBlamed: boolean;
}

interface CallJudge {
  /** Returns the function that records the end of the call. */
  begin(call: Invocation): (operation: Operation) => void;
}

interface LoggedCall {
  readonly call: Invocation;
  readonly node: number;
  readonly judge: (operation: Operation) => void;
  entry: EntryId | null;
  end: { readonly atMs: number; readonly operation: Operation } | null;
}

/** Virtual time for which a client stays in the picture after its reply. */
const STAYS_MS = 200;
/** Number of calls that are kept, because a later reply may contradict them. Older calls are forgotten, and then cannot be marked. */
const KEPT = 2_000;

const idOf = ({ client, callNs }: Invocation): string => `${client} ${callNs}`;

const wordsOf = ({ op, key, value }: Invocation): readonly string[] => [
  op === 'put' ? 'SET' : op.toUpperCase(),
  key,
  ...(typeof value === 'string' ? [value] : []),
];

export class LoadLog implements CallListener {
  /** The first key that a client has set. */
  firstKey: string | undefined;
  readonly #machine: Machine;
  readonly #checker: CallJudge;
  readonly #entries: EntryLog;
  readonly #calls = new Map<string, LoggedCall>();
  /** The latest call of each client, oldest first. */
  readonly #latest = new Map<number, LoggedCall>();

  /** @param checker gets every call */
  constructor(machine: Machine, checker: CallJudge, entries: EntryLog) {
    this.#entries = entries;
    this.#machine = machine;
    this.#checker = checker;
  }

  ended(operation: Operation): void {
    const logged = this.#calls.get(idOf(operation));
    if (logged === undefined) return;
    logged.end = { atMs: this.#machine.time.now(), operation };
    if (operation.ok === true && operation.op !== 'get') logged.entry = this.#entryOf(logged);
    logged.judge(operation);
  }

  /** Returns the newest entry with this command that the node has applied. */
  #entryOf({ node, call }: LoggedCall): EntryId | null {
    const driver = this.#machine.group.nodes[node]?.running;
    if (driver == null) return null;
    const { lastIndex, tailTerms, applied } = driver.status().raft;
    const wanted = wordsOf(call).join(' ').toLowerCase();
    const found = this.#entries
      .newest(node, lastIndex, tailTerms)
      .findLast(
        ({ index, commands }) =>
          index <= applied && commands.some(words => words.join(' ').toLowerCase() === wanted),
      );
    return found === undefined
      ? null
      : { index: found.index, term: tailTerms.at(found.index - lastIndex - 1) ?? 0 };
  }

  sent(call: Invocation, node: number): void {
    const judge = this.#checker.begin({ ...call, clientName: loadClientName(call.client) });
    const logged = { call, node, judge, entry: null, end: null };
    if (call.op === 'put') this.firstKey ??= call.key;
    this.#calls.set(idOf(call), logged);
    this.#latest.delete(call.client);
    this.#latest.set(call.client, logged);
    const [oldest] = this.#calls.keys();
    if (this.#calls.size > KEPT && oldest !== undefined) this.#calls.delete(oldest);
  }

  /** Returns the calls that are open or have just ended, and then the blamed ones. Each client appears only with its blamed call, if it has one. */
  shown(blamed: readonly Operation[]): readonly LoadCall[] {
    const marked = this.#find(blamed);
    const sinceMs = this.#machine.time.now() - STAYS_MS;
    const recent = [...this.#latest.values()].filter(
      logged =>
        (logged.end === null || logged.end.atMs > sinceMs) &&
        !marked.some(({ call }) => call.client === logged.call.client),
    );
    return [...recent, ...marked].map(logged => ({
      client: logged.call.client,
      node: logged.node,
      words: wordsOf(logged.call),
      ended: logged.end?.operation ?? null,
      isBlamed: marked.includes(logged),
    }));
  }

  /** Returns the log entries that acknowledged these writes. */
  entriesOf(calls: readonly Operation[]): readonly EntryId[] {
    return this.#find(calls).flatMap(({ entry }) => entry ?? []);
  }

  #find(calls: readonly Operation[]): readonly LoggedCall[] {
    return calls.flatMap(call => this.#calls.get(idOf(call)) ?? []);
  }
}
