/**
 * The record of a write, a read or an election that a user follows. It contains only what the router has seen and what the nodes
 * have reported.
 *
 * @module
 */
import type { EntryPosition } from '../../../store/raft/types/decision.ts';
import type { Answer, Fact, FollowedMessage } from '../reasons/fact.ts';

export type Subject =
  /** `origin` is the node that got the command. `command` is the beginning of the command, one character for each byte. */
  | { readonly kind: 'write' | 'read'; readonly origin: number; readonly command: string }
  | { readonly kind: 'election' | 'repair' };

export interface Milestone {
  readonly name: string;
  readonly isReached: boolean;
}

/** One entry that contains the write, and the nodes whose logs have it. */
export interface WriteCopy {
  readonly entry: EntryPosition;
  readonly storedBy: readonly number[];
}

export interface WriteProgress {
  /** The entry that contains the write; null: no log has the write. */
  readonly entry: EntryPosition | null;
  /** The leader that appended the entry; null: it is unknown. */
  readonly appendedBy: number | null;
  /** The nodes whose logs have the entry. */
  readonly storedBy: readonly number[];
  readonly isCommitted: boolean;
  readonly appliedBy: readonly number[];
  /** `entry`, and the other entries that contain the write because it was sent again. */
  readonly copies: readonly WriteCopy[];
}

export interface FollowedStep {
  /** Counts the steps from 1. */
  readonly number: number;
  /** What has happened since the previous step, as data and in words. */
  readonly facts: readonly Fact[];
  readonly text: string;
  /** The messages that have arrived or were lost since the previous step. */
  readonly messages: readonly FollowedMessage[];
}

export interface Followed {
  /** Increases with each thing that is followed. */
  readonly id: number;
  readonly subject: Subject;
  readonly quorum: number;
  readonly milestones: readonly Milestone[];
  readonly step: FollowedStep;
  /** The sentences of the steps before `step`, oldest first. */
  readonly earlierSteps: readonly string[];
  /** The messages in flight. The first one is the next to arrive. */
  readonly inFlight: readonly FollowedMessage[];
  /** All messages that have arrived or were lost, without repetitions. */
  readonly messages: readonly FollowedMessage[];
  /** Whether the cluster sent too many messages to record them all. */
  readonly isIncomplete: boolean;
  /** Null unless a write is followed. */
  readonly write: WriteProgress | null;
  /** Why the write waits, or what has committed it, in the words of the steps. */
  readonly standing: string;
  readonly answer: Answer | null;
  /** Whether nothing more will be recorded. */
  readonly isOver: boolean;
}
