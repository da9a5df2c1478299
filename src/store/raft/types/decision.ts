/**
 * What the core has decided, and why. The rule that takes a decision also reports it, so no reader has to guess the reason.
 *
 * `Member` is the type by which a decision names other nodes: their raft ids in the core, and their numbers outside a node.
 *
 * @module
 */
import type { RaftId } from './ids.ts';
import type { Role } from './ready.ts';

export interface EntryPosition {
  readonly index: number;
  readonly term: number;
}

export type RefusalReason<Member = RaftId> =
  /** The voter is in a later term than the one that the candidate asks for. */
  | { readonly why: 'newer-term'; readonly term: number }
  | { readonly why: 'has-voted'; readonly votedFor: Member }
  /** The term already has its leader. */
  | { readonly why: 'has-leader'; readonly leader: Member }
  /** The last entries of both logs (paper 5.4.1). */
  | { readonly why: 'log-behind'; readonly own: EntryPosition; readonly candidate: EntryPosition }
  /** With these two reasons, the voter sends no reply. */
  | { readonly why: 'hears-leader'; readonly leader: Member }
  | { readonly why: 'just-started' };

export type StepDownReason<Member = RaftId> =
  | { readonly why: 'newer-term'; readonly term: number; readonly from: Member }
  /** No majority has replied for an election timeout. */
  | { readonly why: 'no-majority' }
  | { readonly why: 'removed' };

export type Decision<Member = RaftId> =
  | {
      readonly kind: 'vote-refused';
      readonly candidate: Member;
      /** The term that the candidate asks for. */
      readonly term: number;
      readonly isPreVote: boolean;
      readonly reason: RefusalReason<Member>;
    }
  | { readonly kind: 'pre-vote-won' }
  /** `firstEntry` is the empty entry with which the leader begins its term. */
  | { readonly kind: 'elected'; readonly votes: readonly Member[]; readonly firstEntry: EntryPosition }
  /** So many voters have refused that the candidate cannot get a majority. */
  | { readonly kind: 'defeated' }
  /** A candidate has learned of a later term. */
  | { readonly kind: 'withdrew'; readonly term: number; readonly from: Member }
  | { readonly kind: 'stepped-down'; readonly term: number; readonly reason: StepDownReason<Member> }
  /** A majority has acknowledged `entry`, which is of the leader's term. This commits all entries after `previousCommit`. */
  | {
      readonly kind: 'committed';
      readonly entry: EntryPosition;
      readonly previousCommit: number;
      readonly acknowledgedBy: readonly Member[];
    }
  /** A majority has acknowledged `entry`, but the entry is older than the leader's `term` (paper 5.4.2). */
  | { readonly kind: 'commit-withheld'; readonly entry: EntryPosition; readonly term: number }
  /** The leader holds a read back, because it has not committed an entry of its own `term` yet. */
  | { readonly kind: 'read-deferred'; readonly context: string; readonly term: number }
  /** A majority has replied to a heartbeat that the leader sent after it got the read. */
  | { readonly kind: 'read-confirmed'; readonly context: string }
  /** The node has rejected a message of a former leader, because the node is in the later `term`. */
  | { readonly kind: 'leader-outdated'; readonly leader: Member; readonly term: number }
  /** The follower's log lacks the entry that precedes the leader's new entries. `ownTerm`: it has another entry there. */
  | {
      readonly kind: 'append-rejected';
      readonly leader: Member;
      readonly previous: EntryPosition;
      readonly ownTerm: number | null;
      /** Set if the follower has committed that other entry. This happens only if a rule is broken. */
      readonly isCommitted?: true;
    }
  /** The follower has rejected what follows the entry `rejected`, so the leader continues with the earlier entry `nextIndex`. */
  | {
      readonly kind: 'stepped-back';
      readonly follower: Member;
      readonly rejected: number;
      readonly nextIndex: number;
    }
  /**
   * Compaction has removed entries that the follower needs. The snapshot ends at the entry `index`. The core only asks for a snapshot, so
   * the code that begins the transfer reports this.
   */
  | { readonly kind: 'snapshot-sent'; readonly follower: Member; readonly index: number }
  /** The follower replaces its log and its data with a snapshot that ends at the entry `index`. */
  | { readonly kind: 'snapshot-accepted'; readonly leader: Member; readonly index: number }
  /** The follower has deleted `own` and all later entries, because the leader has `replacement` at the same index. */
  | {
      readonly kind: 'truncated';
      readonly leader: Member;
      readonly own: EntryPosition;
      readonly replacement: EntryPosition;
    };

export type DecisionOf<Kind extends Decision['kind'], Member = RaftId> = Extract<
  Decision<Member>,
  { readonly kind: Kind }
>;

/** A step of an election that needs no reason. Pictures of the cluster are drawn from these steps. */
export type ElectionStep<Member = RaftId> =
  /** The role, the term or the leader has changed. A pre-candidate or a candidate reports this for each of its rounds. */
  | { readonly kind: 'became'; readonly role: Role; readonly term: number; readonly leader: Member | null }
  /** The node has agreed to a request. `term` is the term that the candidate asks for. */
  | {
      readonly kind: 'granted';
      readonly candidate: Member;
      readonly term: number;
      readonly isPreVote: boolean;
    }
  /** A vote or a pre-vote has arrived. `votes` are all that count in this round. The node's own vote counts once it is durable. */
  | { readonly kind: 'counted'; readonly votes: readonly Member[] };

/** Receives the decisions of one core. It must not call the core. */
export interface DecisionListener {
  /** Whether the core also reports the decisions that every write or read causes: `committed`, `commit-withheld` and `read-confirmed`. */
  readonly watchesRequests: boolean;
  decided(decision: Decision): void;
  stepped(step: ElectionStep): void;
}

export const NO_LISTENER: DecisionListener = { watchesRequests: false, decided: () => {}, stepped: () => {} };
