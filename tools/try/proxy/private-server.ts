/**
 * A real Redis server that only this process uses: on a free port of the loopback interface, with its files in a temporary folder.
 *
 * @module
 */
import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect, type PlainReply, plain } from '../../../src/base/client/index.ts';
import { Child } from '../../../src/base/system/child.ts';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { messageOf, systemErrorText } from '../../../src/base/text/errors.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import type { TargetServer } from './open-server.ts';
import { randomPassword } from './store-lock.ts';

export interface SpawnOptions {
  /** Line of the shell that runs the server in the foreground, such as `redis-server --loadmodule /opt/json.so`. */
  readonly command: string;
  /** RDB file with the data that each run begins with. The server gets a copy. */
  readonly dump?: string;
}

const HOST = '127.0.0.1';
/** Time in which the server must listen. Loading its data may take longer. */
const START_LIMIT_MS = 30_000;
const REPLY_LIMIT_MS = 600_000;
const LOOK_EVERY_MS = 10;
const PORT_ATTEMPTS = 5;
const MAX_CHARACTERS = 2000;

export class PrivateServer {
  readonly #options: SpawnOptions;
  readonly #folder = mkdtempSync(join(tmpdir(), 'raftkv-redis-'));
  /** Kills the server and removes the folder, also if this process dies. */
  readonly #watchdog = new Watchdog(this.#folder);
  readonly #login: { readonly password?: string };
  #port = 0;
  /** Redis 7 allows DEBUG only with an option that Redis 6 does not know. */
  #debugOption = ['--enable-debug-command', 'local'];
  #child: Child | null = null;
  #connection: ClientConnection | null = null;
  #settings: ReadonlyMap<string, string> = new Map();

  private constructor(options: SpawnOptions, isProtected: boolean) {
    this.#options = options;
    this.#login = isProtected ? { password: randomPassword() } : {};
  }

  /** @throws ControlError `refused` with the reason */
  static async start(options: SpawnOptions, isProtected = false): Promise<PrivateServer> {
    const server = new PrivateServer(options, isProtected);
    try {
      await server.#startFirst();
      return server;
    } catch (error) {
      await server.stop();
      throw error;
    }
  }

