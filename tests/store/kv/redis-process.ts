/**
 * A real redis-server for comparison. It runs on its own port, uses RESP3, and is ended by its process ID.
 *
 * @module
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { parseDouble } from '../../../src/store/kv/numbers/double.ts';
import type { Reply } from '../../../src/store/kv/replies/reply.ts';

const CONNECT_ATTEMPTS = 100;

/** A major version of Redis, or the latest Valkey. */
type Version = number | 'valkey';

/**
 * Returns the installed redis-server of this version, which can have the name `redis-server-8` if another version is also installed.
 * Returns null if there is none.
 */
export function serverOf(version: Version): string | null {
  const isOfVersion = (program: string): boolean =>
    spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout?.includes(
      version === 'valkey' ? 'Valkey server' : ` v=${version}.`,
    ) === true;
  const names =
    version === 'valkey' ? ['valkey-server', 'valkey-server-9'] : ['redis-server', `redis-server-${version}`];
  return names.find(isOfVersion) ?? null;
}

export const isRedisInstalled = (version: Version = 7): boolean => serverOf(version) !== null;

export class RedisProcess {
  readonly #child: ChildProcess;
  readonly #socket: Socket;
  readonly #waiting: ((text: string) => void)[] = [];
  #received = '';

  private constructor(child: ChildProcess, socket: Socket) {
    this.#child = child;
    this.#socket = socket;
    socket.setEncoding('latin1');
    socket.on('data', text => this.#receive(String(text)));
  }

  static async start(
    port: number,
    version: Version = 7,
    more: readonly string[] = [],
  ): Promise<RedisProcess> {
    const options = ['--port', String(port), '--save', '', '--appendonly', 'no', ...more];
    const child = spawn(serverOf(version) ?? 'redis-server', options, { stdio: 'ignore' });
    for (let attempt = 0; attempt < CONNECT_ATTEMPTS; attempt++) {
      const socket = connect(port, '127.0.0.1');
      try {
        await once(socket, 'connect');
        const redis = new RedisProcess(child, socket);
        await redis.call(['HELLO', '3']);
        return redis;
      } catch {
        socket.destroy();
        await delay(50);
      }
    }
    child.kill();
    throw new Error(`redis-server does not answer on port ${port}`);
  }

  async call(words: readonly string[]): Promise<Reply> {
    return parseReply(await this.callRaw(words));
  }

  /** Returns the reply without decoding it. */
  callRaw(words: readonly string[]): Promise<string> {
    const parts = words.map(word => `$${word.length}\r\n${word}\r\n`);
    this.#socket.write(`*${words.length}\r\n${parts.join('')}`, 'latin1');
    return new Promise(resolve => {
      this.#waiting.push(resolve);
    });
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  /** Closes the connection of this process. No call is possible any more. */
  disconnect(): void {
    this.#socket.destroy();
  }

  async stop(): Promise<void> {
    this.#socket.destroy();
    const exited = once(this.#child, 'exit');
    this.#child.kill('SIGKILL');
    await exited;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #receive(text: string): void {
    this.#received += text;
    for (;;) {
      const parsed = parse(this.#received, 0);
      if (parsed === null) return;
      const text = this.#received.slice(0, parsed.end);
      this.#received = this.#received.slice(parsed.end);
      this.#waiting.shift()?.(text);
    }
  }
}

/** @param text a complete reply */
export function parseReply(text: string): Reply {
  return parse(text, 0)?.reply ?? null;
}

interface Parsed {
  readonly reply: Reply;
  readonly end: number;
}

/** Returns null if the reply is incomplete. */
function parse(text: string, start: number): Parsed | null {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return null;
  const line = text.slice(start + 1, lineEnd);
  const end = lineEnd + 2;
  switch (text.charAt(start)) {
    case '+':
      return { reply: { kind: 'simple', text: line }, end };
    case '-':
      return { reply: { kind: 'error', text: line }, end };
    case ':': {
      const value = Number(line);
      return { reply: Number.isSafeInteger(value) ? value : BigInt(line), end };
    }
    case '_':
      return { reply: null, end };
    case '#':
      return { reply: { kind: 'boolean', value: line === 't' }, end };
    case ',':
      return { reply: { kind: 'double', value: parseDouble(line) ?? Number.NaN }, end };
    case '=':
    case '$':
      return parseBulk(text, end, Number(line));
    case '*':
      return parseItems(text, end, Number(line), items => items);
    case '~':
      return parseItems(text, end, Number(line), items => ({ kind: 'set', items }));
    case '%':
      return parseItems(text, end, 2 * Number(line), items => ({ kind: 'map', items }));
    default:
      throw new Error(`unexpected reply ${JSON.stringify(text.slice(start, start + 20))}`);
  }
}

function parseBulk(text: string, start: number, length: number): Parsed | null {
  if (length < 0) return { reply: null, end: start };
  const end = start + length;
  return text.length < end + 2 ? null : { reply: text.slice(start, end), end: end + 2 };
}

function parseItems(
  text: string,
  start: number,
  count: number,
  wrap: (items: Reply[]) => Reply,
): Parsed | null {
  const items: Reply[] = [];
  let end = start;
  for (let i = 0; i < count; i++) {
    const item = parse(text, end);
    if (item === null) return null;
    items.push(item.reply);
    end = item.end;
  }
  return { reply: wrap(items), end };
}
