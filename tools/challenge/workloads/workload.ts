/**
 * A workload: the requests that clients send with Maelstrom's published messages, and the judge of the replies.
 *
 * https://github.com/jepsen-io/maelstrom/blob/v0.2.3/doc/workloads.md
 *
 * @module
 */
import type { LoadRandom } from '../../../src/base/load-random.ts';
import { brief, type NodeCall } from '../checkers/call.ts';
import type { Before, WorkloadCheck } from '../checkers/check-result.ts';
import type { LevelName } from '../checkers/transactions/levels.ts';
import type { Answer } from '../protocol/client-port.ts';
import type { Json, RpcBody } from '../protocol/message.ts';
import type { TopologyName } from './topology.ts';

/** Sends one request for the client that executes an operation. */
export type Ask = (body: RpcBody) => Promise<Answer>;

/** Thrown if a reply does not have the published format. The message contains the expected format. */
export class MalformedAnswer extends Error {
  override readonly name = 'MalformedAnswer';
  readonly code = 'malformed-answer';
}

type Refusal = Exclude<Answer, { readonly kind: 'reply' }>;

/** Thrown by `perform` if a request gets no reply or an error. */
export class NotAnswered extends Error {
  override readonly name = 'NotAnswered';
  readonly code = 'not-answered';
  readonly answer: Refusal;
  constructor(answer: Refusal) {
    super(answer.kind === 'error' ? `error ${answer.code}: ${answer.text}` : 'no answer in time');
    this.answer = answer;
  }
}

export interface WorkloadRequest {
  readonly f: string;
  readonly value: Json;
  /** Executes the operation and returns its result. @throws NotAnswered, MalformedAnswer */
  perform(ask: Ask): Promise<Json>;
}

/** The operations of one client, one after the other. */
export interface WorkloadClient {
  next(): WorkloadRequest;
  /** Returns the operations for the end, when all faults are removed. They are repeated until the judge finds no fault or the time is over. */
  final(): Iterable<WorkloadRequest>;
}

export interface NodeTestOptions {
  /** Whether faults were injected during the load. */
  readonly hadFaults: boolean;
  /** Consistency level for transactions. */
  readonly level: LevelName;
  /** Data that the nodes had before the load. Null if they had none. */
  readonly before: Before | null;
}

/** Parameters of a workload. */
export interface WorkloadShape {
  /** Neighbours that broadcast suggests. Default `grid`. */
  readonly topology?: TopologyName;
  /** First number whose keys and elements are new to the nodes. */
  readonly first: number;
  /** Number of keys in use at a time. */
  readonly keyCount?: number;
  /** Number of writes after which a key is replaced with a new one. */
  readonly maxWritesPerKey?: number;
  /** Maximum number of steps in a transaction. */
  readonly maxTxnLength?: number;
}

export interface Workload {
  /** Timeout of requests, as published. */
  readonly timeoutMs: number;
  /** Maximum number of operations per second of all clients together, unless another rate is requested. */
  readonly rate: number;
  /** Whether nodes may need time to reach the correct state after faults are removed. They are then read and judged repeatedly for a while. */
  readonly converges: boolean;
  /** Whether a read returns everything that was ever written, not only the value of a key. */
  readonly isCumulative: boolean;
  /** Message that every node gets first, and again after a restart. Null if there is none. */
  greeting(nodeIds: readonly string[]): RpcBody | null;
  session(random: LoadRandom): WorkloadClient;
  check(calls: readonly NodeCall[], options: NodeTestOptions): WorkloadCheck;
}

/** Maximum rate. Most programs cannot follow it, but it leaves processing time for everything else. */
export const HIGHEST_RATE = 2_000;

export const DEFAULT_TIMEOUT_MS = 5_000;

/** Returns the reply to one request, which must have the published type. */
export async function answerTo(ask: Ask, body: RpcBody): Promise<RpcBody> {
  const answer = await ask(body);
  if (answer.kind !== 'reply') throw new NotAnswered(answer);
  if (answer.body.type !== `${body.type}_ok`) {
    throw new MalformedAnswer(`expected "type": "${body.type}_ok", got ${brief(answer.body)}`);
  }
  return answer.body;
}

type Check<T extends Json> = (value: Json | undefined) => value is T;

/** Returns a field of a reply. @throws MalformedAnswer if the field is missing or has another type */
export function field<T extends Json>(body: RpcBody, name: string, kind: string, isKind: Check<T>): T {
  const value = body[name];
  if (isKind(value)) return value;
  throw new MalformedAnswer(`expected "${name}", ${kind}, got ${brief(body)}`);
}

export const isAny: Check<Json> = value => value !== undefined;
const isList: Check<readonly Json[]> = value => Array.isArray(value);
/** Maelstrom accepts null as an empty list, because some languages write it like that. */
export const listField = (body: RpcBody, name: string): readonly Json[] =>
  body[name] === null ? [] : field(body, name, 'a list', isList);
export const isWhole = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isInteger(value);

/** Creates an operation with a single request. */
export const single = (
  f: string,
  value: Json,
  body: RpcBody,
  read: (reply: RpcBody) => Json,
): WorkloadRequest => ({
  f,
  value,
  perform: async ask => read(await answerTo(ask, body)),
});

/** Result of an acknowledgement without content. */
export const acknowledged = (): true => true;
