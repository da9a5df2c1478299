/**
 * Draws random faults from a seed, as lines of the command language. The test `dynamic` and the command `random` run these lines.
 * No fault damages a file.
 *
 * @module
 */
import { LoadRandom } from '../../base/load-random.ts';
import type { ClusterStatus } from '../status/status.ts';
import { BASIC_FAULT_KINDS, isExternalFault, possibleKinds, type RandomFaultKind } from './fault-kinds.ts';

/** The words of a command. */
type Words = readonly (string | number)[];

export interface RandomFault {
  readonly kind: RandomFaultKind;
  readonly words: Words;
  /** The commands that repair a disk or a clock. The caller restores links and nodes, because they may have had faults before. */
  readonly repair?: readonly string[];
}

/** Null if no node answers. */
type Cluster = Pick<ClusterStatus, 'nodes' | 'leader'> | null;

export const faultLine = ({ words }: RandomFault): string => words.join(' ');

const namesLeader = (words: Words): boolean => words.includes('leader') || words.includes('minority');

export const needsLeader = ({ words }: RandomFault): boolean => namesLeader(words);

const replaced = (fault: RandomFault, old: Words, other: string | number): RandomFault => ({
  ...fault,
  words: fault.words.map(word => (old.includes(word) ? other : word)),
});

/** Returns the fault with this node in place of the leader. */
export const aimedAt = (fault: RandomFault, node: number): RandomFault =>
  fault.kind === 'partition' ? { ...fault, words: ['isolate', node] } : replaced(fault, ['leader'], node);

/** Returns the fault with a random node in place of the leader. */
export const withoutLeader = (fault: RandomFault): RandomFault =>
  replaced(fault, ['leader', 'minority', 'majority'], 'random');

/** Commands that cut links, with the minimum number of nodes for each. */
const PARTITIONS: readonly (readonly [words: Words, nodes: number])[] = [
  [['partition', 'leader'], 2],
  [['partition', 'minority'], 3],
  [['partition', 'majority'], 3],
  [['partition', 'random'], 2],
  [['bridge'], 3],
  [['ring'], 4],
  [['isolate', 'random'], 2],
];

/** These kinds set the drop rate of all links, so they would replace an earlier fault. */
const NEVER_SECOND: readonly RandomFaultKind[] = ['partition', 'drop'];

/** Share of the faults that aim at the leader. */
const LEADER_SHARE = 0.4;
const STREAM = 0x0fa;

export class FaultGenerator {
  readonly #kinds: readonly RandomFaultKind[];
  readonly #nodes: number;
  readonly #random: LoadRandom;
  /** Kinds and partitions that this round has not used yet. */
  #kindsLeft: readonly RandomFaultKind[] = [];
  #partitionsLeft: readonly Words[] = [];

  /** Kinds that are impossible with this number of nodes are skipped. */
  constructor(kinds: readonly RandomFaultKind[], nodes: number, seed: number) {
    this.#kinds = possibleKinds(kinds, nodes);
    this.#nodes = nodes;
    this.#random = new LoadRandom(seed, STREAM);
  }

  /** Every kind has its turn before any comes again, because a short run has only a few faults. Null: the fault has no target. */
  next(cluster: Cluster): RandomFault | null {
    if (this.#kindsLeft.length === 0) this.#kindsLeft = this.#kinds;
    const kind = this.#random.any(this.#dueKinds());
    if (kind === undefined) return null;
    this.#kindsLeft = this.#kindsLeft.filter(other => other !== kind);
    return this.#draw(kind, cluster);
  }

  /** Draws a fault of another kind that can overlap the first one. */
  beside(first: RandomFaultKind, cluster: Cluster): RandomFault | null {
    const kind = this.#random.any(
      this.#kinds.filter(other => other !== first && !NEVER_SECOND.includes(other)),
    );
    const fault = kind === undefined ? null : this.#draw(kind, cluster);
    return fault === null ? null : withoutLeader(fault);
  }

