/**
 * Finds the damage that follows when the lab turns a rule off, using only the traces of the nodes: a broken property of figure 3 in the Raft
 * paper, or a vote or acknowledgement that is taken back. The simulator's judge would stop at the first wrong step, before anything is lost.
 *
 * @module
 */

import { Violation, type ViolationKind } from '../../../../src/sim/checks/violation.ts';
import type { Machine } from '../../../../src/sim/machine/machine.ts';
import { nodeOf } from '../../../../src/store/node/peer-id.ts';
import { entryHash, type TraceEvent } from '../../../../src/store/node/trace/trace.ts';
import { NONE, type RaftId } from '../../../../src/store/raft/types/ids.ts';
import type { NodeStorage } from '../../../../src/store/storage/node-storage.ts';
import { EMPTY_PREFIX, LogView } from './log-view.ts';

/** A log entry that a node found when it recovered. */
export interface FoundEntry {
  readonly index: number;
  readonly term: number;
  readonly hash: string;
}

/** The log of a node after recovery: the entries from `base` + 1 on, and the snapshot that the state machine was loaded from. */
export interface RecoveredLog {
  readonly base: number;
  readonly snapshotIndex: number;
  readonly entries: readonly FoundEntry[];
}

/** Returns the log that a starting node has found. */
function recoveredLog(storage: NodeStorage): RecoveredLog {
  const base = storage.firstIndex() - 1;
  const entries: FoundEntry[] = [];
  while (base + entries.length < storage.lastIndex()) {
    for (const entry of storage.entries(base + entries.length + 1, storage.lastIndex() + 1, 1 << 20))
      entries.push({ index: entry.index, term: entry.term, hash: entryHash(entry) });
  }
  return { base, snapshotIndex: storage.snapshot()?.index ?? 0, entries };
}

interface NodeView {
  readonly log: LogView;
  commit: number;
  /** Highest index that is durable and was acknowledged to other nodes. */
  acked: number;
  leads: boolean;
  term: number;
  /** Term in which entries of the log were last replaced. */
  truncateTerm: number;
  /** Highest term in which the node voted or acknowledged entries. */
  boundTerm: number;
  readonly votes: Map<number, number>;
  leaderUnchecked: boolean;
}

/** Returns the voting nodes according to the leader. Null: skip the check, because the membership is changing. */
export type VotersSeenBy = (node: number) => readonly number[] | null;

const MAX_TERM = 2 ** 20;

const nameOf = (vote: number | undefined): string =>
  vote === undefined || vote === NONE ? 'nobody' : `n${nodeOf(vote as RaftId)}`;

const namesOf = (nodes: readonly number[]): string => nodes.map(node => `n${node}`).join(', ');

/** Says which nodes have something on disk although a majority must have it. */
const onDisk = (what: string, holders: readonly number[], voters: readonly number[]): string => {
  const where = holders.length === 0 ? 'on no disk' : `only on the disks of ${namesOf(holders)}`;
  return `${what} is ${where}; a majority of ${namesOf(voters)} must have it`;
};

export function watchLogDamage(machine: Machine): void {
  const damage = new LogDamage(machine.time.now, node => machine.group.votersSeenBy(node));
  machine.listen({
    renewed: ({ index }) => damage.forget(index),
    recovered: ({ index }, storage) => damage.recovered(index, recoveredLog(storage)),
    traced: ({ index }, event) => damage.observe(index, event),
    turned: ({ index }) => damage.turnEnded(index),
  });
}

export class LogDamage {
  readonly #nodes = new Map<number, NodeView>();
  readonly #leaders = new Map<number, number>();
  /** All entries that any node ever knew to be committed. */
  readonly #committed = new LogView();
  /** The term in which each entry was committed, by index. */
  readonly #commitTerms: number[] = [];
  /** Hash of the log prefix by (index, term). It must be the same on all nodes. */
  readonly #prefixes = new Map<number, number>();
  readonly #votersSeenBy: VotersSeenBy;
  readonly #nowMs: () => number;

  constructor(nowMs: () => number, votersSeenBy: VotersSeenBy) {
    this.#nowMs = nowMs;
    this.#votersSeenBy = votersSeenBy;
  }

  /** Must be called when a node restarts, before its `start` event. `found` is what recovery found. */
  recovered(node: number, found: RecoveredLog): void {
    const view = this.#view(node);
    const promised = new Map<number, string>();
    for (let index = found.snapshotIndex + 1; index <= view.acked; index += 1) {
      const entry = view.log.at(index);
      if (entry !== undefined) promised.set(index, `${entry.term} ${entry.hash}`);
    }
    view.log.restart(found.base, this.#committed.prefixAt(found.base) ?? EMPTY_PREFIX);
    for (const entry of found.entries) {
      view.log.append(entry.index, entry.term, entry.hash);
      const before = promised.get(entry.index);
      promised.delete(entry.index);
      if (before !== undefined && before !== `${entry.term} ${entry.hash}`) {
        this.#fail(
          'acknowledged-entry-lost',
          `n${node} acknowledged ${entry.index} as ${before} and has another now`,
        );
      }
    }
    for (const index of promised.keys()) {
      this.#fail('acknowledged-entry-lost', `n${node} acknowledged entry ${index} and has it no more`);
    }
    view.commit = found.snapshotIndex;
    view.leads = false;
  }

