/**
 * The clients of a scene. Each call has a client of its own and no timeout, so that a late reply still counts.
 *
 * @module
 */
import { brief, type NodeCall } from '../checkers/call.ts';
import { malformedAnswers, type RuleViolation } from '../checkers/check-result.ts';
import { registerFaults } from '../checkers/lin-kv.ts';
import { isDefinite, type RpcBody } from '../protocol/message.ts';
import type { Moment } from '../traffic/traffic.ts';

export type KvRequest =
  | { readonly type: 'read'; readonly key: number }
  | { readonly type: 'write'; readonly key: number; readonly value: number }
  | { readonly type: 'cas'; readonly key: number; readonly from: number; readonly to: number };

export interface SceneCall {
  readonly request: KvRequest;
  /** Only in a lab: the command that `Start` got for it. */
  readonly command?: string;
  /** The call as far as it is known. Its outcome is `unknown` until a reply arrives. */
  record: NodeCall;
  readonly called: Moment;
  /** Null until a reply arrives. */
  reply: (Moment & { readonly from: string; readonly body: RpcBody }) | null;
}

export const hasReply = ({ reply }: SceneCall): boolean => reply !== null;

/** In virtual time many events share one time. Their order keeps them apart. */
const nsOf = ({ atMs, order }: Moment): number => Math.round(atMs * 1e6) + order;

export class SceneClients {
  readonly #calls = new Map<string, SceneCall>();
  readonly #now: () => Moment;

  constructor(now: () => Moment) {
    this.#now = now;
  }

  get calls(): readonly SceneCall[] {
    return [...this.#calls.values()];
  }

  /** The number of the next call, and of its client. */
  get next(): number {
    return this.#calls.size + 1;
  }

  /** Records a new call. @returns the call and the number of its client */
  begin(node: string, request: KvRequest, command?: string): SceneCall {
    const { type: f, ...value } = request;
    const called = this.#now();
    const callNs = nsOf(called);
    const client = this.next;
    const record: NodeCall = {
      ...{ client, node, f, value, callNs, returnNs: callNs, isFinal: false },
      ...{ output: null, outcome: 'unknown', errorCode: null, problem: null, isMalformed: false },
    };
    const call = { request, record, called, reply: null, ...(command !== undefined && { command }) };
    this.#calls.set(`c${client}`, call);
    return call;
  }

  /** Records the first reply to a call. @returns the rule that the calls of its key now break, or null */
  receive(from: string, client: string, body: RpcBody): RuleViolation | null {
    const call = this.#calls.get(client);
    if (call === undefined || hasReply(call) || body.in_reply_to !== call.record.client) return null;
    call.reply = { ...this.#now(), from, body };
    call.record = { ...call.record, ...resultOf(call.request, body), returnNs: nsOf(call.reply) };
    const ofKey = [...this.#calls.values()].filter(({ request }) => request.key === call.request.key);
    const history = ofKey.map(({ record }) => record);
    return malformedAnswers(history) ?? registerFaults(history).faults[0] ?? null;
  }
}

function resultOf({ type }: KvRequest, body: RpcBody): Partial<NodeCall> {
  if (body.type === 'error') {
    const errorCode = typeof body.code === 'number' ? body.code : null;
    const outcome = errorCode !== null && isDefinite(errorCode) ? 'failed' : 'unknown';
    return { outcome, errorCode, problem: `error ${errorCode}: ${brief(body.text ?? '')}` };
  }
  if (body.type !== `${type}_ok`)
    return { isMalformed: true, problem: `expected "type": "${type}_ok", got ${brief(body)}` };
  if (type !== 'read') return { outcome: 'ok', output: true };
  if (body.value === undefined) return { isMalformed: true, problem: `expected "value", got ${brief(body)}` };
  return { outcome: 'ok', output: body.value };
}
