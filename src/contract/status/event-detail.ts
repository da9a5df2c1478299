/**
 * What an event or a notice reports, as JSON-compatible data. Code reads these details. The texts in `event-text.ts` are only for people.
 *
 * @module
 */
import type { DriverEvent } from '../../store/node/environment.ts';

export type ClusterEventKind =
  | 'election'
  | 'leader'
  | 'step-down'
  | 'vote'
  | 'crash'
  | 'restart'
  | 'fault'
  | 'command'
  | 'snapshot'
  | 'repair'
  | 'membership'
  | 'kv'
  | 'alarm';

/** A line of the command language that changed something. */
export interface CommandDetail {
  readonly code: 'command';
  readonly kind: 'command' | 'kv' | 'fault';
  /** Who sent the line: `tui`, `script`, `gateway` or `api`. */
  readonly source: string;
  /** Kind of the parsed action, such as `kill` or `clients-heal`. */
  readonly action: string;
  /** Beginning of the line, without `try`. */
  readonly line: string;
  readonly isTry: boolean;
  /** The nodes and other small numbers that the names in the line stood for, by name. Absent if there are none. */
  readonly numbers?: Readonly<Record<string, number>>;
  /** Why the command failed; null: it succeeded. */
  readonly failure: string | null;
  /** When the command began, since the event reports its end. Absent for checks, for changes of links or speed, and in old traces. */
  readonly startedAtMs?: number;
  /** Set if `ClusterStatus.calls` reports the command and its reply. */
  readonly isCall?: true;
  /** Only for `speed`: the clocks that the line names, or null. Absent in traces up to 0.13.0. */
  readonly clocks?: 'real-clocks' | 'all-clocks' | null;
}

/** A message that the router dropped. Only a sample of the dropped messages is reported. */
export interface LossDetail {
  readonly code: 'message-lost';
  /** Kind of the message. */
  readonly message: string;
  readonly from: number;
  readonly to: number;
  readonly reason: string;
  /** All nodes to which the sender's links are cut. Present if `to` is one of several. */
  readonly cut?: readonly number[];
  /** Number of messages that all links have dropped since the previous report. */
  readonly others: number;
}

/** A state that the rules of Raft exclude. `other` is the node whose report contradicts that of the event's node. */
export type SafetyDetail =
  | { readonly code: 'two-leaders'; readonly term: number; readonly other: number }
  | { readonly code: 'two-votes'; readonly term: number; readonly candidates: readonly [number, number] }
  | { readonly code: 'vote-forgotten'; readonly term: number; readonly candidate: number }
  | {
      readonly code: 'leader-lacks-commit';
      readonly term: number;
      readonly index: number;
      readonly other: number;
    }
  | { readonly code: 'old-entry-committed'; readonly term: number; readonly index: number }
  /** The terms are those of the two entries. */
  | {
      readonly code: 'commits-differ';
      readonly index: number;
      readonly term: number;
      readonly other: number;
      readonly otherTerm: number;
    };

/** Why a node has ended itself: its state contradicts itself or the leader, or its files lack what they must have. */
export type NodeFinding = 'contradiction' | 'bad-files';

type NodeDetail =
  /** `left`: the node has noticed its own removal. */
  | { readonly code: 'started' | 'killed' | 'paused' | 'resumed' | 'stopped' | 'removed' | 'left' }
  /** `error` is null in a recording that does not say why the node ended. */
  | {
      readonly code: 'crashed';
      readonly error: string | null;
      readonly isOutOfMemory?: true;
      readonly finding?: NodeFinding;
    }
  | {
      readonly code: 'faulty';
      readonly error: string;
      readonly mayBeEntry: boolean;
      readonly isOutOfMemory?: true;
      readonly finding?: NodeFinding;
    }
  /** `keepsFiles`: the old files were moved aside. */
  | { readonly code: 'rebuilding'; readonly node: number; readonly keepsFiles: boolean }
  | { readonly code: 'rebuilt' }
  | { readonly code: 'pops-stored' | 'clients-dismissed'; readonly count: number }
  | { readonly code: 'starved'; readonly lagMs: number }
  /** The leader's host keeps waiting `waitMs` for a processor, so the leader hands over. */
  | { readonly code: 'leader-starved'; readonly waitMs: number }
  | { readonly code: 'health'; readonly state: string; readonly cause: string }
  | { readonly code: 'gateway-closed' | 'members-not-replaced'; readonly error: string }
  /** `mistake` is the code of the violation. */
  | { readonly code: 'protocol-violation'; readonly mistake: string; readonly message: string };

/** A problem for which only the code says something to a program. The code names the part that has worded the message. */
interface MessageDetail {
  readonly code:
    | 'bug'
    | 'recovery'
    | 'pops-rejected'
    | 'cores-sleep'
    | 'trace-lost'
    | 'data-limit'
    | 'gateway-problem'
    | 'control-port'
    | 'node-output'
    | 'client-fault'
    | 'host-problem'
    | 'no-direct-link'
    | 'host-removed'
    | 'name-unreachable'
    | 'file-permissions'
    | 'users-file'
    | 'target-problem'
    | 'rule-broken'
    | 'unrequested-reply'
    | 'tour-caption'
    | 'verdict';
  readonly message: string;
}

type ClusterDetail =
  /** `message` is the drawn line. `held` identifies the faults of nodes that `random` will take back. Absent in traces up to 0.11.0. */
  | {
      readonly code: 'random-fault';
      readonly message: string;
      /** As for a command. */
      readonly startedAtMs?: number;
      readonly held?: readonly { readonly line: string; readonly stamp: number | undefined }[];
    }
  | { readonly code: 'hosts-changed'; readonly hosts: readonly string[]; readonly self: string }
  | { readonly code: 'host-linked' | 'host-unreached'; readonly host: string; readonly self: string }
  | {
      readonly code: 'etcd-started';
      readonly version: string;
      readonly members: number;
      readonly directory: string;
    }
  | { readonly code: 'directory-empty'; readonly directory: string }
  | { readonly code: 'record-full' }
  | { readonly code: 'events-missed'; readonly count: number };

/** Events of the lab. */
type LabDetail =
  | { readonly code: 'caption'; readonly caption: string }
  | { readonly code: 'expectation'; readonly isMet: boolean; readonly line: string; readonly seen: string }
  | { readonly code: 'message-dropped'; readonly message: string; readonly to: number };

/** Events that only a replay derives from the trace of a node. */
type ReplayDetail =
  | { readonly code: 'log-loaded'; readonly term: number; readonly index: number }
  | { readonly code: 'log-truncated' | 'log-compacted' | 'log-replaced'; readonly index: number };

/** Later versions may add codes. */
export type EventDetail =
  | DriverEvent
  | CommandDetail
  | LossDetail
  | NodeDetail
  | SafetyDetail
  | MessageDetail
  | ClusterDetail
  | LabDetail
  | ReplayDetail;

export type EventCode = EventDetail['code'];

export type DetailOf<Code extends EventCode> = EventDetail & { readonly code: Code };

/** An event before the event log has given it a number and a time. */
export interface LoggedEvent {
  readonly kind: ClusterEventKind;
  readonly node: number | null;
  /** For people. The wording may change in any version. */
  readonly text: string;
  /** For programs. Absent in old traces. */
  readonly detail?: EventDetail;
}

/** Something that needs the attention of the operator. */
export interface Notice {
  readonly code: EventCode;
  readonly node: number | null;
  /** For people. The wording may change in any version. */
  readonly text: string;
}
