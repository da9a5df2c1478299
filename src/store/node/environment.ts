/**
 * Interface for everything that a driver takes from outside (clock, randomness) and for its results. `driverEnvironment` implements it.
 *
 * @module
 */

import type { StepDownReason } from '../raft/types/decision.ts';
import type { RaftId } from '../raft/types/ids.ts';
import type { NodeIndex } from './peer-id.ts';
import type { Outcome } from './requests/outcome.ts';
import type { LogStatus } from './trace/log-status.ts';
import type { RepairEvent } from './trace/repair-watch.ts';
import type { RaftReport } from './trace/reporter.ts';
import type { Trace } from './trace/trace.ts';
import type { Frame } from './wire/frame.ts';

/** What a node writes to the event log. All numbers of nodes are indexes, not Raft ids. */
export type DriverEvent =
  /** `isTransfer`: the leader has asked this node to take over. */
  | { readonly code: 'campaign'; readonly term: number; readonly isTransfer: boolean }
  | { readonly code: 'vote'; readonly voter: number; readonly term: number }
  | { readonly code: 'leader'; readonly term: number }
  /** `reason` is absent in old traces, and in the events of other programs. */
  | { readonly code: 'step-down'; readonly term: number; readonly reason?: StepDownReason<number> }
  /** `outgoing` are the old voters during joint consensus. */
  | {
      readonly code: 'voters';
      readonly voters: readonly number[];
      readonly outgoing: readonly number[];
      readonly learners: readonly number[];
      /** The number of voters before, if it was another one. */
      readonly formerCount?: number;
    }
  | { readonly code: 'state-differs'; readonly index: number; readonly nodes: readonly number[] }
  /** The data in memory does not match its hash. */
  | { readonly code: 'data-damaged'; readonly index: number }
  | RepairEvent
  | { readonly code: 'snapshot-made'; readonly index: number }
  | { readonly code: 'snapshot-installed'; readonly index: number; readonly bytes: number }
  | { readonly code: 'snapshot-sent'; readonly index: number; readonly to: number }
  /** The leader's last audit has ended in a tie. */
  | { readonly code: 'snapshot-withheld'; readonly to: number }
  | {
      readonly code: 'snapshot-not-made' | 'snapshot-not-installed' | 'snapshot-damaged';
      readonly error: string;
    }
  /** `cause` is null if the disk has simply no space left. */
  | { readonly code: 'disk-full'; readonly cause: string | null }
  | { readonly code: 'disk-free' }
  /** A leader's disk keeps storing entries `lagMs` after their commit, so the leader hands over. */
  | { readonly code: 'disk-slow'; readonly lagMs: number }
  /** A leader whose disk takes no writes transfers its leadership. */
  | { readonly code: 'disk-transfer'; readonly to: number };

/** A message from another node's gateway, or its reply to a message of this node's gateway. */
export interface GatewayMessage {
  readonly from: NodeIndex;
  readonly kind: 'message' | 'answer';
  /** A reply has the number of the message to which it replies. */
  readonly number: number;
  /** The start of the node that has asked. Each start numbers its messages from 1. */
  readonly asker: { readonly id: RaftId; readonly epoch: number };
  /** Valid only until the receiving function returns. */
  readonly bytes: Uint8Array;
}

export interface Environment {
  /** Time of the node's own clock in ms since 1970, which may be wrong or jump. The cluster derives Unix time from the clocks of all nodes. */
  nowMs(): number;
  /** Milliseconds of a clock that never goes back. Only differences count. The clock continues while the node is paused or its machine sleeps. */
  monotonicMs(): number;
  /** Like `monotonicMs`, but slowed down as much as `nowMs` is. Absent if the environment slows no clock down. Log time runs at its rate. */
  readonly keysMs?: () => number;
  /** Like `monotonicMs`, but slowed down as much as ticks and messages are. Absent if they are not slowed down. Used only to wait for messages. */
  readonly pacedMs?: () => number;
  /** Longest time that the environment adds to each message at present, so that users can watch it travel. A node does not resend within that time. */
  readonly addedTravelMs?: () => number;
  /** Returns a random number of at least 0 and below 1. */
  random(): number;
  /** Sends a frame. The environment then owns the frame and its buffers. Called before the driver starts to write to the disk. */
  send(frame: Frame): void;
  /** If present, the environment may hold back frames until this is called. All frames since the last call must then leave. */
  readonly flush?: () => void;
  /** Whether frames reach their receivers in the same memory. Most frames then carry messages that were never encoded (`MessageFrame`). */
  readonly sharesMemory?: boolean;
  /** Whether other nodes wait while this node works. A follower then replies to its leader one turn before it applies what is committed. */
  readonly sharesThread?: boolean;
  /** Whether the leader lets batches wait for each other, because that saves processor time (`writes/rounds.ts`). Absent: never. */
  readonly sharesRounds?: () => boolean;
  /** Called exactly once for each batch that `submit` or `read` accepted, but never during those calls. */
  outcome(outcome: Outcome): void;
  /** Delivers a message from another node's gateway, or a reply to a message of this node's gateway. Absent if the node has no gateway. */
  readonly gatewayMessage?: (message: GatewayMessage) => void;
  /** Returns why the disk must not be written to, if the environment knows a reason. The node then rejects writes. */
  readonly diskProblem?: () => string | null;
  /** Returns this node's share of the free space on its disk. Infinite or absent if that is unknown. */
  readonly freeBytes?: () => number;
  /** Returns the data limits of the members, which a leader keeps in the log (`kv/logged-limit.ts`). */
  readonly memberLimits?: () => string;
  /** Whether the node checks the invariants of its whole state after it has applied an entry. Absent in production, because that takes long. */
  readonly verifiesEntry?: (index: number) => boolean;
  /** Receives trace events. If null, no events are created. */
  readonly trace: Trace | null;
  /** Receives what the pictures of the cluster show about this node, with its log at that moment. */
  readonly report?: (report: RaftReport, log: LogStatus) => void;
  /** Writes to the event log. */
  event(event: DriverEvent): void;
  /** Called when work finished outside a turn, so `turn()` is due. May also be called during a turn. */
  wake(): void;
  /** Called once, when the node has failed and stopped. */
  fault(error: Error): void;
  /** Called when the node applies its own removal. It answers its peers until the environment stops it, because they may not know of the removal yet. */
  removed(): void;
}

/** Reads the clock by which a node waits for messages. */
export const pacedMsOf = (environment: Pick<Environment, 'monotonicMs' | 'pacedMs'>): number =>
  environment.pacedMs?.() ?? environment.monotonicMs();

/** Reads the monotonic clock of log time and of clock queries. A lease must not use it, because it can stand still. */
export const keysMsOf = (environment: Pick<Environment, 'monotonicMs' | 'keysMs'>): number =>
  environment.keysMs?.() ?? environment.monotonicMs();
