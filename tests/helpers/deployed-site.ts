/**
 * An operator's folder, and hosts on loopback that `raftkv deploy` fills. Unless a test passes a real ssh server, a script takes the place of
 * ssh. That script runs the host's commands here, after the text of `login`.
 *
 * @module
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connect, plain } from '../../src/base/client/index.ts';
import { readProc } from '../../src/base/system/proc-files.ts';
import { runToEnd } from '../../src/base/system/run-to-end.ts';
import { sshFlags } from './deploy.ts';
import { HANG_MS } from './hang-limit.ts';
import { RAFTKV } from './serve.ts';
import type { SshServer } from './servers/ssh-server.ts';

const SSH = `#!/bin/sh
while [ "$1" != -- ]; do shift; done
export HOME="$ROOT/$2"; mkdir -p "$HOME"; cd; shift 2
[ ! -f "$ROOT/login" ] || . "$ROOT/login"
exec sh -c "$*"
`;

export type Texts = Readonly<Record<string, string>>;

interface Result {
  readonly code: number | null;
  readonly said: string;
}

export class DeployedSite {
  readonly root = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  readonly hosts: readonly string[];
  readonly #port: number;
  readonly #ssh: SshServer | undefined;
  /** The release that deploys itself. */
  program = RAFTKV;
  /** The authority that clients trust, if the gateways use TLS. */
  ca: string | null = null;

  constructor(hosts: readonly string[], port: number, ssh?: SshServer) {
    this.hosts = hosts;
    this.#port = port;
    this.#ssh = ssh;
    if (ssh === undefined) this.write({ 'bin/ssh': SSH });
  }

  write(files: Texts): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.root, name)), { recursive: true });
      writeFileSync(join(this.root, name), `${text}\n`, { mode: 0o700 });
    }
  }

  /** Writes the config. An empty value leaves its key out. */
  configure(settings: Texts = {}): void {
    const all = {
      servers: this.hosts.join(' '),
      num_of_nodes_in_each_aws: '1',
      port_start: String(this.#port),
      heartbeat_timeout: '0.2',
      election_timeout_start: '1',
      election_timeout_end: '2',
      idle_cores: 'sleep',
      password_file: 'password',
      ...settings,
    };
    const lines = Object.entries(all).flatMap(([key, value]) => (value === '' ? [] : `${key}: ${value}`));
    this.write({ 'config.txt': lines.join('\n') });
  }

  async raftkv(...args: readonly string[]): Promise<Result> {
    const env = { ...process.env, ROOT: this.root, PATH: `${this.root}/bin:${process.env.PATH}` };
    const { code, stdout, stderr } = await runToEnd(process.execPath, [this.program, ...args], {
      cwd: this.root,
      env,
    });
    return { code, said: stdout + stderr };
  }

  deploy(...flags: readonly string[]): Promise<Result> {
    const access = this.#ssh === undefined ? ['--node', process.execPath] : sshFlags(this.#ssh);
    return this.raftkv('deploy', 'config.txt', '--dir', this.directoryOf('%h'), ...access, ...flags);
  }

  /** Returns the output. @throws if the command fails */
  async deployed(...flags: readonly string[]): Promise<string> {
    const { code, said } = await this.deploy(...flags);
    if (code !== 0) throw new Error(`deploy has failed: ${said}`);
    return said;
  }

  /** Returns the output. @throws if the command succeeds, or if a server ends or starts */
  async refused(...flags: readonly string[]): Promise<string> {
    const before = this.pids.join();
    const { code, said } = await this.deploy(...flags);
    if (code === 0 || this.pids.join() !== before) throw new Error(`deploy has gone ahead: ${said}`);
    return said;
  }

  directoryOf(host: string): string {
    return join(this.root, host, 'raftkv');
  }

  /** The running servers, in the order of the hosts. */
  get pids(): readonly number[] {
    return this.hosts
      .map(host => join(this.directoryOf(host), 'run/serve.pid'))
      .flatMap(file => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : []))
      .filter(pid => readProc(`${pid}/cmdline`).includes(this.root));
  }

  /** Returns undefined for any failure. */
  async ask(host: string, password: string, ...command: readonly string[]): Promise<unknown> {
    const tls = this.ca === null ? {} : { tls: { ca: this.ca } };
    const client = await connect({ host, port: this.#port, password, timeoutMs: HANG_MS, ...tls }).catch(
      () => null,
    );
    const outcome = await client?.execute(command).finally(() => client.close());
    return outcome?.kind === 'ok' ? plain(outcome.reply) : undefined;
  }

  /** Returns those of the passwords that log in. */
  async accepted(host: string, passwords: readonly string[]): Promise<readonly string[]> {
    const replies = await Promise.all(passwords.map(password => this.ask(host, password, 'PING')));
    return passwords.filter((_, place) => replies[place] === 'PONG');
  }

  remove(): void {
    for (const pid of this.pids) process.kill(pid, 'SIGKILL');
    rmSync(this.root, { recursive: true, force: true, maxRetries: 5 });
  }
}
