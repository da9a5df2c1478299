/**
 * Reads the output of MONITOR: every command that the server executes, in order, and who sent it.
 *
 * A port mapping or a tunnel changes the address of a connection. Each connection of the proxy therefore introduces itself with an ECHO,
 * which shows the address that the server sees. MONITOR prints the commands of a script right after the command that runs the script.
 * It prints the commands that a module calls right before the module's own command, and without an address (Redis 6.2 to 8.8, Valkey 9).
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import type { CommandArguments } from '../../../../src/store/engine/engine.ts';
import { requestOf } from '../frames/request-words.ts';
import { openOperator } from '../greet-target.ts';
import { greetingOf, openServer, type TargetServer } from '../open-server.ts';
import type { ServerData } from './server-data.ts';

/** `+1798139968.355591 [0 lua] "set" "key" "value"`, with the database and the client or `lua`. */
const LINE = /^\+\d+\.\d+ \[(\d+) (.*?)\] (?=")/;
/** After this time without the expected line, the output no longer counts as complete. */
const SILENCE_LIMIT_MS = 30_000;
const MODULE_CLIENT = /^(?:\?:0)?$/;
/**
 * MONITOR names no client for the calls that a Redis module makes, so the proxy queues them until a later line shows whose they are. If the
 * queue exceeds this length, the proxy reports its calls as those of another client, and not of the program.
 */
const MAX_MODULE_CALLS = 100_000;
/** While nobody waits for the output, the proxy reads it at this interval, which saves a system call for each command. */
const READ_EVERY_MS = 5;
/** The proxy begins to pause after this many reads in a row that nobody waited for, unless the output is as large as `BUSY_BYTES`. */
const IDLE_READS = 4;
const BUSY_BYTES = 32 * 1024;
const INTRODUCING = ['ECHO', 'HELLO'];
const PING = requestOf(['PING']);
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', a: '\x07', b: '\b' };

export interface MonitorEvents {
  /** Called with each command, except those with which the proxy copies and restores. */
  readonly executed: (args: CommandArguments, database: number, by: 'program' | 'other') => void;
  readonly isOfModule: (name: string) => boolean;
  /** Called once when the output ends. Later commands stay unknown. */
  readonly ended: () => void;
}

export class Monitor {
  readonly #data: ServerData;
  readonly #events: MonitorEvents;
  readonly #secret = `raftkv-${randomUUID()}`;
  /** The number of each of the program's connections, by its address. */
  readonly #program = new Map<string, number>();
  readonly #marks = new Map<number, () => void>();
  /** Commands that a module has called. The next other line shows for whom. */
  readonly #moduleCalls: { readonly args: CommandArguments; readonly database: number }[] = [];
  /** One function for each PING that the server has not answered. */
  readonly #pings: (() => void)[] = [];
  #nextPing: Promise<number> | null = null;
  #pingTimer: NodeJS.Timeout | null = null;
  #idleReads = 0;
  #socket: Socket | null = null;
  #operator = '';
  #lastMark = 0;
  #rest = '';
  #sender = '';
  #isOn = true;
  #hasBegun = false;
  #hasSharedAddress = false;

  constructor(data: ServerData, events: MonitorEvents) {
    this.#data = data;
    this.#events = events;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Whether the server already prints commands, and still does. */
  get isListening(): boolean {
    return this.#isOn && this.#hasBegun;
  }

  /** Whether two connections had the same address, as behind a tunnel to a Unix socket. The monitor is then off. */
  get hasSharedAddress(): boolean {
    return this.#hasSharedAddress;
  }

  /** Also resolves if the server refuses MONITOR. `isOn` is then false. */
  async start(target: TargetServer): Promise<void> {
    const requests = [...greetingOf(target, true), ['MONITOR']];
    await new Promise<void>(resolve => {
      let answers = 0;
      const timer = setTimeout(() => this.close(), SILENCE_LIMIT_MS);
      const begun = (): void => {
        clearTimeout(timer);
        resolve();
      };
      const socket = openServer(target, bytes => {
        const lines = bytes.toString('latin1').split('\n');
        lines[0] = this.#rest + lines[0];
        this.#rest = lines.pop() ?? '';
        for (const line of lines) {
          if (answers === requests.length) this.#read(line);
          else if (!line.startsWith('+')) this.close();
          else if (++answers === requests.length) begun();
        }
        this.#pauseIfIdle(bytes.length);
      });
      this.#socket = socket;
      socket.on('error', () => socket.destroy());
      socket.once('close', () => {
        this.close();
        begun();
      });
      for (const request of requests) socket.write(requestOf(request));
    });
    await this.mark();
    if (this.#isOn) await this.#compareAddresses(target);
    this.#hasBegun = true;
  }

  /** Sends a command over a second connection. `#read` ends the monitor if the output shows the address of the first one. */
  async #compareAddresses(target: TargetServer): Promise<void> {
    const second = await openOperator(target).catch(() => null);
    await second?.execute(['ECHO', `${this.#secret} second`]);
    second?.close();
    await this.mark();
  }

  close(): void {
    if (!this.#isOn) return;
    this.#isOn = false;
    this.#socket?.destroy();
    this.#reportModuleCalls('other');
    this.#events.ended();
    if (this.#pingTimer !== null) clearTimeout(this.#pingTimer);
    for (const seen of [...this.#marks.values(), ...this.#pings.splice(0)]) seen();
  }

  /** The word that a connection of the program must send before its first write, with ECHO or HELLO. */
  introduction(connection: number): string {
    return `${this.#secret} program ${connection}`;
  }

  /** Called when a connection has closed, because another client may get its address. */
  forget(connection: number): void {
    void this.mark(() => {
      for (const [address, owner] of this.#program) if (owner === connection) this.#program.delete(address);
    });
  }

  /**
   * Resolves when all commands are reported that the server has executed so far, or when the output has ended.
   *
   * @param atMark is called before any later command is reported
   */
  mark(atMark: () => void = () => {}): Promise<void> {
    if (!this.#isOn) {
      atMark();
      return Promise.resolve();
    }
    const mark = ++this.#lastMark;
    this.#resume();
    return new Promise(resolve => {
      const timer = setTimeout(() => this.close(), SILENCE_LIMIT_MS);
      this.#marks.set(mark, () => {
        this.#marks.delete(mark);
        clearTimeout(timer);
        atMark();
        resolve();
      });
      this.#data.call('ECHO', `${this.#secret} mark ${mark}`).catch(() => this.close());
    });
  }

  /**
   * Resolves with a time, by `performance.now`, before which all executed commands are reported, unless the output has ended. The reply to a
   * PING on the connection of MONITOR follows all earlier output. All calls of one turn of the event loop share a PING.
   */
  catchUp(): Promise<number> {
    this.#nextPing ??= new Promise(resolve => setImmediate(() => this.#ping(resolve)));
    return this.#nextPing;
  }

  #ping(answered: (sentAtMs: number) => void): void {
    const sentAtMs = performance.now();
    this.#nextPing = null;
    if (!this.#isOn) {
      answered(sentAtMs);
      return;
    }
    this.#socket?.write(PING);
    this.#resume();
    this.#pingTimer ??= setTimeout(() => this.#pings.length > 0 && this.close(), SILENCE_LIMIT_MS).unref();
    if (this.#pings.length === 0) this.#pingTimer.refresh();
    this.#pings.push(() => answered(sentAtMs));
  }

  #resume(): void {
    this.#idleReads = -1;
    if (this.#socket?.isPaused() === true) this.#socket.resume();
  }

  #pauseIfIdle(bytes: number): void {
    if (this.#marks.size + this.#pings.length > 0 || bytes >= BUSY_BYTES) return;
    if (++this.#idleReads < IDLE_READS) return;
    this.#socket?.pause();
    setTimeout(() => this.#socket?.resume(), READ_EVERY_MS).unref();
  }

  #reportModuleCalls(by: 'program' | 'other'): void {
    for (const { args, database } of this.#moduleCalls.splice(0)) this.#events.executed(args, database, by);
  }

  /** An error, such as NOPERM, has the same place in the output as PONG. */
  #readReply(line: string): void {
    if (this.#pings.length === 0 || !/^(?:\+PONG|-)/.test(line)) {
      this.close();
      return;
    }
    this.#reportModuleCalls('other');
    this.#pingTimer?.refresh();
    this.#pings.shift()?.();
  }

  #read(line: string): void {
    if (!this.#isOn) return;
    const [head, database = '', client = ''] = LINE.exec(line) ?? [];
    if (head === undefined) {
      this.#readReply(line);
      return;
    }
    if (MODULE_CLIENT.test(client)) {
      this.#moduleCalls.push({ args: wordsIn(line, head.length), database: Number(database) });
      if (this.#moduleCalls.length > MAX_MODULE_CALLS) this.#reportModuleCalls('other');
      return;
    }
    if (client !== 'lua') this.#sender = client;
    if (this.#moduleCalls.length > 0) {
      const isOfModule = this.#events.isOfModule(wordsIn(line, head.length)[0] ?? '');
      // A timer or a script of the module belongs to no client.
      if (!isOfModule && client === 'lua') this.#sender = 'module';
      this.#reportModuleCalls(isOfModule && this.#program.has(this.#sender) ? 'program' : 'other');
    }
    if (INTRODUCING.some(name => line.startsWith(`"${name}" "${this.#secret} `, head.length))) {
      const [, role, number] = (wordsIn(line, head.length)[1] ?? '').split(' ');
      if (role !== 'mark' && client === this.#operator) {
        this.#hasSharedAddress = true;
        this.close();
      } else if (role === 'program') this.#program.set(client, Number(number));
      else if (role === 'mark') {
        this.#operator = client;
        this.#marks.get(Number(number))?.();
      }
    } else if (this.#sender !== this.#operator) {
      const by = this.#program.has(this.#sender) ? 'program' : 'other';
      this.#events.executed(wordsIn(line, head.length), Number(database), by);
    }
  }
}

/** Decodes the quoted words from position `from` on. */
function wordsIn(line: string, from: number): readonly string[] {
  const words: string[] = [];
  for (let start = from + 1; start < line.length;) {
    let end = start;
    while (end < line.length && line[end] !== '"') end += line[end] === '\\' ? 2 : 1;
    const word = line.slice(start, end);
    words.push(word.includes('\\') ? unescaped(word) : word);
    start = end + 3;
  }
  return words;
}

function unescaped(word: string): string {
  const bytes = Buffer.allocUnsafe(word.length);
  let length = 0;
  for (let at = 0; at < word.length; at++) {
    if (word[at] !== '\\') bytes[length++] = word.charCodeAt(at);
    else if (word[++at] === 'x') {
      bytes[length++] = Number.parseInt(word.slice(at + 1, at + 3), 16);
      at += 2;
    } else bytes[length++] = (ESCAPES[word.charAt(at)] ?? word.charAt(at)).charCodeAt(0);
  }
  return bytes.toString('latin1', 0, length);
}
