/**
 * Replaces the leader while a minority hears nothing of it. Clients call that minority at once. The moment is short, so the
 * workloads seldom meet it.
 *
 * @module
 */
import type { CommandOutcome } from '../../base/client/connection.ts';
import { plain } from '../../base/client/reply.ts';
import { nodeIndex } from '../../store/node/peer-id.ts';
import type { FaultRunner } from '../fault-runner.ts';
import type { Machine } from '../machine/machine.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';
import type { FaultName, SimulatedFaultKind } from '../plan/plan.ts';
import { pick, type Random, randomFor, sample } from '../random.ts';

const CUTS = ['partition', 'one-way', 'clog'] as const;
const KEY = 'leader-change';
const TIMEOUT_MS = 5_000;
/** Time for a node to answer from its own data, or to notice a full disk. */
const REACTION_MS = 150;
/** The old leader steps down within two election timeouts, and the others need as long again. */
const ELECTIONS = 4;
/** Time for a forwarded write to reach the leader. */
const FORWARD_MS = 20;
const TRANSFER_CHANCE = 0.7;

interface Sides {
  readonly old: SimulatedNode;
  /** The minority that hears nothing from the rest. */
  readonly stranded: readonly SimulatedNode[];
  readonly rest: readonly SimulatedNode[];
}

/** Uses only the kinds of fault that the plan has. The cluster must be healthy, and has no fault afterwards. */
export class LeaderChange {
  readonly #machine: Machine;
  readonly #faults: FaultRunner;
  readonly #random: Random;
  #writes = 0;

  constructor(machine: Machine, faults: FaultRunner) {
    this.#machine = machine;
    this.#faults = faults;
    this.#random = randomFor(machine.plan.seed, 'faults', 1);
  }

  async observe(): Promise<void> {
    if (!CUTS.some(kind => this.#plans(kind))) return;
    if (this.#plans('transfer')) await this.#strandFollowers();
    await this.#strandLeader();
  }

  /** The leader hands over while writes of the followers are open. */
  async #strandFollowers(): Promise<void> {
    const sides = this.#drawSides(false);
    if (sides === null) return;
    this.#cut(sides);
    const writes = sides.stranded.map(node => this.#writeAt(node));
    await this.#machine.time.sleep(FORWARD_MS);
    this.#beginTransfer(sides);
    await this.#electedAmong(sides.rest);
    await this.#reunite(sides, writes);
  }

  async #strandLeader(): Promise<void> {
    const sides = this.#drawSides(true);
    if (sides === null) return;
    const { old, stranded, rest } = sides;
    // A follower with a full disk forwards its reads to the leader that it knows.
    this.#fillDisks(stranded.filter(node => node !== old));
    await this.#call(old, ['SET', KEY, 'old']);
    // A read renews the lease.
    await this.#call(old, ['GET', KEY]);
    if (this.#plans('transfer') && this.#random.chance(TRANSFER_CHANCE)) this.#beginTransfer(sides);
    this.#cut(sides);
    const writes = stranded.map(node => this.#writeAt(node));
    const successor = await this.#electedAmong(rest);
    const isWritten = successor !== null && (await this.#call(successor, ['SET', KEY, 'new']))?.kind === 'ok';
    const reads = isWritten ? stranded.map(node => this.#checkRead(node)) : [];
    await this.#machine.time.sleep(REACTION_MS);
    await this.#reunite(sides, writes);
    await Promise.all(reads);
  }

  /** Returns null if the cluster needs all its nodes, or has no leader. */
  #drawSides(strandsLeader: boolean): Sides | null {
    const { group } = this.#machine;
    const old = group.leader();
    if (old === null || !group.mayLose(old.index)) return null;
    const members = group.members();
    const followers = sample(this.#random, members, members.length).filter(node => node !== old);
    const stranded = group.minorityOf(strandsLeader ? [old, ...followers] : followers);
    return { old, stranded, rest: members.filter(node => !stranded.includes(node)) };
  }

  /** The minority learns of the new leader while its writes are open, and perhaps cannot store what became of them. */
  async #reunite({ stranded }: Sides, writes: readonly Promise<string[]>[]): Promise<void> {
    const { group, network, time } = this.#machine;
    this.#fillDisks(stranded);
    network.heal(group.nodes.map(({ index }) => index));
    await time.sleep(REACTION_MS);
    this.#faults.heal(group.nodes);
    await this.#checkRefused((await Promise.all(writes)).flat());
  }

  #plans(kind: FaultName): boolean {
    return this.#machine.plan.faults.some(fault => fault.kind === kind);
  }

  #impose(fault: SimulatedFaultKind): void {
    this.#faults.impose({ atMs: 0, forMs: 0, ...fault });
  }

  #fillDisks(nodes: readonly SimulatedNode[]): void {
    if (this.#plans('disk-full'))
      for (const { index } of nodes) this.#impose({ kind: 'disk-full', node: index });
  }

  #cut({ stranded, rest }: Sides): void {
    const kind = pick(
      this.#random,
      CUTS.filter(each => this.#plans(each)),
    );
    const [to, from] = [stranded.map(({ index }) => index), rest.map(({ index }) => index)];
    this.#impose(kind === 'partition' ? { kind, groups: [from, to] } : { kind, from, to });
  }

  /** The leader hands over at once only to a follower that has its whole log. */
  #beginTransfer({ old, rest }: Sides): void {
    const [best] = (old.driver?.status().raft.progress ?? [])
      .filter(({ node }) => node !== old.index && rest.some(({ index }) => index === node))
      .sort((one, other) => other.match - one.match);
    if (best !== undefined)
      this.#machine.runtime.ask(old.index, { kind: 'transfer', to: nodeIndex(best.node) }).catch(() => {});
  }

  /** Resolves with null if the election takes long. */
  #electedAmong(nodes: readonly SimulatedNode[]): Promise<SimulatedNode | null> {
    const { runtime, time } = this.#machine;
    return new Promise(resolve => {
      time.queue.after(ELECTIONS * runtime.spec.config.electionTimeoutMaxMs, () => resolve(null));
      this.#machine.listen({
        traced: (node, { ev }) => {
          if (ev === 'leader' && nodes.includes(node)) resolve(node);
        },
      });
    });
  }

  async #checkRead(node: SimulatedNode): Promise<void> {
    const outcome = await this.#call(node, ['GET', KEY]);
    if (outcome !== undefined) this.#machine.coverage.add('read-behind-new-leader');
    if (outcome?.kind === 'ok' && plain(outcome.reply) !== 'new')
      this.#machine.fail('not-linearizable', `a read at n${node.index} has missed a write at the new leader`);
  }

  /** Resolves with the key of the write if the node has refused it. */
  async #writeAt(node: SimulatedNode): Promise<string[]> {
    const key = `${KEY}:${++this.#writes}:n${node.index}`;
    return (await this.#call(node, ['SET', key, 'written']))?.kind === 'failed' ? [key] : [];
  }

  async #checkRefused(keys: readonly string[]): Promise<void> {
    const leader = this.#machine.group.leader();
    if (leader === null) return;
    for (const key of keys) {
      const outcome = await this.#call(leader, ['GET', key]);
      if (outcome?.kind === 'ok' && plain(outcome.reply) !== null)
        this.#machine.fail('guarantee-broken', `the write of ${key} was refused, and took effect`);
    }
  }

  async #call({ index }: SimulatedNode, words: readonly string[]): Promise<CommandOutcome | undefined> {
    const connection = await this.#machine.connect(index, TIMEOUT_MS);
    const outcome = await connection?.execute(words);
    connection?.close();
    return outcome;
  }
}
