/**
 * A group of Raft cores with a network and disks that tests control step by step. The specification judges every step.
 *
 * The cores run in asynchronous mode. Writes complete in order when the test requests it, and a crash loses incomplete ones. There is no
 * randomness.
 *
 * @module
 */

import { Violation } from '../../../src/sim/checks/violation.ts';
import { Judge, withEntries } from '../../../src/sim/judge/judge.ts';
import { JudgedCore } from '../../../src/sim/judge/judged-core.ts';
import { JudgedMember } from '../../../src/sim/judge/judged-member.ts';
import { Log } from '../../../src/sim/spec/log.ts';
import {
  type ConfChange,
  decodeConfChange,
  type Entry,
  type Message,
  NONE,
  type PeerMessage,
  Raft,
  type RaftConfig,
  RaftError,
  type RaftId,
  type ReadState,
  raftId,
  type StorageAppend,
  type StorageApply,
} from '../../../src/store/raft/index.ts';
import { MemoryLog } from './memory-log.ts';
import { confState, flowFor } from './single-node.ts';

export interface ClusterOptions extends Partial<Omit<RaftConfig, 'id' | 'applied'>> {
  readonly size: number;
  /** Initial voters. Default: all nodes. */
  readonly voters?: readonly number[];
  /** Whether all nodes start with an empty log and know the initial voters, as drivers do. */
  readonly startsEmpty?: boolean;
}

/** By default, the voters start from a snapshot at index 1. New nodes therefore need a snapshot to learn the members. */
const BOOT_TERM = 0;

export class ClusterNode {
  readonly id: RaftId;
  readonly storage = new MemoryLog();
  core: Raft;
  isUp = true;
  readonly appendWork: StorageAppend[] = [];
  readonly applyWork: StorageApply[] = [];
  readStates: ReadState[] = [];
  readonly judged: JudgedMember;
  readonly #settings: Omit<RaftConfig, 'id' | 'applied'>;

  constructor(id: RaftId, settings: Omit<RaftConfig, 'id' | 'applied'>, judge: Judge) {
    const { index, term, members } = judge.world.first;
    this.id = id;
    this.judged = new JudgedMember(judge, id);
    this.#settings = settings;
    if (index === 0 || members.voters.includes(id))
      this.storage.start({ index, term, confState: confState(members.voters) });
    this.core = this.#newCore();
  }

  #newCore(): Raft {
    const core = new Raft(
      {
        flow: flowFor(this.#settings),
        ...this.#settings,
        id: this.id,
        applied: this.storage.firstIndex() - 1,
      },
      this.storage,
    );
    this.judged.recovered(this.storage);
    new JudgedCore(this.judged, core, this.#settings.votesAfterTicks ?? 0).look();
    return core;
  }

  /** Crashes during the oldest write. Its snapshot and its first `count` entries reach the disk, but its hard state does not. */
  tear(count: number): void {
    const { storage } = this;
    const { snapshot = null, entries = [], term: written = 0 } = this.appendWork[0] ?? {};
    if (snapshot !== null) storage.applySnapshot(snapshot);
    storage.append(entries.slice(0, count));
    // The real storage also raises the term to that of the last entry. A real node stores the term before it takes a snapshot.
    const term = Math.max(storage.term(storage.lastIndex()) ?? 0, snapshot === null ? 0 : written);
    if (term > (storage.hardState?.term ?? 0))
      storage.hardState = { term, vote: NONE, commit: storage.hardState?.commit ?? 0 };
    this.crash();
  }

  crash(): void {
    this.isUp = false;
    this.appendWork.length = 0;
    this.applyWork.length = 0;
    this.readStates = [];
  }

  restart(): void {
    this.storage.restart();
    this.core = this.#newCore();
    this.isUp = true;
  }
}

export class Cluster {
  readonly nodes: readonly ClusterNode[];
  /** Messages that were neither delivered nor lost yet, in the order in which they were sent. */
  inFlight: Message[] = [];
  /** Decides whether a message arrives. Called when the message is delivered. */
  canPass: (message: Message) => boolean = () => true;
  readonly judge: Judge;

