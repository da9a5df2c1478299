/**
 * Keeps the writes of one connection from going to a shared server before their data is copied.
 *
 * @module
 */
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import type { Write } from './coverage.ts';
import { type Footprint, SourceNeeded, type Unanswered } from './footprint.ts';

/** The parts of a connection's state that decide what a command writes. */
interface WriterState {
  readonly id: number;
  readonly database: number;
  readonly transaction: object | null;
}

/** What a request writes. Its copies are valid while `round` is that of the footprint. */
export interface Clearance {
  readonly writes: readonly Write[];
  readonly sinceMs: number;
  round: number | null;
  /** Why the request must not go to the server. */
  refusal: string | null;
  /** Whether `refusal` is an error reply from which the client recovers by itself, so that the run goes on. */
  isRecoverable: boolean;
}

export class WriteGuard {
  readonly #footprint: Footprint;
  readonly #state: WriterState;
  readonly #unanswered = new Map<CommandArguments, Unanswered>();
  /** The writes of the open transaction. They are copied when EXEC arrives, because only then do they change anything. */
  #queued: Write[] = [];
  #introducedTo: object | null = null;
  #hasOwnUser = false;

  constructor(footprint: Footprint, state: WriterState) {
    this.#footprint = footprint;
    this.#state = state;
  }

  /** Whether the server has not answered a write yet. */
  get isWriting(): boolean {
    return this.#unanswered.size > 0;
  }

  /**
   * Returns null for a request that may always go to the server.
   *
   * @param name in lower case
   * @param sinceMs when the proxy received the request, by `performance.now`
   */
  clearanceOf(name: string, args: CommandArguments, sinceMs: number): Clearance | null {
    const { transaction, database } = this.#state;
    const clearance = (writes: readonly Write[]): Clearance => ({
      writes,
      sinceMs,
      round: null,
      refusal: null,
      isRecoverable: false,
    });
    if (transaction !== null)
      return name === 'exec' && this.#queued.length > 0 ? clearance(this.#queued) : null;
    // After these two commands, the connection cannot introduce itself unnoticed.
    if (name === 'multi' || (name === 'client' && args[1]?.toLowerCase() === 'reply')) return clearance([]);
    this.#hasOwnUser ||= (name === 'auth' || name === 'hello') && args.length > 2;
    const write = this.#footprint.writeOf(args, database);
    return write === null ? null : clearance([write]);
  }

  /** Returns null if the request is decided: it may go to the server now, unless it has a refusal. Otherwise ask again when the promise resolves. */
  wait(clearance: Clearance): Promise<void> | null {
    if (clearance.refusal !== null || clearance.round === this.#footprint.round) return null;
    return (
      this.#footprint.cover(clearance.writes, clearance.sinceMs, this.#state.transaction === null)?.then(
        round => {
          clearance.round = round;
        },
        (error: Error) => {
          clearance.refusal = error.message;
          clearance.isRecoverable = error instanceof SourceNeeded;
        },
      ) ?? null
    );
  }

  /** Returns the commands that must go to the server before the next write. */
  introduction(): readonly CommandArguments[] {
    const introduction = this.#footprint.introduction(this.#state.id);
    if (introduction === null || introduction.to === this.#introducedTo) return [];
    this.#introducedTo = introduction.to;
    // A user of the program may lack ECHO. HELLO needs no right, and MONITOR shows it although the server rejects the word.
    return ['ECHO', ...(this.#hasOwnUser ? ['HELLO'] : [])].map(name => [name, introduction.word]);
  }

  /**
   * Must be called just before any request goes to the server. Its bytes may leave only after `flush`.
   *
   * @param cancel ends the request if it waits for data
   */
  sending(args: CommandArguments, clearance: Clearance | null, cancel: () => void): void {
    const { transaction, database } = this.#state;
    if (clearance !== null && clearance.writes.length > 0) {
      this.#unanswered.set(args, this.#footprint.sending(clearance.writes, cancel));
    } else if (transaction !== null) {
      const write = this.#footprint.writeOf(args, database);
      if (write !== null) this.#queued.push(write);
    } else if (this.#queued.length > 0) this.#queued = [];
  }

  flush(): void {
    this.#footprint.flush();
  }

  /** @param args the array that `sending` got */
  answered(args: CommandArguments): void {
    const command = this.#unanswered.get(args);
    if (command === undefined) return;
    this.#unanswered.delete(args);
    this.#footprint.answered(command);
  }

  /** Must be called when the client is told of the refusal. Returns the text of its error reply. */
  refuse({ refusal, isRecoverable }: Clearance): string {
    const reason = refusal ?? '';
    if (isRecoverable) return reason;
    this.#footprint.refused(reason);
    return `ERR ${Buffer.from(reason.replace(/[\r\n]/g, ' ')).toString('latin1')}`;
  }

  /** Must be called when the connection to the server has closed. */
  close(): void {
    for (const args of [...this.#unanswered.keys()]) this.answered(args);
    if (this.#introducedTo !== null) this.#footprint.forget(this.#state.id);
  }
}
