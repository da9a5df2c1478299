/**
 * Two senders set faults, undo them, hold leases, change the members, and end. After each step, every host must show the faults of the
 * model. The hosts are real, and run in virtual time.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { END_REQUEST, withOwner } from '../../../../src/cluster/chaos/owner-requests.ts';
import { AwaitedLines } from '../../../../src/cluster/control/awaited-lines.ts';
import type { CommandResult } from '../../../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { MachineRoom } from '../../../../src/sim/hosts/machine-room.ts';
import type { Server } from '../../../../src/sim/hosts/server.ts';
import { pick } from '../../../../src/sim/random.ts';
import { FaultModel, type Holder, KILLED, PAUSED } from './fault-model.ts';

const STEPS = 30;
/** Time in which the hosts report a change to each other. */
const SETTLE_MS = 600;
const POLL_MS = 50;
/** Time in which a lease notices a repair at another host. */
const LEASE_LOOK_MS = 260;
const SILENCE_MS = 5_500;
const LIMIT_MS = 600_000;
const MAX_NODES = 5;
const RANDOM_KINDS =
  'kill pause partition isolate one-way drop delay duplicate reorder clog slow-disk clock'.split(' ');

interface Sender {
  readonly host: number;
  readonly server: Server;
  readonly connection: AwaitedLines;
  readonly name: string;
  isSilent: boolean;
  lease: Holder | null;
  variable: number | null;
}

/** @throws an error that lists the steps */
export async function runTwoSenders(seed: number, hosts: 1 | 3): Promise<void> {
  const room = new MachineRoom(seed);
  room.hasClient = false;
  const servers = ['127.0.1.1', '127.0.1.2', '127.0.1.3'].slice(0, hosts);
  const steps: string[] = [];
  await room
    .operate(async () => {
      for (const address of servers)
        room.start(
          Object.assign(room.addMachine(address, { servers, nodesPerServer: 3 / hosts }), {
            isSingle: hosts === 1,
          }),
        );
      await room.until('the hosts have a leader', () =>
        room.servers.every(server => server.isOpen && statusAt(server).leader !== null),
      );
      await room.run(SETTLE_MS);
      await new Session(room, steps).run();
    })
    .catch((cause: Error) => {
      throw new Error(`seed ${seed}, hosts ${hosts}: ${cause.message}\n${steps.join('\n')}`, { cause });
    });
}

const statusAt = (server: Server): ClusterStatus => server.host.control.status();

function* slotsOf({ nodes, links }: ClusterStatus): Iterable<readonly [string, number]> {
  for (const { node, state, diskDelayMs = 0, clockOffsetMs } of nodes) {
    if (state === 'removed') continue;
    yield [`state ${node}`, ['up', 'paused', 'down'].indexOf(state)];
    yield [`disk ${node}`, diskDelayMs];
    yield [`clock ${node}`, Math.abs(clockOffsetMs)];
  }
  for (const { from, to, faults } of links) {
    const { drop, delayMs: delay, duplicate, reorder, clogged } = faults;
    for (const [name, value] of Object.entries({ drop, delay, duplicate, reorder, clog: Number(clogged) }))
      yield [`${name} ${from} ${to}`, value];
  }
}

class Session {
  readonly #room: MachineRoom;
  readonly #steps: string[];
  readonly #model = new FaultModel(3);
  readonly #senders: readonly Sender[];
  readonly #randoms = new Set<
    Holder & { readonly sender: Sender; readonly result: Promise<CommandResult> }
  >();

