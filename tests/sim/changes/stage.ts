/**
 * A simulated cluster whose steps can be counted and interrupted. A step is a message between nodes, a call between hosts or its reply, the
 * end of a sync, or a write of `cluster.json`.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { connect } from '../../../src/base/client/connection.ts';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { isVoter } from '../../../src/cluster/control/status/votes.ts';
import { PeerCalls } from '../../../src/cluster/hosts/peer-calls.ts';
import { HostDisk } from '../../../src/sim/hosts/host-disk.ts';
import { type Machine, MachineRoom } from '../../../src/sim/hosts/machine-room.ts';
import type { Server } from '../../../src/sim/hosts/server.ts';
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { Membership } from '../../../src/store/node/membership/membership.ts';
import { Outbox } from '../../../src/store/node/messages/outbox.ts';
import { membersOf, nodeOf } from '../../../src/store/node/peer-id.ts';
import { Raft } from '../../../src/store/raft/raft.ts';
import type { RaftId } from '../../../src/store/raft/types/ids.ts';
import { FaultyDisk } from '../../../src/store/storage/disk/faulty-disk.ts';

const TIMING = { heartbeatMs: 100, electionTimeoutMinMs: 400, electionTimeoutMaxMs: 800 };
const LONGEST_SYNC_MS = 2;
const WRITE_EVERY_MS = 150;
const CALL_TIMEOUT_MS = 3_000;
const WITHIN_MS = 120_000;
/** Nodes send these messages with or without a change. */
const ROUTINE = /^(Heartbeat|Clock|Publish|StateHash)/;

export type Layout = 'one host' | 'a host per node';

export interface Step {
  readonly name: string;
  readonly isMessage: boolean;
  /** The node that takes the step. Null: the runtime of a single host. */
  readonly node: number | null;
}

export class Stage {
  readonly room: MachineRoom;
  readonly layout: Layout;
  /** Returns false if a message is lost. */
  onStep: (step: Step) => boolean = () => true;
  /** Nodes whose messages are lost. */
  isSilent: (node: number) => boolean = () => false;
  hasLoad = false;
  /** The first nodes of each host. The founder of a cluster of one host is missing. */
  readonly #homes = new Map<Machine, readonly number[]>();
  readonly #memberships = new Map<number, ReadonlySet<RaftId>>();
  #writes = 0;

  private constructor(layout: Layout) {
    this.room = new MachineRoom(1);
    this.room.hasClient = false;
    this.layout = layout;
  }

  /** Runs `work` with a cluster that node 0 leads, and that has one acknowledged write. */
  static async with(
    layout: Layout,
    voters: number,
    work: (stage: Stage) => Promise<void>,
    config: Partial<ClusterConfig> = {},
  ): Promise<void> {
    const stage = new Stage(layout);
    using patches = new Patches();
    stage.#observe(patches);
    await stage.room.operate(async () => {
      await stage.#found(voters, config);
      await work(stage);
      stage.#checkIds();
    });
  }

