/**
 * A record of calls, prepared for the search for findings: operations in order, their clients and their faults.
 *
 * @module
 */

import { textOfBytes } from '../../../base/stored-text.js';
import type { Finding, FindingCall } from '../../../check/calls/finding.js';
import type { RecordedCall, RecordedConnection, RecordedEvent } from '../../../check/calls/recorded-call.js';
import { hasTrait } from '../../../store/kv/execution/usage.js';
import type { ClientLibrary } from './client-library.js';
import { callText, commandText } from './describe.js';
import { operationsIn, type ProgramOperation } from './operation.js';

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
}

export class ProgramRecord {
  readonly operations: readonly ProgramOperation[];
  readonly connections: readonly RecordedConnection[];
  /** True if there is at least one record without faults. */
  readonly hasBaseline: boolean;
  readonly baselineEvents: readonly (readonly RecordedEvent[])[];
  readonly endsAsUsual: boolean;
  readonly passesOwnChecks: boolean;
  readonly #events: readonly RecordedEvent[];
  /** Positions in the record, counted from 1. Empty until the first finding. */
  #lines: ReadonlyMap<RecordedEvent, number> = new Map();
  readonly #beganAtMs: number;
  readonly #faults: ReadonlyMap<number, string>;
  readonly #byIdentity: ReadonlyMap<string, readonly ProgramOperation[]>;
  /** Positions in the list of operations. */
  readonly #places: ReadonlyMap<ProgramOperation, number>;
  /** Position of the last operation on each key that was executed and got a reply. */
  readonly #lastAnswered: ReadonlyMap<string, number>;
  readonly #openedAtMs: ReadonlyMap<number, number>;
  readonly #libraries: ReadonlyMap<number, ClientLibrary>;
  /** Calls of READONLY and READWRITE. */
  readonly #readModes: readonly RecordedCall[];
  readonly #baseline: readonly ReadonlyMap<string, readonly ProgramOperation[]>[];