  /** Must be called when the node starts again under a new identity. Its earlier votes and acknowledgements do not bind the new identity. */
  forget(node: number): void {
    this.#nodes.delete(node);
  }

  observe(node: number, event: TraceEvent): void {
    const view = this.#view(node);
    switch (event.ev) {
      case 'start':
        this.#started(node, view, event.term, event.vote);
        return;
      case 'term':
        view.term = event.term;
        view.leads = false;
        return;
      case 'vote':
        this.#voted(node, view, event.term, event.for);
        return;
      case 'leader':
        this.#elected(node, view, event.term);
        return;
      case 'step-down':
        view.leads = false;
        return;
      case 'append':
        this.#appended(node, view, event);
        return;
      case 'truncate':
        this.#truncated(node, view, event.from);
        return;
      case 'ack':
        // The disk may report a sync late. If a later leader has replaced entries in the meantime, the report does not apply to this log.
        if (event.term >= view.truncateTerm) view.acked = Math.max(view.acked, event.index);
        return;
      case 'commit':
        this.#commits(node, view, event.index);
        return;
      case 'apply':
        this.#applied(node, event);
        return;
      case 'snapshot':
      case 'state':
        return;
      case 'install':
        this.#installed(node, view, event.index);
        return;
    }
  }

  /** Runs the checks that need all events of a turn. */
  turnEnded(node: number): void {
    const view = this.#view(node);
    if (!view.leaderUnchecked) return;
    view.leaderUnchecked = false;
    // A slow candidate may win its term after a leader of a later term has committed entries. Those entries bind only the leaders of later terms.
    let index = this.#committed.lastIndex;
    while (index > 0 && (this.#commitTerms[index] ?? 0) >= view.term) index -= 1;
    const own = view.log.prefixAt(index);
    const isCompacted = own === undefined && index < view.log.lastIndex;
    this.#demandOfCommitted(
      index === 0 || isCompacted || own === this.#committed.prefixAt(index),
      'leader-completeness',
      [index],
      () => `n${node} leads, but its log differs from the committed entries 1 to ${index}`,
    );
  }

  #view(node: number): NodeView {
    let view = this.#nodes.get(node);
    if (view === undefined) {
      view = {
        log: new LogView(),
        commit: 0,
        acked: 0,
        leads: false,
        term: 0,
        truncateTerm: 0,
        boundTerm: 0,
        votes: new Map(),
        leaderUnchecked: false,
      };
      this.#nodes.set(node, view);
    }
    return view;
  }

  #fail(kind: ViolationKind, message: string): never {
    throw new Violation(kind, this.#nowMs(), message);
  }

