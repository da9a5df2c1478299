/**
 * What binds one member across its restarts: its disk, its messages and its promise.
 *
 * A core runs ahead of its disk, but the specification knows only disks. So each change in memory waits here, and becomes a step when a write
 * makes it durable. A crash drops the changes that still wait.
 *
 * @module
 */
import type { NodeMessage } from '../../store/node/wire/messages.ts';
import type { LogReader } from '../../store/raft/log/log-reader.ts';
import { NONE } from '../../store/raft/types/ids.ts';
import type { RequestVote, StorageAppend } from '../../store/raft/types/message.ts';
import type { Log } from '../spec/log.ts';
import { nodeIn } from '../spec/protocol.ts';
import { RULES } from '../spec/rules.ts';
import { type Judge, withEntries } from './judge.ts';

/** The persistent state of Figure 2 in the Raft paper. */
export interface Persistent {
  readonly term: number;
  readonly vote: number;
  readonly log: Log;
}

const areSame = (a: Persistent, b: Persistent): boolean =>
  a.term === b.term && a.vote === b.vote && a.log === b.log;

export class JudgedMember {
  readonly judge: Judge;
  readonly id: number;
  /** The states in memory since the last durable one, oldest first. */
  #waiting: Persistent[] = [];
  #promisedTicks = 0;
  #hasStarted = false;

  constructor(judge: Judge, id: number) {
    this.judge = judge;
    this.id = id;
  }

  get disk(): Persistent {
    const { world } = this.judge;
    const { term, log } = nodeIn(world, this.id);
    return { term, vote: world.elections[term]?.votes[this.id] ?? NONE, log };
  }

  changed(memory: Persistent): void {
    this.#waiting.push(memory);
  }

  /** Call this when the storage reports a write as durable. */
  stored({ snapshot, entries, hardState }: Pick<StorageAppend, 'snapshot' | 'entries' | 'hardState'>): void {
    const { disk } = this;
    const { term, vote } = hardState ?? disk;
    const base = snapshot === null ? disk.log : this.judge.logOf(this.id, snapshot);
    const written = { term, vote, log: withEntries(disk.log.startsWith(base) ? disk.log : base, entries) };
    this.#reachFirst(memory => areSame(memory, written));
    this.#reach(written);
  }

  /** Call this at each start. A torn write may have stored any part of the changes that waited. */
  recovered(storage: LogReader): void {
    const { judge, id } = this;
    const { term = 0, vote = NONE } = storage.initialState().hardState ?? {};
    const snapshot = storage.snapshot();
    const base = snapshot?.index ? judge.logOf(id, snapshot) : judge.world.committed.upTo(0);
    let log = base;
    while (log.index < storage.lastIndex() && !judge.hasFailed)
      log = withEntries(log, storage.entries(log.index + 1, storage.lastIndex() + 1, 1 << 20));
    if (!this.#hasStarted) nodeIn(judge.world, id).log = base;
    this.#hasStarted = true;
    if (vote !== NONE && (term !== this.disk.term || vote !== this.disk.vote))
      this.#reachFirst(memory => memory.term === term && memory.vote === vote);
    this.#waiting = [];
    this.#reach({ term, vote, log });
    judge.take({ kind: 'recover', node: id, term });
  }

  /** Call this for each message that leaves the node. */
  sent(message: NodeMessage): void {
    const { judge, id: node } = this;
    const { term } = message;
    switch (message.type) {
      case 'RequestVote':
        judge.take({ kind: 'request', node, term, log: this.#claimedBy(message) });
        return;
      case 'RequestVoteReply':
        if (!message.reject) judge.take({ kind: 'grant', node, term, candidate: message.to });
        return;
      case 'AppendEntriesReply':
        if (!message.reject) judge.take({ kind: 'acknowledge', node, term, index: message.index });
        return;
      case 'AppendEntries':
      case 'SnapshotChunk':
      case 'Heartbeat': {
        const leader = judge.world.leaders[term];
        if (leader?.node !== node)
          judge.accuse(node, 'in-office', `sends ${message.type} in term ${term}, which it has not won`);
        // The receiver of a heartbeat cannot compare the logs.
        else if (message.type === 'Heartbeat' && message.commit > (leader.acks[message.to] ?? 0))
          judge.accuse(
            node,
            'learn-committed',
            `tells ${judge.nameOf(message.to)} to commit entry ${message.commit} without its acknowledgement`,
          );
        return;
      }
      default:
    }
  }

  /** The promise lasts for this many ticks of the member itself. So a lease that outlasts it shows, whatever the clocks do. */
  heard(term: number, promisedTicks: number): void {
    this.judge.take({ kind: 'hear', node: this.id, term });
    this.#promisedTicks = promisedTicks;
    if (promisedTicks === 0) this.#expire();
  }

  meansToCampaign(term: number): void {
    const { judge, id: node } = this;
    if (!RULES['keep-promise'].vote(judge.world, { kind: 'vote', node, term, candidate: node }))
      judge.accuse(node, 'keep-promise', `begins a pre-vote for term ${term} during its promise`);
  }

  ticked(): void {
    if (this.#promisedTicks > 0 && --this.#promisedTicks === 0) this.#expire();
  }

  #expire(): void {
    this.judge.take({ kind: 'expire', node: this.id, term: 0 });
  }

  #claimedBy({ term, lastLogIndex, lastLogTerm }: RequestVote): Log {
    const own =
      this.judge.world.elections[term]?.requests[this.id] ?? (this.#waiting.at(-1) ?? this.disk).log;
    if (own.index !== lastLogIndex || own.term !== lastLogTerm)
      this.judge.accuse(
        this.id,
        'durable-request',
        `claims entry ${lastLogIndex} of term ${lastLogTerm}, which is not the end of its log`,
      );
    return own;
  }

  #reachFirst(isWanted: (memory: Persistent) => boolean): void {
    for (const memory of this.#waiting.splice(0, this.#waiting.findIndex(isWanted) + 1)) this.#reach(memory);
  }

  #reach({ term, vote, log }: Persistent): void {
    const { judge, id: node, disk } = this;
    const isNewVote = vote !== (term === disk.term ? disk.vote : NONE);
    if (isNewVote && vote === NONE)
      judge.accuse(node, 'one-vote', `forgets its vote for ${judge.nameOf(disk.vote)} in term ${term}`);
    else if (isNewVote) judge.take({ kind: 'vote', node, term, candidate: vote });
    if (term !== disk.term || log !== disk.log) judge.take({ kind: 'store', node, term, log });
  }
}