  constructor(options: ClusterOptions) {
    const { size, voters, startsEmpty = false, ...rest } = options;
    const all = Array.from({ length: size }, (_, at) => at + 1);
    let draws = 0;
    const settings = {
      electionTicks: 10,
      heartbeatTicks: 1,
      // The timeouts differ between nodes but are the same in every run.
      drawElectionTimeout: () => 10 + ((draws++ * 7) % 10),
      asyncStorageWrites: true,
      ...rest,
    };
    const empty = Log.empty({ voters: voters ?? all, outgoing: [] });
    this.judge = new Judge({
      log: startsEmpty ? empty : empty.with(BOOT_TERM, ''),
      nameOf: id => `node ${id}`,
      fail: (kind, message) => {
        throw new Violation(kind, 0, message);
      },
    });
    this.nodes = all.map(id => new ClusterNode(raftId(id), settings, this.judge));
  }

  node(id: number): ClusterNode {
    const found = this.nodes[id - 1];
    if (found === undefined) throw new Error(`no node ${id}`);
    return found;
  }

  get up(): readonly ClusterNode[] {
    return this.nodes.filter(node => node.isUp);
  }

  /** Returns the leader with the highest term among the running nodes. */
  leader(): ClusterNode | undefined {
    const leaders = this.up.filter(node => node.core.role === 'leader');
    return leaders.sort((a, b) => b.core.term - a.core.term)[0];
  }

  /** Processes all Readys of `node`: sends their messages and queues their work. */
  pump(node: ClusterNode): void {
    while (node.core.hasReady()) {
      const ready = node.core.ready();
      node.readStates.push(...ready.readStates);
      for (const message of ready.messages) this.#route(node, message);
    }
  }

  #route(node: ClusterNode, message: Message): void {
    if (message.type === 'StorageAppend') node.appendWork.push(message);
    else if (message.type === 'StorageApply') node.applyWork.push(message);
    else if (message.to === node.id) this.step(node, message);
    else {
      node.judged.sent(message as PeerMessage);
      this.inFlight.push(message);
    }
  }

  /** Passes a message to the core like a driver. Errors of single messages are not bugs of the node. */
  step(node: ClusterNode, message: Message): void {
    try {
      node.core.step(message);
    } catch (error) {
      const codes = ['proposal-dropped', 'peer-not-found'];
      if (!(error instanceof RaftError) || !codes.includes(error.code)) throw error;
    }
  }

  /**
   * Completes the oldest write of `node`.
   *
   * @returns whether there was one
   */
  completeWrite(node: ClusterNode): boolean {
    const work = node.appendWork.shift();
    if (work === undefined) return false;
    if (work.hardState !== null) node.storage.hardState = work.hardState;
    if (work.snapshot !== null) {
      node.storage.applySnapshot(work.snapshot);
      node.storage.available = work.snapshot;
    }
    node.storage.append(work.entries);
    node.judged.stored(work);
    for (const response of work.responses) this.#route(node, response);
    this.pump(node);
    return true;
  }

  /**
   * Completes the oldest batch of entries to apply at `node`.
   *
   * @returns whether there was one
   */
  completeApply(node: ClusterNode): boolean {
    const work = node.applyWork.shift();
    if (work === undefined) return false;
    for (const entry of work.entries) this.#apply(node, entry);
    for (const response of work.responses) this.step(node, response);
    this.pump(node);
    return true;
  }

