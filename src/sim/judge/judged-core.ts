/**
 * Translates what one Raft core does into steps. It compares the core's state before and after each input, so it needs no help from the code
 * that it judges.
 *
 * @module
 */
import type { Raft } from '../../store/raft/raft.ts';
import type { RaftState } from '../../store/raft/state.ts';
import type { Message } from '../../store/raft/types/message.ts';
import type { ReadState } from '../../store/raft/types/ready.ts';
import type { Snapshot } from '../../store/raft/types/snapshot.ts';
import type { Log } from '../spec/log.ts';
import { membersText } from '../spec/step-text.ts';
import { intercept } from './intercept.ts';
import { areSameMembers, type Judge, type OpenRead, withEntries } from './judge.ts';
import type { JudgedMember, Persistent } from './judged-member.ts';

export class JudgedCore {
  /** Called when the core passes a confirmed read to its driver. */
  onConfirmed: (request: OpenRead) => void = () => {};
  readonly #judge: Judge;
  readonly #member: JudgedMember;
  readonly #state: RaftState;
  readonly #promisedTicks: number;
  #memory: Persistent;
  #snapshot: Snapshot | null = null;
  #commit = 0;
  #leadsTerm = 0;
  /** Number of the core's `readStates` that are judged. */
  #readCount = 0;
  /** The contexts that this start of the node has used, and that have no answer yet. */
  readonly #contexts = new Set<string>();
  readonly #sent = new WeakSet<Message>();

  /** Call `member.recovered` first. */
  constructor(member: JudgedMember, raft: Raft, promisedTicks: number) {
    this.#judge = member.judge;
    this.#member = member;
    this.#state = raft.inspect();
    this.#promisedTicks = promisedTicks;
    this.#memory = member.disk;
    this.#watchInputs(raft);
    this.#watchOutputs(raft);
    this.#learn();
  }

