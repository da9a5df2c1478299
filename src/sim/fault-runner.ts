/**
 * Applies the faults of the plan, each for its duration, as far as the group can tolerate them.
 *
 * If a fault is impossible at its time, it is retried. From the second attempt on, it may hit any other node instead. A fault counts only if it
 * really happened. For requests to the leader, this means that the leader has confirmed it.
 *
 * @module
 */
import { orElse } from '../base/text/bug-log.ts';
import type { ActionKind, AnyAction } from '../cluster/common/actions/action.ts';
import { ControlError } from '../cluster/common/rpc/control-error.ts';
import { addNode, removeNode } from '../cluster/runtime/membership.ts';
import type { Covered } from './coverage.ts';
import type { Machine } from './machine/machine.ts';
import type { SimulatedNode } from './machine/simulated-node.ts';
import type { Fault, FaultName } from './plan/plan.ts';

const RETRY_MS = 400;

/** A `requested` fault handles its own result. */
type Attempt =
  | { readonly kind: 'active'; readonly end: () => void }
  | { readonly kind: 'impossible' }
  | { readonly kind: 'requested' };

const active = (end: () => void): Attempt => ({ kind: 'active', end });
const IMPOSSIBLE: Attempt = { kind: 'impossible' };
const REQUESTED: Attempt = { kind: 'requested' };

const OK = { kind: 'ok' } as const;
const RIGHT_CLOCK = { offsetMs: 0, rate: 1 };

export class FaultRunner {
  readonly #machine: Machine;
  /** Kinds of fault that really happened. */
  readonly #fired = new Set<FaultName>();
  #over = false;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Kinds of fault in the plan that have not happened. */
  get missing(): FaultName[] {
    const kinds = new Set(this.#machine.plan.faults.map(({ kind }) => kind));
    return [...kinds].filter(kind => !this.#fired.has(kind));
  }

  schedule(): void {
    const { time, plan } = this.#machine;
    for (const fault of plan.faults) time.queue.at(fault.atMs, () => this.#attempt(fault, 0));
  }

  /** Tries to apply a fault, and retries until the faults are stopped. */
  #attempt(fault: Fault, tries: number): void {
    if (this.#over) return;
    const { queue } = this.#machine.time;
    const again = (): void => this.#attempt(fault, tries + 1);
    for (const target of this.#choices(fault, tries)) {
      const attempt = this.#begin(target, again);
      if (attempt.kind === 'impossible') continue;
      if (attempt.kind === 'requested') return;
      this.#happened(fault);
      queue.after(fault.forMs, () => {
        if (!this.#over) attempt.end();
      });
      return;
    }
    queue.after(RETRY_MS, again);
  }

  /** Returns the planned fault. After a failed attempt, also returns the same fault for each other node. */
  #choices(fault: Fault, tries: number): Fault[] {
    const choices = [fault];
    if (tries === 0) return choices;
    const { nodes } = this.#machine.group;
    for (let step = 1; step < nodes.length; step += 1) {
      const other = (from: number): number => (from + step) % nodes.length;
      if ('node' in fault) choices.push({ ...fault, node: other(fault.node) });
      else if ('nodes' in fault) choices.push({ ...fault, nodes: fault.nodes.map(other) });
    }
    return choices;
  }

  #happened({ kind }: Fault): void {
    this.#fired.add(kind);
    this.#machine.coverage.add(`fault-${kind}` satisfies Covered);
  }

  /** No fault begins or ends after this call. */
  stop(): void {
    this.#over = true;
  }

  #nodesOf(indexes: readonly number[]): SimulatedNode[] {
    return indexes.flatMap(index => this.#machine.group.nodes[index] ?? []);
  }

  /** Starts a fault that only `heal` ends. */
  impose(fault: Fault): void {
    this.#begin(fault, () => {});
  }

  /** Removes the faults of these nodes, and of the links between them. */
  heal(nodes: readonly SimulatedNode[]): void {
    this.#machine.network.heal(nodes.map(({ index }) => index));
    for (const node of nodes) {
      node.disk.setSyncMs(null);
      void this.#perform({ kind: 'resume', node: node.index });
      void this.#perform({ kind: 'disk', node: node.index, fault: OK });
      void this.#perform({ kind: 'clock', node: node.index, ...RIGHT_CLOCK });
      this.#revive(node);
    }
  }

  /** Resolves with false if the runtime refuses the action, for example because another fault has killed its node. */
  async #perform(action: AnyAction): Promise<boolean> {
    try {
      await this.#machine.control.perform<ActionKind>(action);
      return true;
    } catch (error) {
      if (!(error instanceof ControlError)) this.#machine.failWith(error);
      return false;
    }
  }

  #revive({ index, life }: SimulatedNode): void {
    if (life === 'down') void this.#perform({ kind: 'revive', node: index });
  }

