/**
 * Calls to another host. Each call ends with a reply, after a timeout, or when the link breaks.
 *
 * @module
 */
import { ControlError } from '../common/rpc/control-error.ts';
import { type ErrorData, remoteError } from '../common/rpc/rpc.ts';

/** Maximum number of calls without a reply. Above this limit, the host counts as unreachable and further calls are rejected. */
const MAX_PENDING = 1_024;

interface PendingCall {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
  readonly timer: NodeJS.Timeout;
}

export interface CallRequest {
  readonly id: number;
  readonly operation: string;
  readonly args: readonly unknown[];
}

export type CallAnswer = { readonly id: number } & (
  | { readonly ok: true; readonly value?: unknown }
  | ({ readonly ok: false } & ErrorData)
);

export class PeerCalls {
  readonly #host: string;
  readonly #send: (request: CallRequest) => boolean;
  readonly #pending = new Map<number, PendingCall>();
  #lastId = 0;

  /** @param send returns false if the link does not accept the request */
  constructor(host: string, send: (request: CallRequest) => boolean) {
    this.#host = host;
    this.#send = send;
  }

  /**
   * @throws ControlError `node-down` (certainly not executed) or `timeout` (may have been executed); RemoteError with
   *   the error of the host
   */
  call(operation: string, args: readonly unknown[], timeoutMs: number): Promise<unknown> {
    const id = ++this.#lastId;
    if (this.#pending.size >= MAX_PENDING || !this.#send({ id, operation, args })) {
      return Promise.reject(new ControlError('node-down', `host ${this.#host} is not reached`));
    }
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        this.#pending.delete(id);
        reject(new ControlError('timeout', `host ${this.#host} did not answer within ${timeoutMs} ms`));
      }, timeoutMs);
      this.#pending.set(id, { resolve, reject, timer });
    });
  }

  settle(answer: CallAnswer): void {
    const call = this.#pending.get(answer.id);
    if (call === undefined) return;
    this.#pending.delete(answer.id);
    clearTimeout(call.timer);
    if (answer.ok) call.resolve(answer.value);
    else call.reject(remoteError(answer));
  }

  /** Rejects all pending calls, because the link is broken. Each of them may or may not have been executed. */
  end(): void {
    for (const { reject, timer } of this.#pending.values()) {
      clearTimeout(timer);
      reject(new ControlError('timeout', `the link to host ${this.#host} broke before it answered`));
    }
    this.#pending.clear();
  }
}