  #demand(holds: boolean, kind: ViolationKind, message: () => string): void {
    if (!holds) this.#fail(kind, message());
  }

  /** Like `#demand`, for a violation that is about committed entries. */
  #demandOfCommitted(
    holds: boolean,
    kind: ViolationKind,
    indexes: readonly number[],
    message: () => string,
  ): void {
    if (holds) return;
    const entries = indexes.flatMap(index => {
      const term = this.#committed.at(index)?.term;
      return term === undefined ? [] : { index, term };
    });
    throw new Violation(kind, this.#nowMs(), message(), entries);
  }

  #started(node: number, view: NodeView, term: number, vote: number): void {
    view.term = term;
    this.#demand(
      term >= view.boundTerm,
      'term-went-back',
      () => `n${node} starts in term ${term} after ${view.boundTerm}`,
    );
    const voted = view.votes.get(term);
    this.#demand(
      voted === undefined || voted === vote,
      'vote-changed',
      () =>
        `n${node} voted for ${nameOf(voted)} in term ${term}, and remembers a vote for ${nameOf(vote)} after its restart`,
    );
    if (vote !== NONE) view.votes.set(term, vote);
  }

  #voted(node: number, view: NodeView, term: number, candidate: number): void {
    const before = view.votes.get(term);
    this.#demand(
      before === undefined || before === candidate,
      'vote-changed',
      () => `n${node} voted for ${nameOf(before)} and for ${nameOf(candidate)} in term ${term}`,
    );
    view.votes.set(term, candidate);
    view.boundTerm = Math.max(view.boundTerm, term);
  }

  #elected(node: number, view: NodeView, term: number): void {
    const other = this.#leaders.get(term);
    this.#demand(
      other === undefined || other === node,
      'election-safety',
      () => `n${other} and n${node} both led in term ${term}`,
    );
    this.#leaders.set(term, node);
    this.#demand(
      view.votes.has(term),
      'election-not-durable',
      () => `n${node} leads in term ${term}, but has not stored its own vote`,
    );
    this.#checkElected(node, term);
    view.leads = true;
    view.leaderUnchecked = true;
  }

  /** Only durable votes count. Otherwise a node could forget its vote in a restart and vote again. */
  #checkElected(node: number, term: number): void {
    const voters = this.#votersSeenBy(node);
    if (voters === null) return;
    const electors = voters.filter(voter => {
      const vote = this.#nodes.get(voter)?.votes.get(term);
      return vote !== undefined && nodeOf(vote as RaftId) === node;
    });
    this.#demand(
      electors.length * 2 > voters.length,
      'election-not-durable',
      () => `n${node} leads in term ${term}, but ${onDisk('the vote for it', electors, voters)}`,
    );
  }

  #appended(node: number, view: NodeView, event: FoundEntry): void {
    const { index, term, hash } = event;
    const entry = view.log.append(index, term, hash);
    if (entry === undefined)
      this.#fail('log-matching', `n${node} appended ${index} after ${view.log.lastIndex}`);
    const key = index * MAX_TERM + term;
    const known = this.#prefixes.get(key);
    this.#demand(
      known === undefined || known === entry.prefix,
      'log-matching',
      () => `n${node} has another log than others up to entry ${index} of term ${term}`,
    );
    this.#prefixes.set(key, entry.prefix);
    if (view.commit >= index) this.#recordCommitted(node, view, view.commit);
  }

  #truncated(node: number, view: NodeView, from: number): void {
    this.#demand(
      !view.leads,
      'leader-append-only',
      () => `n${node} leads and truncates its log from ${from}`,
    );
    this.#demandOfCommitted(
      from > view.commit,
      'committed-entry-truncated',
      [from],
      () => `n${node} truncates from ${from} although ${view.commit} is committed`,
    );
    const last = Math.min(view.log.lastIndex, this.#committed.lastIndex);
    for (let index = from; index <= last; index += 1) {
      this.#demandOfCommitted(
        view.log.prefixAt(index) !== this.#committed.prefixAt(index),
        'committed-entry-truncated',
        [index],
        () => `n${node} throws away entry ${index}, which is committed`,
      );
    }
    view.log.truncate(from);
    view.truncateTerm = view.term;
    view.acked = Math.min(view.acked, from - 1);
  }

  #commits(node: number, view: NodeView, index: number): void {
    this.#demand(
      index > view.commit,
      'commit-went-back',
      () => `n${node} commits ${index} after ${view.commit}`,
    );
    view.commit = index;
    this.#recordCommitted(node, view, index);
  }

  /** Entries that are not appended yet in this turn are recorded when they are appended. */
  #recordCommitted(node: number, view: NodeView, upTo: number): void {
    const last = Math.min(upTo, view.log.lastIndex);
    const known = Math.min(last, this.#committed.lastIndex);
    const own = view.log.prefixAt(known);
    this.#demand(
      own === undefined || own === this.#committed.prefixAt(known),
      'state-machine-safety',
      () => `n${node} has another entry committed at or below ${known} than others`,
    );
    for (let index = this.#committed.lastIndex + 1; index <= last; index += 1) {
      const entry = view.log.at(index);
      if (entry === undefined) return;
      this.#committed.append(index, entry.term, entry.hash);
      this.#commitTerms[index] = view.term;
      if (view.leads) this.#checkDurable(node, index, entry.prefix);
    }
  }

  #checkDurable(node: number, index: number, prefix: number): void {
    const voters = this.#votersSeenBy(node);
    if (voters === null) return;
    const holders = voters.filter(voter => {
      const view = this.#nodes.get(voter);
      return view !== undefined && view.acked >= index && view.log.prefixAt(index) === prefix;
    });
    this.#demandOfCommitted(
      holders.length * 2 > voters.length,
      'commit-not-durable',
      [index],
      () => `n${node} commits entry ${index}, but ${onDisk('the entry', holders, voters)}`,
    );
  }

  #applied(node: number, { index, term, hash }: FoundEntry): void {
    const entry = this.#committed.at(index);
    this.#demand(
      entry !== undefined && entry.term === term && entry.hash === hash,
      'state-machine-safety',
      () => `n${node} applies another entry at ${index} than was committed`,
    );
  }

  #installed(node: number, view: NodeView, index: number): void {
    const prefix = this.#committed.prefixAt(index);
    this.#demand(
      prefix !== undefined,
      'state-machine-safety',
      () => `n${node} installs a snapshot of ${index}, never committed`,
    );
    if (view.log.prefixAt(index) !== prefix) view.log.restart(index, prefix ?? EMPTY_PREFIX);
    view.commit = Math.max(view.commit, index);
    view.acked = Math.max(view.acked, index);
  }
}