  async #found(voters: number, config: Partial<ClusterConfig>): Promise<void> {
    const { room } = this;
    const nodes = Array.from({ length: voters }, (_, node) => node);
    const isSingle = this.layout === 'one host';
    const servers = (isSingle ? [0] : nodes).map(node => `127.0.0.${node + 1}`);
    for (const [node, address] of servers.entries()) {
      const machine = room.addMachine(address, {
        ...TIMING,
        servers,
        nodesPerServer: isSingle ? voters : 1,
        ...config,
      });
      machine.isSingle = isSingle;
      if (!isSingle) this.#homes.set(machine, [node]);
      room.start(machine);
    }
    await room.until(
      'the founders vote',
      () => room.leader !== undefined && nodes.every(node => this.votes(node)),
    );
    await room.until('the log has the hosts', () => isSingle || room.checks.committed !== null);
    await this.repeat('transfer 0');
    await this.call('write');
    await room.run(2 * TIMING.heartbeatMs);
    this.#writeRegularly();
  }

  #observe(patches: Patches): void {
    const stage = this;
    patches.method(
      Outbox,
      'add',
      add =>
        function (message) {
          const node = nodeOf(message.from);
          if (stage.isSilent(node)) return;
          const name = `${message.type} to node ${nodeOf(message.to)}`;
          if (ROUTINE.test(message.type) || stage.onStep({ name, isMessage: true, node }))
            add.call(this, message);
        },
    );
    patches.method(
      PeerCalls,
      'call',
      call =>
        function (operation, args, timeoutMs) {
          stage.#hostStep(`call of ${operation}`);
          return call.call(this, operation, args, timeoutMs);
        },
    );
    patches.method(
      PeerCalls,
      'settle',
      settle =>
        function (answer) {
          stage.#hostStep('reply to a call');
          settle.call(this, answer);
        },
    );
    patches.method(
      HostDisk,
      'write',
      write =>
        function (content) {
          stage.#hostStep('write of cluster.json');
          write.call(this, content);
        },
    );
    patches.method(
      HostDisk,
      'openNode',
      open =>
        function (node) {
          return stage.#withSlowSyncs(open.call(this, node), node);
        },
    );
    patches.method(
      Membership,
      'changed',
      changed =>
        function (configuration, index) {
          if (!stage.#memberships.has(index)) stage.#memberships.set(index, membersOf(configuration));
          changed.call(this, configuration, index);
        },
    );
    // An entry between a change and its commit makes the logs differ when it matters most.
    patches.method(
      Raft,
      'proposeConfChange',
      propose =>
        function (change) {
          propose.call(this, change);
          if (stage.hasLoad) stage.room.time.queue.after(0, () => void stage.#callLeader('write'), null);
        },
    );
  }

  #hostStep(name: string): void {
    const { machines, time } = this.room;
    const machine = machines.find(({ server }) => server === time.queue.process);
    this.onStep({ name, isMessage: false, node: (machine && this.#homes.get(machine)?.[0]) ?? null });
  }

  #withSlowSyncs(inner: ReturnType<HostDisk['openNode']>, node: number): FaultyDisk {
    const { time, noise } = this.room;
    const { supervisor } = (time.queue.process as Server).host.runtime;
    let doneMs = 0;
    const schedule = (_ms: number, finish: () => void): void => {
      const run = supervisor.process(node);
      doneMs = Math.max(doneMs, time.now() + noise.unit() * LONGEST_SYNC_MS);
      time.queue.at(doneMs, () => {
        if (supervisor.process(node) !== run) return;
        this.onStep({ name: 'sync', isMessage: false, node });
        finish();
      });
    };
    const disk = new FaultyDisk(inner, { random: () => noise.unit(), schedule });
    disk.setFault({ kind: 'slow', ms: 1 });
    return disk;
  }

  #checkIds(): void {
    const gone = new Set<RaftId>();
    const seen = new Set<RaftId>();
    for (const [index, members] of [...this.#memberships].sort(([one], [other]) => one - other)) {
      for (const id of members) assert.ok(!gone.has(id), `entry ${index} uses the Raft id ${id} again`);
      for (const id of seen) if (!members.has(id)) gone.add(id);
      for (const id of members) seen.add(id);
    }
  }

  /** The machine of node 0. The operator gives all commands there. */
  get first(): Machine {
    return this.room.machines[0] ?? assert.fail('no machine');
  }

  get server(): Server {
    return this.first.server ?? assert.fail('no server');
  }

  machineOf(node: number): Machine {
    const { machines } = this.room;
    const running = machines.find(({ server }) => server?.hasEnded === false && server.nodes.has(node));
    return running ?? machines.findLast(machine => this.#homes.get(machine)?.includes(node)) ?? this.first;
  }

  /** Starts a new host, which waits until the cluster has added it. */
  startHost(address: string, nodes: readonly number[]): void {
    const machine = this.room.addMachine(address, this.first.config, this.first.address);
    this.#homes.set(machine, nodes);
    this.room.start(machine);
  }

  /** Whether the status shows the node as a voter. */
  votes(node: number): boolean {
    if (!this.server.isOpen) return false;
    const status = this.server.host.runtime.status();
    return status.leader !== null && status.nodes.some(each => each.node === node && isVoter(status, each));
  }

  /** Runs until the first event after which the condition holds. Returns false if the time is over first. */
  async runUntil(isDone: () => boolean, withinMs = WITHIN_MS): Promise<boolean> {
    const { time } = this.room;
    return isDone() || !(await time.runUntil(time.now() + withinMs, isDone));
  }

  execute(line: string): Promise<CommandResult> {
    return this.room.time.finish(this.server.execute(line), WITHIN_MS);
  }

  /** Gives a command until it succeeds. @param already the reply that says that it has succeeded before */
  async repeat(line: string, already?: RegExp): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const { kind, text } = await this.execute(line);
      if (kind === 'done' || already?.test(text)) return;
      // The hosts may not have found each other yet.
      assert.ok(attempt < 3, `${line}: ${text}`);
      await this.room.run(1_000);
    }
  }

  /** Waits until the cluster has served a call. A read leaves the log as it is. */
  async call(kind: 'read' | 'write'): Promise<void> {
    const { time } = this.room;
    const endMs = time.now() + WITHIN_MS / 4;
    while (!(await time.finish(this.#callLeader(kind)))) {
      assert.ok(time.now() < endMs, `the cluster serves no ${kind}: ${this.describe()}`);
      await this.room.run(TIMING.heartbeatMs);
    }
  }

  async #callLeader(kind: 'read' | 'write'): Promise<boolean> {
    const { leader, acknowledged } = this.room;
    if (leader === undefined) return false;
    const { node } = leader.driver;
    const address = this.machineOf(node).server?.host.runtime.roster.get(node).address;
    const client = address && (await connect({ ...address, timeoutMs: CALL_TIMEOUT_MS }).catch(() => null));
    const key = `key-${++this.#writes}`;
    const outcome = await client?.execute(kind === 'write' ? ['SET', key, 'value'] : ['GET', key]);
    client?.close();
    if (outcome?.kind === 'ok' && kind === 'write') acknowledged.push(key);
    return outcome?.kind === 'ok';
  }

  #writeRegularly(): void {
    this.room.time.queue.after(WRITE_EVERY_MS, () => this.#writeRegularly(), null);
    if (this.hasLoad) void this.#callLeader('write');
  }

  /** Ends a node with all that it has not synced. With a host per node, its host ends too. */
  async crash(node: number): Promise<void> {
    const machine = this.machineOf(node);
    if (this.layout === 'a host per node') {
      this.room.kill(machine, 'crash');
      machine.disk.losePower();
    } else if (await this.signal(node, 'kill')) machine.disk.diskOf(node).crash();
  }

  /** Acts before the next event. Returns false if the node is not in a state for that. */
  async signal(node: number, action: 'kill' | 'pause' | 'resume' | 'revive'): Promise<boolean> {
    const { server } = this.machineOf(node);
    if (server?.isOpen !== true) return false;
    const { time } = this.room;
    time.queue.process = server;
    const acting = server.host.runtime.supervisor[action](node).then(
      () => true,
      () => false,
    );
    await time.settle();
    time.queue.process = null;
    return time.finish(acting, WITHIN_MS);
  }

  cutPower(): void {
    for (const machine of this.room.machines) this.room.kill(machine);
  }

  async startAll(): Promise<void> {
    for (const machine of this.room.machines) this.room.start(machine);
    await this.runUntil(() => this.server.isOpen);
  }

  describe(): string {
    return this.room.nodes
      .map(
        ({ member, driver: { role, term, appliedIndex, lastIndex, configuration: c } }) =>
          `id ${member.id} ${role} t${term} ${appliedIndex}/${lastIndex} [${c.voters}|${c.outgoing}|${c.learners}]`,
      )
      .join(', ');
  }
}
