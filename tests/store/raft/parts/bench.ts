/**
 * The bare state of a core. A test puts it into an exact situation, calls one rule, and looks at what the rule has sent and decided.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { chooseFlow } from '../../../../src/store/raft/choose-flow.ts';
import { resolveConfig } from '../../../../src/store/raft/config.ts';
import type { Link } from '../../../../src/store/raft/flow/link.ts';
import { PacedFlow } from '../../../../src/store/raft/flow/paced-flow.ts';
import { type PeerMessage, raftId } from '../../../../src/store/raft/index.ts';
import { RaftLog } from '../../../../src/store/raft/log/log.ts';
import { restoreConfiguration } from '../../../../src/store/raft/membership.ts';
import { RaftState } from '../../../../src/store/raft/state.ts';
import type { Progress } from '../../../../src/store/raft/tracker/progress.ts';
import type { Decision } from '../../../../src/store/raft/types/decision.ts';
import type { MemoryLog } from '../memory-log.ts';
import { DRAWN_TICKS, ELECTION_TICKS, entry, type NodeOptions, SingleNode } from '../single-node.ts';

function describe(message: PeerMessage): string {
  const { to, type } = message;
  if (type === 'AppendEntries')
    return `${to}: after ${message.prevLogIndex} [${message.entries.map(({ index }) => index)}]`;
  if (type === 'Heartbeat') return `${to}: ${message.quiet === true ? 'quiet' : type}`;
  return `${to}: ${type}`;
}

/** Node 1 as a follower without a leader. By default its log has one entry, of term 1, and the whole log is committed and applied. */
export class Bench {
  readonly state: RaftState;
  readonly storage: MemoryLog;
  readonly decisions: Decision[] = [];

  constructor(options: NodeOptions = {}) {
    const { id, voters, outgoing, learners, log = [1], snapshot, term, vote, commit, ...settings } = options;
    this.storage = new SingleNode({ ...options, log, checkQuorum: true }).storage;
    const config = resolveConfig({
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: 2,
      drawElectionTimeout: () => DRAWN_TICKS,
      flow: 'paced',
      ...settings,
      id: raftId(1),
    });
    const limits = { maxApplyingBytes: Number.POSITIVE_INFINITY, applyUnstable: true };
    const state = new RaftState(config, new RaftLog(this.storage, limits), chooseFlow);
    restoreConfiguration(state, this.storage.initialState().confState);
    state.log.commitTo(commit ?? state.log.lastIndex);
    state.log.appliedTo(state.log.committed, 0);
    state.term = term ?? state.log.lastTerm;
    state.vote = raftId(vote ?? 0);
    state.electionTimeout = DRAWN_TICKS;
    state.listener = {
      watchesRequests: true,
      decided: decision => this.decisions.push(decision),
      stepped: () => {},
    };
    this.state = state;
  }

  member(id: number): Progress {
    const progress = this.state.tracker.get(raftId(id));
    assert.ok(progress, `${id} is no member`);
    return progress;
  }

  link(id: number): Link {
    const { flow } = this.state;
    assert.ok(flow instanceof PacedFlow);
    return flow.links.of(this.member(id));
  }

  /** Changes the progress of a member, and what the flow knows about its link. */
  set(id: number, fields: Partial<Progress & Link>): void {
    for (const [name, value] of Object.entries(fields))
      Object.assign(name in this.member(id) ? this.member(id) : this.link(id), { [name]: value });
  }

  /** Returns the members for which a flag is set. */
  those(flag: 'isDeferred' | 'isReplyOptional' | 'recentActive'): readonly number[] {
    const ids = this.state.tracker.members.map(({ id }) => id);
    return ids.filter(id => (flag === 'recentActive' ? this.member(id) : this.link(id))[flag as never]);
  }

  /** Appends entries to the log, and sends nothing. */
  append(...texts: readonly string[]): void {
    const { log, term } = this.state;
    log.append(texts.map((text, at) => entry(log.lastIndex + 1 + at, term, text)));
  }

  /** Takes the messages that may leave at once. `2: after 1 [2,3]` stands for the entries 2 and 3 on their way to member 2. */
  sent(): readonly string[] {
    return this.state.takeOutbox().map(describe);
  }
}

/** Node 1 as a leader. Each member has replied, has the committed entries, and knows that they are committed. */
export function leading(options: NodeOptions = {}): Bench {
  const bench = new Bench(options);
  const { state } = bench;
  state.role = 'leader';
  state.leader = state.id;
  for (const progress of state.tracker.members) {
    progress.match = state.log.committed;
    progress.becomeReplicate();
    // The leader never sends the commit index to itself.
    progress.sentCommit = progress.id === state.id ? 0 : state.log.committed;
    progress.recentActive = true;
  }
  return bench;
}
