/**
 * A node of a simulated host: the real driver on a disk in memory.
 *
 * @module
 */
import type { HostList } from '../../store/kv/host-list.js';
import type { StateMachine } from '../../store/kv/state-machine.js';
import { NodeDriver } from '../../store/node/driver.js';
import { loadMachine } from '../../store/node/load-machine.js';
import { incarnationOf, nodeOf } from '../../store/node/peer-id.js';
import type { Outcome } from '../../store/node/requests/outcome.js';
import type { Frame } from '../../store/node/wire/frame.js';
import type { RaftId } from '../../store/raft/types/ids.js';
import type { Disk } from '../../store/storage/disk/disk.js';
import { NodeStorage } from '../../store/storage/node-storage.js';
import type { EventQueue } from '../event-queue.js';
import type { Random } from '../random.js';
import type { HostChecks, Member } from './host-checks.js';

const TICK_MS = 50;
const ELECTION_TICKS = 8;
const HEARTBEAT_TICKS = 2;
/** Small enough that a new or sleeping node often gets the list in a snapshot. */
const LIMITS = { snapshotLogEntries: 30, logTailEntries: 5 };
/** Small enough that a log often has several segments. */
const SEGMENT_BYTES = 4096;

export interface HostNodeParts {
  readonly member: Member;
  readonly clusterId: string;
  readonly level: number;
  readonly founders: readonly RaftId[];
  readonly disk: Disk;
  readonly queue: EventQueue;
  readonly random: Random;
  readonly checks: HostChecks;
  readonly send: (frame: Frame) => void;
  readonly onApplied: (index: number) => void;
  readonly onCrash: (error: Error) => void;
  readonly onList: (list: HostList) => void;
  readonly onOutcome: (outcome: Outcome) => void;
}

export class HostNode {
  readonly member: Member;
  readonly driver: NodeDriver;
  readonly machine: StateMachine;
  readonly storage: NodeStorage;
  /** The error at which the node has ended by itself. */
  crash: Error | null = null;
  readonly #parts: HostNodeParts;
  #isStopped = false;
  #checkedIndex = 0;

  constructor(parts: HostNodeParts) {
    const { member, clusterId, level, founders, disk, queue, random, checks } = parts;
    const { id: raftId } = member;
    const node = nodeOf(raftId);
    this.#parts = parts;
    this.member = member;
    if (disk.list().length === 0) checks.beganEmpty(member);
    const initialMembers = {
      voters: founders,
      outgoing: [],
      learners: [],
      learnersNext: [],
      autoLeave: false,
    };
    const incarnation = incarnationOf(raftId);
    const storage = NodeStorage.open(disk, {
      clusterId,
      node,
      incarnation,
      raftId,
      format: level,
      initialMembers,
      segmentBytes: SEGMENT_BYTES,
      chance: random.unit(),
    });
    this.storage = storage;
    checks.started(member, storage.recovery.epoch);
    this.machine = loadMachine(storage, level);
    const times = { tickMs: TICK_MS, electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };
    this.driver = new NodeDriver(
      { ...times, node, raftId, epoch: storage.recovery.epoch, limits: LIMITS, mixedConfigs: true },
      {
        storage,
        machine: this.machine,
        host: {
          nowMs: () => queue.nowMs,
          monotonicMs: () => queue.nowMs,
          random: () => random.unit(),
          send: parts.send,
          outcome: parts.onOutcome,
          trace: event => {
            // A violation must not end as a crash of the node.
            if (event.ev === 'apply')
              queue.after(0, () => checks.applied(member, event.index, event.term, event.hash));
          },
          event: () => {},
          wake: () => this.wake(),
          fault: error => {
            this.crash = error;
            queue.after(0, () => parts.onCrash(error));
          },
          removed: () => this.stop(),
        },
      },
    );
    queue.after(random.unit() * TICK_MS, () => this.#tick());
  }

  get isRunning(): boolean {
    return !this.#isStopped && this.crash === null;
  }

  stop(): void {
    this.#isStopped = true;
  }

  wake(): void {
    this.#parts.queue.after(0, () => this.#turn());
  }

  receive(frame: Frame): void {
    if (!this.isRunning) return;
    this.driver.receive(frame);
    this.#turn();
  }

  #tick(): void {
    if (!this.isRunning) return;
    this.driver.tick();
    this.#turn();
    this.#parts.queue.after(TICK_MS, () => this.#tick());
  }

  #turn(): void {
    if (!this.isRunning) return;
    try {
      if (this.driver.turn()) this.wake();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      this.crash = error;
    }
    const { hosts, lastApplied } = this.machine;
    if (lastApplied === this.#checkedIndex || this.crash !== null) return;
    this.#checkedIndex = lastApplied;
    this.#parts.onApplied(lastApplied);
    this.#parts.checks.listed(hosts, this.driver.configuration);
    if (hosts !== null) this.#parts.onList(hosts);
  }
}
