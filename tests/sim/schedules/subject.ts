/**
 * What a hostile schedule needs from the cluster that it runs. Nodes are numbered from 0.
 *
 * @module
 */
import type { Judge } from '../../../src/sim/judge/judge.ts';

/** `leader` is any node that takes itself for the leader. */
export type Action = (node: number, leader: number) => void;

export interface Parcel {
  readonly from: number;
  readonly to: number;
  readonly deliver: () => void;
}

export interface Frozen {
  readonly disk: boolean;
  /** The node applies no entries, or does not run at all. */
  readonly thread: boolean;
}

/** The part of a subject that the ending of a schedule uses. */
export interface Recovery {
  /** Ends the subject's own faults, such as full disks, at all nodes but the `faulty` ones. */
  begin(faulty: readonly number[]): void;
  /** Submits a write that sets the mark. */
  writeMark(node: number): void;
  hasMark(node: number): boolean;
}

export interface Subject {
  readonly judge: Judge;
  readonly size: number;
  /** The actions beside the methods below. */
  readonly actions: readonly Action[];
  /** Null if the subject does not promise that a healthy majority commits. */
  readonly recovery: Recovery | null;
  idOf(node: number): number;
  leads(node: number): boolean;
  write(node: number): void;
  read(node: number): void;
  /** Asks the leader for a change of the members, which may concern the node. */
  changeMembers(node: number, leader: number): void;
  campaign(node: number): void;
  /** Lets the node replace the applied part of its log with a snapshot. */
  compact(node: number): void;
  /** Lets a tick pass. */
  tick(): void;
  /** Lets the node do all its work, and returns what it has sent. */
  work(node: number, frozen: Frozen): readonly Parcel[];
}
