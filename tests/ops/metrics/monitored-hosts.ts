/** @module Three hosts in network namespaces, each with a metrics port, a small volume and a certificate. A client keeps calling the first. */
import * as assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, plain } from '../../../src/base/client/index.ts';
import { doAllWork } from '../../../src/cluster/control/status/majority-text.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { eventually, type Server, startServer, workspace } from '../../helpers/serve.ts';
import { Authority } from '../../helpers/servers/certificates.ts';
import { hostsHere } from '../../helpers/servers/host-network.ts';
import { mountSmallVolume } from '../../helpers/small-volume.ts';

export const ALL = [0, 1, 2] as const;
export type Host = (typeof ALL)[number];
export const VOLUME_MB = 256;
export const DATA_LIMIT_MB = 10;
export const LASTING_DAYS = 20;
/** All ports are free in a new namespace. */
const PORT = 5001;
const LINK_PORT = 15_001;
const METRICS_PORT = 9100;
const MAX_CLIENTS = 50;
const PASSWORD = 'the-Password';
const HOSTS = hostsHere();

export const addressOf = (host: Host): string => HOSTS[host].address;
export const targetOf = (host: Host): string => `${addressOf(host)}:${METRICS_PORT}`;

export class MonitoredHosts {
  readonly #space = workspace(1, PORT, [
    `servers: ${ALL.map(addressOf).join(' ')}`,
    'election_timeout_start: 1',
    'election_timeout_end: 1.5',
    'metrics_host: 0.0.0.0',
    `metrics_port: ${METRICS_PORT}`,
    `max_clients: ${MAX_CLIENTS}`,
    `data_limit_mb: ${DATA_LIMIT_MB}`,
  ]);
  readonly #authority = new Authority();
  readonly #servers = new Map<Host, Server>();
  readonly #unmounts: (() => void)[] = [];
  readonly #leaked: Socket[] = [];
  #load: Promise<void> | null = null;
  #isClosed = false;

  async open(): Promise<void> {
    for (const host of ALL) {
      mkdirSync(this.dataOf(host));
      this.#unmounts.push(mountSmallVolume(this.dataOf(host), VOLUME_MB) ?? assert.fail('no volume'));
      const { certFile, keyFile } = this.issueCertificate(host, LASTING_DAYS);
      const tls = `link_tls_cert: ${certFile}\nlink_tls_key: ${keyFile}\nlink_tls_ca: ${this.#authority.caFile}\n`;
      writeFileSync(this.#configOf(host), readFileSync(this.#space.config, 'utf8') + tls);
    }
    await this.start(...ALL);
    this.#load = this.#keepCalling();
  }

  dataOf(host: Host): string {
    return join(this.#space.folder, `data-${host}`);
  }

  #configOf(host: Host): string {
    return join(this.#space.folder, `config-${host}.txt`);
  }

  issueCertificate(host: Host, days: number) {
    return this.#authority.issue(`host-${host}`, [`IP:${addressOf(host)}`], days);
  }

  /** Starts a server, and resolves when it is ready. */
  launch(host: Host): Promise<Server> {
    return startServer([this.#configOf(host), '--host', addressOf(host), '--data', this.dataOf(host)], {
      prefix: HOSTS[host].prefix,
      environment: { RAFTKV_PASSWORD: PASSWORD },
      onSpawn: server => this.#servers.set(host, server),
    });
  }

  async start(...hosts: readonly Host[]): Promise<void> {
    await Promise.all(hosts.map(host => this.launch(host)));
  }

  async end(signal: NodeJS.Signals, ...hosts: readonly Host[]): Promise<void> {
    await Promise.all(hosts.map(async host => this.#servers.get(host)?.end(signal)));
  }

  /** Adds or deletes routes that drop the packets to the other hosts. Prometheus still reaches the host. */
  blackhole(host: Host, action: 'add' | 'delete'): void {
    for (const other of ALL.filter(each => each !== host))
      execFileSync('env', [...HOSTS[host].prefix, 'ip', 'route', action, 'blackhole', addressOf(other)]);
  }

  /** Adds or deletes rules that keep the other hosts from the link port of the first. That host still dials them. */
  blockCallsToFirst(action: 'add' | 'delete'): void {
    const rule = `to ${addressOf(0)} ipproto tcp dport ${LINK_PORT} prohibit`.split(' ');
    for (const other of ALL.slice(1))
      execFileSync('env', [...HOSTS[other].prefix, 'ip', 'rule', action, ...rule]);
  }

  /** Opens as many connections as the node of the host accepts, and keeps them. */
  leakConnections(host: Host): void {
    for (let count = 0; count < MAX_CLIENTS; count++)
      this.#leaked.push(
        createConnection(PORT, addressOf(host))
          .on('error', () => {})
          .resume(),
      );
  }

  closeLeaked(): void {
    for (const socket of this.#leaked.splice(0)) socket.destroy();
  }

  /** Sends a command to the first host. Returns undefined after an error. */
  async attempt(...words: readonly string[]): Promise<unknown> {
    const options = { host: addressOf(0), port: PORT, password: PASSWORD, timeoutMs: 10_000 };
    const client = await connect(options).catch(() => null);
    const outcome = await client?.execute(words);
    client?.close();
    return outcome?.kind === 'ok' ? plain(outcome.reply) : undefined;
  }

  /** Repeats the command until it succeeds. */
  command(line: string): Promise<unknown> {
    return eventually(line, () => this.attempt(...line.split(' ')));
  }

  async untilAllWork(): Promise<void> {
    await eventually('three working nodes', async () => {
      const status = JSON.parse(String(await this.command('RAFT STATUS'))) as ClusterStatus;
      return doAllWork(status) || undefined;
    });
  }

  async #keepCalling(): Promise<void> {
    while (!this.#isClosed)
      await Promise.all([this.attempt('INCR', 'n'), this.attempt('GET', 'n'), sleep(50)]);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.end('SIGKILL', ...ALL);
    await this.#load;
    for (const unmount of this.#unmounts) unmount();
    this.#space.remove();
    this.#authority.remove();
  }
}
