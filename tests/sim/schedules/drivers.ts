/**
 * Real drivers with their storage and state machines, as the subject of a hostile schedule. The clients increment and read one counter.
 *
 * @module
 */
import { Replicas } from '../../../src/sim/checks/replicas.js';
import { Violation } from '../../../src/sim/checks/violation.js';
import type { Judge } from '../../../src/sim/judge/judge.js';
import { JudgedDrivers } from '../../../src/sim/judge/judged-drivers.js';
import { pick, type Random } from '../../../src/sim/random.js';
import { incarnationOf, nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.js';
import type { Frame } from '../../../src/store/node/wire/frame.js';
import type { RaftId } from '../../../src/store/raft/types/ids.js';
import type { FileUse } from '../../../src/store/storage/disk/disk.js';
import { batchOf, type NodeOptions, type Request, ScriptNode } from '../../store/node/script/script-node.js';
import type { Action, Frozen, Parcel, Subject } from './schedule.js';

const TICK_MS = 50;
/** The fastest clock that a lease must tolerate. */
const FAST_CLOCK = 1.2;
const MAX_TURNS = 20;

function drawOptions(random: Random): NodeOptions {
  const leaseReads = random.chance(0.5);
  return {
    tickMs: TICK_MS,
    electionTicks: 10,
    heartbeatTicks: 2,
    leaseReads,
    preVote: random.chance(0.7),
    checkQuorum: leaseReads || random.chance(0.7),
    lazyCommitNotice: random.chance(0.7),
    segmentBytes: pick(random, [1024, 8192]),
    limits: {
      messageBytes: pick(random, [1, 10_000]),
      largeBatchBytes: pick(random, [300, 10_000]),
      applyCommandsPerTurn: pick(random, [1, 4096]),
      unappliedBytes: pick(random, [1, 10_000]),
      readContextsInFlight: pick(random, [2, 256]),
      proposalTimeoutTicks: pick(random, [8, 60]),
      snapshotLogEntries: pick(random, [4, 12, 1000]),
      snapshotSliceBytes: pick(random, [64, 10_000]),
      snapshotChunkBytes: pick(random, [400, 10_000]),
      logTailEntries: 1,
      stateHashEvery: 4,
    },
    environment: { random: () => random.unit(), sharesThread: random.chance(0.5) },
  };
}

export class Drivers implements Subject {
  readonly size: number;
  readonly actions: readonly Action[];
  readonly founders: readonly RaftId[];
  readonly options: NodeOptions;
  nowMs = 1_000_000_000;
  readonly #random: Random;
  readonly #nodes: readonly ScriptNode[];
  readonly #fastNodes: readonly ScriptNode[];
  readonly #judged: JudgedDrivers;
  readonly #replicas = new Replicas(() => 0);
  readonly #sent: Parcel[] = [];
  /** The open requests, each with the least count that it may return. */
  readonly #open = new Map<Request, number>();
  /** Chance that a leader gets a read in each tick. Only frequent reads meet the end of a lease. */
  readonly #readChance: number;
  /** Chance that a node loses power just after a vote or a snapshot, before a later sync can hide a missing one. */
  readonly #crashChance: number;
  /** If only the log freezes, snapshots overtake it. */
  readonly #frozenFiles: readonly FileUse[];
  #count = 0;
  #ticks = 0;
  #violation: Violation | null = null;

  constructor(random: Random) {
    this.#random = random;
    this.size = pick(random, [3, 3, 4, 5]);
    const nodes = Array.from({ length: this.size }, (_, node) => nodeIndex(node));
    this.founders = nodes.slice(0, pick(random, [1, 2, 3, 3, 5, 5])).map(node => raftIdOf(node));
    this.options = drawOptions(random);
    this.#readChance = pick(random, [0, 0.3, 1]);
    this.#crashChance = pick(random, [0, 0, 0.3]);
    this.#frozenFiles = random.chance(0.5) ? ['log'] : ['log', 'bulk'];
    this.#judged = new JudgedDrivers(this.founders, (kind, message) => {
      this.#violation = new Violation(kind, 0, message);
    });
    this.#nodes = nodes.map(node => new ScriptNode(node, this));
    this.#fastNodes = this.#nodes.filter(() => random.chance(0.5));
    for (const { driver } of this.#nodes) this.#judged.watch(driver);
    this.actions = this.#actions().map(action => (node, leader) => action(this.#at(node), this.#at(leader)));
  }

  get judge(): Judge {
    return this.#judged.judge;
  }

  leads(node: number): boolean {
    const { role, isRunning } = this.#at(node).driver;
    return isRunning && role === 'leader';
  }

  tick(): void {
    this.nowMs += TICK_MS;
    this.#ticks += 1;
    const fastTicks = Math.floor(this.#ticks * FAST_CLOCK) - Math.floor((this.#ticks - 1) * FAST_CLOCK);
    for (const node of this.#nodes)
      if (!node.isPaused) node.tick(this.#fastNodes.includes(node) ? fastTicks : 1);
    for (const node of this.#nodes)
      if (this.leads(node.node) && this.#random.chance(this.#readChance)) this.#read(node);
  }

  work(index: number, { disk, thread }: Frozen): readonly Parcel[] {
    const node = this.#at(index);
    // A node takes its last ticks before it pauses, as a real host does.
    this.#runTurns(node);
    node.isPaused = thread;
    if (disk) for (const use of this.#frozenFiles) node.disk.holdSyncs(use);
    else if (this.#random.chance(0.3)) node.disk.finishSyncs();
    else node.disk.releaseSyncs();
    for (const event of node.trace) this.#replicas.observe(index, event);
    const hasStored = node.trace.some(({ ev }) => ev === 'vote' || ev === 'install' || ev === 'snapshot');
    node.forget();
    if (hasStored && this.#random.chance(this.#crashChance)) this.#restart(node);
    this.#checkReplies();
    return this.#sent.splice(0);
  }

  transmit(frame: Frame): void {
    this.#sent.push({
      from: frame.from,
      to: frame.to,
      deliver: () => this.#at(frame.to).receiveFrame(frame),
    });
  }

  /** The schedule decides when a node runs. */
  settle(): void {}

  #runTurns(node: ScriptNode): void {
    try {
      for (let turns = pick(this.#random, [1, MAX_TURNS]); turns > 0 && node.isTurnDue; turns--) node.turn();
    } catch (error) {
      throw this.#violation ?? error;
    }
    if (this.#violation !== null) throw this.#violation;
  }

  #actions(): ((node: ScriptNode, leader: ScriptNode) => void)[] {
    const random = this.#random;
    return [
      (...nodes) => this.#write(pick(random, nodes)),
      (...nodes) => this.#read(pick(random, nodes)),
      node => node.control({ kind: 'campaign' }),
      () => {
        for (const node of this.#nodes) this.#read(node);
      },
      () => {
        for (const node of this.#nodes) this.#write(node);
      },
      node => this.#restart(node),
      (_, leader) => this.#restart(leader),
      ({ node }, leader) =>
        leader.control(
          random.chance(0.7) ? { kind: 'transfer', to: node } : { kind: 'hand-over', excluded: [] },
        ),
      (node, leader) => this.#change(node, leader),
      (...nodes) => pick(random, nodes).control({ kind: 'snapshot' }),
      node => {
        for (const { disk } of this.#nodes) disk.becomes('ok');
        if (random.chance(0.5)) node.disk.becomes('full');
      },
      (_, leader) => leader.driver.missedHeartbeat(),
    ];
  }

  #write(node: ScriptNode): void {
    // A long value spans sectors, so its write can tear.
    const batch = batchOf(['incr n', `set filler ${'x'.repeat(pick(this.#random, [1, 1, 700]))}`]);
    batch.followsReads = this.#random.chance(0.3);
    this.#open.set(node.submit(batch), this.#count + 1);
  }

  #read(node: ScriptNode): void {
    this.#open.set(node.read('get n', this.options.leaseReads ? 'lease' : 'linearizable'), this.#count);
  }

  #checkReplies(): void {
    for (const [request, least] of this.#open) {
      if (request.state !== 'waiting') this.#open.delete(request);
      if (request.state !== 'done') continue;
      const count = Number(request.replies?.[0]);
      if (!(count >= least))
        throw new Violation('not-linearizable', 0, `a client gets ${count} instead of at least ${least}`);
      this.#count = Math.max(this.#count, count);
    }
  }

  #restart(node: ScriptNode): void {
    const share = pick(this.#random, [0, 0.7, 1]);
    node.disk.becomes('ok');
    node.disk.crash({ keeps: () => this.#random.chance(share) });
    node.restart();
    this.#judged.watch(node.driver);
  }

  #change(node: ScriptNode, leader: ScriptNode): void {
    const isVoter = leader.driver.configuration.voters.includes(node.id);
    if (isVoter && this.#random.chance(0.8)) {
      leader.control({ kind: 'remove', node: node.node, force: this.#random.chance(0.5) });
      return;
    }
    if (node !== leader && this.#random.chance(isVoter ? 1 : 0.3)) {
      node.replaceDisk();
      this.#judged.watch(node.driver);
    }
    leader.control({ kind: 'add', node: node.node, incarnation: incarnationOf(node.id) });
  }

  #at(node: number): ScriptNode {
    const found = this.#nodes[node];
    if (found === undefined) throw new RangeError(`no node ${node}`);
    return found;
  }
}
