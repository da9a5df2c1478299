/**
 * What an operator does to the hosts of a simulation, and what happens to their disks. Each method returns when the cluster has recovered.
 *
 * @module
 */
import type { HostChange } from '../../cluster/common/actions/action.js';
import { DataDirectory } from '../../cluster/data/data-directory.js';
import {
  listRequest,
  nextHostList,
  readdressedList,
  removalRequest,
} from '../../cluster/hosts/next-host-list.js';
import { type HostList, hostNamed, namesOf } from '../../store/kv/host-list.js';
import type { ControlRequest } from '../../store/node/control.js';
import { pick } from '../random.js';
import { HostDisk } from './host-disk.js';
import type { Machine, MachineRoom } from './machine-room.js';
import type { SimulatedHost } from './simulated-host.js';

/** Long enough for any two hosts to greet each other. */
const GREETINGS_MS = 8_000;

export class Operator {
  /** The machines of the cluster's hosts. */
  members: readonly Machine[];
  /** A member that is down, and misses what happens meanwhile. */
  sleeper: Machine | null = null;
  readonly #room: MachineRoom;

  constructor(room: MachineRoom, members: readonly Machine[]) {
    this.#room = room;
    this.members = members;
  }

  get awake(): readonly Machine[] {
    return this.members.filter(machine => machine !== this.sleeper);
  }

  /** Waits until every member that is awake votes and has caught up. Their services start again until then. */
  settle(): void {
    this.#awaitVoters(0);
    // A node stores that a change of the members is committed only with a later entry. Until then, it needs the former majority after a restart.
    this.#awaitVoters(this.#room.leader?.driver.lastIndex ?? 0);
  }