  constructor(room: MachineRoom, steps: string[]) {
    this.#room = room;
    this.#steps = steps;
    this.#senders = ['ann', 'bob'].map(name => {
      const server = this.#any(...room.servers);
      const connection = new AwaitedLines(server.execute);
      return {
        host: room.servers.indexOf(server),
        server,
        connection,
        name,
        isSilent: false,
        lease: null,
        variable: null,
      };
    });
  }

  async run(): Promise<void> {
    this.#renew();
    for (let step = 0; step < STEPS; step++) {
      this.#model.now++;
      const sender = this.#any(...this.#senders);
      const act = this.#any(
        ...[
          this.#onNodes,
          this.#onNodes,
          this.#onNodes,
          this.#onLinks,
          this.#onLinks,
          this.#onDevice,
          this.#random,
          this.#random,
        ],
        ...[this.#lease, this.#lease, this.#end, this.#let, this.#changeMembers],
      );
      await act.call(this, sender);
      await this.#compare();
    }
    for (const sender of this.#senders) await this.#end(sender);
    await this.#compare();
  }

  async #compare(): Promise<void> {
    const room = this.#room;
    const endMs = room.time.now() + SETTLE_MS;
    do await room.run(POLL_MS);
    while (this.#difference() !== null && room.time.now() < endMs);
    const hosts = new Set(this.#senders.map(({ host }) => host));
    if (hosts.size > 1 && this.#senders.some(({ lease }) => lease !== null)) await room.run(LEASE_LOOK_MS);
    const difference = this.#difference();
    if (difference !== null) assert.fail(difference);
  }

  #difference(): string | null {
    for (const server of this.#room.servers)
      for (const [slot, shown] of slotsOf(statusAt(server))) {
        const wanted = this.#model.valueOf(slot);
        if (shown !== wanted) return `${slot} is ${shown} at ${server.address}, and not ${wanted}`;
      }
    return null;
  }

  #any<Item>(...items: readonly Item[]): Item {
    return pick(this.#room.random, items);
  }

  #renew(): void {
    this.#room.time.queue.after(1_000, () => this.#renew());
    for (const sender of this.#senders.filter(({ isSilent }) => !isSilent))
      void this.#send(sender, sender.lease === null ? '' : `lease ${sender.name} renew`);
  }

  #send({ connection, name }: Sender, line: string): Promise<CommandResult> {
    return connection.execute(withOwner({ source: 'script', owner: `${name}/run` }, line));
  }

  async #ask(sender: Sender, line: string): Promise<CommandResult> {
    this.#steps.push(`${sender.name} at host ${sender.host}: ${line}`);
    const result = await this.#room.time.finish(this.#send(sender, line), LIMIT_MS);
    this.#steps.push(`  ${result.text}`);
    return result;
  }

  #selector({ variable }: Sender): string {
    const isUsable = variable !== null && this.#model.members.includes(variable);
    return this.#any(
      'leader',
      'follower',
      'random',
      isUsable ? '$n' : String(this.#any(...this.#model.members)),
    );
  }

  /**
   * Sends a line, and checks the nodes with which its answer begins. Returns null if the line has rightly failed.
   *
   * @param allowed the nodes to which the command applies
   * @param preferred a role means one of these nodes, as long as one of them fits
   */
  async #choose(
    sender: Sender,
    line: string,
    selectors: readonly string[],
    allowed = this.#model.members,
    preferred = this.#model.inState(0),
  ): Promise<readonly number[] | null> {
    const { leader } = statusAt(sender.server);
    const options = selectors.map(word => {
      if (word === 'random') return allowed;
      if (word === 'follower') return this.#followersIn(allowed, sender);
      if (word === 'leader') return allowed.filter(node => node === leader);
      return allowed.filter(node => node === (word === '$n' ? sender.variable : Number(word)));
    });
    const isPossible =
      options.every(({ length }) => length > 0) && new Set(options.flat()).size >= options.length;
    const { kind, text } = await this.#ask(sender, line);
    assert.equal(kind === 'done', isPossible, `the candidates are ${JSON.stringify(options)}`);
    if (!isPossible) return null;
    const chosen = (text.match(/\d+/g) ?? []).slice(0, options.length).map(Number);
    assert.equal(new Set(chosen).size, options.length, 'the nodes must differ');
    assert.ok(
      chosen.every((node, at) => options[at]?.includes(node)),
      `the candidates are ${JSON.stringify(options)}`,
    );
    for (const [at, node] of chosen.entries()) {
      const better = options[at]?.find(other => preferred.includes(other) && !chosen.includes(other));
      assert.ok(preferred.includes(node) || better === undefined, `node ${better} fits better`);
    }
    return chosen;
  }

  #followersIn(candidates: readonly number[], { server }: Sender): readonly number[] {
    const { nodes, leader } = statusAt(server);
    if (leader !== null) return candidates.filter(node => node !== leader);
    const termsLed = nodes.map(({ state, raft }) =>
      state !== 'down' && raft?.role === 'leader' ? raft.term : 0,
    );
    return candidates.filter(node => termsLed[node] === 0 || termsLed[node] !== Math.max(...termsLed));
  }

  async #onNodes(sender: Sender): Promise<void> {
    const model = this.#model;
    const [verb, allowed] = this.#any<[string, readonly number[]]>(
      ['kill', model.inState(0, PAUSED)],
      ['pause', model.inState(0)],
      ['revive', model.inState(KILLED)],
      ['resume', model.inState(PAUSED)],
      ['isolate', model.members],
      ['heal', model.members],
    );
    const one = this.#selector(sender);
    const set = this.#any(one, one, one, `random,${one}`, `${one},follower`, 'random 2', 'followers', 'all');
    const followers = this.#followersIn(allowed, sender);
    const selectors = { all: allowed, followers, 'random 2': ['random', 'random'] }[set] ?? set.split(',');
    const nodes = await this.#choose(sender, `${verb} ${set}`, selectors.map(String), allowed);
    if (nodes !== null && nodes.length > 0) model.apply(`${verb} ${nodes.join()}`);
  }

  async #onLinks(sender: Sender): Promise<void> {
    const [verb, value] = this.#any(
      'edit 1',
      'edit 0.25',
      'edit 0',
      'delay 30ms',
      'delay 0ms',
      'clog',
      'clog off',
      'duplicate 0.4',
      'reorder 0.4',
    ).split(' ');
    const fault = (ends: string): string => `${verb} ${ends} ${value ?? ''}`.trim();
    const [first, ...rest] = this.#model.members;
    const shape = this.#any(
      fault('@ @'),
      fault('@ *'),
      fault('* @'),
      fault('* *'),
      'heal',
      `partition ${first} | ${rest.join()}`,
    );
    const selectors = [this.#selector(sender), 'follower'].slice(0, shape.split('@').length - 1);
    const filled = (words: readonly unknown[]): string =>
      words.reduce<string>((line, word) => line.replace('@', () => String(word)), shape);
    const nodes = await this.#choose(sender, filled(selectors), selectors);
    if (nodes !== null) this.#model.apply(filled(nodes));
  }

  async #onDevice(sender: Sender): Promise<void> {
    const model = this.#model;
    const [verb, value] = this.#any(
      ['disk', `slow ${model.now}ms`],
      ['clock', `${1000 * model.now}ms`],
      ['disk', 'ok'],
      ['clock', '0'],
    );
    const selector = this.#selector(sender);
    const fitting = selector === 'random' ? model.members : this.#followersIn(model.members, sender);
    const broken = fitting.filter(node => model.valueOf(`${verb} ${node}`) > 0);
    const findsFault = (value === 'ok' || value === '0') && selector !== 'leader' && broken.length > 0;
    const nodes = await this.#choose(
      sender,
      `${verb} ${selector} ${value}`,
      [selector],
      model.members,
      findsFault ? broken : undefined,
    );
    if (nodes !== null) model.apply(`${verb} ${nodes.join()} ${value}`);
  }

  async #let(sender: Sender): Promise<void> {
    const { kind } = await this.#ask(sender, `expect $n = ${sender.variable ?? 0}`);
    assert.equal(kind, sender.variable === null ? 'invalid' : 'done');
    sender.variable =
      (await this.#choose(sender, 'let n = random', ['random'], this.#model.inState(0)))?.[0] ??
      sender.variable;
  }

  /** The command holds its first fault until something ends it. */
  async #random(sender: Sender): Promise<void> {
    const { events } = statusAt(sender.server);
    const result = this.#send(sender, `random ${this.#any(...RANDOM_KINDS)} every 60m for 60m`);
    const random = { host: sender.host, since: this.#model.now, sender, result };
    this.#randoms.add(random);
    await this.#room.run(POLL_MS);
    for (const { sequence, detail } of statusAt(sender.server).events) {
      if (sequence <= (events.at(-1)?.sequence ?? 0) || detail?.code !== 'random-fault') continue;
      this.#steps.push(`${sender.name} at host ${sender.host}: random draws ${detail.message}`);
      this.#model.apply(detail.message, random);
    }
  }

  async #awaitRandoms(haveEnded: (random: Holder & { readonly sender: Sender }) => boolean): Promise<void> {
    for (const random of [...this.#randoms].filter(haveEnded)) {
      assert.match((await this.#room.time.finish(random.result, SILENCE_MS)).text, /^stopped after/);
      this.#model.lift(random);
      this.#randoms.delete(random);
    }
  }

  async #lease(sender: Sender): Promise<void> {
    const step = sender.lease === null ? '5s' : this.#any('expire', 'expire', 'expire', 'off', '5s');
    assert.equal((await this.#ask(sender, `lease ${sender.name} ${step}`)).kind, 'done');
    if (step === 'expire') await this.#expire(sender);
    sender.lease = step === '5s' ? { host: sender.host, since: this.#model.now } : null;
  }

  async #expire({ lease }: Sender): Promise<void> {
    if (lease === null) return;
    await this.#awaitRandoms(({ host, since }) => host === lease.host && since > lease.since);
    const killed = this.#model.inState(KILLED);
    this.#model.expire(lease);
    if (this.#model.inState(PAUSED).some(node => killed.includes(node)))
      await this.#restartLeasesBeside(lease);
  }

  /** A lease does not learn that a lease at another host has turned a kill back into a pause. The manual names this limit. */
  async #restartLeasesBeside({ host }: Holder): Promise<void> {
    await this.#compare();
    for (const sender of this.#senders.filter(other => other.lease !== null && other.host !== host)) {
      assert.equal((await this.#ask(sender, `lease ${sender.name} 5s`)).kind, 'done');
      sender.lease = { host: sender.host, since: this.#model.now };
    }
  }

  async #end(sender: Sender): Promise<void> {
    const way = this.#any(END_REQUEST, 'random stop', 'hangs up', 'falls silent');
    if (way === END_REQUEST || way === 'random stop') await this.#ask(sender, way);
    else this.#steps.push(`${sender.name} ${way}`);
    if (way === END_REQUEST) sender.variable = null;
    if (way === 'hangs up') sender.connection.hangUp();
    if (way === 'falls silent') {
      sender.isSilent = true;
      await this.#room.run(SILENCE_MS);
      await this.#awaitRandoms(random => random.sender === sender);
      await this.#expire(sender);
      sender.isSilent = false;
      if (sender.lease !== null) await this.#ask(sender, `lease ${sender.name} renew`);
    }
    await this.#awaitRandoms(random =>
      way === 'random stop' ? random.host === sender.host : random.sender === sender,
    );
  }

  /** Raft decides whether a change succeeds, so the model takes the members from the status. A change must not stay half done. */
  async #changeMembers(sender: Sender): Promise<void> {
    const model = this.#model;
    const { leader } = statusAt(sender.server);
    const isOpen = (link: string): boolean =>
      model.valueOf(`drop ${link}`) + model.valueOf(`clog ${link}`) === 0;
    const reached = model
      .inState(0)
      .filter(node => isOpen(`${leader} ${node}`) && isOpen(`${node} ${leader}`));
    if (leader === null || 2 * reached.length <= model.members.length) return;
    const mayRemove = model.members.length > 3 && reached.length === model.members.length;
    if (!mayRemove && model.size === MAX_NODES) return;
    await this.#ask(sender, mayRemove ? `remove ${this.#selector(sender)}` : 'add');
    await this.#room.run(3 * SETTLE_MS);
    const { nodes } = statusAt(sender.server);
    if (nodes.length > model.size) model.addNode();
    model.members = nodes.filter(({ state }) => state !== 'removed').map(({ node }) => node);
  }
}
