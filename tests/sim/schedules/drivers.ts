/**
 * Real drivers with their storage and state machines, as the subject of a hostile schedule. The clients increment and read one counter.
 *
 * @module
 */
import { Replicas } from '../../../src/sim/checks/replicas.ts';
import { Violation } from '../../../src/sim/checks/violation.ts';
import type { Judge } from '../../../src/sim/judge/judge.ts';
import { JudgedDrivers } from '../../../src/sim/judge/judged-drivers.ts';
import { pick, type Random } from '../../../src/sim/random.ts';
import { incarnationOf, nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.ts';
import type { TraceEvent } from '../../../src/store/node/trace/trace.ts';
import type { Frame } from '../../../src/store/node/wire/frame.ts';
import type { RaftId } from '../../../src/store/raft/types/ids.ts';
import type { FileUse } from '../../../src/store/storage/disk/disk.ts';
import { batchOf, type NodeOptions, type Request, ScriptNode } from '../../store/node/script/script-node.ts';
import type { Action, Frozen, Parcel, Recovery, Subject } from './subject.ts';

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
    batchTicks: pick(random, [1, 1, 2]),
    segmentBytes: pick(random, [1024, 8192]),
    limits: {
      messageBytes: pick(random, [1, 10_000]),
      largeBatchBytes: pick(random, [300, 10_000]),
      applyCommandsPerTurn: pick(random, [1, 4096]),
      unappliedBytes: pick(random, [1, 10_000]),
      unstoredBytes: pick(random, [500, 100_000, 100_000]),
      uncommittedBytes: pick(random, [1000, 100_000, 100_000]),
      inflightMessages: pick(random, [2, 256, 256]),
      readContextsInFlight: pick(random, [2, 256]),
      proposalTimeoutTicks: pick(random, [8, 60]),
      snapshotLogEntries: pick(random, [4, 12, 1000]),
      snapshotSliceBytes: pick(random, [64, 10_000]),
      snapshotChunkBytes: pick(random, [400, 10_000]),
      logTailEntries: 1,
      stateHashEvery: 4,
    },
    environment: {
      random: () => random.unit(),
      sharesThread: random.chance(0.5),
      sharesMemory: random.chance(0.5),
      ...(random.chance(0.3) && { sharesRounds: () => true }),
    },
  };
}

/** Returns how much an event invites a power cut. A cut after each own vote or own snapshot would allow no leader. */
function weightOf(event: TraceEvent, self: RaftId): number {
  if (event.ev === 'vote') return event.for === self ? 0.1 : 1;
  if (event.ev === 'install') return 0.5;
  return event.ev === 'snapshot' ? 0.1 : 0;
}

export class Drivers implements Subject {
  readonly size: number;
  readonly actions: readonly Action[];
  readonly recovery: Recovery | null;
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
  #crashChance: number;
  /** If only the log freezes, snapshots overtake it. */
  readonly #frozenFiles: readonly FileUse[];
  /** Number of rounds that a sync takes while the disks are slow. 12 rounds can outlast an election timeout. */
  readonly #slowSyncRounds: number;
  /** By node: the rounds for which its slow sync has been running. */
  readonly #syncRounds: number[] = [];
  #areDisksSlow = false;
  #count = 0;
  #ticks = 0;
  #violation: Violation | null = null;

  constructor(random: Random) {
    this.#random = random;
    this.size = pick(random, [3, 3, 4, 5]);
    const nodes = Array.from({ length: this.size }, (_, node) => nodeIndex(node));
    this.founders = nodes.slice(0, pick(random, [1, 2, 3, 3, 3, 5, 5, 5])).map(node => raftIdOf(node));
    this.options = drawOptions(random);
    this.#readChance = pick(random, [0, 0.3, 1]);
    this.#crashChance = pick(random, [0, 0.3, 1]);
    this.#frozenFiles = random.chance(0.5) ? ['log'] : ['log', 'bulk'];
    this.#slowSyncRounds = pick(random, [0, 0, 3, 12]);
    this.#judged = new JudgedDrivers(this.founders, (kind, message) => {
      this.#violation = new Violation(kind, 0, message);
    });
    this.#nodes = nodes.map(node => new ScriptNode(node, this));
    this.#fastNodes = this.#nodes.filter(() => random.chance(0.5));
    for (const { driver } of this.#nodes) this.#judged.watch(driver);
    this.actions = this.#actions().map(action => (node, leader) => action(this.#at(node), this.#at(leader)));
    // Only experiments turn these rules off. Without them, a single node can depose each leader.
    this.recovery = this.options.preVote && this.options.checkQuorum ? this.#recovery() : null;
  }

  get judge(): Judge {
    return this.#judged.judge;
  }

  idOf(node: number): RaftId {
    return this.#at(node).id;
  }

  leads(node: number): boolean {
    const { role, isRunning } = this.#at(node).driver;
    return isRunning && role === 'leader';
  }

  write(node: number): void {
    this.#write(this.#at(node));
  }

  read(node: number): void {
    this.#read(this.#at(node));
  }

  changeMembers(node: number, leader: number): void {
    this.#change(this.#at(node), this.#at(leader));
  }

  campaign(node: number): void {
    this.#at(node).control({ kind: 'campaign' });
  }

  compact(node: number): void {
    this.#at(node).control({ kind: 'snapshot' });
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
    else if (this.#areDisksSlow) this.#syncSlowly(node);
    else if (this.#random.chance(0.3)) node.disk.finishSyncs();
    else node.disk.releaseSyncs();
    for (const event of node.trace) this.#replicas.observe(index, event);
    const losesPower = node.trace.some(event =>
      this.#random.chance(this.#crashChance * weightOf(event, node.id)),
    );
    node.forget();
    if (losesPower) this.#restart(node, pick(this.#random, [0, 0, 0, 0.7]));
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

  #syncSlowly({ node, disk }: ScriptNode): void {
    disk.holdSyncs();
    const rounds = disk.isSyncing ? (this.#syncRounds[node] ?? 0) + 1 : 0;
    this.#syncRounds[node] = rounds % this.#slowSyncRounds;
    if (rounds === this.#slowSyncRounds) disk.finishSyncs();
  }

  #recovery(): Recovery {
    return {
      begin: faulty => {
        this.#crashChance = 0;
        for (const { node, disk } of this.#nodes)
          disk.becomes(faulty.includes(node) && this.#random.chance(0.5) ? 'full' : 'ok');
      },
      writeMark: node => this.#at(node).write('set mark 1'),
      hasMark: node => this.#at(node).value('mark') === '1',
    };
  }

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
      node => {
        for (const { disk } of this.#nodes) disk.becomes('ok');
        if (random.chance(0.5)) node.disk.becomes('full');
      },
      (_, leader) => leader.driver.missedHeartbeat(),
      () => {
        this.#areDisksSlow = this.#slowSyncRounds > 0 && !this.#areDisksSlow;
      },
      // Several candidates compete in one term.
      () => {
        for (const node of this.#nodes) if (random.chance(0.7)) node.control({ kind: 'campaign' });
      },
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

  /** @param share the share of the unsynced sectors that the disk keeps */
  #restart(node: ScriptNode, share = pick(this.#random, [0, 0.7, 1])): void {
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
