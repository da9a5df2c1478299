/**
 * The control plane: calls to another thread over Comlink that always settle.
 *
 * With Comlink alone, a call to a thread that has died never settles, and errors only keep their name and message.
 * Here, every call has a timeout and is rejected when the thread ends, and errors keep their `code`.
 *
 * @module
 */

import type { MessagePort } from 'node:worker_threads';
import * as Comlink from 'comlink';
import { type Arrival, BUG_CODES, type Bug } from '../../../base/text/bug.ts';
import { noteBug, withVerdict } from '../../../base/text/bug-log.ts';
import { bugText } from '../../../base/text/bug-text.ts';
import { codeOf, messageOf } from '../../../base/text/errors.ts';
import { clearTimeout, setTimeout } from '../time/real-time.ts';

/** Thrown if the called thread has ended or ends before it replies. */
export class NodeGone extends Error {
  override readonly name = 'NodeGone';
  readonly code = 'node-gone';
  readonly exitCode: number | null;
  constructor(peer: string, exitCode: number | null, cause?: unknown) {
    const reason = cause instanceof Error ? `: ${cause.message}` : '';
    super(`${peer} ended (exit code ${exitCode ?? 'none'})${reason}`, { cause });
    this.exitCode = exitCode;
  }
}

/** Thrown if there is no reply before the timeout. The call may still take effect. */
export class RpcTimeout extends Error {
  override readonly name = 'RpcTimeout';
  readonly code = 'rpc-timeout';
  constructor(peer: string, method: string, timeoutMs: number) {
    super(`${peer} did not answer "${method}" within ${timeoutMs} ms`);
  }
}

/** Thrown without sending the call if too many calls to the same thread have no reply yet. */
export class RpcOverloaded extends Error {
  override readonly name = 'RpcOverloaded';
  readonly code = 'rpc-overloaded';
  constructor(peer: string) {
    super(`${peer} has ${MAX_UNANSWERED_CALLS} unanswered calls`);
  }
}

/** Thrown if the called method threw an error. `code` is the code of this error. */
export class RemoteError extends Error {
  override readonly name = 'RemoteError';
  readonly code: string;
  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

export const MAX_UNANSWERED_CALLS = 4_096;
/** The limit does not apply to these methods, so that a caller can still observe and stop an overloaded thread. */
const NEVER_REFUSED: ReadonlySet<string> = new Set(['watch', 'appliedIndex', 'drain', 'stop']);

/** Methods that can be called from another thread. Arguments and results must be plain data, and results may also be promises. */
export type Callable<Api> = { [Method in keyof Api]: (...args: never[]) => unknown };

/** An error on its way to another thread or host. */
export interface ErrorData {
  readonly code: string;
  readonly message: string;
  /** Present if a bug has caused the error. The sender has recorded that bug. */
  readonly bug?: Bug;
}

type Answer = { readonly ok: true; readonly value: unknown } | ({ readonly ok: false } & ErrorData);

interface Endpoint {
  call(method: string, args: readonly unknown[]): Promise<Answer>;
}

/** Makes the methods of `api` callable through the port. */
export function exposeRpc<Api extends Callable<Api>>(api: Api, port: MessagePort): void {
  const methods = new Map<string, (...args: unknown[]) => unknown>();
  for (const [name, method] of Object.entries(api)) {
    methods.set(name, (...args) => Reflect.apply(method as () => unknown, api, args));
  }
  const endpoint: Endpoint = {
    async call(name, args) {
      try {
        const method = methods.get(name);
        if (method === undefined) throw new RemoteError('no-such-method', `no method ${name}`);
        return { ok: true, value: await method(...args) };
      } catch (error) {
        return { ok: false, ...describeError(error, 'escaped') };
      }
    },
  };
  Comlink.expose(endpoint, port as unknown as Comlink.Endpoint);
}

export class RpcClient<Api extends Callable<Api>> {
  readonly #peer: string;
  readonly #port: MessagePort;
  readonly #timeoutMs: number;
  /** Kept as long as the client exists, because Comlink closes the other side when its proxy is garbage-collected. */
  readonly #root: Comlink.Remote<Endpoint>;
  readonly #pending = new Set<(error: Error) => void>();
  /** Number of calls without a reply. This includes calls that timed out, because Comlink keeps them in memory too. */
  #unanswered = 0;
  #ended: Error | null = null;

  constructor(port: MessagePort, peer: string, timeoutMs: number) {
    this.#port = port;
    this.#peer = peer;
    this.#timeoutMs = timeoutMs;
    this.#root = Comlink.wrap<Endpoint>(port as unknown as Comlink.Endpoint);
  }

  /** Whether `call` rejects without sending, because the other thread has ended. */
  get hasEnded(): boolean {
    return this.#ended !== null;
  }

  get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Calls a method in the other thread.
   * @throws NodeGone, RpcTimeout, RpcOverloaded, or RemoteError if the method threw an error
   */
  call<Method extends keyof Api & string>(
    method: Method,
    args: Parameters<Api[Method]>,
    timeoutMs = this.#timeoutMs,
  ): Promise<Awaited<ReturnType<Api[Method]>>> {
    return new Promise((resolve, reject) => {
      if (this.#ended !== null) return reject(this.#ended);
      if (this.#unanswered >= MAX_UNANSWERED_CALLS && !NEVER_REFUSED.has(method))
        return reject(new RpcOverloaded(this.#peer));
      const settle = (): void => {
        clearTimeout(timer);
        this.#pending.delete(fail);
      };
      const fail = (error: Error): void => {
        settle();
        reject(error);
      };
      const timer = setTimeout(() => fail(new RpcTimeout(this.#peer, method, timeoutMs)), timeoutMs);
      this.#pending.add(fail);
      this.#send(method, args).then(answer => {
        settle();
        if (answer.ok) resolve(answer.value as Awaited<ReturnType<Api[Method]>>);
        else reject(remoteError(answer));
      }, fail);
    });
  }

  /** Rejects all pending calls and every later call. Call this when the other thread has ended. */
  end(error: Error): void {
    if (this.#ended !== null) return;
    this.#ended = error;
    for (const fail of [...this.#pending]) fail(error);
    this.#root[Comlink.releaseProxy]();
    this.#port.close();
  }

  async #send(method: string, args: readonly unknown[]): Promise<Answer> {
    this.#unanswered++;
    try {
      return await this.#root.call(method, args);
    } finally {
      this.#unanswered--;
    }
  }
}

/** A caller acts on these codes, whatever has ended the node. */
const OF_ENDED_NODE: ReadonlySet<string> = new Set(['node-gone', 'node-down']);

/** Returns the parts of an error that can be sent to another thread, and records a bug before any `catch` there can swallow it. */
export function describeError(error: unknown, arrival: Arrival = 'caught'): ErrorData {
  const bug = noteBug(error, arrival);
  const code = codeOf(error) ?? 'error';
  const message = messageOf(error);
  if (bug === null) return { code, message };
  const keepsCode = BUG_CODES.has(code) || OF_ENDED_NODE.has(code);
  return keepsCode ? { code, message, bug } : { code: 'bug', message: bugText(bug), bug };
}

/** The reverse of `describeError`. */
export const remoteError = ({ code, message, bug }: ErrorData): RemoteError =>
  withVerdict(new RemoteError(code, message), bug ?? null);