  /** Judges all that the core has done since the last call. */
  look(): void {
    if (this.#judge.hasFailed) return;
    const { id, term, vote, role, log, readStates } = this.#state;
    const before = this.#memory;
    const current = this.#currentLog();
    if (term !== before.term || vote !== before.vote || current !== before.log) {
      this.#memory = { term, vote, log: current };
      this.#member.changed(this.#memory);
    }
    // Nothing holds a node back once it has won its pre-vote.
    if (role === 'pre-candidate') this.#member.meansToCampaign(term + 1);
    if (role === 'leader') this.#lookAtLeader(before.log);
    else this.#leadsTerm = 0;
    if (log.committed !== this.#commit || current !== before.log) this.#learn();
    if (readStates.length > this.#readCount)
      for (const read of readStates.slice(this.#readCount)) this.#confirm(id, read);
    this.#readCount = readStates.length;
  }

  #watchInputs(raft: Raft): void {
    intercept(raft, 'step', step => message => {
      this.look();
      step(message);
      this.#received(message);
      this.look();
    });
    intercept(raft, 'tick', tick => () => {
      this.look();
      this.#member.ticked();
      tick();
    });
    intercept(raft, 'applyConfChange', apply => (change, index) => {
      this.look();
      return apply(change, index);
    });
    intercept(raft, 'readIndex', readIndex => context => {
      this.look();
      if (!this.#contexts.has(context))
        this.#judge.requests.set(`${raft.id} ${context}`, this.#judge.beginRead(raft.id));
      this.#contexts.add(context);
      readIndex(context);
      this.look();
    });
  }

  #watchOutputs(raft: Raft): void {
    intercept(this.#state, 'send', send => message => {
      send(message);
      if (message.type !== 'ReadIndexReply' && message.type !== 'TimeoutNow') return;
      // A leader may put a message into its outbox again.
      if (this.#sent.has(message)) return;
      this.#sent.add(message);
      this.look();
      if (message.type === 'ReadIndexReply') this.#confirm(message.to, message);
      else this.#judge.take({ kind: 'transfer', node: raft.id, term: message.term });
    });
    intercept(raft, 'ready', takeReady => () => {
      this.look();
      const ready = takeReady();
      this.#readCount = 0;
      for (const read of ready.readStates) this.#passOn(read);
      return ready;
    });
  }

  #received({ type, term }: Message): void {
    const state = this.#state;
    const isFromLeader = type === 'AppendEntries' || type === 'Heartbeat' || type === 'InstallSnapshot';
    if (isFromLeader && term === state.term) this.#member.heard(term, this.#promisedTicks);
    // The sender has confirmed this read, not the receiver.
    if (type === 'ReadIndexReply') this.#readCount = state.readStates.length;
  }

  #currentLog(): Log {
    const { id, log } = this.#state;
    const { snapshot } = log.unstable;
    const isRestored = snapshot !== null && snapshot !== this.#snapshot;
    this.#snapshot = snapshot;
    const { lastIndex } = log;
    let kept = (isRestored ? this.#judge.logOf(id, snapshot) : this.#memory.log).upTo(lastIndex);
    while (kept.index >= log.unstable.offset && kept.term !== log.term(kept.index))
      kept = kept.upTo(kept.index - 1);
    if (kept.index === lastIndex || this.#judge.hasFailed) return kept;
    return withEntries(kept, log.entries(kept.index + 1, lastIndex + 1, Number.POSITIVE_INFINITY));
  }

  #lookAtLeader(before: Log): void {
    const judge = this.#judge;
    const { id: node, term } = this.#state;
    const { log } = this.#memory;
    if (this.#leadsTerm !== term)
      judge.take({ kind: 'lead', node, term, log: before, applied: this.#applied() });
    this.#leadsTerm = term;
    if (!log.startsWith(before)) judge.take({ kind: 'append', node, term, log });
    for (let index = before.index + 1; index <= log.index; index++) {
      judge.take({ kind: 'append', node, term, log: log.upTo(index) });
      judge.appendedAt.set(log.upTo(index), judge.world.lastRead.number);
    }
    const index = this.#state.log.committed;
    if (index > this.#commit) judge.take({ kind: 'commit', node, term, index, applied: this.#applied() });
  }

  #learn(): void {
    const { id: node, term } = this.#state;
    const { committed } = this.#state.log;
    const { log } = this.#memory;
    if (committed < this.#commit)
      this.#judge.accuse(node, 'commit-went-back', `commits ${committed} after ${this.#commit}`);
    this.#commit = committed;
    this.#judge.take({ kind: 'learn', node, term, log, prefix: log.upTo(committed) });
    // A new member may know no members before its first entry.
    if (committed > 0) this.#applied();
  }

  /** Returns the prefix whose members the core counts. The core learns of an applied change before its applied index moves. */
  #applied(): Log {
    const { id, log, tracker } = this.#state;
    const least = Math.max(log.applied, log.unstable.snapshot?.index ?? 0);
    let prefix = this.#memory.log.upTo(this.#commit).lastChange;
    while (!areSameMembers(prefix.members, tracker.configuration)) {
      if (prefix.index <= least) {
        const [found, right] = [tracker.configuration, prefix.members].map(each =>
          membersText(each, this.#judge.nameOf),
        );
        this.#judge.accuse(
          id,
          'committed-members',
          `counts the voters ${found}, but its applied log has ${right}`,
        );
        break;
      }
      prefix = prefix.previousChange;
    }
    return prefix;
  }

  #confirm(reader: number, { context, index }: ReadState): void {
    const { id: node, term } = this.#state;
    const request = this.#judge.requests.get(`${reader} ${context}`);
    if (request === undefined) return;
    this.#judge.take({
      kind: 'confirm',
      node,
      term,
      read: request.read,
      index,
      by: 'quorum',
      applied: this.#applied(),
    });
    request.confirmedAt = Math.min(request.confirmedAt, index);
  }

  #passOn({ context, index }: ReadState): void {
    const { id } = this.#state;
    const request = this.#judge.requests.get(`${id} ${context}`);
    if (request === undefined || !this.#contexts.delete(context)) return;
    this.#judge.requests.delete(`${id} ${context}`);
    if (index < request.confirmedAt)
      this.#judge.accuse(id, 'read-index', `takes ${index} for a read index, which no leader has confirmed`);
    this.onConfirmed(request);
  }
}