  /** A round with disks, clocks or snapshots begins with the basic kinds, so that a short run does not get only mild faults. */
  #dueKinds(): readonly RandomFaultKind[] {
    const basic = this.#kindsLeft.filter(kind => BASIC_FAULT_KINDS.includes(kind));
    return basic.length === 0 || this.#kinds.every(isExternalFault) ? this.#kindsLeft : basic;
  }

  #draw(kind: RandomFaultKind, cluster: Cluster): RandomFault | null {
    const random = this.#random;
    const minority = Math.max(1, Math.floor((this.#nodes - 1) / 2));
    const hitsLeader = random.next() < LEADER_SHARE;
    const some = hitsLeader ? ['leader'] : ['random', 1 + random.below(minority)];
    switch (kind) {
      case 'kill':
      case 'pause':
        return { kind, words: [kind, ...some] };
      case 'partition':
        return { kind, words: this.#drawPartition() };
      case 'isolate':
        return { kind, words: [kind, hitsLeader ? 'leader' : 'random'] };
      case 'drop':
        return { kind, words: ['edit', '*', '*', (5 + random.below(45)) / 100] };
      case 'delay':
        return { kind, words: [kind, '*', '*', `${5 + random.below(60)}ms`, `${random.below(40)}ms`] };
      case 'reorder':
      case 'duplicate':
        return { kind, words: [kind, '*', '*', (20 + random.below(50)) / 100] };
      case 'one-way':
      case 'clog': {
        const node = hitsLeader ? 'leader' : this.#drawRunning(cluster);
        const ends = random.next() < 0.5 ? [node, '*'] : ['*', node];
        return { kind, words: [kind === 'clog' ? 'clog' : 'cut', ...ends] };
      }
      case 'transfer':
        return { kind, words: [kind, 'follower'] };
      default: {
        const node = this.#drawSoundNode(cluster, hitsLeader);
        return node === undefined ? null : this.#drawInside(kind, node);
      }
    }
  }

  #drawInside(
    kind: 'slow-disk' | 'disk-full' | 'disk-error' | 'clock' | 'snapshot',
    node: number,
  ): RandomFault {
    const random = this.#random;
    const diskOk = `disk ${node} ok`;
    switch (kind) {
      case 'slow-disk':
        return { kind, words: ['disk', node, 'slow', `${10 + random.below(290)}ms`], repair: [diskOk] };
      case 'disk-full':
        return { kind, words: ['disk', node, 'full'], repair: [diskOk] };
      case 'disk-error':
        // The node stops at its next write. Without the kill, a write in flight could stop it after the repair.
        return {
          kind,
          words: ['disk', node, 'eio'],
          repair: [`try kill ${node}`, diskOk, `try revive ${node}`],
        };
      case 'clock': {
        // From 4 ms to about 4 minutes. The rate stays, because leases and TTLs rely on it.
        const offset = `${random.pick(['+', '-'])}${Math.round(2 ** (2 + 16 * random.next()))}ms`;
        return { kind, words: [kind, node, offset], repair: [`clock ${node} 0`] };
      }
      case 'snapshot':
        return { kind, words: [kind, node] };
    }
  }

  #drawRunning(cluster: Cluster): number | 'random' {
    return this.#random.any(cluster?.nodes.filter(({ state }) => state === 'up') ?? [])?.node ?? 'random';
  }

  /** Skips a node whose disk or clock has a fault, because the repair would remove that fault too. */
  #drawSoundNode(cluster: Cluster, prefersLeader: boolean): number | undefined {
    const sound = (cluster?.nodes ?? []).filter(
      ({ state, diskFault, clockOffsetMs, clockRate = 1 }) =>
        state === 'up' && diskFault === null && clockOffsetMs === 0 && clockRate === 1,
    );
    const any = this.#random.any(sound);
    return (sound.find(({ node }) => prefersLeader && node === cluster?.leader) ?? any)?.node;
  }

  /** Begins each round with a leader that is cut off from the majority, because that reveals the most mistakes. */
  #drawPartition(): Words {
    const isNew = this.#partitionsLeft.length === 0;
    if (isNew)
      this.#partitionsLeft = PARTITIONS.flatMap(([words, min]) => (min <= this.#nodes ? [words] : []));
    const words = this.#random.any(
      isNew ? this.#partitionsLeft.filter(namesLeader) : this.#partitionsLeft,
    ) ?? ['heal'];
    this.#partitionsLeft = this.#partitionsLeft.filter(other => other !== words);
    return words;
  }
}
