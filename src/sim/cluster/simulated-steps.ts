/**
 * Implements the `step` command in virtual time. Time never stands still there, so the command only waits for its event.
 *
 * @module
 */
import type { StepEnd, StepUntil } from '../../cluster/common/actions/action.js';
import { fieldsOfMessage, RAFT_LANGUAGE } from '../../cluster/router/message-language.js';
import type { TraceEvent } from '../../store/node/trace/trace.js';
import { kindNumber } from '../../store/node/wire/codec.js';
import type { Flight } from '../nodes/network.js';
import type { VirtualTime } from './virtual-time.js';

export class SimulatedSteps {
  readonly #time: VirtualTime;
  #waiting: { readonly until: StepUntil; readonly end: (end: StepEnd) => void } | null = null;

  constructor(time: VirtualTime) {
    this.#time = time;
  }

  /** Resolves with null if the event does not happen within the limit. */
  next(until: StepUntil, limitMs: number): Promise<StepEnd | null> {
    return new Promise<StepEnd | null>(end => {
      this.#waiting = { until, end };
      this.#time.after(limitMs, () => end(null));
    }).finally(() => {
      this.#waiting = null;
    });
  }

  traced(node: number, event: TraceEvent): void {
    if (this.#waiting?.until.kind !== 'term' || event.ev !== 'term') return;
    this.#time.answered();
    this.#waiting.end({ kind: 'term', node, term: event.term });
  }

  sent({ from, to, message, sentMs, arrivesMs }: Flight): void {
    const waiting = this.#waiting;
    if (waiting?.until.kind !== 'message' || arrivesMs === null) return;
    const kind = message.type;
    const wanted = waiting.until.message;
    if (wanted === null ? RAFT_LANGUAGE.isAside?.(kindNumber(kind)) : wanted !== kind) return;
    const delivered = { from, to, kind, fields: fieldsOfMessage(message) };
    this.#time.after(arrivesMs - sentMs, () => waiting.end({ kind: 'message', message: delivered }));
  }
}
