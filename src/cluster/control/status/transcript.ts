/**
 * Records when commands start, and what clients are told. The event log has a command only at its end, after its effects.
 *
 * @module
 */
import { type CallReply, type ClientCall, withCall } from '../../../contract/status/client-call.ts';
import type { EventDetail } from '../../../contract/status/event-detail.ts';

export class Transcript {
  readonly #now: () => number;
  #calls: readonly ClientCall[] = [];
  #lastId = 0;
  /** Called at the start of a call, and again at its reply. */
  onCall: (call: ClientCall) => void = () => {};
  /** Called at the start of any other command that changes the cluster. */
  onCommand: (detail: EventDetail) => void = () => {};

  /** @param now current time in milliseconds since the epoch */
  constructor(now: () => number) {
    this.#now = now;
  }

  get calls(): readonly ClientCall[] {
    return this.#calls;
  }

  /** Returns the time of the start. */
  startCommand(detail: EventDetail): number {
    this.onCommand(detail);
    return this.#now();
  }

  startCall({ client, node, command }: Pick<ClientCall, 'client' | 'node' | 'command'>): ClientCall {
    const call = { id: ++this.#lastId, client, node, command, sentAtMs: this.#now(), reply: null };
    this.#add(call);
    return call;
  }

  /** @param node the node that has replied; null: unknown */
  endCall(call: ClientCall, { outcome, text }: Omit<CallReply, 'atMs'>, node: number | null): void {
    this.#add({ ...call, node: node ?? call.node, reply: { outcome, text, atMs: this.#now() } });
  }

  #add(call: ClientCall): void {
    this.#calls = withCall(this.#calls, call);
    this.onCall(call);
  }
}
