/**
 * A record of calls, prepared for the search for findings: operations in order, their clients and their faults.
 *
 * @module
 */

import { textOfBytes } from '../../../../src/base/stored-text.ts';
import type { FindingCall } from '../../../../src/contract/calls/finding.ts';
import type {
  RecordedCall,
  RecordedConnection,
  RecordedEvent,
} from '../../../../src/contract/calls/recorded-call.ts';
import { groupBy } from '../../search/grouping.ts';
import type { Finding } from '../finding.ts';
import type { RuleName, Ruling } from '../rules.ts';
import { withoutDatabase } from './change.ts';
import type { ClientLibrary } from './client-library.ts';
import { commandText } from './describe.ts';
import { alikeIn, operationsIn, type ProgramOperation, scriptIdOf } from './operation.ts';

export interface RecordOptions {
  /** Start time for all times in findings, in milliseconds since the epoch. Default: the time of the first event. */
  readonly beganAtMs?: number;
  /** Command line that set each fault, by the id of the fault. */
  readonly faults?: ReadonlyMap<number, string>;
  /** Records of the same program without faults. They show how often the program sends a command during normal operation. */
  readonly baseline?: readonly (readonly RecordedEvent[])[];
  /** True if the program's output and data at the end are those of the runs without faults. Its design then allows for what happened. */
  readonly endsAsUsual?: boolean;
  /** True if the program ended without an error, whatever the data is. */
  readonly passesOwnChecks?: boolean;
  /** True if the program is a whole test suite. */
  readonly isSuite?: boolean;
  /** Absent if the calls come from no run of a program. Without a hook, both lists are empty. */
  readonly callErrors?: CallErrors;
}

/** The ids of the calls whose errors the hook has seen. */
export interface CallErrors {
  /** The line that made the call has got the error. */
  readonly rejected: readonly string[];
  /** The error has gone on to a test, or has ended the program. */
  readonly passedOn: readonly string[];
}

export class ProgramRecord {
  readonly operations: readonly ProgramOperation[];
  readonly connections: readonly RecordedConnection[];
  /** The operations of each record without faults. */
  readonly usual: readonly (readonly ProgramOperation[])[];
  readonly baselineEvents: readonly (readonly RecordedEvent[])[];
  readonly endsAsUsual: boolean;
  readonly passesOwnChecks: boolean;
  readonly isSuite: boolean;
  readonly callErrors: CallErrors | null;
  readonly events: readonly RecordedEvent[];
  /** Positions in the record, counted from 1. Empty until the first finding. */
  #lines: ReadonlyMap<RecordedEvent, number> = new Map();
  readonly #beganAtMs: number;
  readonly #faults: ReadonlyMap<number, string>;
  readonly #byIdentity: ReadonlyMap<string, readonly ProgramOperation[]>;
  /** Positions in the list of operations. */
  readonly #places: ReadonlyMap<ProgramOperation, number>;
  readonly #openedAtMs: ReadonlyMap<number, number>;
  readonly #libraries: ReadonlyMap<number, ClientLibrary>;

  constructor(events: readonly RecordedEvent[], options: RecordOptions = {}) {
    this.events = events;
    this.operations = operationsIn(events);
    this.connections = events.filter(event => event.kind !== 'call');
    this.baselineEvents = options.baseline ?? [];
    this.usual = this.baselineEvents.map(operationsIn);
    this.endsAsUsual = options.endsAsUsual ?? false;
    this.passesOwnChecks = options.passesOwnChecks ?? false;
    this.isSuite = options.isSuite ?? false;
    this.callErrors = options.callErrors ?? null;
    this.#beganAtMs = options.beganAtMs ?? events[0]?.atMs ?? 0;
    this.#faults = options.faults ?? new Map();
    this.#byIdentity = groupBy(this.operations, ({ identity }) => identity);
    this.#places = new Map(this.operations.map((operation, place) => [operation, place]));
    const opened = this.connections.filter(({ kind }) => kind === 'opened');
    this.#openedAtMs = new Map(opened.map(({ connection, atMs }) => [connection, atMs]));
    this.#libraries = librariesIn(events);
  }

  /** Returns all later operations that request the same, in order. */
  repetitionsOf(operation: ProgramOperation): readonly ProgramOperation[] {
    const same = this.#byIdentity.get(operation.identity) ?? [];
    return same.slice(same.indexOf(operation) + 1);
  }

  /** Position in the list of operations. */
  placeOf(operation: ProgramOperation): number {
    return this.#places.get(operation) ?? 0;
  }

  /** Returns the first later operation that meets the condition. */
  nextAfter(
    operation: ProgramOperation,
    condition: (other: ProgramOperation) => boolean,
  ): ProgramOperation | undefined {
    for (let place = this.placeOf(operation) + 1; place < this.operations.length; place++) {
      const other = this.operations[place];
      if (other !== undefined && condition(other)) return other;
    }
    return undefined;
  }

