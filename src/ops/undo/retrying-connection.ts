/**
 * The connection of an undo to its cluster. After a failure, the connection moves to any node that can reach a majority.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { isNodesFault } from '../../base/client/connection.ts';
import {
  type ClientConnection,
  ClientError,
  type ClientReply,
  connect,
  findNode,
  type NodeAddress,
  plain,
} from '../../base/client/index.ts';
import { objectOfReply } from '../../base/client/json-reply.ts';
import type { ClientAccess } from '../../base/config/client-access.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { CommandWords } from '../migrate/store-end.ts';

export interface ClusterAddress {
  readonly nodes: readonly NodeAddress[];
  readonly access: ClientAccess;
  /** Timeout of a reply. */
  readonly timeoutMs: number;
}

/** Sends commands as one pipeline. @throws ClientError of the first command that fails */
export type Ask = (commands: readonly CommandWords[]) => Promise<readonly ClientReply[]>;

/** A node replies to this only after a majority has confirmed that it is up to date. */
const HAS_MAJORITY = ['EXISTS', ''];
/** A step fails after this many timeouts of a reply, and not before the least patience. */
const TIMEOUTS = 3;
const LEAST_PATIENCE_MS = 15_000;
const RETRY_MS = 100;

export class RetryingConnection {
  readonly #address: ClusterAddress;
  readonly #clusterId: string;
  readonly #isStopped: () => boolean;
  #connection: ClientConnection | null = null;
  #wasConnected = false;

  constructor(address: ClusterAddress, clusterId: string, isStopped: () => boolean) {
    this.#address = address;
    this.#clusterId = clusterId;
    this.#isStopped = isStopped;
  }

  /**
   * Runs `step`, and repeats it on a new connection while the cluster is unavailable. An earlier attempt may have had an effect.
   * @throws OperationFailed
   */
  async run<Result>(step: (ask: Ask) => Promise<Result>, repeats = true): Promise<Result> {
    const deadlineMs = performance.now() + Math.max(LEAST_PATIENCE_MS, TIMEOUTS * this.#address.timeoutMs);
    for (;;) {
      try {
        const connection = this.#connection ?? (await this.#connect());
        this.#connection = connection;
        return await step(commands => pipeline(connection, commands));
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        this.close();
        const isTransient = isNodesFault({ kind: error.certain ? 'failed' : 'unknown', error });
        const shouldRetry =
          repeats && this.#wasConnected && !this.#isStopped() && performance.now() < deadlineMs;
        if (!isTransient || !shouldRetry) throw new OperationFailed(failureText(error));
        await delay(RETRY_MS);
      }
    }
  }

  /** Returns an index that covers all writes that were acknowledged before this call. */
  commitIndex(): Promise<number> {
    return this.run(async ask => {
      await ask([HAS_MAJORITY]);
      const [info] = (await ask([['INFO', 'replication']])).map(plain);
      const [, index] = /^master_repl_offset:(\d+)/m.exec(String(info)) ?? [];
      if (index === undefined)
        throw new ClientError('unreachable', 'the node does not tell its commit index');
      return Number(index);
    });
  }

  close(): void {
    this.#connection?.close();
    this.#connection = null;
  }

  async #connect(): Promise<ClientConnection> {
    const { nodes, access, timeoutMs } = this.#address;
    const ask = (question: readonly string[]) =>
      findNode({ ...access, nodes, question, withinMs: timeoutMs });
    // A pause may hold reads too, but never INFO.
    refuseDuringPause(String(plain((await ask(['INFO', 'clients'])).reply)));
    const { node } = await ask(HAS_MAJORITY);
    const connection = await connect({ ...access, ...node, timeoutMs, encoding: 'latin1' });
    try {
      const reply = await connection.command(['RAFT', 'STATUS']);
      const { clusterId }: Partial<ClusterStatus> = objectOfReply(String(plain(reply)));
      if (clusterId !== this.#clusterId) {
        throw new OperationFailed(
          `${node.host}:${node.port} does not belong to the cluster of the data directory: name that cluster with --config or --connect`,
        );
      }
    } catch (error) {
      connection.close();
      throw error;
    }
    this.#wasConnected = true;
    return connection;
  }
}

function refuseDuringPause(info: string): void {
  const leftMs = Number(/^paused_timeout_milliseconds:(\d+)/m.exec(info)?.[1] ?? 0);
  if (leftMs === 0) return;
  throw new OperationFailed(
    `CLIENT PAUSE holds all writes for another ${Math.ceil(leftMs / 1_000)} s, also those of undo: send CLIENT UNPAUSE first`,
  );
}

function failureText({ message, replyCode }: ClientError): string {
  const needsLogin = replyCode === 'NOAUTH' || replyCode === 'NOPERM';
  const advice = needsLogin ? '; log in as an admin, with --config, or with --user and --password-file' : '';
  return message.replace(/^ERR |\.$/g, '') + advice;
}

async function pipeline(connection: ClientConnection, commands: readonly CommandWords[]): ReturnType<Ask> {
  connection.cork();
  const outcomes = await Promise.all(commands.map(words => connection.execute(words)));
  return outcomes.map(outcome => {
    if (outcome.kind !== 'ok') throw outcome.error;
    return outcome.reply;
  });
}
