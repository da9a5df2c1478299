/**
 * Records the own state of each Raft core in the simulator, without the reports of the nodes.
 *
 * @module
 */
import { Patches } from '../../../src/sim/mutants/mutant.ts';
import { nodeOf } from '../../../src/store/node/peer-id.ts';
import { Raft } from '../../../src/store/raft/raft.ts';
import type { RaftState } from '../../../src/store/raft/state.ts';
import { Tracker } from '../../../src/store/raft/tracker/tracker.ts';

export interface TrueState {
  readonly atMs: number;
  readonly role: string;
  readonly term: number;
  /** With the node's own vote; 0 before it has counted any. */
  readonly votes: number;
  readonly first: number;
  /** Null while the node stores a snapshot. The trace has the entries after a snapshot only when it is stored. */
  readonly last: number | null;
}

export interface TrueLog {
  readonly atMs: number;
  readonly commit: number;
  /** The terms of the entries after `commit`. */
  readonly open: readonly (number | undefined)[];
}

export interface TrueRound {
  readonly atMs: number;
  readonly candidate: number;
  readonly term: number;
  readonly isPreVote: boolean;
  votes: number;
  hasWon: boolean;
  /** The nodes that have handled a request of the candidate during the round. */
  readonly reached: Set<number>;
}

export const nowMs = (): number => Number(process.hrtime.bigint()) / 1e6;

function during<State extends { readonly atMs: number }>(
  states: readonly State[],
  fromMs: number,
  toMs: number,
): readonly State[] {
  const first = states.findLastIndex(({ atMs }) => atMs < fromMs);
  return states.slice(Math.max(0, first)).filter(({ atMs }, at) => at === 0 || atMs <= toMs);
}

export class Truth {
  readonly states = new Map<number, TrueState[]>();
  readonly logs = new Map<number, TrueLog[]>();
  /** The term of each committed entry, by its index. */
  readonly committed = new Map<number, number>();
  readonly rounds: TrueRound[] = [];
  /** The messages of elections that a core has handled, as `type from to`. */
  readonly handled: string[] = [];
  /** The entries that a leader's message has removed from a log, as `node first last`. */
  readonly deletions: string[] = [];
  readonly #patches = new Patches();
  readonly #cores = new WeakMap<Tracker, RaftState>();
  readonly #rounds = new WeakMap<RaftState, { readonly number: number; readonly round: TrueRound }>();

  constructor() {
    const look = (state: RaftState | undefined): void => state && this.look(state);
    const [cores, handle, { deletions }] = [this.#cores, this.#handle.bind(this), this];
    for (const name of ['step', 'tick', 'campaign', 'hasReady'] as const) {
      this.#patches.method(
        Raft,
        name,
        original =>
          function (this: Raft, ...args: never[]) {
            look(this.inspect());
            if (name === 'step') handle(...(args as unknown as Parameters<Raft['step']>));
            const [{ type = '' } = {}] = args as { readonly type?: string }[];
            const { commitIndex, lastIndex } = this;
            const open = Array.from({ length: lastIndex - commitIndex }, (_, at) =>
              this.termAt(commitIndex + 1 + at),
            );
            const result: unknown = (original as (...args: never[]) => unknown).apply(this, args);
            const changed = open.findIndex((term, at) => this.termAt(commitIndex + 1 + at) !== term);
            if (type === 'AppendEntries' && changed >= 0)
              deletions.push(`${nodeOf(this.id)} ${commitIndex + 1 + changed} ${lastIndex}`);
            look(this.inspect());
            return result as never;
          },
      );
    }
    // One message can give a candidate its last vote, and make it the leader.
    this.#patches.method(
      Tracker,
      'recordVote',
      original =>
        function (id, granted) {
          const outcome = original.call(this, id, granted);
          look(cores.get(this));
          return outcome;
        },
    );
  }

  look(state: RaftState): void {
    const { id, role, term, tracker, log } = state;
    this.#cores.set(tracker, state);
    const { grantedVotes } = tracker;
    const votes = grantedVotes.length === 0 ? 0 : new Set([id, ...grantedVotes]).size;
    const last = log.unstable.snapshot === null ? log.lastIndex : null;
    const now = { atMs: nowMs(), role, term, votes, first: log.firstIndex, last };
    const states = this.states.get(nodeOf(id)) ?? [];
    this.states.set(nodeOf(id), states);
    if (JSON.stringify({ ...states.at(-1), atMs: now.atMs }) !== JSON.stringify(now)) states.push(now);
    this.#lookAtLog(state);
    const isPreVote = role === 'pre-candidate';
    if (state.campaigns > (this.#rounds.get(state)?.number ?? 0)) {
      const round = { atMs: now.atMs, candidate: nodeOf(id), term: term + Number(isPreVote), isPreVote };
      this.rounds.push({ ...round, votes: 0, hasWon: false, reached: new Set() });
      this.#rounds.set(state, { number: state.campaigns, round: this.rounds.at(-1) as TrueRound });
    }
    const round = this.#rounds.get(state)?.round;
    if (round === undefined) return;
    round.votes = Math.max(round.votes, votes);
    round.hasWon ||= role === 'leader';
  }

  /** Returns the states that a node has had between two times, with the one that it had at the first. */
  between(node: number, fromMs: number, toMs: number): readonly TrueState[] {
    return during(this.states.get(node) ?? [], fromMs, toMs);
  }

  /** Like `between`, for the log. */
  logsBetween(node: number, fromMs: number, toMs: number): readonly TrueLog[] {
    return during(this.logs.get(node) ?? [], fromMs, toMs);
  }

  /** Whether a log has the entry that was committed at this index. */
  has({ commit, open }: TrueLog, index: number): boolean {
    return (
      index <= commit ||
      (index <= commit + open.length && open[index - commit - 1] === this.committed.get(index))
    );
  }

  #lookAtLog({ id, log }: RaftState): void {
    const logs = this.logs.getOrInsert(nodeOf(id), []);
    const before = logs.at(-1);
    const commit = log.committed;
    for (let index = (before?.commit ?? 0) + 1; index <= commit; index++) {
      const term = log.term(index);
      if (term !== undefined) this.committed.set(index, term);
    }
    const open = Array.from({ length: log.lastIndex - commit }, (_, at) => log.term(commit + 1 + at));
    if (before?.commit !== commit || before.open.join() !== open.join())
      logs.push({ atMs: nowMs(), commit, open });
  }

  stop(): void {
    this.#patches.undo();
  }

  #handle({ type, from, to }: Parameters<Raft['step']>[0]): void {
    if (!type.includes('Vote') || from === to) return;
    this.handled.push(`${type} ${nodeOf(from)} ${nodeOf(to)}`);
    if (type.endsWith('Reply')) return;
    this.rounds
      .findLast(
        ({ candidate, isPreVote }) => candidate === nodeOf(from) && isPreVote === (type === 'PreVote'),
      )
      ?.reached.add(nodeOf(to));
  }
}
