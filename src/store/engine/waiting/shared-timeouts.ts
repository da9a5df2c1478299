/**
 * Lets the timeouts of idle workers end together, so that their records share log entries. An idle Redis checks its timeouts only ten times a
 * second too.
 *
 * @module
 */
import type { WaitingStore } from './waiting-store.ts';

/** A timeout ends at the next multiple of the longest step that is at most a tenth of it. A shorter timeout ends exactly. */
const STEPS_MS = [200, 100];
const STEPS_A_TIMEOUT = 10;
/** Time for which the node collects the next commands of workers whose timeouts have ended together. */
const GATHER_MS = 10;

interface Slot {
  readonly actions: Set<(isShared: boolean) => void>;
  readonly cancel: () => void;
}

const stepOf = (timeoutMs: number): number | undefined =>
  STEPS_MS.find(stepMs => STEPS_A_TIMEOUT * stepMs <= timeoutMs);

export class SharedTimeouts {
  readonly #timers: Pick<WaitingStore, 'later' | 'nowMs'>;
  readonly #slots = new Map<number, Slot>();
  #gathered: (() => void)[] | null = null;

  constructor(timers: Pick<WaitingStore, 'later' | 'nowMs'>) {
    this.#timers = timers;
  }

  /**
   * @param action is told whether other timeouts end with this one
   * @returns a function that cancels the timeout
   */
  start(timeoutMs: number, action: (isShared: boolean) => void): () => void {
    const stepMs = stepOf(timeoutMs);
    if (stepMs === undefined) return this.#timers.later(timeoutMs, () => action(false));
    const dueMs = Math.ceil((this.#timers.nowMs() + timeoutMs) / stepMs) * stepMs;
    const { actions, cancel } = this.#slots.get(dueMs) ?? this.#open(dueMs);
    actions.add(action);
    return () => {
      if (!actions.delete(action) || actions.size > 0) return;
      cancel();
      this.#slots.delete(dueMs);
    };
  }

  /** Call this when workers get the replies to a shared timeout. They will block again at once. */
  gather(): void {
    if (this.#gathered !== null) return;
    const gathered: (() => void)[] = [];
    this.#gathered = gathered;
    this.#timers.later(GATHER_MS, () => {
      this.#gathered = null;
      for (const begin of gathered) begin();
    });
  }

  /** Begins the wait of an idle client, together with those of the other workers if they are being gathered. */
  begin(timeoutMs: number, begin: () => void): void {
    if (this.#gathered === null || stepOf(timeoutMs) === undefined) begin();
    else this.#gathered.push(begin);
  }

  #open(dueMs: number): Slot {
    const actions: Slot['actions'] = new Set();
    const cancel = this.#timers.later(dueMs - this.#timers.nowMs(), () => {
      this.#slots.delete(dueMs);
      const due = [...actions];
      actions.clear();
      for (const action of due) action(due.length > 1);
    });
    const slot = { actions, cancel };
    this.#slots.set(dueMs, slot);
    return slot;
  }
}
