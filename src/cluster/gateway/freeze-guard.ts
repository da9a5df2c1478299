/**
 * Keeps a node that wakes from a freeze from executing the writes of clients that have moved on.
 *
 * A write can wait in a socket for as long as the process is frozen. Its client may meanwhile have sent newer writes to another node, which
 * the old write would undo. So the gateway holds all writes after a freeze, reads what has waited, and looks for two signs:
 *
 * - The client has closed its socket.
 * - The other hosts have begun a later term. On a single host, the nodes freeze together and leave a client nowhere to go.
 *
 * The gateway refuses the writes of these clients, and executes all others. It closes no connection.
 *
 * @module
 */
import type { Outcome, WriteHold } from '../../store/engine/engine.ts';
import { FREEZE_MS, hasJustThawed } from '../common/time/pulse.ts';

/** The event loop needs one turn each to accept a connection, to read its command, and to read its end. */
const QUIET_TURNS = 4;
/** A read of this size suggests that more input has waited. */
const LARGE_READ_BYTES = 16 * 1024;
/** New input can keep the sockets busy for ever. This many turns empty a full queue of connections that wait to be accepted. */
const MAX_TURNS = 600;

export const STALE_WRITE = {
  kind: 'refused',
  id: 0,
  code: 'not-leader',
  message: 'the command has waited while the node was frozen, and its client may have moved on; not executed',
} as const satisfies Outcome;

export interface Suspect {
  /** Whether the client has closed its side of the connection. */
  readonly hasLeft: boolean;
  /** Whether commands of the client wait for their execution. A blocked client does not count. */
  readonly hasPending: boolean;
  /** Refuses the writes that the gateway has received, and has not passed to the engine yet. */
  refuseWrites(): void;
}

export interface FreezeParts {
  readonly clients: ReadonlyMap<number, Suspect>;
  /** Whether writes are in flight, also those of closed connections. */
  readonly hasWrites: () => boolean;
  /** Returns null if the node has no other hosts. */
  readonly holdWrites: () => WriteHold | null;
  /** Resolves with whether a majority has confirmed the node's term. */
  readonly confirmTerm: () => Promise<boolean>;
  /** Called when the writes may go on. */
  readonly onEnd: () => void;
}

interface Check {
  readonly hold: WriteHold | null;
  readonly suspects: Set<Suspect>;
  /** Counts the freezes during this check. Each one begins the reading again. */
  freezes: number;
  isReading: boolean;
  quietTurns: number;
}

export class FreezeGuard {
  readonly #parts: FreezeParts;
  /** Null for a gateway in virtual time. */
  #pulse: SharedArrayBuffer | null = null;
  #ranAtMs = 0;
  #check: Check | null = null;

  constructor(parts: FreezeParts) {
    this.#parts = parts;
  }

  /** Whether all writes must wait. */
  get holdsWrites(): boolean {
    return this.#check !== null;
  }

  start(pulse: SharedArrayBuffer): void {
    this.#pulse = pulse;
    this.#ranAtMs = Date.now();
  }

  stop(): void {
    this.#pulse = null;
    this.#check = null;
  }

  /**
   * Call this before the thread passes a write on, or takes a message from another node.
   * @param hasWorked whether the thread has worked since the last call. A long turn, as in a hanging fsync, counts as a freeze.
   */
  look(hasWorked = false, nowMs = Date.now()): void {
    const sinceMs = this.#ranAtMs;
    this.#ranAtMs = nowMs;
    if (nowMs - sinceMs < FREEZE_MS || this.#pulse === null) return;
    if (hasWorked || hasJustThawed(this.#pulse, sinceMs, nowMs)) void this.#checkClients();
  }

  /** Call this before the gateway parses a client's input. */
  received(client: Suspect, bytes: number, nowMs: number): void {
    this.look(false, nowMs);
    if (this.#check?.isReading !== true) return;
    if (bytes >= LARGE_READ_BYTES) this.#check.quietTurns = 0;
    this.#check.suspects.add(client);
  }

  accepted(): void {
    if (this.#check !== null) this.#check.quietTurns = 0;
  }

  async #checkClients(): Promise<void> {
    const { clients, hasWrites, holdWrites, confirmTerm, onEnd } = this.#parts;
    this.#check ??= { hold: holdWrites(), suspects: new Set(), freezes: 0, isReading: true, quietTurns: 0 };
    const check = this.#check;
    const freeze = ++check.freezes;
    const isCurrent = (): boolean => {
      this.look();
      return this.#check === check && check.freezes === freeze;
    };
    for (const client of clients.values()) if (client.hasPending) check.suspects.add(client);
    check.isReading = true;
    check.quietTurns = 0;
    for (let turns = 0; turns < MAX_TURNS && check.quietTurns++ < QUIET_TURNS; turns++) {
      await new Promise(resolve => setImmediate(resolve));
      if (!isCurrent()) return;
    }
    check.isReading = false;
    const suspects = [...check.suspects].filter(client => client.hasPending);
    const { hold } = check;
    const isAtStake = hold !== null && (suspects.length > 0 || hasWrites());
    const isOutdated = isAtStake && !((await confirmTerm()) && hold.isInSameTerm());
    if (!isCurrent()) return;
    this.#check = null;
    for (const client of suspects) if (isOutdated || client.hasLeft) client.refuseWrites();
    onEnd();
    hold?.end(isOutdated);
  }
}