  /** Returns how often an operation like this one was executed: in this record, and in each record without faults. */
  timesExecuted(write: ProgramOperation, field: 'identity' | 'shape' = 'identity') {
    const countIn = (all: readonly ProgramOperation[]): number =>
      alikeIn(all, write, field).filter(({ call }) => call.outcome === 'done').length;
    return { here: countIn(this.operations), usual: this.usual.map(countIn) };
  }

  /** Whether the store has executed more operations like this one than in each record without faults. */
  isExtra(write: ProgramOperation, field: 'identity' | 'shape'): boolean {
    const { here, usual } = this.timesExecuted(write, field);
    return usual.every(count => here > count);
  }

  /**
   * True if both calls may come from the same client: the later call used the same connection, or a connection that was
   * opened after the earlier call.
   */
  isSameClient(earlier: RecordedCall, later: RecordedCall): boolean {
    if (earlier.connection === later.connection) return true;
    return (this.#openedAtMs.get(later.connection) ?? Number.NEGATIVE_INFINITY) >= earlier.atMs;
  }

  /**
   * Returns the client library of a connection. A connection that did not identify its library, for example because it
   * was rejected, is assumed to use the same one as the first connection that did. Null if no library is known.
   */
  libraryOf({ connection }: { readonly connection: number }): ClientLibrary | null {
    const [first = null] = this.#libraries.values();
    return this.#libraries.get(connection) ?? first;
  }

  /** Milliseconds since the recording began. */
  since({ atMs }: { readonly atMs: number }): number {
    return atMs - this.#beganAtMs;
  }

  /** Describes a time for use in a sentence: `after 1.204 s`. */
  momentOf(event: { readonly atMs: number }): string {
    return `after ${(this.since(event) / 1000).toFixed(3)} s`;
  }

  /** Describes the fault that affected a call, in parentheses after a space. Empty if no fault is known. */
  faultOf({ fault, reply, connection }: RecordedCall): string {
    const line = fault === null ? undefined : this.#faults.get(fault);
    if (line !== undefined) return ` («${line}»)`;
    const isNodeGone = this.connections.some(event => event.connection === connection && event.by === 'node');
    return reply === null && isNodeGone ? ' (its node closed the connection)' : '';
  }

  /** Describes a write whose reply was lost, as the start of a sentence. */
  lostText(write: ProgramOperation): string {
    return `${commandText(write)} was executed ${this.momentOf(write.call)}, but the client got no reply${this.faultOf(write.call)}`;
  }

  ruling(
    rule: RuleName,
    about: Omit<Finding, 'atMs' | 'calls'>,
    subjects: readonly ProgramOperation[],
  ): Ruling {
    return { rule, finding: this.finding(about, subjects) };
  }

  finding(about: Omit<Finding, 'atMs' | 'calls'>, subjects: readonly ProgramOperation[]): Finding {
    if (this.#lines.size === 0) this.#lines = new Map(this.events.map((event, at) => [event, at + 1]));
    const calls = subjects.map((subject): FindingCall => {
      const { call, commands, keys } = subject;
      const scriptId = scriptIdOf(subject);
      const { node, connection, clientName, outcome, reply, told, source, libraryLine, wrapper } = call;
      // The first argument is the channel of a Pub/Sub command, and the key of most commands of modules.
      const [name = '', ...args] = call.args;
      const shown = commands.length === 0 ? args.slice(0, 1) : keys.map(withoutDatabase);
      return {
        line: this.#lines.get(call) ?? 0,
        atMs: this.since(call),
        node,
        connection,
        clientName,
        command: commandText(subject),
        names: commands.length === 0 ? [name.toLowerCase()] : commands.map(each => each.command.name),
        keys: shown.map(bytes => textOfBytes(bytes) ?? bytes),
        outcome,
        reply,
        told,
        ...(source === undefined ? {} : { source }),
        ...(scriptId === undefined ? {} : { scriptId }),
        ...(libraryLine === undefined ? {} : { libraryLine }),
        ...(wrapper === undefined ? {} : { wrapper }),
      };
    });
    return { ...about, atMs: calls[0]?.atMs ?? 0, calls };
  }
}

function librariesIn(events: readonly RecordedEvent[]): ReadonlyMap<number, ClientLibrary> {
  const libraries = new Map<number, ClientLibrary>();
  for (const event of events) {
    if (event.kind !== 'call') continue;
    const [name = '', action = '', attribute = '', value = ''] = event.args;
    if (name.toLowerCase() !== 'client' || action.toLowerCase() !== 'setinfo') continue;
    const known = libraries.get(event.connection) ?? { name: '', version: '' };
    const isName = attribute.toLowerCase() === 'lib-name';
    libraries.set(event.connection, isName ? { ...known, name: value } : { ...known, version: value });
  }
  return libraries;
}