  #awaitVoters(index: number): void {
    const room = this.#room;
    room.until('all hosts vote', () => {
      for (const machine of this.awake) if (room.random.chance(0.1)) room.start(machine);
      const { voters = [], outgoing = [] } = room.leader?.driver.configuration ?? {};
      const votes = ({ server, address, config }: Machine): boolean => {
        const nodes = server?.isRunning === true ? [...server.nodes.values()] : [];
        const list = room.checks.committed;
        const isListed = list?.nodes === undefined || hostNamed(list, address) !== undefined;
        const voting = nodes.filter(
          node => node.isRunning && voters.includes(node.member.id) && node.driver.appliedIndex > index,
        );
        return isListed && voting.length === config.nodesPerServer;
      };
      return outgoing.length === 0 && this.awake.every(votes);
    });
  }

  add(): void {
    const address = this.#room.newAddress();
    const { config, address: member } = pick(this.#room.random, this.awake);
    const machine = this.#room.addMachine(address, config, member);
    if (this.#room.random.chance(0.3)) this.#room.start(machine);
    this.#change(
      { remove: null, add: address, force: false },
      list => hostNamed(list, address) !== undefined,
    );
    this.members = [...this.members, machine];
    this.settle();
  }

  /** The service of the machine stays enabled. @param afterNodes runs between the removal of the nodes and that of the host */
  remove(machine: Machine, afterNodes = (): void => {}): void {
    const { address } = machine;
    if (machine === this.sleeper) this.sleeper = null;
    this.members = this.members.filter(member => member !== machine);
    const nodesOf = (list: HostList | null) =>
      (list?.nodes ?? []).filter(({ host, isRemoved }) => host === address && !isRemoved);
    for (const { node } of nodesOf(this.#room.checks.committed)) {
      this.#command(
        `node ${node} is removed`,
        list => nodesOf(list).every(listed => listed.node !== node),
        ({ cluster }) => removalRequest(cluster.baseList, node, false),
      );
    }
    afterNodes();
    this.#change(
      { remove: address, add: null, force: false },
      list => hostNamed(list, address) === undefined,
    );
    this.#room.start(machine);
    this.settle();
  }

  /** `raftkv hosts readdress`. A copy of the disk may then start at the old address. */
  readdress(machine: Machine): void {
    const room = this.#room;
    const [from, to] = [machine.address, room.newAddress()];
    if (room.random.chance(0.5)) room.stop(machine);
    this.#command(
      `${from} is ${to}`,
      list => hostNamed(list, to) !== undefined,
      ({ cluster: { baseList } }) =>
        hostNamed(baseList, from) === undefined ? null : listRequest(readdressedList(baseList, from, to)),
    );
    room.stop(machine);
    const copy = room.addMachine(from, machine.config, null, machine.disk.copy());
    machine.address = to;
    if (machine === this.sleeper) return;
    this.settle();
    if (this.sleeper !== null) return;
    room.start(copy);
    room.until('the copy at the old address stops', () => copy.server?.isRunning !== true);
    room.stop(copy);
  }

  /** `raftkv readdress` on all hosts that are awake. Two of them may swap their addresses. */
  moveAll(maySwap: boolean): void {
    const room = this.#room;
    const [one, other] = this.awake;
    const swaps = maySwap && one !== undefined && other !== undefined && room.random.chance(0.4);
    const names = new Map(
      swaps
        ? [
            [one.address, other.address],
            [other.address, one.address],
          ]
        : this.awake.map(({ address }) => [address, room.newAddress()]),
    );
    for (const machine of this.awake) room.stop(machine);
    for (const machine of this.awake) {
      DataDirectory.existing(machine.disk).renameHosts(names);
      machine.address = names.get(machine.address) ?? machine.address;
    }
    this.settle();
    const ids = this.awake.map(
      ({ address, server }) => [address, [...(server?.nodes.values() ?? [])][0]?.member.hostId] as const,
    );
    const isLogged = (list: HostList | null): boolean =>
      list?.nodes === undefined || ids.every(([address, id]) => hostNamed(list, address)?.id === id);
    room.until('the new addresses are in the log', () => isLogged(room.checks.committed));
    this.settle();
  }

  /** Loses the whole disk, or only the files of its nodes. */
  loseDisk(machine: Machine): void {
    const room = this.#room;
    room.stop(machine);
    if (room.random.chance(0.3)) machine.disk.loseNodes();
    else machine.disk = new HostDisk();
    machine.join = pick(
      room.random,
      this.awake.filter(other => other !== machine),
    ).address;
    this.settle();
  }

  /** Puts back a copy of the disk, as the revert of an image does. No other fault may overlap: the copy lacks votes and entries. */
  revertDisk(machine: Machine): void {
    const room = this.#room;
    room.stop(machine);
    const copy = machine.disk.copy();
    for (const { member } of machine.server?.nodes.values() ?? []) room.checks.harmed.add(member.id);
    if (room.random.chance(0.6)) this.loseDisk(machine);
    else this.settle();
    this.withoutFaults(() => {
      room.stop(machine);
      room.run(GREETINGS_MS / 4);
      machine.disk = copy;
      room.start(machine);
      room.run(GREETINGS_MS / 2);
      this.settle();
    });
  }

  /** The services of the two removed founders start empty. Then the first founder loses its disk, while no member reaches any of them. */
  reviveFounders(first: Machine, removed: readonly Machine[]): void {
    const room = this.#room;
    const wipe = (machine: Machine): void => {
      room.stop(machine);
      machine.disk = new HostDisk();
      room.start(machine);
    };
    this.withoutFaults(() => {
      for (const machine of removed) wipe(machine);
      room.run(GREETINGS_MS);
      room.isolate([first, ...removed].map(({ address }) => address));
      for (const machine of room.random.chance(0.5) ? removed : []) {
        room.stop(machine);
        room.start(machine);
      }
      wipe(first);
      room.run(GREETINGS_MS);
      room.isolate([]);
    });
    this.settle();
  }

  /** Restarts the hosts one at a time, without their `max_level`. */
  upgrade(): void {
    for (const machine of this.awake.filter(({ config }) => config.maxLevel !== 0)) {
      this.#room.stop(machine);
      machine.config = { ...machine.config, maxLevel: 0 };
      this.settle();
    }
  }

  withoutFaults(work: () => void): void {
    this.#room.hasFaults = false;
    this.#room.run(GREETINGS_MS / 4);
    this.settle();
    work();
    this.#room.hasFaults = true;
  }

  #change(change: HostChange, isDone: (list: HostList) => boolean): void {
    this.#command(`the hosts follow ${JSON.stringify(change)}`, isDone, ({ cluster }) => {
      const { baseList, founded } = cluster;
      const isKnown = change.remove === null || namesOf(baseList).includes(change.remove);
      return isDone(baseList) || !isKnown
        ? null
        : listRequest(nextHostList(baseList, change, founded?.roster.residences));
    });
  }

  /** Gives a command to random hosts until the log has its result. */
  #command(
    what: string,
    isDone: (list: HostList) => boolean,
    requestAt: (server: SimulatedHost) => ControlRequest | null,
  ): void {
    const room = this.#room;
    room.until(what, () => {
      if (room.checks.committed !== null && isDone(room.checks.committed)) return true;
      const { server } = pick(room.random, this.awake);
      const request = server?.isRunning === true && room.random.chance(0.3) ? requestAt(server) : null;
      if (request !== null) server?.askLeader(request);
      return false;
    });
  }
}
