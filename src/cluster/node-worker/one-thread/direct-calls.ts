/**
 * Calls to a node in the same thread, with the guarantees of calls between threads: every call settles, a paused node
 * replies after it resumes, and errors keep their code.
 *
 * @module
 */

import {
  type Callable,
  describeError,
  MAX_UNANSWERED_CALLS,
  type RpcClient,
  RpcOverloaded,
  RpcTimeout,
  remoteError,
} from '../../common/rpc/rpc.ts';
import type { SetTimer } from '../../router/message-tap.ts';

export class DirectCalls<Api extends Callable<Api>> implements Pick<RpcClient<Api>, 'call'> {
  readonly #peer: string;
  readonly #timeoutMs: number;
  readonly #later: SetTimer;
  readonly #pending = new Set<(error: Error) => void>();
  #api: Api | null = null;
  /** Calls that wait because the node is not ready yet or is paused. */
  #waiting: (() => void)[] = [];
  #isHeld = false;
  #ended: Error | null = null;

  constructor(peer: string, timeoutMs: number, later: SetTimer) {
    this.#peer = peer;
    this.#later = later;
    this.#timeoutMs = timeoutMs;
  }

  /** Like `RpcClient.call`. */
  call<Method extends keyof Api & string>(
    method: Method,
    args: Parameters<Api[Method]>,
    timeoutMs = this.#timeoutMs,
  ): Promise<Awaited<ReturnType<Api[Method]>>> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== null) return reject(this.#ended);
      // A call stays in this queue after its timeout, as it does in the port of a thread.
      if (this.#isHeld && this.#waiting.length >= MAX_UNANSWERED_CALLS)
        return reject(new RpcOverloaded(this.#peer));
      const settle = (): void => {
        cancelLimit();
        this.#pending.delete(fail);
      };
      const fail = (error: Error): void => {
        settle();
        reject(error);
      };
      const cancelLimit = this.#later(() => fail(new RpcTimeout(this.#peer, method, timeoutMs)), timeoutMs);
      this.#pending.add(fail);
      const answer = async (): Promise<unknown> => Reflect.apply(this.#method(method), this.#api, args);
      this.#waiting.push(() => {
        answer().then(
          value => {
            settle();
            resolve(value as Awaited<ReturnType<Api[Method]>>);
          },
          (error: unknown) => fail(remoteError(describeError(error))),
        );
      });
      // Never run the call synchronously: the caller may be a node in the middle of its turn.
      queueMicrotask(() => this.#work());
    });
  }

  serve(api: Api): void {
    this.#api = api;
    this.#work();
  }

  /** Holds calls back while the node is paused. */
  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#work();
  }

  /** Rejects all pending calls and every later call. */
  end(error: Error): void {
    if (this.#ended !== null) return;
    this.#ended = error;
    this.#waiting = [];
    for (const fail of [...this.#pending]) fail(error);
  }

  #method(name: keyof Api & string): (...args: unknown[]) => unknown {
    return this.#api?.[name] as unknown as (...args: unknown[]) => unknown;
  }

  #work(): void {
    if (this.#api === null || this.#isHeld) return;
    const calls = this.#waiting;
    this.#waiting = [];
    for (const call of calls) call();
  }
}
