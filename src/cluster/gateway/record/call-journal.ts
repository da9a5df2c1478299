/**
 * Records the commands and replies of this gateway's clients while recording is on.
 *
 * A command is reported before the engine can execute it, and a reply is reported before the client can read it. Even if the node is
 * killed, the record therefore contains every reply that a client received.
 *
 * @module
 */

import { hasSecretArguments } from '../../../base/text/secret-commands.ts';
import type { CallHold, RecordedCall, RecordedConnection } from '../../../contract/calls/recorded-call.ts';
import type { CallEnding, CallReport } from '../../control/clients/node-clients.ts';
import type { WriteCounts } from '../../control/clients/write-counts.ts';

export type ReportCalls = (reports: readonly CallReport[]) => void;

/** A client as the record identifies it. */
export interface Asker {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  readonly user: { readonly name: string } | null;
  readonly database: number;
}

/** Longer arguments are shortened in the record. For a long value, its length is enough. */
const ARGUMENT_CHARACTERS = 256;
const MAX_ARGUMENTS = 64;
/** The record keeps commands up to this length whole, because replaying the calls needs scripts and values as they were. */
const WHOLE_CHARACTERS = 64 * 1024;
const WHOLE_CHARACTERS_IN_ALL = 32 * 1024 * 1024;
const INJECTIONS_A_SECOND = 5;

/** Returns only the command name if the arguments could contain a password. */
export const withoutSecrets = (args: readonly string[]): readonly string[] =>
  hasSecretArguments(args) ? args.slice(0, 1) : args;

export class CallJournal {
  /** Counts the writes of Redis clients for `export` and `record`. */
  writes: WriteCounts | null = null;
  #isOn = false;
  #wholeLeft = 0;
  readonly #node: number;
  readonly #report: ReportCalls;
  #waiting: CallReport[] = [];
  #lastCall = 0;
  #reported = 0;
  #reportedSinceMs = Number.NEGATIVE_INFINITY;

  constructor(node: number, report: ReportCalls) {
    this.#node = node;
    this.#report = report;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  set isOn(isOn: boolean) {
    this.#isOn = isOn;
    this.#wholeLeft = WHOLE_CHARACTERS_IN_ALL;
  }

  /** Records a command. Returns the number of the call for `end`. */
  ask(asker: Asker, args: readonly string[], held?: CallHold): number {
    const call = ++this.#lastCall;
    const lengths = args.map(arg => arg.length);
    const shown = this.#shown(withoutSecrets(args), lengths);
    const event: RecordedCall = {
      kind: 'call',
      ...this.#at(asker),
      database: asker.database,
      args: shown,
      lengths,
      outcome: 'unknown',
      reply: null,
      told: null,
      toldAtMs: null,
      fault: null,
      ...(held === undefined ? {} : { held }),
    };
    this.#add({ kind: 'asked', call, event });
    return call;
  }

  #shown(args: readonly string[], lengths: readonly number[]): readonly string[] {
    const characters = lengths.reduce((sum, length) => sum + length, 0);
    if (characters <= Math.min(WHOLE_CHARACTERS, this.#wholeLeft)) {
      this.#wholeLeft -= characters;
      return args;
    }
    return args.slice(0, MAX_ARGUMENTS).map(arg => arg.slice(0, ARGUMENT_CHARACTERS));
  }

  end(call: number, ending: CallEnding): void {
    this.#add({ kind: 'told', call, ending });
  }

  /** Reports only the first hits of each second. */
  injected(text: string): void {
    const nowMs = performance.now();
    if (nowMs - this.#reportedSinceMs >= 1000) {
      this.#reportedSinceMs = nowMs;
      this.#reported = 0;
    }
    if (this.#reported++ < INJECTIONS_A_SECOND) this.#add({ kind: 'struck', text });
  }

  connection(kind: 'opened' | 'closed', asker: Asker, by?: RecordedConnection['by'], refusal?: string): void {
    const event = {
      kind,
      ...this.#at(asker),
      address: asker.address,
      ...(refusal === undefined ? {} : { refusal }),
    };
    this.#add({ kind: 'connection', event: by === undefined ? event : { ...event, by } });
  }

  mark(mark: number): void {
    this.#add({ kind: 'marked', mark });
    this.flush();
  }

  flush(): void {
    if (this.#waiting.length === 0) return;
    const reports = this.#waiting;
    this.#waiting = [];
    this.#report(reports);
  }

  /** Queues a report. The report is sent before the engine receives the commands of this turn. */
  #add(report: CallReport): void {
    if (this.#waiting.length === 0) setImmediate(() => this.flush());
    this.#waiting.push(report);
  }

  #at({ id, name, user }: Asker): Omit<RecordedConnection, 'kind' | 'address'> {
    return {
      atMs: Date.now(),
      node: this.#node,
      connection: id,
      clientName: name,
      user: user?.name ?? '',
    };
  }
}
