/** @module A durable server for tests that call `undo` in their own thread. */
import { type ClientConnection, connect, plain } from '../../../src/base/client/index.ts';
import type { PlainReply } from '../../../src/base/client/reply.ts';
import type { LogPlace } from '../../../src/cluster/data/log-place.ts';
import type { UndoPlan } from '../../../src/ops/undo/plan.ts';
import type { ConflictRule } from '../../../src/ops/undo/restoration.ts';
import { type UndoResult, undo } from '../../../src/ops/undo/run-undo.ts';
import type { Selection } from '../../../src/ops/undo/selection.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import {
  LASTING_LEADER,
  PATIENT_REQUESTS,
  type Server,
  startServer,
  type Workspace,
  workspace,
} from '../../helpers/serve.ts';

export type Words = readonly string[];

export interface UndoOptions extends Partial<Selection> {
  /** Absent: only the plan. */
  readonly apply?: ConflictRule;
  readonly withExpiring?: boolean;
  /** Port of a proxy. */
  readonly port?: number;
  readonly isStopped?: () => boolean;
}

export interface Undone {
  readonly plan: UndoPlan;
  readonly result: UndoResult | null;
}

export class ServedStore {
  readonly port: number;
  readonly space: Workspace;
  readonly #server: Server;
  readonly #client: ClientConnection;
  #undos = 0;

  private constructor(port: number, space: Workspace, server: Server, client: ClientConnection) {
    this.port = port;
    this.space = space;
    this.#server = server;
    this.#client = client;
  }

  static async start(settings: readonly string[] = []): Promise<ServedStore> {
    const port = await freePorts(10);
    const space = workspace(1, port, [
      'heartbeat_timeout: 0.02',
      PATIENT_REQUESTS,
      ...LASTING_LEADER,
      ...settings,
    ]);
    const server = await startServer([space.config, '--data', space.data]);
    return new ServedStore(port, space, server, await connectTo(port));
  }

  /** Sends a pipeline. A text is split at its blanks. */
  async send(...commands: readonly (string | Words)[]): Promise<PlainReply[]> {
    this.#client.cork();
    const replies = commands.map(each =>
      this.#client.command(typeof each === 'string' ? each.split(' ') : each),
    );
    return (await Promise.all(replies)).map(plain);
  }

  async ask(command: string | Words): Promise<PlainReply> {
    return (await this.send(command))[0] ?? null;
  }

  /** Returns the place of the next entry. */
  async next(): Promise<LogPlace> {
    const [, commit] = /master_repl_offset:(\d+)/.exec(String(await this.ask('INFO replication'))) ?? [];
    return { index: Number(commit) + 1 };
  }

  async undo({
    apply,
    withExpiring = false,
    port = this.port,
    isStopped = () => false,
    ...selection
  }: UndoOptions): Promise<Undone> {
    const plans: UndoPlan[] = [];
    const cluster = { nodes: [{ host: '127.0.0.1', port }], access: {}, timeoutMs: HANG_MS };
    const result = await undo(
      {
        directory: this.space.data,
        selection: { places: [], patterns: [], id: String(++this.#undos), ...selection },
        cluster: apply === undefined ? null : cluster,
        onConflict: apply ?? 'refuse',
        withExpiring,
        listed: Number.POSITIVE_INFINITY,
      },
      { progress: () => {}, planned: plan => plans.push(plan), isStopped },
    );
    return { plan: plans[0] as UndoPlan, result };
  }

  async stop(): Promise<void> {
    this.#client.close();
    await this.#server.end('SIGKILL');
    this.space.remove();
  }
}

export const connectTo = (port: number): Promise<ClientConnection> =>
  connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, encoding: 'latin1' });
