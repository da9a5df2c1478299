/**
 * Runs a real etcd cluster on loopback. It does not sync its data to the disk, so that the tests are fast.
 *
 * @module
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EtcdEngine } from '../../../src/store/engine/etcd/etcd-engine.ts';
import type { EtcdTls } from '../../../src/store/engine/etcd/options.ts';
import { type Certificate, pemOf } from './certificates.ts';

export const hasEtcd = spawnSync('etcd', ['--version']).status === 0;

const START_MS = 15_000;
/** Number of attempts. Another program can take a port between its choice and its use. */
const ATTEMPTS = 3;

interface ServerFiles extends Certificate {
  readonly caFile: string;
}

const securedBy = ({ certFile, keyFile }: ServerFiles): readonly string[] => [
  ...['--cert-file', certFile, '--key-file', keyFile],
];

export class EtcdMembers {
  /** Client address of each member, as `host:port`. */
  readonly endpoints: readonly string[];
  readonly #directory: string;
  readonly #commands: readonly (readonly string[])[];
  readonly #processes: (ChildProcess | null)[];

  private constructor(
    directory: string,
    ports: readonly number[],
    server: ServerFiles | null = null,
    flags: readonly string[] = [],
  ) {
    const members = Array.from({ length: ports.length / 2 }, (_, at) => ({
      name: `m${at}`,
      client: `127.0.0.1:${ports[2 * at]}`,
      url: `${server === null ? 'http' : 'https'}://127.0.0.1:${ports[2 * at]}`,
      peer: `http://127.0.0.1:${ports[2 * at + 1]}`,
    }));
    this.#directory = directory;
    this.endpoints = members.map(({ client }) => client);
    const all = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
    this.#commands = members.map(({ name, url, peer }) => [
      ...['--name', name, '--data-dir', join(directory, name), '--log-level', 'error', '--unsafe-no-fsync'],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', all, '--heartbeat-interval', '50', '--election-timeout', '500'],
      ...(server === null ? [] : securedBy(server)),
      ...flags,
    ]);
    this.#processes = members.map(() => null);
    // The members must end even if a test fails.
    process.once('exit', () => {
      for (const child of this.#processes) child?.kill('SIGKILL');
    });
  }

  /** Starts one member with TLS. With `client`, it accepts only clients that have a certificate of the authority, as `client` has. */
  static async startSecured(server: ServerFiles, client: Certificate | null): Promise<EtcdMembers> {
    const directory = mkdtempSync(join(tmpdir(), 'raftkv-etcd-'));
    const flags = client === null ? [] : ['--trusted-ca-file', server.caFile, '--client-cert-auth'];
    const member = new EtcdMembers(directory, await freePorts(2), server, flags);
    member.revive(0);
    const tls = { ca: readFileSync(server.caFile, 'utf8'), ...(client === null ? {} : pemOf(client)) };
    if (await member.#isLedInTime(tls)) return member;
    await member.stop();
    throw new Error('etcd with certificates has no leader');
  }

  /**
   * Starts `count` members and waits until they have a leader.
   *
   * @param flags additional flags of etcd
   * @throws if there is no leader before the timeout
   */
  static async start(count = 3, flags: readonly string[] = []): Promise<EtcdMembers> {
    for (let attempt = 1; ; attempt++) {
      const directory = mkdtempSync(join(tmpdir(), 'raftkv-etcd-'));
      const members = new EtcdMembers(directory, await freePorts(2 * count), null, flags);
      for (let at = 0; at < count; at++) members.revive(at);
      if (await members.#isLedInTime()) return members;
      await members.stop();
      if (attempt >= ATTEMPTS) throw new Error(`etcd has no leader after ${ATTEMPTS} attempts`);
    }
  }

  /** Restarts a member with its old directory. */
  revive(index: number): void {
    this.#processes[index] = spawn('etcd', [...(this.#commands[index] ?? [])], { stdio: 'ignore' });
  }

  signal(index: number, name: 'SIGSTOP' | 'SIGCONT'): void {
    this.#processes[index]?.kill(name);
  }

  async kill(index: number): Promise<void> {
    const child = this.#processes[index];
    this.#processes[index] = null;
    if (child === null || child === undefined || child.exitCode !== null) return;
    const gone = new Promise(resolve => child.once('exit', resolve));
    child.kill('SIGKILL');
    await gone;
  }

  /**
   * Returns the leading member.
   *
   * @throws if there is no leader before the timeout
   */
  async leader(): Promise<number> {
    const engine = new EtcdEngine({ endpoints: this.endpoints });
    try {
      await engine.start();
      for (const endMs = performance.now() + START_MS; performance.now() < endMs;) {
        const index = engine.members.findIndex(state => state.reachable && state.leader === state.member);
        if (index >= 0) return index;
        await new Promise(resolve => setTimeout(resolve, 50));
      }
      throw new Error('etcd has no leader');
    } finally {
      engine.close();
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((_, index) => this.kill(index)));
    rmSync(this.#directory, { recursive: true, force: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #isLedInTime(tls?: EtcdTls): Promise<boolean> {
    const endMs = performance.now() + START_MS;
    const engine = new EtcdEngine({ endpoints: this.endpoints, ...(tls === undefined ? {} : { tls }) });
    await engine.start();
    const hasEnded = () => this.#processes.some(child => child === null || child.exitCode !== null);
    while (!engine.isLed && performance.now() < endMs && !hasEnded()) {
      await new Promise(resolve => setTimeout(resolve, 50));
    }
    engine.close();
    return engine.isLed;
  }
}

/** Returns ports that were free a moment ago. */
async function freePorts(count: number): Promise<number[]> {
  const probes = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(
    probes.map(
      probe =>
        new Promise<number>(resolve => {
          probe.listen(0, '127.0.0.1', () => {
            const address = probe.address();
            resolve(address !== null && typeof address === 'object' ? address.port : 0);
          });
        }),
    ),
  );
  await Promise.all(probes.map(probe => new Promise(resolve => probe.close(resolve))));
  return ports;
}
