/**
 * The test's own connection to the server of `--target`, for the questions before and beside the load.
 *
 * @module
 */
import type { CommandOutcome, ConnectOptions } from '../../base/client/connection.ts';
import { type ClientConnection, ClientError, connect, plain } from '../../base/client/index.ts';
import { memoryIn, type ServerMemory } from '../../base/client/server-memory.ts';
import { listOf } from '../../base/client/server-survey.ts';
import { withHangUpAsError } from '../probes/hang-up.ts';

/** No figure depends on these replies, so a slow server gets much time. */
const TIMEOUT_MS = 20_000;

export class TargetServer {
  readonly #options: Omit<ConnectOptions, 'timeoutMs'>;
  #connection: ClientConnection | null = null;
  readonly #closing = new AbortController();

  constructor(options: Omit<ConnectOptions, 'timeoutMs'>) {
    this.#options = options;
  }

  get database(): number {
    return this.#options.database ?? 0;
  }

  /** Await each call before the next. */
  readonly execute = (words: readonly string[]): Promise<CommandOutcome> =>
    withHangUpAsError(words, () => this.#send(words));

  async memory(): Promise<ServerMemory> {
    const outcome = await this.execute(['INFO']);
    const info = outcome.kind === 'ok' ? String(plain(outcome.reply)) : '';
    const shown = memoryIn(info, null, null);
    if (shown.policy !== 'unknown' && shown.limitBytes !== null) return shown;
    return memoryIn(info, await this.#setting('maxmemory'), await this.#setting('maxmemory-policy'));
  }

  async hasWatch(): Promise<boolean> {
    const outcome = await this.execute(['UNWATCH']);
    return outcome.kind === 'ok' || !/^(?:ERR|NOPERM)$/.test(outcome.error.replyCode ?? '');
  }

  close(): void {
    this.#closing.abort();
    this.#connection?.close();
  }

  async #setting(name: string): Promise<string | null> {
    const outcome = await this.execute(['CONFIG', 'GET', name]);
    const [, value] = outcome.kind === 'ok' ? listOf(plain(outcome.reply)) : [];
    return value === undefined ? null : String(value);
  }

  async #send(words: readonly string[]): Promise<CommandOutcome> {
    const { signal } = this.#closing;
    try {
      if (this.#connection === null || (this.#connection.closed && !signal.aborted))
        this.#connection = await connect({ ...this.#options, timeoutMs: TIMEOUT_MS, signal });
      if (signal.aborted) this.#connection.close();
      return await this.#connection.execute(words);
    } catch (error) {
      if (error instanceof ClientError) return { kind: 'failed', error };
      throw error;
    }
  }
}
