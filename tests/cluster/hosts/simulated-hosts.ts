/**
 * Runs whole hosts in the simulator, which checks its invariants meanwhile. Time passes only while a test waits for the room or for a host.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import type { ActionKind, ClusterAction } from '../../../src/cluster/common/actions/action.ts';
import type { ClusterControl } from '../../../src/cluster/control/cluster-control.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';
import { type Machine, MachineRoom } from '../../../src/sim/hosts/machine-room.ts';
import { Operator } from '../../../src/sim/hosts/operator.ts';
import type { Server } from '../../../src/sim/hosts/server.ts';

export const [A, B, C, D, E] = ['127.0.1.1', '127.0.1.2', '127.0.1.3', '127.0.1.4', '127.0.1.5'] as const;
const LIMIT_MS = 60_000;

/** A host as its operator sees it. */
class Host {
  readonly machine: Machine;
  readonly #room: MachineRoom;

  constructor(room: MachineRoom, machine: Machine) {
    this.#room = room;
    this.machine = machine;
  }

  get server(): Server {
    return this.machine.server ?? assert.fail('the host has not started');
  }

  get status(): ClusterStatus {
    return this.server.host.control.status();
  }

  get hosts(): readonly string[] {
    return (this.status.hosts ?? []).map(({ name }) => name);
  }

  stateOf(node: number): string | undefined {
    return this.status.nodes.find(each => each.node === node)?.state;
  }

  call<Result>(work: (control: ClusterControl) => Result | Promise<Result>): Promise<Result> {
    const { server } = this;
    return this.#room.time.finish(
      server.call(() => work(server.host.control)),
      LIMIT_MS,
    );
  }

  async perform<Kind extends ActionKind>(action: ClusterAction<Kind>) {
    return await this.call(async control => await control.perform<Kind>(action));
  }

  /** Runs a line of the command language, and rejects with its text unless it succeeds. */
  async run(line: string): Promise<string> {
    const { kind, text } = await this.#room.time.finish(this.server.execute(line), LIMIT_MS);
    if (kind !== 'done') throw new Error(text);
    return text;
  }
}

interface Hosts extends Readonly<Record<'a' | 'b' | 'c', Host>> {
  readonly room: MachineRoom;
  readonly operator: Operator;
}

/** Runs `use` when the hosts `A`, `B` and `C` vote. */
export function withThreeHosts(
  config: Partial<ClusterConfig>,
  use: (hosts: Hosts) => Promise<void>,
  seed = 1,
): Promise<void> {
  const room = new MachineRoom(seed);
  const hostAt = (address: string): Host =>
    new Host(room, room.addMachine(address, { servers: [A, B, C], ...config }));
  const hosts = { a: hostAt(A), b: hostAt(B), c: hostAt(C) };
  const operator = new Operator(room, [...room.machines]);
  return room.operate(async () => {
    await operator.settle();
    await use({ room, operator, ...hosts });
  });
}
