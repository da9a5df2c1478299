/**
 * Uses an own node as the store behind a gateway, with the messages of the lin-kv workload.
 *
 * @module
 */
import type { LinKv, LinKvAnswer, Scalar } from '../../../src/store/engine/lin-kv/lin-kv.ts';
import type { ClientPort } from '../protocol/client-port.ts';
import { idOf, type Json, type RpcBody } from '../protocol/message.ts';
import { FIRST_GATEWAY_CLIENT } from './node-network.ts';

const MISSING = 20;
const DIFFERENT = 22;
const UNAVAILABLE = new Set([1, 11]);

/** Matches the error reply of a gateway whose node has answered that it has not executed the request. A client fault has another text. */
export const NOT_EXECUTED = /^(?:CLUSTERDOWN|ERR) n\d+ answered \w+ with error /;

export class NodeLinKv implements LinKv {
  readonly #port: Pick<ClientPort, 'request'>;
  readonly #clientId: string;
  readonly #nodeId: string;
  readonly #timeoutMs: number;

  constructor(port: Pick<ClientPort, 'request'>, node: number, timeoutMs: number) {
    this.#port = port;
    this.#clientId = `c${FIRST_GATEWAY_CLIENT + node}`;
    this.#nodeId = idOf(node);
    this.#timeoutMs = timeoutMs;
  }

  read(key: Scalar): Promise<LinKvAnswer> {
    return this.#ask({ type: 'read', key });
  }

  write(key: Scalar, value: Scalar): Promise<LinKvAnswer> {
    return this.#ask({ type: 'write', key, value });
  }

  cas(key: Scalar, from: unknown, to: Scalar): Promise<LinKvAnswer> {
    return this.#ask({ type: 'cas', key, from: from as Json, to });
  }

  /** Programs that do not support `create_if_not_exists` reply that the key does not exist. */
  create(key: Scalar, value: Scalar): Promise<LinKvAnswer> {
    // A random value that the key certainly does not have, even if it exists by now.
    const from = -Math.floor(Math.random() * Number.MAX_SAFE_INTEGER);
    return this.#ask({ type: 'cas', key, from, to: value, create_if_not_exists: true });
  }

  async #ask(body: RpcBody): Promise<LinKvAnswer> {
    const answer = await this.#port.request(this.#clientId, this.#nodeId, body, this.#timeoutMs);
    if (answer.kind === 'reply') return { kind: 'ok', value: answer.body.value };
    if (answer.kind === 'nothing') {
      return {
        kind: 'unknown',
        message: `${this.#nodeId} did not answer ${body.type} within ${this.#timeoutMs} ms`,
      };
    }
    const { code, text, isDefinite } = answer;
    if (code === MISSING) return { kind: 'missing' };
    if (code === DIFFERENT) return { kind: 'different' };
    const message = `${this.#nodeId} answered ${body.type} with error ${code}${text === '' ? '' : `: ${text}`}`;
    if (!isDefinite) return { kind: 'unknown', message };
    return { kind: 'refused', code: UNAVAILABLE.has(code) ? 'no-quorum' : 'not-offered', message };
  }
}