  #apply(node: ClusterNode, entry: Entry): void {
    // A snapshot that was installed in the meantime already contains this entry.
    if (entry.index <= (node.storage.available?.index ?? 0)) return;
    const log = withEntries(this.judge.world.committed, [entry]);
    this.judge.take({ kind: 'learn', node: node.id, term: node.core.term, log, prefix: log });
    if (entry.type !== 'normal') node.core.applyConfChange(decodeConfChange(entry), entry.index);
    // The core already has the members of a later snapshot.
    if (entry.index < node.core.firstIndex) return;
    const configuration = node.core.configuration;
    node.storage.available = { index: entry.index, term: entry.term, confState: configuration };
  }

  /** Delivers the message at `position` in `inFlight`, or loses it. */
  deliver(position: number): void {
    const [message] = this.inFlight.splice(position, 1);
    if (message === undefined) return;
    const node = this.node(message.to);
    const isDelivered = node.isUp && this.canPass(message);
    if (isDelivered) {
      this.step(node, message);
      this.pump(node);
    }
    this.#report(message, isDelivered);
  }

  /** Loses `count` messages from `position` on. */
  lose(position: number, count = 1): void {
    for (const message of this.inFlight.splice(position, count)) this.#report(message, false);
  }

  /** Reports to the sender of a snapshot whether it was delivered. */
  #report(message: Message, isDelivered: boolean): void {
    if (message.type !== 'InstallSnapshot') return;
    const sender = this.node(message.from);
    if (!sender.isUp) return;
    sender.core.reportSnapshot(message.to, isDelivered);
    this.pump(sender);
  }

  tick(node: ClusterNode): void {
    node.core.tick();
    this.pump(node);
  }

  /** Processes all work and messages until nothing is left. */
  settle(): void {
    for (let guard = 0; guard < 100_000; guard += 1) {
      let isBusy = false;
      for (const node of this.up) {
        this.pump(node);
        while (this.completeWrite(node) || this.completeApply(node)) isBusy = true;
      }
      if (this.inFlight.length > 0) {
        this.deliver(0);
        isBusy = true;
      }
      if (!isBusy) return;
    }
    throw new Error('the group does not come to rest');
  }

  /** Runs `count` ticks on all nodes. All effects of a tick are processed before the next one. */
  run(count: number): void {
    for (let done = 0; done < count; done += 1) {
      for (const node of this.up) this.tick(node);
      this.settle();
    }
  }

  /**
   * Runs ticks until `isDone` returns true.
   *
   * @returns the number of ticks
   */
  runUntil(isDone: () => boolean, limit: number, what: string): number {
    for (let ticks = 0; ticks <= limit; ticks += 1) {
      if (isDone()) return ticks;
      this.run(1);
    }
    throw new Error(`not within ${limit} ticks: ${what}`);
  }

  elect(id: number): ClusterNode {
    const node = this.node(id);
    node.core.campaign();
    this.settle();
    if (node.core.role !== 'leader') throw new Error(`node ${id} was not elected`);
    return node;
  }

  /** @returns whether the node accepted the proposal; it may still not be committed */
  propose(node: ClusterNode, text: string): boolean {
    return this.#attempt(node, () => node.core.propose(new TextEncoder().encode(text)));
  }

  proposeConfChange(node: ClusterNode, change: ConfChange): boolean {
    return this.#attempt(node, () => node.core.proposeConfChange(change));
  }

  #attempt(node: ClusterNode, action: () => void): boolean {
    try {
      action();
    } catch (error) {
      if (error instanceof RaftError && error.code === 'proposal-dropped') return false;
      throw error;
    }
    this.pump(node);
    return true;
  }

  /** Loses all current and future messages to and from these nodes. */
  isolate(...ids: readonly number[]): void {
    this.canPass = ({ from, to }) => !ids.includes(from) && !ids.includes(to);
  }

  /** Connects only these pairs of nodes, in both directions. */
  connectOnly(...pairs: readonly (readonly [number, number])[]): void {
    this.canPass = ({ from, to }) =>
      pairs.some(([a, b]) => (a === from && b === to) || (a === to && b === from));
  }

  heal(): void {
    this.canPass = () => true;
  }
}
