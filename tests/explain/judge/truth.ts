/**
 * Records what the Raft cores really are and do. It reads their state and their messages, and uses no report, status or trace.
 *
 * @module
 */
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { Outbox } from '../../../src/store/node/messages/outbox.ts';
import { nodeOf } from '../../../src/store/node/peer-id.ts';
import { Snapshots } from '../../../src/store/node/snapshots/snapshots.ts';
import { RaftLog } from '../../../src/store/raft/log/log.ts';
import { Raft } from '../../../src/store/raft/raft.ts';
import { RaftState } from '../../../src/store/raft/state.ts';
import { Tracker } from '../../../src/store/raft/tracker/tracker.ts';
import type { EntryPosition } from '../../../src/store/raft/types/decision.ts';
import { NONE, type RaftId } from '../../../src/store/raft/types/ids.ts';
import type { Message } from '../../../src/store/raft/types/message.ts';

/** From a time to a time, both included. */
export type Span = readonly [fromMs: number, toMs: number];

export interface TrueState {
  readonly atMs: number;
  readonly role: string;
  readonly term: number;
  readonly leader: number | null;
  readonly vote: number | null;
  /** With the node's own vote; 0 before it has counted any. */
  readonly votes: number;
  readonly first: number;
  readonly last: number;
  readonly lastTerm: number;
  readonly commit: number;
  readonly isStoringSnapshot: boolean;
  /** Also knows the entries that a snapshot has replaced. Null after the end of the log. */
  readonly termOf: (index: number) => number | null;
}

export interface TrueRound {
  readonly atMs: number;
  readonly candidate: number;
  readonly term: number;
  readonly isPreVote: boolean;
  votes: number;
  wonAtMs: number | null;
}

/** A message of another node, and what the core has done with it. */
export interface Handled {
  readonly atMs: number;
  readonly node: number;
  readonly from: number;
  readonly message: Message;
  readonly before: TrueState;
  readonly after: TrueState;
  /** The messages to the sender. */
  readonly replies: readonly Message[];
  /** For a leader: the entry that it would send to the sender next. */
  readonly next: number | undefined;
}

export interface Chunk {
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly index: number;
}

/** The value of a write whose fate the truth follows. */
export const markOf = (number: number): string => `mark${number}x`;
export const MARK = /mark\d+x/;

const nodeOrNull = (id: RaftId): number | null => (id === NONE ? null : nodeOf(id));

export class Truth {
  readonly rounds: TrueRound[] = [];
  readonly handled: Handled[] = [];
  readonly sentChunks: Chunk[] = [];
  readonly receivedChunks: Chunk[] = [];
  /** The first commit at each index. */
  readonly commits = new Map<number, { readonly term: number; readonly atMs: number }>();
  /** The entries that have a mark. */
  readonly marks = new Map<string, EntryPosition[]>();
  readonly #now: () => number;
  readonly #states = new Map<number, TrueState[]>();
  readonly #patches = new Patches();
  readonly #cores = new WeakMap<Tracker, RaftState>();
  /** The terms that each core has committed, by index. With a rule turned off, the cores disagree. */
  readonly #committed = new WeakMap<RaftState, number[]>();
  readonly #rounds = new WeakMap<RaftState, { readonly number: number; readonly round: TrueRound }>();
  #sent: Message[] = [];

