/**
 * A workload defines which calls the clients make, and how each call is sent over a connection.
 *
 * @module
 */
import { ClientError } from '../../base/client/client-error.ts';
import type { ClientArgument, ClientConnection, ClientReply } from '../../base/client/index.ts';
import { plain } from '../../base/client/reply.ts';
import type { LoadRandom } from '../../base/load-random.ts';
import type { Operation, OperationOutput } from '../history/history.ts';
import type { KeySpace } from './key-space.ts';

/** Outcome of a call. `failed`: the call certainly had no effect. */
export type CallOutcome =
  | { readonly kind: 'ok'; readonly output?: OperationOutput }
  | ({ readonly kind: 'failed' } & CallError)
  | ({ readonly kind: 'unknown' } & CallError);

interface CallError {
  /** One word, such as `CLUSTERDOWN` or `timeout`. */
  readonly error: string;
  /** The error reply, if the store has sent one. */
  readonly errorText?: string;
}

export interface WorkloadCall {
  readonly op: string;
  readonly key: string;
  readonly value?: Exclude<Operation['value'], undefined>;
  /** Never rejects. */
  perform(connection: ClientConnection): Promise<CallOutcome>;
}

/** The input from which a workload creates its calls. */
export interface Draw {
  readonly random: LoadRandom;
  readonly keys: KeySpace;
  /** Unique text: no other call of the run has it. */
  readonly token: string;
  /** Share of reads, 0–1. */
  readonly readShare: number;
  readonly valueBytes: number;
  /** Implementation of compare-and-set: one command (`ifeq`), or WATCH, GET, MULTI, SET, EXEC (`watch`). `none`: the store has neither. */
  readonly swap: 'ifeq' | 'watch' | 'none';
}

export interface Workload {
  readonly name: string;
  next(draw: Draw): WorkloadCall;
  /** Returns the call that reads a whole key at the end of a run. */
  finalRead(key: string): WorkloadCall;
  /** Returns additional calls for what the final read does not show. They run before the final read. */
  moreFinalReads?(key: string): readonly WorkloadCall[];
}

/** Sends one command and converts its reply with `outputOf`. */
export async function ask(
  connection: ClientConnection,
  args: readonly ClientArgument[],
  outputOf: (reply: ReturnType<typeof plain>) => OperationOutput,
): Promise<CallOutcome> {
  const outcome = await connection.execute(args);
  if (outcome.kind === 'ok') return { kind: 'ok', output: outputOf(plain(outcome.reply)) };
  return { kind: outcome.kind, ...callErrorOf(outcome.error) };
}

export const errorWord = (error: { readonly code: string; readonly replyCode: string | null }): string =>
  error.replyCode ?? error.code;

const MAX_ERROR_TEXT = 200;

const callErrorOf = (error: ClientError): CallError =>
  error.replyCode === null
    ? { error: error.code }
    : { error: error.replyCode, errorText: error.message.slice(0, MAX_ERROR_TEXT) };

/** Sends a preparatory command, before anything is changed. Returns the reply, or the outcome of the whole call if it had no effect. */
export async function prepare(
  connection: ClientConnection,
  args: readonly ClientArgument[],
): Promise<{ readonly reply: ClientReply } | { readonly refused: CallOutcome }> {
  const outcome = await connection.execute(args);
  if (outcome.kind === 'ok') return { reply: outcome.reply };
  return { refused: { kind: 'failed', ...callErrorOf(outcome.error) } };
}

/**
 * Runs the commands as one transaction. Resolves with the replies, or with null if a watched key had changed.
 * A caller sends its write first. If that command fails inside EXEC, the others still run, so the outcome is unknown.
 */
export async function transact(
  connection: ClientConnection,
  commands: readonly (readonly ClientArgument[])[],
): Promise<CallOutcome | { readonly kind: 'done'; readonly replies: readonly ClientReply[] | null }> {
  // The reply to MULTI is awaited first. If MULTI were rejected, the commands after it would be executed one by one.
  const opened = await prepare(connection, ['MULTI']);
  if ('refused' in opened) return opened.refused;
  const queued = commands.map(command => connection.execute(command));
  const executed = await connection.execute(['EXEC']);
  await Promise.all(queued);
  if (executed.kind !== 'ok') return { kind: executed.kind, ...callErrorOf(executed.error) };
  const { reply } = executed;
  if (reply.kind !== 'array') return { kind: 'done', replies: null };
  const [first] = reply.items;
  if (first?.kind === 'error')
    return { kind: 'unknown', ...callErrorOf(new ClientError('reply', first.text)) };
  return { kind: 'done', replies: reply.items };
}

export const stringOrNull = (reply: ReturnType<typeof plain>): OperationOutput =>
  reply === null ? null : String(reply);

export const strings = (reply: ReturnType<typeof plain>): readonly string[] =>
  Array.isArray(reply) ? reply.map(String) : [];

export const CONFLICT: CallOutcome = { kind: 'failed', error: 'conflict' };
