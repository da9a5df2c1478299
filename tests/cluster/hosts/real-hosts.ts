/** @module Runs several hosts in this process, with real links and disks. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import { hostRows } from '../../../src/cluster/control/status/host-states.ts';
import { type Cluster, type ClusterOptions, startCluster } from '../../../src/index.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { eventually } from '../../helpers/serve.ts';

export const PORT = await freePorts(2);
export const [A, B, C, D, E] = ['127.0.8.1', '127.0.8.2', '127.0.8.3', '127.0.8.4', '127.0.8.5'] as const;

export class Hosts {
  readonly root = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  readonly notices: string[] = [];
  readonly #config: Partial<ClusterConfig>;
  readonly #running = new Map<string, Cluster>();

  constructor(config: Partial<ClusterConfig>) {
    const times = { heartbeatMs: 50, electionTimeoutMinMs: 300, electionTimeoutMaxMs: 600 };
    this.#config = { servers: [A, B, C], nodesPerServer: 1, portStart: PORT, ...times, ...config };
  }

  async start(host: string, options: ClusterOptions = {}): Promise<Cluster> {
    const cluster = await startCluster({
      host,
      threads: 'one',
      dataDirectory: join(this.root, host),
      onNotice: text => this.notices.push(text),
      ...options,
      config: { ...this.#config, ...options.config },
    });
    this.#running.set(host, cluster);
    return cluster;
  }

  at(host: string): Cluster {
    const cluster = this.#running.get(host);
    assert.ok(cluster, `${host} runs`);
    return cluster;
  }

  async stop(...hosts: readonly string[]): Promise<void> {
    await Promise.all(hosts.map(host => this.at(host).stop()));
  }

  /** Waits until a host shows these rows, each as `NAME NODES ROLE`. */
  async shows(host: string, ...rows: readonly string[]): Promise<void> {
    let seen: readonly string[] = [];
    const isShown = async (): Promise<true | undefined> => {
      seen = hostRows(await this.at(host).status()).map(
        ({ name, nodes, role }) => `${name} ${nodes} ${role}`,
      );
      return seen.join() === rows.join() || undefined;
    };
    await eventually('the hosts', isShown).catch(() => assert.equal(seen, rows, this.notices.join('\n')));
  }

  async close(): Promise<void> {
    await this.stop(...this.#running.keys());
    rmSync(this.root, { recursive: true, force: true });
  }
}

export async function withHosts(
  config: Partial<ClusterConfig>,
  use: (hosts: Hosts) => Promise<void>,
): Promise<void> {
  const hosts = new Hosts(config);
  try {
    await Promise.all((config.servers ?? [A, B, C]).map(host => hosts.start(host)));
    await use(hosts);
  } finally {
    await hosts.close();
  }
}

export const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no failure',
    (error: Error & { readonly code?: string }) => `${error.code}: ${error.message}`,
  );