  constructor(events: readonly RecordedEvent[], options: RecordOptions = {}) {
    this.#events = events;
    this.operations = operationsIn(events);
    this.connections = events.filter(event => event.kind !== 'call');
    this.baselineEvents = options.baseline ?? [];
    this.hasBaseline = this.baselineEvents.length > 0;
    this.endsAsUsual = options.endsAsUsual ?? false;
    this.passesOwnChecks = options.passesOwnChecks ?? false;
    this.#beganAtMs = options.beganAtMs ?? events[0]?.atMs ?? 0;
    this.#faults = options.faults ?? new Map();
    this.#byIdentity = byIdentity(this.operations);
    this.#places = new Map(this.operations.map((operation, place) => [operation, place]));
    this.#lastAnswered = new Map(
      this.operations.flatMap(({ call, isAnswered, keys }, place) =>
        isAnswered && call.outcome === 'done' ? keys.map((key): [string, number] => [key, place]) : [],
      ),
    );
    const opened = this.connections.filter(({ kind }) => kind === 'opened');
    this.#openedAtMs = new Map(opened.map(({ connection, atMs }) => [connection, atMs]));
    this.#libraries = librariesIn(events);
    this.#readModes = events.filter(
      event => event.kind === 'call' && /^read(only|write)$/i.test(event.args[0] ?? ''),
    ) as readonly RecordedCall[];
    this.#baseline = (options.baseline ?? []).map(baselineOf);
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
    for (let place = (this.#places.get(operation) ?? 0) + 1; place < this.operations.length; place++) {
      const other = this.operations[place];
      if (other !== undefined && condition(other)) return other;
    }
    return undefined;
  }

  /** True if the same operation was executed later, or if a later operation on one of its keys got a reply. */
  isFollowedUp(operation: ProgramOperation): boolean {
    const place = this.#places.get(operation) ?? 0;
    return (
      operation.keys.some(key => (this.#lastAnswered.get(key) ?? -1) > place) ||
      this.repetitionsOf(operation).some(({ call }) => call.outcome === 'done')
    );
  }

  /**
   * Number of times the operation was executed. `baseline` is the number in the records without faults, or null if it
   * differs between them.
   */
  timesExecuted({ identity }: ProgramOperation): { readonly here: number; readonly baseline: number | null } {
    const count = (operations: ReadonlyMap<string, readonly ProgramOperation[]>): number =>
      (operations.get(identity) ?? []).filter(({ call }) => call.outcome === 'done').length;
    const [first = 0, ...others] = this.#baseline.map(count);
    return { here: count(this.#byIdentity), baseline: others.every(other => other === first) ? first : null };
  }

  /** Operations of each record without faults. */
  get baselineOperations(): readonly (readonly ProgramOperation[])[] {
    return this.#baseline.map(run => [...run.values()].flat());
  }

  /** Expiry time in milliseconds that EXPIRE or PEXPIRE first set for the key. Null if there was none. */
  limitGivenTo(key: string): number | null {
    for (const { commands, keys } of this.operations) {
      if (!keys.includes(key)) continue;
      for (const { command, args, database } of commands) {
        const ttlMs = hasTrait(command, 'sets-expiry') ? (command.ttlMs?.(args) ?? null) : null;
        if (ttlMs !== null && `${database}:${args[0]}` === key) return ttlMs;
      }
    }
    return null;
  }

  timesAnswered({ identity }: ProgramOperation): number {
    return (this.#byIdentity.get(identity) ?? []).filter(({ isAnswered }) => isAnswered).length;
  }

  /**
   * True if both calls may come from the same client: the later call used the same connection, or a connection that was
   * opened after the earlier call.
   */
  isSameClient(earlier: RecordedCall, later: RecordedCall): boolean {
    if (earlier.connection === later.connection) return true;
    return (this.#openedAtMs.get(later.connection) ?? Number.NEGATIVE_INFINITY) >= earlier.atMs;
  }

  /** True if the connection was in READONLY mode, so that the node could reply with stale data. */
  readsBehind({ connection, atMs }: RecordedCall): boolean {
    const last = this.#readModes.findLast(call => call.connection === connection && call.atMs <= atMs);
    return last?.args[0]?.toLowerCase() === 'readonly';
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

  finding(
    about: Omit<Finding, 'atMs' | 'calls'>,
    subjects: readonly (ProgramOperation | RecordedCall)[],
  ): Finding {
    if (this.#lines.size === 0) this.#lines = new Map(this.#events.map((event, at) => [event, at + 1]));
    const calls = subjects.map((subject): FindingCall => {
      const call = 'call' in subject ? subject.call : subject;
      const { node, connection, clientName, outcome, reply, told, source } = call;
      return {
        line: this.#lines.get(call) ?? 0,
        atMs: this.since(call),
        node,
        connection,
        clientName,
        ...namesOf(subject),
        outcome,
        reply,
        told,
        ...(source === undefined ? {} : { source }),
      };
    });
    return { ...about, atMs: calls[0]?.atMs ?? 0, calls };
  }
}

function namesOf(subject: ProgramOperation | RecordedCall): Pick<FindingCall, 'command' | 'names' | 'keys'> {
  if ('call' in subject) {
    return {
      command: commandText(subject),
      names: subject.commands.map(each => each.command.name),
      keys: subject.keys.map(key => printedKey(key.slice(key.indexOf(':') + 1))),
    };
  }
  // The first argument is the channel of a Pub/Sub command, and the key of most commands of modules.
  const [name = '', ...args] = subject.args;
  return { command: callText(subject), names: [name.toLowerCase()], keys: args.slice(0, 1).map(printedKey) };
}

/** Returns keys that are not valid text unchanged. */
const printedKey = (bytes: string): string => textOfBytes(bytes) ?? bytes;

/** Cached results for the records without faults, because many runs are compared with the same ones. */
const baselineRecords = new WeakMap<
  readonly RecordedEvent[],
  ReadonlyMap<string, readonly ProgramOperation[]>
>();

function baselineOf(events: readonly RecordedEvent[]): ReadonlyMap<string, readonly ProgramOperation[]> {
  const known = baselineRecords.get(events) ?? byIdentity(operationsIn(events));
  baselineRecords.set(events, known);
  return known;
}

function byIdentity(
  operations: readonly ProgramOperation[],
): ReadonlyMap<string, readonly ProgramOperation[]> {
  const groups = new Map<string, ProgramOperation[]>();
  for (const operation of operations) {
    const group = groups.get(operation.identity);
    if (group === undefined) groups.set(operation.identity, [operation]);
    else group.push(operation);
  }
  return groups;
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
