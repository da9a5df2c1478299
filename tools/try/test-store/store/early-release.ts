/**
 * Lets a held call of an explored function go as soon as the function has nothing else to do. The gateway can only wait for a fixed time,
 * which must be long enough for a busy machine. The store can ask the thread of the test: if that thread answers and has sent no
 * command, it is idle and not merely slow.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { RecordedEvent } from '../../../../src/contract/calls/recorded-call.ts';

/** A function that pauses for longer waits for a timer or another process. The gateway's times apply to it. */
const LONGEST_PAUSE_MS = 10;
/** The record has whole milliseconds, so a pause of one may be none. */
const CLOCK_STEP_MS = 1;
/** Number of turns of the test's event loop without a command. A client library may need one to read a reply, and one to write. */
const IDLE_TURNS = 3;

interface ReleaseOptions {
  readonly clients: ClientBoard;
  /** Resolves when the event loop of the test's thread has had a turn. */
  readonly pingTest: () => Promise<void>;
  /** Longest time in which the function is known to send nothing. */
  readonly pauseMs: number;
  readonly signal: AbortSignal;
}

/** Returns the longest time between a reply and the next call. */
export function longestPauseMs(events: readonly RecordedEvent[]): number {
  const calls = events.filter(event => event.kind === 'call');
  return calls.reduce(
    (longestMs, { atMs }, at) => Math.max(longestMs, atMs - (calls[at - 1]?.toldAtMs ?? atMs)),
    0,
  );
}

/** Ends the `hold` faults of a run one by one, until the signal. Returns those whose calls were overtaken. */
export async function releaseEarly({
  clients,
  pingTest,
  pauseMs,
  signal,
}: ReleaseOptions): Promise<ReadonlySet<number>> {
  const overtaken = new Set<number>();
  let wake = (): void => {};
  signal.addEventListener('abort', () => wake(), { once: true });
  const pause = (): Promise<void> =>
    new Promise(resolve => {
      wake = resolve;
      if (signal.aborted) resolve();
      else setTimeout(resolve, 1);
    });
  let [last, turns, sinceMs] = ['', 0, 0];
  while (pauseMs <= LONGEST_PAUSE_MS && !signal.aborted) {
    const status = await clients.status();
    const held = status.faults.filter(({ id }) =>
      status.clients.some(({ heldCall }) => heldCall?.fault === id),
    );
    const activity = status.clients.map(({ id, calls, state }) => `${id} ${calls} ${state}`).join();
    const isBusy = status.clients.some(({ state }) => state === 'busy');
    if (activity !== last || isBusy) {
      [last, turns, sinceMs] = [activity, 0, performance.now()];
    }
    // The call that another held call waits for goes first.
    const due = held.find(({ isOvertaken }) => isOvertaken) ?? held[0];
    if (due === undefined || performance.now() - sinceMs < 2 * (pauseMs - CLOCK_STEP_MS)) {
      await pause();
    } else if (isBusy) {
      // A ping would only delay the reply that the test's thread waits for.
      await nextTurn();
    } else if (turns++ < IDLE_TURNS) {
      await pingTest();
      await nextTurn();
    } else {
      if (due.isOvertaken === true) overtaken.add(due.id);
      await clients.heal(due.id);
      last = '';
    }
  }
  return overtaken;
}
