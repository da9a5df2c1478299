/**
 * A real Redis server, as a store for tests: the faults between the test's clients and the server work, and `reset` takes back
 * what they wrote.
 *
 * @module
 */

import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { ClientBoard } from '../../../../src/cluster/control/clients/client-board.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { lockFor } from '../../proxy/store-lock.ts';
import { TargetControl } from '../../proxy/target-control.ts';
import { TargetRuntime } from '../../proxy/target-runtime.ts';
import type { ServerChoice } from '../../proxy/target-spec.ts';
import type { Started, StoreApi, StoreSpec } from '../entry/protocol.ts';
import { ClientCalls, type Execute } from './client-calls.ts';
import type { StoreReach } from './explored-run.ts';
import { serverAt, sourceOf } from './given-servers.ts';
import { report } from './report.ts';

interface Running {
  readonly runtime: TargetRuntime;
  readonly control: TargetControl;
  readonly password: string | undefined;
}

async function serverOf({ target, spawn, from }: StoreSpec): Promise<ServerChoice> {
  if (spawn === null) return { target: serverAt('target', target ?? '') };
  if (from === null) return { spawn };
  const source = await sourceOf(from);
  return { spawn, source, database: source.firstDatabase };
}

export class TargetStore extends ClientCalls implements StoreApi {
  readonly #spec: StoreSpec;
  readonly #execute: Execute;
  #running: Running | null = null;

  constructor(spec: StoreSpec, execute: Execute) {
    super();
    this.#spec = spec;
    this.#execute = execute;
  }

  async start(): Promise<Started> {
    const { port, seed, flush } = this.#spec;
    const server = await serverOf(this.#spec);
    const lock = 'target' in server ? lockFor(server.target) : server.source?.lock;
    const password = lock?.password;
    const runtime = await TargetRuntime.create(
      {
        server,
        restartCommand: null,
        takesBack: !flush,
        users: lock?.users ?? [],
        config: { ...LOCAL_CONFIG, portStart: port, controlPort: null },
        seed: seed ?? Math.floor(Math.random() * 0x1_0000_0000),
      },
      {
        admin: { execute: line => this.run(line) },
        report,
      },
    );
    this.#running = { runtime, control: new TargetControl(runtime), password };
    await runtime.start();
    if (this.#spec.from !== null) await runtime.reset(false);
    const copies = runtime.sharedData();
    if (copies !== null) report(copies.plan);
    return { ports: [runtime.proxy.port], password, ...(copies === null ? {} : { copies }) };
  }

  async close(): Promise<void> {
    const { runtime } = this.#open;
    try {
      await runtime.proxy.close();
      if (runtime.sharedData() !== null) await runtime.reset(false);
    } finally {
      await runtime.stop();
    }
  }

  async reset(): Promise<void> {
    await this.clients.heal();
    await this.clients.reset();
    const { runtime } = this.#open;
    if (runtime.status().nodes[0]?.state === 'down') await runtime.revive();
    await runtime.reset(this.#spec.flush);
  }

  async advance(): Promise<never> {
    throw new ControlError(
      'unsupported',
      'the clock of the target cannot be advanced; startRedis() without target has a store whose clock can',
    );
  }

  async failover(): Promise<never> {
    throw new ControlError(
      'unsupported',
      'the target has no nodes that could take over; startRedis({ nodes: 3 }) without target has',
    );
  }

  protected get clients(): ClientBoard {
    return this.#open.runtime.clients;
  }

  protected reach(): StoreReach {
    const { runtime, password } = this.#open;
    const login = {
      host: '127.0.0.1',
      port: runtime.proxy.port,
      ...(password === undefined ? {} : { password }),
    };
    return { login: this.#spec.spawn === null ? null : login, hasFollowers: false };
  }

  protected run(line: string): Promise<CommandResult> {
    return this.#execute(this.#open.control, line);
  }

  get #open(): Running {
    if (this.#running === null) throw new ControlError('node-down', 'the store is not started');
    return this.#running;
  }
}