  get target(): TargetServer {
    return { host: HOST, port: this.#port, ...this.#login };
  }

  /** Starts a new process with the data of the old one. Scripts and connections are lost, as in every restart. */
  async restart(): Promise<void> {
    if (this.#connection?.closed === false) await this.#call('SAVE');
    await this.#kill();
    await this.#run();
  }

  /** Brings back the data and the settings of the start. Connections stay open if the server allows it. */
  async reset(): Promise<void> {
    try {
      await this.#resetInPlace();
    } catch {
      // The program may have stopped the server, or changed who may use it.
      await this.#kill();
      this.#placeDump();
      await this.#run();
    }
  }

  async stop(): Promise<void> {
    await this.#kill();
    await this.#watchdog.end();
  }

  async #startFirst(): Promise<void> {
    this.#placeDump();
    for (let attempt = 1; ; attempt++) {
      this.#port = await freePort();
      try {
        await this.#run();
        break;
      } catch (error) {
        const why = messageOf(error);
        if (this.#debugOption.length > 0 && why.includes('enable-debug-command')) this.#debugOption = [];
        else if (attempt >= PORT_ATTEMPTS || !/Address (already )?in use/.test(why)) throw error;
      }
    }
    this.#settings = await this.#readSettings().catch(() => new Map());
  }

  async #resetInPlace(): Promise<void> {
    for (const [name, value] of await this.#readSettings()) {
      const first = this.#settings.get(name) ?? value;
      if (value !== first) await this.#call('CONFIG', 'SET', name, first);
    }
    await this.#call('FLUSHALL');
    await this.#call('SCRIPT', 'FLUSH');
    // Redis 6 has no functions.
    await this.#call('FUNCTION', 'FLUSH').catch(() => {});
    this.#placeDump();
    if (this.#options.dump !== undefined) await this.#call('DEBUG', 'RELOAD', 'NOSAVE');
  }

  #placeDump(): void {
    const { dump } = this.#options;
    const path = join(this.#folder, 'dump.rdb');
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    rmSync(path, { force: true });
    if (dump === undefined) return;
    try {
      copyFileSync(dump, path);
      chmodSync(path, 0o600);
    } catch (error) {
      throw new ControlError('refused', `cannot copy ${dump}: ${systemErrorText(error) ?? messageOf(error)}`);
    }
  }

  /** Resolves when the server has loaded its data. */
  async #run(): Promise<void> {
    const { command } = this.#options;
    // Later options win, so these override a config file in the user's line. The files of another server stay untouched.
    const options = [
      ...['--port', String(this.#port), '--bind', HOST, '--dir', this.#folder, '--dbfilename', 'dump.rdb'],
      ...['--save', '', '--appendonly', 'no', '--daemonize', 'no', '--logfile', ''],
      ...['--pidfile', join(this.#folder, 'pid'), '--unixsocket', '', ...this.#debugOption],
    ];
    if (this.#login.password !== undefined) {
      // Every local user can read a command line.
      const file = join(this.#folder, 'password.conf');
      writeFileSync(file, `requirepass ${this.#login.password}\n`, { mode: 0o600 });
      options.push('--include', file);
    }
    const line = `exec 2>&1; ${command.trim()} "$@"`;
    const child = new Child('sh', ['-c', line, 'sh', ...options], {
      watchdog: this.#watchdog,
      hasInput: false,
    });
    let output = '';
    let hasEnded = false;
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text: Buffer) => {
        output = (output + text.toString()).slice(-MAX_CHARACTERS);
      });
    }
    this.#child = child;
    // The server may outlive the shell, and keeps this stream open.
    child.stdout.once('close', () => {
      hasEnded = true;
    });
    for (let endMs = performance.now() + START_LIMIT_MS; !hasEnded && performance.now() < endMs;) {
      const state = await this.#state();
      if (state === 'ready') return;
      if (state === 'loading') endMs = performance.now() + START_LIMIT_MS;
      await sleep(LOOK_EVERY_MS);
    }
    const what = hasEnded ? 'ended at its start' : `does not answer at port ${this.#port}`;
    await this.#kill();
    const lines = output.split('\n').map(line => line.replace(/^\d+:\w \d+ \w+ \d+ [\d:.]+ . /, '').trim());
    const last = lines.filter(line => line !== '' && !line.startsWith('WARNING')).slice(-3);
    // The server changes to its temporary folder before it loads modules.
    if (/--loadmodule\s+['"]?[^\s'"/$~]/.test(command)) last.push('give each module with an absolute path');
    throw new ControlError(
      'refused',
      printableLine(`the server \`${command}\` ${what}: ${last.join(' · ')}`),
    );
  }

  /** Another program may have taken the port. Only a server that works in this folder is ours. */
  async #state(): Promise<'ready' | 'loading' | 'absent'> {
    if (this.#connection?.closed !== false) {
      this.#connection = await connect({ ...this.target, timeoutMs: REPLY_LIMIT_MS }).catch(() => null);
    }
    const [ping, file] = await Promise.all([
      this.#connection?.execute(['DBSIZE']),
      this.#connection?.execute(['CONFIG', 'GET', 'pidfile']),
    ]);
    if (ping === undefined || file === undefined || ping.kind === 'unknown') return 'absent';
    if (ping.kind === 'failed' && ping.error.replyCode === 'LOADING') return 'loading';
    for (const outcome of [ping, file]) {
      if (outcome.kind !== 'failed' || outcome.error.code !== 'reply') continue;
      const why = `the server \`${this.#options.command}\` must run without a password and allow CONFIG`;
      throw new ControlError('refused', `${why}: ${outcome.error.message}`);
    }
    return file.kind === 'ok' && String(plain(file.reply)).includes(this.#folder) ? 'ready' : 'absent';
  }

  async #kill(): Promise<void> {
    this.#connection?.close();
    this.#child?.signal('SIGKILL');
    // The port is free when the output has ended.
    await this.#child?.finished(START_LIMIT_MS);
    this.#child = null;
  }

  async #call(...words: readonly string[]): Promise<PlainReply> {
    if (this.#connection === null) throw new ControlError('node-down', 'the server is down');
    return plain(await this.#connection.command(words));
  }

  async #readSettings(): Promise<ReadonlyMap<string, string>> {
    const reply = await this.#call('CONFIG', 'GET', '*');
    const words = Array.isArray(reply) ? reply.map(String) : [];
    return new Map(words.flatMap((name, at) => (at % 2 === 0 ? [[name, words[at + 1] ?? ''] as const] : [])));
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await new Promise(resolve => server.close(resolve));
  return port;
}
