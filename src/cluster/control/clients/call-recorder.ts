/**
 * Builds the record of client calls from the reports of the gateways.
 *
 * A killed node sends no further reports. The outcome of its unfinished calls stays unknown, and its connections count
 * as closed by the node.
 *
 * @module
 */

import type {
  RecordedCall,
  RecordedConnection,
  RecordedEvent,
} from '../../../contract/calls/recorded-call.ts';
import type { CallReport } from './node-clients.ts';

/** Maximum number of recorded events, and approximate size of their arguments and replies. Later events are dropped. */
const MAX_EVENTS = 500_000;
const MAX_BYTES = 512 * 1024 * 1024;
const BYTES_OF_A_LENGTH = 8;

const bytesOf = ({ args, lengths }: RecordedCall): number =>
  args.reduce((sum, arg) => sum + arg.length, BYTES_OF_A_LENGTH * lengths.length);

/** State for one run of a node. */
interface NodeRun {
  /** Open connections, by the number that the gateway uses. */
  readonly connections: Map<number, RecordedConnection>;
  /** Positions of unfinished calls in the list of events. */
  readonly open: Map<number, number>;
}

export class CallRecorder {
  isOn = false;
  readonly #onFull: () => void;
  #events: RecordedEvent[] = [];
  readonly #runs = new Map<number, NodeRun>();
  #lastConnection = 0;
  #bytes = 0;
  #isFull = false;

  /** @param onFull called once per record when the limit is reached */
  constructor(onFull: () => void) {
    this.#onFull = onFull;
  }

  get events(): readonly RecordedEvent[] {
    return this.#events;
  }

  begin(): void {
    this.isOn = true;
    this.#events = [];
    this.#bytes = 0;
    this.#isFull = false;
    this.#runs.clear();
  }

  /** @param run number of the node's run, unique in this process */
  receive(run: number, reports: readonly CallReport[]): void {
    if (!this.isOn) return;
    const known = this.#runs.getOrInsertComputed(run, () => ({ connections: new Map(), open: new Map() }));
    for (const report of reports) this.#take(known, report);
  }

  /** Closes all connections of a node whose thread has ended. */
  end(run: number): void {
    const { connections } = this.#runs.get(run) ?? {};
    this.#runs.delete(run);
    for (const connection of connections?.values() ?? []) {
      this.#add({ ...connection, kind: 'closed', atMs: Date.now(), by: 'node' });
    }
  }

  #take({ connections, open }: NodeRun, report: CallReport): void {
    switch (report.kind) {
      case 'struck':
      case 'marked':
        return;
      case 'connection': {
        const { event } = report;
        const connection = connections.get(event.connection)?.connection ?? ++this.#lastConnection;
        const named = { ...event, connection };
        if (event.kind === 'opened') connections.set(event.connection, named);
        else connections.delete(event.connection);
        this.#add(named);
        return;
      }
      case 'asked': {
        const { event, call } = report;
        const connection = connections.get(event.connection)?.connection;
        if (connection === undefined) return;
        if (this.#add({ ...event, connection })) open.set(call, this.#events.length - 1);
        return;
      }
      case 'told': {
        const place = open.get(report.call);
        open.delete(report.call);
        const asked = place === undefined ? undefined : this.#events[place];
        if (place === undefined || asked?.kind !== 'call') return;
        this.#events[place] = { ...asked, ...report.ending } satisfies RecordedCall;
        // The record has the reply as data and as text.
        this.#bytes += 2 * (report.ending.told?.length ?? 0);
        return;
      }
    }
  }

  #add(event: RecordedEvent): boolean {
    if (this.#isFull) return false;
    this.#events.push(event);
    if (event.kind === 'call') this.#bytes += bytesOf(event);
    this.#isFull = this.#events.length >= MAX_EVENTS || this.#bytes >= MAX_BYTES;
    if (this.#isFull) this.#onFull();
    return true;
  }
}
