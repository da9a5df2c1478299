/**
 * Reads the data of a shared server over a connection of the proxy itself. Every error is thrown: it never counts as "no data".
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { CommandOutcome } from '../../../../src/base/client/connection.ts';
import {
  type ClientArgument,
  type ClientConnection,
  type ClientError,
  type PlainReply,
  plain,
} from '../../../../src/base/client/index.ts';
import {
  ask,
  type Library,
  lackOf,
  librariesIn,
  listOf,
  ServerSurvey,
} from '../../../../src/base/client/server-survey.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import { openOperator } from '../greet-target.ts';
import type { TargetServer } from '../open-server.ts';
import { type KeyState, MISSING } from './key-state.ts';
import { FUNCTIONS, type Place, type ServerCommand } from './write-effect.ts';

/** A server may stall for a slow command of another client, and a large key takes time. */
const REPLY_LIMIT_MS = 30_000;
const LOOK_EVERY_MS = 100;
/** Number of keys in one pipeline. */
const BATCH = 500;

export { type Library, listOf };

export class ServerData {
  readonly #target: TargetServer;
  #connection: ClientConnection | null = null;
  #hasExpireTime = true;
  #isClosed = false;

  constructor(target: TargetServer) {
    this.#target = target;
  }

  /** Connects unless it is connected. Returns whether the connection is new. @throws ControlError `refused` */
  async open(): Promise<boolean> {
    if (this.isOpen) return false;
    const connection = await openOperator(this.#target, REPLY_LIMIT_MS);
    this.#connection = connection;
    if (this.#isClosed) connection.close();
    return true;
  }

  get isOpen(): boolean {
    return this.#connection?.closed === false;
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Calls in a row form a pipeline. */
  execute(...words: readonly ClientArgument[]): Promise<CommandOutcome> {
    if (this.#connection === null) throw new ControlError('refused', 'the proxy is not connected');
    this.#connection.cork();
    return this.#connection.execute(words);
  }

  /** @throws ControlError `refused` */
  async call(...words: readonly ClientArgument[]): Promise<PlainReply> {
    const outcome = await this.execute(...words);
    if (outcome.kind === 'ok') return plain(outcome.reply);
    throw failureOf(words, outcome.error);
  }

  /** Like `call`, but returns null if the server rejects the command. */
  async optional(...words: readonly ClientArgument[]): Promise<PlainReply> {
    const outcome = await this.execute(...words);
    if (outcome.kind === 'ok') return plain(outcome.reply);
    if (outcome.error.code === 'reply') return null;
    throw failureOf(words, outcome.error);
  }

  /** Waits until the server has loaded its file. Before that, its databases only seem to be empty. */
  async loaded(onLoading: () => void = () => {}): Promise<void> {
    for (let look = 0; ; look++) {
      const outcome = await this.execute('DBSIZE');
      if (outcome.kind === 'ok' || outcome.error.replyCode !== 'LOADING') return;
      if (look === 0) onLoading();
      await sleep(LOOK_EVERY_MS);
    }
  }

  /** Returns false if the server has no database with this number. */
  async has(database: number): Promise<boolean> {
    const outcome = await this.execute('SELECT', database);
    if (outcome.kind === 'ok') return true;
    if (/out of range/.test(outcome.error.message)) return false;
    throw new ControlError('refused', `SELECT: ${outcome.error.message}`);
  }

  async size(database: number): Promise<number> {
    const [, size] = await Promise.all([this.select(database), this.call('DBSIZE')]);
    return Number(size);
  }

  /** Returns the numbers of all databases, also of the empty ones. */
  async databases(): Promise<readonly number[]> {
    const all: number[] = [];
    for (;;) {
      const next = Array.from({ length: 32 }, (_, at) => all.length + at);
      const exist = await Promise.all(next.map(database => this.has(database)));
      all.push(...next.filter((_, at) => exist[at]));
      if (exist.includes(false)) return all;
    }
  }

  /** Returns every key that exists during the whole call. */
  async keys(database: number, type?: string): Promise<ReadonlySet<string>> {
    const options = ['COUNT', 1000, ...(type === undefined ? [] : ['TYPE', type])];
    const keys = new Set<string>();
    let cursor = '0';
    do {
      const [, reply] = await Promise.all([this.select(database), this.call('SCAN', cursor, ...options)]);
      const [next, found] = listOf(reply);
      for (const key of listOf(found)) keys.add(String(key));
      cursor = String(next ?? 0);
    } while (cursor !== '0');
    return keys;
  }

  /** Reads the keys in one pipeline. */
  async states(places: readonly Place[]): Promise<readonly KeyState[]> {
    let selected: { readonly database: number; readonly reply: Promise<unknown> } | null = null;
    return Promise.all(
      places.map(async ({ database, key }) => {
        if (database === FUNCTIONS.database) return this.#functions();
        if (selected?.database !== database) selected = { database, reply: this.select(database) };
        const [, state] = await Promise.all([selected.reply, this.#state(key)]);
        return state;
      }),
    );
  }

  /** Returns the databases in which a client waits in BLMOVE or BRPOPLPUSH. Null if that may be any database. */
  async withBlockedMoves(): Promise<ReadonlySet<number> | null> {
    const clients = await this.call('CLIENT', 'LIST').then(String, () => null);
    if (clients === null) {
      const info = await this.call('INFO', 'clients').then(String, () => '');
      return /^blocked_clients:0\b/m.test(info) ? new Set() : null;
    }
    const blocked = clients.matchAll(/ flags=\w*b\w* db=(\d+) .* cmd=(?:blmove|brpoplpush)\b/g);
    return new Set([...blocked].map(([, database]) => Number(database)));
  }

  async libraries(): Promise<readonly Library[]> {
    const answer = await ask(words => this.execute(...words), 'FUNCTION', 'LIST', 'WITHCODE');
    if (answer.kind === 'forbidden') throw new ControlError('refused', answer.why);
    // Redis 6 has no functions.
    return answer.kind === 'yes' ? librariesIn(answer.reply) : [];
  }

  survey(): Promise<ServerSurvey> {
    return ServerSurvey.of(words => this.execute(...words));
  }

  /** Asks what the server can do. Returns its commands, or null if it does not list them. */
  async commands(): Promise<Map<string, ServerCommand> | null> {
    const [rows, expiry] = await Promise.all([
      this.call('COMMAND').catch(() => null),
      this.execute('PEXPIRETIME', 'key'),
    ]);
    this.#hasExpireTime = expiry.kind === 'ok';
    if (rows === null) return null;
    const withSubcommands = listOf(rows).flatMap(row => [row, ...listOf(listOf(row)[9])]);
    return new Map(withSubcommands.map(commandIn).map(command => [command.name, command]));
  }

  /** Returns null if the server has no command with this name. */
  async command(name: string): Promise<ServerCommand | null> {
    const [row = null] = listOf(await this.call('COMMAND', 'INFO', name));
    return row === null ? null : commandIn(row);
  }

  /** Sends RESTORE with a damaged value, which changes nothing. @throws ControlError `refused` if the server would refuse a sound one, too */
  async checkRestore({ database, key }: Place): Promise<void> {
    const [, outcome] = await Promise.all([this.select(database), this.execute('RESTORE', key, 0, 'none')]);
    if (outcome.kind === 'ok' || /^BUSYKEY|payload|Bad data/i.test(outcome.error.message)) return;
    throw new ControlError('refused', `the server refuses RESTORE: ${outcome.error.message}`);
  }

  /** Also succeeds for a user who may not call SELECT and never leaves database 0. */
  async select(database: number): Promise<void> {
    const outcome = await this.execute('SELECT', database);
    if (outcome.kind === 'ok' || (database === 0 && outcome.error.replyCode === 'NOPERM')) return;
    throw failureOf(['SELECT'], outcome.error);
  }

  async #state(key: string): Promise<KeyState> {
    const isAbsolute = this.#hasExpireTime;
    // If the key expires between the two commands, this order yields no value instead of a value that never expires.
    const [time, value] = await Promise.all([
      this.call(isAbsolute ? 'PEXPIRETIME' : 'PTTL', key),
      this.call('DUMP', key),
    ]);
    if (value === null) return MISSING;
    const expiresAtMs = Number(time) < 0 ? 0 : Number(time) + (isAbsolute ? 0 : Date.now());
    return { value: Buffer.from(String(value), 'latin1'), expiresAtMs };
  }

  async #functions(): Promise<KeyState> {
    const libraries = await this.libraries();
    return libraries.length === 0
      ? MISSING
      : { value: Buffer.from(JSON.stringify(libraries)), expiresAtMs: 0 };
  }
}

const failureOf = (
  words: readonly ClientArgument[],
  { code, message, replyCode }: ClientError,
): ControlError =>
  new ControlError(
    code === 'timeout' ? 'timeout' : 'refused',
    `${String(words[0])}: ${message}${replyCode === 'NOPERM' ? `; ${lackOf(words, message)}` : ''}`,
  );

function commandIn(row: PlainReply): ServerCommand {
  const [name, , flags, firstKey, lastKey, step] = listOf(row);
  return {
    name: String(name).toLowerCase(),
    writes: listOf(flags).includes('write'),
    // Redis 6 has no flag for modules, but their commands have a dot by convention.
    isOfModule: listOf(flags).includes('module') || String(name).includes('.'),
    hasMovableKeys: listOf(flags).includes('movablekeys'),
    firstKey: Number(firstKey),
    lastKey: Number(lastKey),
    step: Math.max(1, Number(step)),
  };
}

export function* batchesOf<Item>(items: readonly Item[]): Generator<readonly Item[]> {
  for (let at = 0; at < items.length; at += BATCH) yield items.slice(at, at + BATCH);
}
