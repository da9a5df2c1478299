import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { DiskImage } from '../../src/sim/hosts/disk-damage.ts';
import { eventually, type Server, startServer, type Workspace, workspace } from '../helpers/serve.ts';
import { keptAsideIn, readImage, writeImage } from './disk-images.ts';

export const ALL = [0, 1, 2] as const;
export const addressOf = (host: number): string => `127.0.0.${host + 1}`;

export class ThreeHosts {
  readonly #port: number;
  readonly #space: Workspace;
  readonly #servers = new Map<number, Server>();
  readonly #acknowledged: string[] = [];
  readonly #login: { readonly password?: string };
  #writes = 0;

  /** @param settings further lines of the config */
  constructor(port: number, settings: readonly string[] = [], password?: string) {
    this.#login = password === undefined ? {} : { password };
    this.#port = port;
    this.#space = workspace(1, port, [
      `servers: ${ALL.map(addressOf).join(' ')}`,
      'snapshot_entries: 100',
      ...settings,
    ]);
  }

  get config(): string {
    return this.#space.config;
  }

  dataOf(host: number): string {
    return join(this.#space.folder, `host-${host}`);
  }

  /** Does not wait until the host is ready. @param build `main.js` of another version */
  launch(host: number, build?: string): void {
    startServer([this.#space.config, '--host', addressOf(host), '--data', this.dataOf(host)], {
      environment: { RAFTKV_LINK_SECRET: 'the-Secret-of-the-hosts' },
      onSpawn: server => this.#servers.set(host, server),
      ...(build === undefined ? {} : { build }),
    }).catch(() => {});
  }

  async end(hosts: readonly number[], signal: NodeJS.Signals): Promise<void> {
    await Promise.all(hosts.map(async host => this.#servers.get(host)?.end(signal)));
  }

  signal(host: number, signal: NodeJS.Signals): void {
    this.#servers.get(host)?.child.kill(signal);
  }

  /** Waits until all hosts name the same leader. */
  leader(): Promise<number> {
    return eventually('one leader', async () => {
      const [first, ...others] = await Promise.all(ALL.map(async host => (await this.status(host))?.leader));
      return others.every(other => other === first) ? (first ?? undefined) : undefined;
    });
  }

  /** The output of the host's last run. */
  said(host: number): string {
    return this.#servers.get(host)?.output() ?? '';
  }

  async until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    await eventually(what, async () => (await isDone()) || undefined).catch((error: Error) => {
      throw new Error([error.message, ...ALL.map(host => `host ${host}: ${this.said(host)}`)].join('\n'));
    });
  }

  /** Returns undefined after an error. */
  async ask(host: number, ...words: readonly string[]): Promise<unknown> {
    const client = await connect({
      host: addressOf(host),
      port: this.#port,
      timeoutMs: 5_000,
      ...this.#login,
    }).catch(() => null);
    const outcome = await client?.execute(words);
    client?.close();
    return outcome?.kind === 'ok' ? plain(outcome.reply) : undefined;
  }

  async status(host: number): Promise<ClusterStatus | null> {
    return JSON.parse(String((await this.ask(host, 'RAFT', 'STATUS')) ?? null)) as ClusterStatus | null;
  }

  /** Each write has another reply, so the reply of another request shows. */
  async tryWrite(host: number): Promise<boolean> {
    const serial = ++this.#writes;
    const reply = await this.ask(host, 'INCRBY', `key-${serial}`, String(serial));
    if (reply === undefined) return false;
    assert.is(reply, serial, 'the reply belongs to another request');
    this.#acknowledged.push(`key-${serial}`);
    return true;
  }

  async write(host: number, count: number): Promise<void> {
    for (let done = 0; done < count; done++)
      await this.until(`host ${host} takes a write`, () => this.tryWrite(host));
  }

  /** Waits until these hosts take writes and vote, and checks that each has all acknowledged writes. */
  async settle(hosts: readonly number[] = ALL): Promise<void> {
    await Promise.all(hosts.map(host => this.write(host, 1)));
    for (const host of hosts) {
      await this.until(`host ${host} votes`, async () => {
        const raft = (await this.status(host))?.nodes.find(({ node }) => node === host)?.raft;
        return /^ready/m.test(this.said(host)) && raft?.learners.length === 0 && !raft.joint;
      });
      await this.until(`host ${host} reads`, async () => {
        const found = await this.ask(host, 'EXISTS', ...this.#acknowledged);
        if (found !== undefined) assert.is(found, this.#acknowledged.length, 'acknowledged writes are lost');
        return found !== undefined;
      });
    }
  }

  /** The directories with the files of rebuilt nodes. */
  keptAside(host: number): readonly string[] {
    return keptAsideIn(this.dataOf(host));
  }

  /** A running host is frozen meanwhile, as for the snapshot of a volume. */
  image(host: number): DiskImage {
    const child = this.#servers.get(host)?.child;
    child?.kill('SIGSTOP');
    const image = readImage(this.dataOf(host));
    child?.kill('SIGCONT');
    return image;
  }

  putImage(host: number, image: DiskImage): void {
    writeImage(this.dataOf(host), image);
  }

  async close(): Promise<void> {
    await this.end(ALL, 'SIGKILL');
    this.#space.remove();
  }
}
