/**
 * Counters of one gateway, for the status stream and INFO.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { type CallDurations, DurationCounter } from '../../../contract/status/durations.ts';
import type { GatewayCounters } from '../../../contract/status/status.ts';
import type { Outcome } from '../../../store/engine/engine.ts';
import { CommandStats } from './command-stats.ts';

/** Number of bytes received from and sent to clients, including clients that have disconnected. */
class Traffic {
  readonly #open = new Set<Socket>();
  #received = 0;
  #sent = 0;

  follow(socket: Socket): void {
    this.#open.add(socket);
    socket.once('close', () => {
      this.#open.delete(socket);
      this.#received += socket.bytesRead;
      this.#sent += socket.bytesWritten;
    });
  }

  get received(): number {
    return [...this.#open].reduce((total, { bytesRead }) => total + bytesRead, this.#received);
  }

  get sent(): number {
    return [...this.#open].reduce((total, { bytesWritten }) => total + bytesWritten, this.#sent);
  }
}

const SHORTEST_MS = 1000;

interface Sample {
  readonly atMs: number;
  readonly totals: readonly number[];
}

/** Measures how fast totals grow between occasional calls. */
export class RecentRate {
  #before: Sample;
  #last: Sample;

  /** @param totals totals at the time `atMs` */
  constructor(atMs: number, totals: readonly number[]) {
    this.#last = { atMs, totals };
    this.#before = this.#last;
  }

  /** Returns the growth of each total per second, measured since an earlier call at least one second ago. */
  perSecond(atMs: number, totals: readonly number[]): readonly number[] {
    if (atMs - this.#last.atMs >= SHORTEST_MS) {
      this.#before = this.#last;
      this.#last = { atMs, totals };
    }
    const { atMs: sinceMs, totals: then } = this.#before;
    const elapsedS = Math.max(atMs - sinceMs, SHORTEST_MS) / 1000;
    return totals.map((total, at) => (total - (then[at] ?? 0)) / elapsedS);
  }
}

/** Maximum number of error codes that are counted separately. Scripts can invent error codes, so all further codes share one counter. */
const MAX_KINDS = 128;
const LONGEST_CODE = 32;
const OTHERS = 'OTHERS';
const OUT_OF_MEMORY = /^(EXECABORT Transaction discarded because of: )?OOM /;

/** Number of error replies, by error code. */
class ErrorStats {
  readonly #counts = new Map<string, number>();
  total = 0;
  /** Number of `-OOM` replies since the start. `clear` keeps it. */
  outOfMemory = 0;

  /** @param text error text, starting with its code */
  count(text: string): void {
    this.total++;
    if (OUT_OF_MEMORY.test(text)) this.outOfMemory++;
    const [, code = 'ERR'] = /^([\w-]+) /.exec(text.slice(0, LONGEST_CODE)) ?? [];
    const kind = this.#counts.has(code) || this.#counts.size < MAX_KINDS ? code : OTHERS;
    this.#counts.set(kind, (this.#counts.get(kind) ?? 0) + 1);
  }

  clear(): void {
    this.#counts.clear();
    this.total = 0;
  }

  /** Error counts, sorted by code. */
  all(): readonly (readonly [string, number])[] {
    return [...this.#counts].sort(([a], [b]) => (a < b ? -1 : 1));
  }
}

/** Totals since the gateway started. */
export interface GatewayReport extends GatewayCounters {
  readonly clients: number;
  readonly writes: number;
  readonly reads: number;
  readonly durations: CallDurations;
}

export class GatewayMetrics {
  readonly writeDurations = new DurationCounter();
  readonly readDurations = new DurationCounter();
  readonly commandStats = new CommandStats();
  readonly errors = new ErrorStats();
  readonly traffic = new Traffic();
  /** Rates of commands, received bytes and sent bytes. */
  readonly rates = new RecentRate(Date.now(), [0, 0, 0]);
  connections = 0;
  rejectedConnections = 0;
  protocolErrors = 0;
  tlsFailures = 0;
  tlsReloads = 0;
  tlsReloadFailures = 0;
  authFailures = 0;
  /** Size of the input of all connections that is not executed yet, in bytes. */
  heldInputBytes = 0;
  slowReadersClosed = 0;
  lastCallAtMs = 0;
  /** Number of commands that the gateway answered itself. */
  local = 0;
  writes = 0;
  reads = 0;
  unknown = 0;
  /** Commands that the engine has refused with `-OOM`, and with other errors. */
  #overloaded = 0;
  #otherRefusals = 0;

  /** The gateway, the engine and the state machine can each refuse with `-OOM`. So these refusals count when the reply is written. */
  get refused(): number {
    return this.#otherRefusals + this.errors.outOfMemory;
  }

  get commands(): number {
    return this.local + this.writes + this.reads + this.#overloaded + this.#otherRefusals + this.unknown;
  }

  /** Counts the outcome of `count` store commands. */
  settled(outcome: Outcome, isWrite: boolean, count: number, elapsedMs: number): void {
    if (outcome.kind === 'refused') {
      if (outcome.code === 'overloaded') this.#overloaded += count;
      else this.#otherRefusals += count;
    } else if (outcome.kind === 'unknown') {
      this.unknown += count;
    } else if (isWrite) {
      this.writes += count;
      this.writeDurations.record(elapsedMs, count);
    } else {
      this.reads += count;
      this.readDurations.record(elapsedMs, count);
    }
  }
}