  #begin(fault: Fault, again: () => void): Attempt {
    const { network, group } = this.#machine;
    switch (fault.kind) {
      case 'crash':
        return this.#crash(this.#nodesOf(fault.nodes));
      case 'pause':
        return this.#pause(this.#nodesOf(fault.nodes));
      case 'partition':
        return this.#partition(fault.groups);
      case 'one-way':
        return active(network.block('cut', fault.from, fault.to));
      case 'clog':
        return active(network.block('clogged', fault.from, fault.to));
      case 'drop':
        network.extraDrop = fault.probability;
        return active(() => {
          network.extraDrop = 0;
        });
      default: {
        const node = group.nodes[fault.node];
        if (node === undefined) return IMPOSSIBLE;
        if (fault.kind === 'add') return this.#add(fault, node, again);
        if (fault.kind === 'remove') return this.#remove(fault, node, again);
        if (fault.kind === 'transfer') return this.#transfer(fault, node, again);
        return node.driver === null ? IMPOSSIBLE : this.#troubleNode(fault, node, again);
      }
    }
  }

  #troubleNode(fault: Fault, target: SimulatedNode, again: () => void): Attempt {
    const node = target.index;
    switch (fault.kind) {
      case 'timeout':
        void this.#perform({ kind: 'request', node, request: { kind: 'campaign' } });
        return active(() => undefined);
      case 'slow-disk':
        target.disk.setSyncMs(fault.hangs ? Number.POSITIVE_INFINITY : fault.syncMs);
        return active(() => target.disk.setSyncMs(null));
      case 'disk-full':
        void this.#perform({ kind: 'disk', node, fault: { kind: 'full' } });
        return active(() => void this.#perform({ kind: 'disk', node, fault: OK }));
      case 'disk-error':
        void this.#perform({ kind: 'disk', node, fault: { kind: 'eio' } });
        return active(() => void this.#powerCycle(target));
      case 'bit-flip':
        return this.#machine.group.mayLose(node)
          ? this.#await(fault, again, this.#flipBit(target, fault.forMs))
          : IMPOSSIBLE;
      case 'clock':
        void this.#perform({ kind: 'clock', node, offsetMs: fault.offsetMs, rate: fault.rate });
        return active(() => void this.#perform({ kind: 'clock', node, ...RIGHT_CLOCK }));
      case 'snapshot':
        return this.#await(
          fault,
          again,
          this.#perform({ kind: 'request', node, request: { kind: 'snapshot' } }),
        );
      default:
        return IMPOSSIBLE;
    }
  }

  /** Ends a disk error with a power cycle, which shows whether the node took a failed sync for a good one. */
  async #powerCycle(node: SimulatedNode): Promise<void> {
    await this.#perform({ kind: 'kill', node: node.index });
    await this.#perform({ kind: 'disk', node: node.index, fault: OK });
    this.#revive(node);
  }

  async #flipBit(node: SimulatedNode, downMs: number): Promise<boolean> {
    await this.#perform({ kind: 'kill', node: node.index });
    const isFlipped = node.flipBit();
    this.#machine.time.queue.after(isFlipped ? downMs : 0, () => this.#over || this.#revive(node));
    return isFlipped;
  }

  #crash(targets: readonly SimulatedNode[]): Attempt {
    const hit = targets.filter(({ running }) => running !== null);
    if (hit.length === 0) return IMPOSSIBLE;
    for (const { index } of hit) void this.#perform({ kind: 'kill', node: index });
    return active(() => {
      for (const node of hit) this.#revive(node);
    });
  }

  #pause(targets: readonly SimulatedNode[]): Attempt {
    const hit = targets.filter(({ life }) => life === 'up');
    if (hit.length === 0) return IMPOSSIBLE;
    for (const { index } of hit) void this.#perform({ kind: 'pause', node: index });
    return active(() => {
      for (const { index } of hit) void this.#perform({ kind: 'resume', node: index });
    });
  }

  #partition(groups: readonly (readonly number[])[]): Attempt {
    const all = this.#machine.group.nodes.map(({ index }) => index);
    const ends = all.map(from => {
      const apart = all.filter(to => !groups.some(group => group.includes(from) && group.includes(to)));
      return this.#machine.network.block('cut', [from], apart);
    });
    return active(() => {
      for (const end of ends) end();
    });
  }

  /** The fault counts if its request succeeds. Otherwise it is retried. */
  #await(fault: Fault, again: () => void, request: Promise<boolean>): Attempt {
    void request.then(isDone => {
      if (isDone) this.#happened(fault);
      else this.#machine.time.queue.after(RETRY_MS, again);
    });
    return REQUESTED;
  }

  #transfer(fault: Fault, node: SimulatedNode, again: () => void): Attempt {
    const { group } = this.#machine;
    const leader = group.leader();
    if (leader === null || !group.hasMember(node)) return IMPOSSIBLE;
    // The node is the leader already, as planned, but this does not count as a transfer.
    if (leader === node) return this.#fired.has('transfer') ? REQUESTED : IMPOSSIBLE;
    return this.#await(fault, again, this.#perform({ kind: 'transfer', node: node.index }));
  }

  #add(fault: Fault, { index }: SimulatedNode, again: () => void): Attempt {
    const { runtime } = this.#machine;
    const { roster } = runtime;
    const isFree = roster.has(index) ? roster.get(index).record.isRemoved : index === roster.size;
    if (!isFree || runtime.view.leader() === null) return IMPOSSIBLE;
    return this.#await(fault, again, this.#changeMembers(runtime.inTurn(() => addNode(runtime, index))));
  }

  #remove(fault: Fault, node: SimulatedNode, again: () => void): Attempt {
    const { group, runtime } = this.#machine;
    if (!group.hasMember(node) || !group.mayLose(node.index) || runtime.view.leader() === null)
      return IMPOSSIBLE;
    return this.#await(fault, again, this.#changeMembers(removeNode(runtime, node.index, false)));
  }

  /** Removals do not wait for other changes, like those that operators request at different hosts. */
  async #changeMembers(command: Promise<void>): Promise<boolean> {
    const { group } = this.#machine;
    group.openCommands++;
    const isDone = await command.then(() => true, orElse(false));
    group.openCommands--;
    return isDone;
  }
}
