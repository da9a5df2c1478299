/**
 * Keeps the latest calls of clients, and also calls that were slow or got no reply, because users often ask about a
 * write only after it has ended.
 *
 * @module
 */

import { BLOCKING_COMMANDS } from '../../../base/command-names.ts';
import type { RecordedCall } from '../../../contract/calls/recorded-call.ts';
import type { EntryTimes } from '../status/log-times.ts';
import type { CallReport } from './node-clients.ts';
import { OWN_LOAD_CLIENT, OWN_LOAD_KEY } from './own-load.ts';

/** A call with the id under which it can be looked up. */
export interface RecentCall extends RecordedCall {
  readonly id: number;
  /** True if the call has not ended yet. */
  readonly isOpen: boolean;
}

export interface RecentList {
  /** Slow calls and calls without a reply, newest first. */
  readonly notable: readonly RecentCall[];
  readonly last: readonly RecentCall[];
}

/** All known information about a call. */
export interface CallLife {
  readonly call: RecentCall;
  /** Leader at the time of the request. Null if there is none. */
  readonly leader: number | null;
  /** Times of the call's log entry. Null if the call has no entry or the entry is not known. */
  readonly entry: EntryTimes | null;
  /** Later calls with the same command from the same client. */
  readonly repeats: readonly RecentCall[];
}

const MAX_CALLS = 2_000;
/** Maximum number of notable calls. They are kept longer than other calls. */
const MAX_NOTABLE = 200;
const SLOW_MS = 500;
/** Commands that only concern the connection. They are not kept. */
const OF_CONNECTION = /^(?:auth|client|command|config|hello|info|ping|readonly|readwrite|select)$/i;

const isAside = ({ args: [name = '', key], clientName }: RecordedCall): boolean =>
  key === OWN_LOAD_KEY || clientName === OWN_LOAD_CLIENT || OF_CONNECTION.test(name);

/** Blocking commands, which are slow on purpose. */
const mayWait = (name: string): boolean =>
  BLOCKING_COMMANDS.includes(name.toLowerCase()) || /^(?:wait|p?subscribe|monitor)/i.test(name);
/** The recording stops after this time without a request, so that it costs nothing while nobody uses it. */
const UNASKED_LIMIT_MS = 10 * 60_000;

/** True if the call was slow, has had no reply for just as long, or never reached the store. */
export const isNotable = ({ atMs, toldAtMs, outcome, args }: RecordedCall, nowMs = Date.now()): boolean =>
  outcome === 'not-executed' || ((toldAtMs ?? nowMs) - atMs >= SLOW_MS && !mayWait(args[0] ?? ''));

export class RecentCalls {
  /** Calls by id, oldest first. */
  readonly #calls = new Map<number, RecentCall>();
  readonly #notable = new Map<number, RecentCall>();
  /** For each run of a node: the ids of its unfinished calls, by the number that the gateway uses. */
  readonly #open = new Map<number, Map<number, number>>();
  #lastId = 0;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  get isOn(): boolean {
    return Date.now() - this.#askedAtMs < UNASKED_LIMIT_MS;
  }

  /** Keeps the recording active for the next minutes. @returns whether it was already active */
  ask(): boolean {
    const wasOn = this.isOn;
    this.#askedAtMs = Date.now();
    return wasOn;
  }

  /** @param generation number of the node's run, unique in this process */
  receive(generation: number, reports: readonly CallReport[]): void {
    const open = this.#open.getOrInsert(generation, new Map());
    for (const report of reports) {
      if (report.kind === 'asked') {
        if (isAside(report.event)) continue;
        const id = ++this.#lastId;
        open.set(report.call, id);
        this.#calls.set(id, { ...report.event, id, isOpen: true });
        this.#calls.delete(id - MAX_CALLS);
      } else if (report.kind === 'told') {
        const id = open.get(report.call);
        open.delete(report.call);
        const call = id === undefined ? undefined : this.#calls.get(id);
        if (id !== undefined && call !== undefined) this.#end({ ...call, ...report.ending, isOpen: false });
      }
    }
  }

  /** Ends the calls of a node whose thread has ended. Its unfinished calls stay without a reply. */
  end(generation: number): void {
    for (const id of this.#open.get(generation)?.values() ?? []) {
      const call = this.#calls.get(id);
      if (call === undefined) continue;
      this.#calls.set(call.id, { ...call, isOpen: false });
      this.#keepNotable({ ...call, isOpen: false });
    }
    this.#open.delete(generation);
  }

  get(id: number): RecentCall | null {
    return this.#calls.get(id) ?? this.#notable.get(id) ?? null;
  }

  /** Returns the notable calls and the latest calls, both newest first. */
  list(count: number): RecentList {
    const nowMs = Date.now();
    const all = [...this.#calls.values()];
    const notable = new Map(this.#notable);
    for (const call of all) if (isNotable(call, nowMs)) notable.set(call.id, call);
    return {
      notable: [...notable.values()].sort((one, other) => other.id - one.id).slice(0, count),
      last: all.slice(-count).reverse(),
    };
  }

  /** Returns later calls with the same command from the same client, which are probably retries. */
  repeatsOf({ id, args, clientName, connection }: RecentCall): readonly RecentCall[] {
    const asked = args.join(' ');
    return [...this.#calls.values()].filter(
      call =>
        call.id > id &&
        (clientName === '' ? call.connection === connection : call.clientName === clientName) &&
        call.args.join(' ') === asked,
    );
  }

  #end(call: RecentCall): void {
    this.#calls.set(call.id, call);
    if (isNotable(call, call.toldAtMs ?? Date.now())) this.#keepNotable(call);
  }

  #keepNotable(call: RecentCall): void {
    this.#notable.set(call.id, call);
    const [oldest] = this.#notable.keys();
    if (this.#notable.size > MAX_NOTABLE && oldest !== undefined) this.#notable.delete(oldest);
  }
}
