/**
 * Views of the activities: the parts of the state that the activities update.
 *
 * @module
 */

import type { RecordedElection } from '../../cluster/common/actions/recorded-election.ts';
import type { ClientFaultStatus, ConnectedClient } from '../../cluster/control/clients/client-api.ts';
import type { EntryAt } from './selected.ts';

/** Panel that shows a step of the tour best. */
export type TourPanel = 'nodes' | 'log' | 'roles';

/** A part of the picture that a caption talks about. The screen must show it at every size. */
export type VisiblePart = 'timers' | 'terms' | 'votes' | 'values' | 'logs' | 'lengths' | 'snapshots';

/** Current view of the tour. */
export interface TourView {
  readonly scene: number;
  readonly scenes: number;
  readonly title: string;
  readonly panel: TourPanel;
  /** Absent in the traces of older versions. */
  readonly visible?: readonly VisiblePart[];
  readonly step: number;
  readonly steps: number;
  /** The question or the explanation. In the traces of older versions, the result replaces it. */
  readonly caption: string;
  /** What has happened; absent until the action is over. */
  readonly result?: string;
  /** Id of the last call that the screen leaves out, because it was sent before the scene. */
  readonly afterCall?: number;
  /** Ids of the calls whose replies an earlier step has shown. They give way to the picture. */
  readonly oldCalls?: readonly number[];
  /** The election that the result speaks of. */
  readonly election?: RecordedElection;
  /** The key that the scene writes, if its values matter. */
  readonly key?: string;
  /** Log entry that the caption explains; null or absent: none, or not yet. */
  readonly entry?: EntryAt | null;
  /**
   * `asking`: the user predicts the result. `reading`: the step waits for the user. `acting`: the step is running. `seen`: the
   * result was reached, and the next step waits. `reached` and `failed`: the scene is over. `interrupted`: the user
   * has changed the cluster, which ends the scene too.
   */
  readonly state: 'asking' | 'reading' | 'acting' | 'seen' | 'reached' | 'failed' | 'interrupted';
  /** Result of a finished scene, or the reason why it failed. Empty before the end. */
  readonly outcome: string;
  /** Present if the user has answered the question of this step. */
  readonly guess?: 'right' | 'wrong';
  /** The misconception behind a wrong answer. */
  readonly belief?: string;
  /** Whether the next step starts automatically. */
  readonly auto: boolean;
}

/** View of the live check, for the header. */
export interface LiveView extends LiveReport {
  readonly rate: number;
  /** Whether this screen started the load by itself. The load's key then does not count as a key of the user. */
  readonly isApart?: boolean;
  /** Reason why the load ended by itself; empty while it runs. */
  readonly problem: string;
}

export interface ScriptStepView {
  /** Line number in the file, from 1. */
  readonly line: number;
  readonly command: string;
  /** Number of enclosing `repeat`s. */
  readonly depth: number;
  readonly state: 'waiting' | 'running' | 'done' | 'failed';
  /** Whether the step was a call whose outcome is unknown. */
  readonly isUnknown?: boolean;
  /** Number of times that the step ran. */
  readonly runs: number;
  readonly elapsedMs: number;
  readonly answer: string;
}

export interface ScriptView {
  readonly name: string;
  readonly steps: readonly ScriptStepView[];
  readonly isPaused: boolean;
  readonly state: 'running' | 'done' | 'failed' | 'stopped';
  readonly elapsedMs: number;
}

/** The texts with which a script explains itself. */
export interface LessonView {
  /** Empty if the script has none. */
  readonly introduction: string;
  /** Empty before the first caption. */
  readonly caption: string;
  /** Whether the script waits for the user at each text. */
  readonly isGuided: boolean;
  readonly state: 'reading' | 'acting' | 'replaying' | 'ended';
}

export interface StoredKey {
  readonly key: string;
  /** The beginning of a string, or the first elements of a collection. */
  readonly value: string;
  /** Size of the value in bytes; null if it is not a string. */
  readonly bytes: number | null;
  /** Type and number of elements of a collection. */
  readonly type?: string;
  readonly elements?: number;
}

export interface ReplicaValue {
  readonly node: number;
  /** Null: the replica has no such key. */
  readonly value: string | null;
  /** Reason why the value could not be read; empty if it was read. */
  readonly problem: string;
  /** Whether the whole value differs from that of the newest replica. */
  readonly isDifferent?: boolean;
}

export interface SearchProgress {
  /** Number of keys that were searched, and number of those that match. */
  readonly searched: number;
  readonly matches: number;
  readonly isDone: boolean;
}

export interface StoreView {
  readonly prefix: string;
  /** Only keys whose names contain this text are listed; absent: all keys. */
  readonly contained?: string;
  readonly database: number;
  readonly keys: readonly StoredKey[];
  /** Number of all keys on the node, with any prefix. */
  readonly total: number;
  /** Node whose replica is shown; null: no node replied. */
  readonly node: number | null;
  readonly problem: string;
  /** Absent if the search has failed. */
  readonly search?: SearchProgress;
  readonly watch: { readonly key: string; readonly replicas: readonly ReplicaValue[] } | null;
}

export interface LiveReport {
  /** Number of operations in the time windows that were checked. */
  readonly checked: number;
  /** Number of these operations with an unknown outcome. */
  readonly unknown: number;
  /** Number of rejected operations, which had no effect. */
  readonly refused: number;
  readonly windows: number;
  /** Number of windows that were too complex to decide. */
  readonly undecided: number;
  readonly verdict: 'linearizable' | 'not-linearizable';
  /** Explanation of a violation, line by line: the key, the operations, and why they contradict each other. */
  readonly proof: readonly string[];
  /** Number of violations, because the check goes on after the first. Absent until then. */
  readonly violations?: number;
  /** Number of those on keys of the user. */
  readonly userProofs?: number;
}

export const NOTHING_CHECKED: LiveReport = {
  checked: 0,
  unknown: 0,
  refused: 0,
  windows: 0,
  undecided: 0,
  verdict: 'linearizable',
  proof: [],
};

export interface ShownClient extends ConnectedClient {
  readonly callsPerSecond: number;
}

export interface ClientsView {
  readonly atMs: number;
  readonly clients: readonly ShownClient[];
  readonly faults: readonly ClientFaultStatus[];
  /** Reason why the clients could not be read; empty if they were read. */
  readonly problem: string;
}
