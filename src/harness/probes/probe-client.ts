/**
 * One connection of a probe. It may have many calls in flight, and records each reply and each message in the order of their arrival.
 *
 * @module
 */
import { ClientError } from '../../base/client/client-error.ts';
import type { ClientConnection, CommandOutcome } from '../../base/client/connection.ts';
import { type PlainReply, plain } from '../../base/client/reply.ts';
import type { ClientArgument } from '../../base/client/request.ts';
import type { Operation, OperationOutput } from '../history/history.ts';
import { tokenOf } from '../workloads/sized-value.ts';
import { errorWord } from '../workloads/workload.ts';

export type Words = readonly ClientArgument[];
type Value = Operation['value'];
type Call = Omit<Operation, 'client' | 'op' | 'key'> & { readonly error?: string };

interface Recorder {
  readonly nowNs: () => number;
  readonly record: (step: string | null, call: Call) => Operation;
}

const textsOf = (reply: PlainReply): readonly string[] =>
  Array.isArray(reply) ? reply.flatMap(textsOf) : [tokenOf(String(reply ?? ''))];

/** A nested reply becomes one list, in which nil is the empty text. */
function outputOf(reply: PlainReply): OperationOutput {
  if (reply === null || typeof reply === 'number') return reply;
  return Array.isArray(reply) ? textsOf(reply) : tokenOf(String(reply));
}

function resultOf(outcome: CommandOutcome, returnNs: number): Omit<Call, 'callNs'> {
  if (outcome.kind === 'ok') return { output: outputOf(plain(outcome.reply)), ok: true, returnNs };
  const error = errorWord(outcome.error);
  return outcome.kind === 'failed'
    ? { ok: false, returnNs, error }
    : { ok: 'unknown', returnNs: null, error };
}

/** A transaction in which a command has failed is not acknowledged. Its other commands may have had an effect. */
function unknownIfPartial(outcome: CommandOutcome): CommandOutcome {
  if (outcome.kind !== 'ok' || outcome.reply.kind !== 'array') return outcome;
  const failure = outcome.reply.items.find(item => item.kind === 'error');
  return failure === undefined ? outcome : { kind: 'unknown', error: new ClientError('reply', failure.text) };
}

export class ProbeClient {
  readonly node: number;
  readonly #recorder: Recorder;
  #connection: ClientConnection | null;
  #inFlight = 0;
  #isReusable = true;

  constructor(connection: ClientConnection | null, node: number, recorder: Recorder) {
    this.#connection = connection;
    this.node = node;
    this.#recorder = recorder;
  }

  get isClosed(): boolean {
    return this.#connection?.closed ?? true;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Sends a command at once. Never rejects.
   *
   * @param step name of the call in the history; null if no check needs the call
   * @param value what the check must know about the command
   */
  call(step: string | null, words: Words, value?: Value): Promise<Operation> {
    return this.#send(step, words, value, this.#recorder.nowNs(), outcome => outcome);
  }

  /** Sends an unrecorded command, and resolves with whether it has succeeded. */
  async prepare(words: Words): Promise<boolean> {
    return (await this.call(null, words)).ok === true;
  }

  /** Sends unrecorded commands in one write, and resolves with their outcomes. Without a connection, it resolves with null. */
  pipeline(commands: readonly Words[]): Promise<readonly CommandOutcome[] | null> {
    const connection = this.#connection;
    if (connection === null || connection.closed) return Promise.resolve(null);
    if (commands.length === 0) return Promise.resolve([]);
    const outcomes: CommandOutcome[] = [];
    this.#inFlight++;
    connection.cork();
    return new Promise(resolve => {
      const take = (outcome: CommandOutcome): void => {
        if (outcome.kind === 'unknown') this.dedicate();
        if (outcomes.push(outcome) < commands.length) return;
        this.#inFlight--;
        resolve(outcomes);
      };
      for (const words of commands) connection.submit(words, take);
    });
  }

  /** Sends MULTI, the commands and EXEC at once, and records them as one call. */
  transact(step: string | null, commands: readonly Words[], value?: Value): Promise<Operation> {
    return this.#transact(step, commands, value, unknownIfPartial);
  }

  /** Like `transact`, for commands of which one is meant to fail. */
  transactWithError(step: string, commands: readonly Words[]): Promise<Operation> {
    return this.#transact(step, commands, undefined, outcome => outcome);
  }

  #transact(
    step: string | null,
    commands: readonly Words[],
    value: Value,
    correct: (outcome: CommandOutcome) => CommandOutcome,
  ): Promise<Operation> {
    const callNs = this.#recorder.nowNs();
    let opening: CommandOutcome | undefined;
    this.#connection?.submit(['MULTI'], outcome => {
      opening = outcome;
    });
    for (const words of commands) this.#connection?.submit(words, () => {});
    // After a refused MULTI, the commands may have run one by one.
    return this.#send(step, ['EXEC'], value, callNs, outcome =>
      opening === undefined || opening.kind === 'ok'
        ? correct(outcome)
        : { kind: 'unknown', error: opening.error },
    );
  }

  /** Records something that has happened at this moment. */
  note(step: string, value?: Value): void {
    const nowNs = this.#recorder.nowNs();
    this.#record(step, value, nowNs, { ok: true, returnNs: nowNs });
  }

  /** Passes on each message and each invalidation, as a flat list of texts. */
  listen(receive: (words: readonly string[]) => void): void {
    this.dedicate();
    this.#connection?.listen(message => receive(textsOf(plain(message))));
  }

  /** Keeps later probes from this connection, because a command changes its state. */
  dedicate(): void {
    this.#isReusable = false;
  }

  close(): void {
    this.#connection?.close();
  }

  /** Gives the connection away. It is closed unless another probe can use it. */
  release(): ClientConnection | null {
    if (!this.#isReusable || this.#inFlight > 0) this.close();
    const connection = this.#connection;
    this.#connection = null;
    return connection;
  }

  #send(
    step: string | null,
    words: Words,
    value: Value,
    callNs: number,
    correct: (outcome: CommandOutcome) => CommandOutcome,
  ): Promise<Operation> {
    const connection = this.#connection;
    if (connection === null || connection.closed)
      return Promise.resolve(this.#record(null, value, callNs, { ok: false, returnNs: callNs }));
    this.#inFlight++;
    return new Promise(resolve =>
      connection.submit(words, outcome => {
        this.#inFlight--;
        if (outcome.kind !== 'ok') this.dedicate();
        resolve(this.#record(step, value, callNs, resultOf(correct(outcome), this.#recorder.nowNs())));
      }),
    );
  }

  #record(step: string | null, value: Value, callNs: number, result: Omit<Call, 'callNs'>): Operation {
    const call = { ...(value === undefined ? {} : { value }), ...result, callNs, node: this.node };
    return this.#recorder.record(step, call);
  }
}