  /** Create it after a mutant is installed, because a mutant may keep a message from the core. */
  constructor(now: () => number) {
    this.#now = now;
    const look = (core: RaftState | undefined): void => void (core && this.#look(core));
    const step = this.#step.bind(this);
    this.#patches.method(
      Raft,
      'step',
      original =>
        function (message) {
          step(this.inspect(), message, () => original.call(this, message));
        },
    );
    for (const name of ['tick', 'campaign', 'hasReady'] as const)
      this.#around(
        Raft,
        name,
        raft => look(raft.inspect()),
        raft => look(raft.inspect()),
      );
    // One message can give a candidate its last vote, and make it the leader.
    this.#around(
      Tracker,
      'recordVote',
      () => {},
      tracker => look(this.#cores.get(tracker)),
    );
    for (const name of ['send', 'sendAfterAppend'] as const)
      this.#around(RaftState, name, (core, message: Message) => {
        look(core);
        this.#sent.push(message);
      });
    this.#around(RaftLog, 'append', (_, entries: Parameters<RaftLog['append']>[0]) => {
      for (const { index, term, data } of entries)
        for (const [mark] of Buffer.from(data).toString('latin1').matchAll(new RegExp(MARK, 'g')))
          this.marks.getOrInsert(mark, []).push({ index, term });
    });
    const noteChunk = (chunks: Chunk[]) => (_: unknown, message: Parameters<Outbox['add']>[0]) => {
      if (message.type !== 'SnapshotChunk') return;
      chunks.push({
        atMs: now(),
        from: nodeOf(message.from),
        to: nodeOf(message.to),
        index: message.snapshot.index,
      });
    };
    this.#around(Outbox, 'add', noteChunk(this.sentChunks));
    this.#around(Snapshots, 'receiveChunk', noteChunk(this.receivedChunks));
  }

  /** Returns the states that a node has had in a span, with the one that it had at the beginning. */
  statesOf(node: number, [fromMs, toMs]: Span): readonly TrueState[] {
    const states = this.#states.get(node) ?? [];
    const first = Math.max(
      0,
      states.findLastIndex(({ atMs }) => atMs < fromMs),
    );
    return states.slice(first, states.findLastIndex(({ atMs }) => atMs <= toMs) + 1);
  }

  handledBy(node: number, [fromMs, toMs]: Span): readonly Handled[] {
    return this.handled.filter(one => one.node === node && one.atMs >= fromMs && one.atMs <= toMs);
  }

  isCommitted({ index, term }: EntryPosition, atMs: number): boolean {
    const commit = this.commits.get(index);
    return commit?.term === term && commit.atMs <= atMs;
  }

  [Symbol.dispose](): void {
    this.#patches.undo();
  }

  #around<Owner extends object>(
    owner: { readonly prototype: Owner },
    name: keyof Owner,
    before: (self: Owner, ...args: never[]) => void,
    after?: (self: Owner) => void,
  ): void {
    const wrap = (original: (...args: never[]) => unknown) =>
      function (this: Owner, ...args: never[]): unknown {
        before(this, ...args);
        const result = original.apply(this, args);
        after?.(this);
        return result;
      };
    this.#patches.method(owner, name, wrap as never);
  }

  #step(core: RaftState, message: Message, step: () => void): void {
    const before = this.#look(core);
    this.#sent = [];
    step();
    const after = this.#look(core);
    if (message.type.startsWith('Storage') || message.from === core.id || message.from === NONE) return;
    const replies = this.#sent.filter(({ to }) => to === message.from);
    const [node, from] = [nodeOf(core.id), nodeOf(message.from)];
    this.handled.push({
      atMs: this.#now(),
      node,
      from,
      message,
      before,
      after,
      replies,
      next: core.tracker.get(message.from)?.next,
    });
  }

  #look(core: RaftState): TrueState {
    const { id, role, term, tracker, log } = core;
    const { grantedVotes } = tracker;
    const now = {
      role,
      term,
      leader: nodeOrNull(core.leader),
      vote: nodeOrNull(core.vote),
      votes: grantedVotes.length === 0 ? 0 : new Set([id, ...grantedVotes]).size,
      first: log.firstIndex,
      last: log.lastIndex,
      lastTerm: log.lastTerm,
      commit: log.committed,
      isStoringSnapshot: log.unstable.snapshot !== null,
    };
    this.#cores.set(tracker, core);
    this.#lookAtRound(core, now.votes);
    const states = this.#states.getOrInsert(nodeOf(id), []);
    const before = states.at(-1);
    const fields = Object.keys(now) as (keyof typeof now)[];
    if (before !== undefined && fields.every(field => before[field] === now[field])) return before;
    const state = { ...now, atMs: this.#now(), termOf: this.#termsOf(core) };
    states.push(state);
    return state;
  }

  #termsOf(core: RaftState): TrueState['termOf'] {
    const { log } = core;
    const commit = log.committed;
    const committed = this.#committed.getOrInsert(core, [0]);
    for (let index = committed.length; index <= commit; index++) {
      const term = log.term(index) ?? this.commits.get(index)?.term ?? 0;
      committed.push(term);
      this.commits.getOrInsert(index, { term, atMs: this.#now() });
    }
    const open = Array.from({ length: log.lastIndex - commit }, (_, at) => log.term(commit + 1 + at));
    return index => (index <= commit ? committed[index] : open[index - commit - 1]) ?? null;
  }

  #lookAtRound(core: RaftState, votes: number): void {
    const { id, role, term, campaigns } = core;
    const isPreVote = role === 'pre-candidate';
    if (campaigns > (this.#rounds.get(core)?.number ?? 0) && role !== 'follower') {
      const round = {
        atMs: this.#now(),
        candidate: nodeOf(id),
        term: term + Number(isPreVote),
        isPreVote,
        votes: 0,
        wonAtMs: null,
      };
      this.rounds.push(round);
      this.#rounds.set(core, { number: campaigns, round });
    }
    const round = this.#rounds.get(core)?.round;
    if (round === undefined) return;
    round.votes = Math.max(round.votes, votes);
    if (role === 'leader') round.wonAtMs ??= this.#now();
  }
}
