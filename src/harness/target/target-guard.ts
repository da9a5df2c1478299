/**
 * Protects the server of `--target`. Before the load, the guard refuses a server that the test cannot use or could harm. During the load, it
 * stops the test before the server's memory is full.
 *
 * @module
 */
import { evictionRisk, evictsText, freeBytesOf, type ServerMemory } from '../../base/client/server-memory.ts';
import { lackOf, ServerSurvey } from '../../base/client/server-survey.ts';
import { count } from '../../base/text/count.ts';
import { pause } from '../pause.ts';
import type { TestResult, TestRun } from '../test-run.ts';
import type { TargetServer } from './target-server.ts';

export interface GuardOptions {
  readonly clients: number;
  /** Size of the largest value that the load writes. */
  readonly valueBytes: number;
  /** Whether the user accepts harm to the server's data. */
  readonly isForced: boolean;
}

const MEGABYTE = 2 ** 20;
const LOOK_EVERY_MS = 100;
const TRIES = 3;
const CONNECTION_BYTES = 65_536;
/** The excepted errors say nothing about the next call. */
const LASTING_ERROR = /^(?!(?:CLUSTERDOWN|LOADING|TRYAGAIN|BUSY)$)/;

/**
 * Returns the memory by which the test can grow between two looks. The 20 registers and their successors hold a value each. A client has
 * buffers, and up to three values in them. The rest is for the large values of the probes.
 */
const reserveOf = ({ clients, valueBytes }: GuardOptions): number =>
  4 * MEGABYTE + 40 * valueBytes + clients * (CONNECTION_BYTES + 3 * valueBytes);

const CONNECTIONS_PER_CONVERSATION = 6;

const megabytes = (bytes: number): string => `${(bytes / MEGABYTE).toFixed(1)} MiB`;

export class TargetGuard {
  readonly #server: TargetServer;
  readonly #options: GuardOptions;
  /** Whether the test must stay below `maxmemory`, because the server has keys of others. */
  #protects = false;
  #freeConnections = Number.POSITIVE_INFINITY;
  #evictedKeys = 0;
  #start: ServerMemory | null = null;

  constructor(server: TargetServer, options: GuardOptions) {
    this.#server = server;
    this.#options = options;
  }

  /**
   * Returns why the test must not run, or null. The text continues the address of the server.
   *
   * @throws ClientError if the server does not answer
   */
  async refusal(): Promise<string | null> {
    const survey = await ServerSurvey.of(this.#server.execute);
    const { maxclients, connected_clients: connected = 0 } = survey.facts;
    if (Number(maxclients) > 0) this.#freeConnections = Number(maxclients) - Number(connected);
    const key = `t${Date.now().toString(36)}:check`;
    const unfit = (await survey.unfitness('--target', true)) ?? (await this.#rejection(['GET', key]));
    if (unfit !== null) return unfit;
    const harm = await this.#harm(survey, key);
    if (harm !== null)
      return `is not safe to test: ${harm}. Test an empty server, or accept that with --force`;
    const rejection = await this.#rejection(['SET', key, '1']);
    await this.#server.execute(['DEL', key]);
    return rejection;
  }

  /** Runs the experiment, and adds to its result what the server's memory has done to it. */
  async watch(run: TestRun, experiment: () => Promise<TestResult>): Promise<TestResult> {
    run.probes.maxConversations = Math.min(run.probes.maxConversations, this.#roomForConversations());
    const ended = new AbortController();
    const watching = this.#stopBeforeLimit(run, ended.signal);
    run.afterFinalReads = async () => {
      ended.abort();
      await watching;
      await this.#look();
    };
    const result = await experiment().finally(() => ended.abort());
    const evictedKeys = this.#evictedKeys;
    if (evictedKeys <= 0) return result;
    if (result.ok) return { ...result, evictedKeys };
    // The checker cannot tell an evicted key from a lost write.
    const cause = `the server evicted ${count(evictedKeys, 'key')}, so a missing value proves no bug`;
    return { ...result, evictedKeys, isUndecided: true, reasons: [cause, ...result.reasons] };
  }

  /** The conversations of their own phase get a third of the connections and of the memory that the server has left. */
  #roomForConversations(): number {
    const freeBytes = (this.#start && freeBytesOf(this.#start)) ?? Number.POSITIVE_INFINITY;
    const connections = Math.min(this.#freeConnections, freeBytes / CONNECTION_BYTES);
    return Math.max(1, Math.floor(connections / 3 / CONNECTIONS_PER_CONVERSATION));
  }

  async #look(): Promise<ServerMemory> {
    const memory = await this.#server.memory();
    const before = this.#start?.evicted ?? null;
    if (before !== null && memory.evicted !== null) this.#evictedKeys = memory.evicted - before;
    return memory;
  }

  async #harm(survey: ServerSurvey, key: string): Promise<string | null> {
    const memory = await this.#server.memory();
    this.#start = memory;
    if (this.#options.isForced) return null;
    // A server that refuses all writes gets no key.
    const kept = await this.#rejection(['DEL', key], /^(?:ERR|NOPERM)$/);
    if (kept !== null) return `the keys of the test would stay, because the server ${kept}`;
    if (memory.limitBytes === Number.POSITIVE_INFINITY) return null;
    const { value: databases, gap } = await survey.databases(this.#server.database);
    this.#protects = databases.length > 0 || gap !== null;
    if (!this.#protects) return null;
    return evictionRisk(memory, 'the test') ?? shortageOf(memory, 2 * reserveOf(this.#options));
  }

  /** Returns a text if the server answers this command with one of these error codes. */
  async #rejection(words: readonly string[], codes = LASTING_ERROR): Promise<string | null> {
    for (let tries = 1; ; tries++) {
      const outcome = await this.#server.execute(words);
      if (outcome.kind !== 'failed') return null;
      const { replyCode, message } = outcome.error;
      if (replyCode === null || !codes.test(replyCode)) return null;
      if (tries < TRIES) continue;
      const lack = replyCode === 'NOPERM' ? `; ${lackOf(words, message)}` : '';
      return `refuses ${words[0]}: ${message.replace(/\.?\s*$/, '')}${lack}`;
    }
  }

  async #stopBeforeLimit(run: TestRun, ended: AbortSignal): Promise<void> {
    while (this.#protects && !ended.aborted) {
      const memory = await this.#look();
      const shortage =
        this.#evictedKeys > 0
          ? 'the server began to evict keys'
          : shortageOf(memory, reserveOf(this.#options));
      if (shortage !== null) {
        run.doubt(`the test stopped early: ${shortage}`);
        run.load.stop();
        return;
      }
      await pause(LOOK_EVERY_MS, ended);
    }
  }
}

function shortageOf(memory: ServerMemory, neededBytes: number): string | null {
  const freeBytes = freeBytesOf(memory);
  if (freeBytes === null || freeBytes >= neededBytes) return null;
  const then =
    memory.policy === null ? 'the server refuses the writes of all clients' : evictsText(memory.policy);
  return `${megabytes(freeBytes)} are left below maxmemory, the test needs ${megabytes(neededBytes)}, and at that limit ${then}`;
}
