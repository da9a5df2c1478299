/**
 * A cluster for programs that do not know about clusters. Its leader is killed while the programs run.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import {
  eventually,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  type Workspace,
  workspace,
} from './serve.ts';

const NODES = 3;
/** The programs log in with this password, and get only the role `read-write`. */
export const PASSWORD = 'password-of-the-programs';
const ADMIN = { username: 'admin', password: 'password-of-the-admin' };
/** After this time a program has started its work. */
const WORKING_MS = 400;

export class ProgramCluster {
  readonly #port: number;
  readonly #place: Workspace;
  readonly #clients: Redis[] = [];
  #server: Server | null = null;

  constructor(port: number) {
    this.#port = port;
    this.#place = workspace(NODES, port, [PATIENT_REQUESTS, 'users_file: users']);
    const users = `default read-write ${PASSWORD}\n${ADMIN.username} admin ${ADMIN.password}\n`;
    writeFileSync(join(dirname(this.#place.config), 'users'), users, { mode: 0o600 });
  }

  async start(): Promise<void> {
    this.#server = await startServer([this.#place.config, '--data', this.#place.data]);
    await this.leader();
  }

  async end(): Promise<void> {
    for (const client of this.#clients) client.disconnect();
    await this.#server?.end('SIGTERM');
    this.#place.remove();
  }

  portOf(node: number): number {
    return this.#port + node;
  }

  urlOf(node: number): string {
    return `redis://:${PASSWORD}@127.0.0.1:${this.portOf(node)}`;
  }

  /** Opens a client that is closed together with the cluster. */
  client(node: number, login: { readonly password: string } = { password: PASSWORD }): Redis {
    return this.#keep(
      new Redis({ host: '127.0.0.1', port: this.portOf(node), maxRetriesPerRequest: null, ...login }),
    );
  }

  admin(node: number): Redis {
    return this.client(node, ADMIN);
  }

  /** Also closes the duplicates of a client, because libraries create them and leave them open. */
  #keep(client: Redis): Redis {
    client.on('error', () => undefined);
    this.#clients.push(client);
    const duplicate = client.duplicate.bind(client);
    client.duplicate = override => this.#keep(duplicate(override));
    return client;
  }

  leader(): Promise<number> {
    return eventually('a leader', async () => {
      const seen = await Promise.all([0, 1, 2].map(node => this.#leaderSeenBy(node)));
      return seen.find(each => each !== null) ?? undefined;
    });
  }

  /**
   * Kills the leader after `work` has started, revives it, and waits until `work` is done.
   *
   * @param work receives the nodes that stay up
   */
  async whileLeaderDies(work: (one: number, other: number) => Promise<void>): Promise<void> {
    const killed = await this.leader();
    const [one = 0, other = 0] = [0, 1, 2].filter(node => node !== killed);
    const working = work(one, other);
    // The error is reported below, even if `work` fails early.
    working.catch(() => undefined);
    const admin = this.admin(one);
    await delay(WORKING_MS);
    await admin.call('CHAOS', 'kill', String(killed));
    await this.leader();
    await admin.call('CHAOS', 'revive', String(killed));
    await working;
    await eventually('the killed node', async () =>
      (await this.#leaderSeenBy(killed)) === null ? undefined : true,
    );
  }

  async #leaderSeenBy(node: number): Promise<number | null> {
    const client = new Redis({
      host: '127.0.0.1',
      port: this.portOf(node),
      retryStrategy: () => null,
      ...ADMIN,
    });
    client.on('error', () => undefined);
    try {
      const status = JSON.parse(String(await client.call('RAFT', 'STATUS'))) as { leader: number | null };
      return status.leader;
    } catch {
      return null;
    } finally {
      client.disconnect();
    }
  }
}
