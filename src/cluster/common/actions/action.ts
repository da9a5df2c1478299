/**
 * Everything that can be done to a running cluster, as plain data. The command language, the library, the threads and
 * the hosts of a cluster all pass on the same objects.
 *
 * Node numbers start at 0.
 *
 * @module
 */

import type { RecordedReply } from '../../../contract/calls/recorded-reply.ts';
import type { LinkFaults, MessageName } from '../../../contract/link-faults.ts';
import type { RuleName } from '../../../contract/raft-rules.ts';
import type { HostList } from '../../../store/kv/host-list.ts';
import type { ControlRequest } from '../../../store/node/control.ts';
import type { Followed } from './followed.ts';
import type { WriteFate } from './write-fate.ts';

export type DiskFault =
  { readonly kind: 'ok' | 'full' | 'eio' } | { readonly kind: 'slow'; readonly delayMs: number };

/** `corrupt` changes stored bytes of the log, and `lose` deletes all files. */
export type DiskDamage = 'corrupt' | 'lose';

/** `null` selects every node. */
export type NodeSelector = number | null;

/**
 * Event that ends a step. `message`: the next delivered message of this type, or of any type if null. `term`: the next
 * change of a node's term.
 */
export type StepUntil =
  { readonly kind: 'message'; readonly message: string | null } | { readonly kind: 'term' };

/** The message at which a step of the cluster's time ended. */
export interface DeliveredMessage {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly fields: Readonly<Record<string, number | boolean | string>>;
}

/** Event that stopped time. */
export type StepEnd =
  | { readonly kind: 'message'; readonly message: DeliveredMessage }
  | { readonly kind: 'term'; readonly node: number; readonly term: number };

/** Result of a step of the followed command or election. If nothing is followed, the step ends at the next message. */
export type FollowEnd =
  | { readonly kind: 'event'; readonly followed: Followed }
  | { readonly kind: 'dropped'; readonly text: string }
  | StepEnd;

/**
 * Result of a KV command for display. `text` is the reply as redis-cli would print it, and `index` and `term` identify
 * the log entry.
 */
export interface KvResult {
  readonly ok: boolean;
  /** If `ok` is false: true if the command may still take effect. */
  readonly unknown: boolean;
  readonly text: string;
  /** The reply as data. `Cluster.command` returns all of it; other calls may truncate it. Absent if the store has not replied. */
  readonly reply?: RecordedReply;
  /** String reply of the store: text, or one character per byte under the library's `encoding: 'latin1'`. Null for nil and for all other types of reply. */
  readonly value: string | null;
  /** Original bytes of `value`. Missing under the library's `encoding: 'latin1'`. */
  readonly bytes?: Uint8Array;
  readonly index: number | null;
  readonly term: number | null;
  readonly elapsedMs: number;
  /** Only for a write with a `typedLine` that its node has not refused. */
  readonly fate?: WriteFate;
}

/** A command on the connection of a client that the cluster itself runs, such as the client of a script. */
export interface CallRequest {
  readonly kind: 'call';
  /** The command name first, as latin1 strings. */
  readonly args: readonly string[];
  /** The name of the client, if this call opens the connection. */
  readonly opensAs: string | null;
  /** `single`: the connection closes after the reply. `open`: the client never gives up. */
  readonly mode: 'single' | 'awaited' | 'open';
  /** The beginning of the line that a user has typed. The host of the node then tracks the fate of the write. */
  readonly typedLine?: string | undefined;
}

/** `listen` waits for the next messages of a subscriber, or for the end of its connection. */
export type ConnectionRequest = CallRequest | { readonly kind: 'listen' } | { readonly kind: 'close' };

export interface ConnectionAnswer {
  readonly node: number;
  /** Absent if no command was sent. Its `reply` is not truncated. */
  readonly result?: KvResult;
  readonly messages?: readonly string[];
  /** False if the connection has ended, or if the client has given up and must close it. */
  readonly isUsable: boolean;
}

/** Removes a host, adds one, or does both at once. */
export interface HostChange {
  readonly remove: string | null;
  readonly add: string | null;
  /** Also if no majority of the remaining voters works. */
  readonly force: boolean;
  /** The host `remove` stays a member with its data, at the address `add`. */
  readonly keepsData?: true;
}

interface OnNode {
  readonly node: number;
}

interface InLayer {
  /** If set, the change weakens no other fault, and ends when this layer is removed. */
  readonly layer?: string;
}

/** Parameters and result of an action. */
type Does<Parameters, Result = void> = readonly [Parameters, Result];

/** For each kind of action: its parameters and its result. */
export interface Actions {
  readonly kill: Does<OnNode>;
  readonly revive: Does<OnNode>;
  readonly pause: Does<OnNode>;
  readonly resume: Does<OnNode>;
  /** `rate`: seconds of the node's clock per real second. */
  readonly clock: Does<OnNode & { readonly offsetMs: number; readonly rate: number }>;
  readonly disk: Does<OnNode & { readonly fault: DiskFault }>;
  /** Only for a disk in memory. A running node restarts, and finds the damage. */
  readonly damage: Does<OnNode & { readonly damage: DiskDamage }>;
  /** Turns a rule of Raft off or on in all nodes. */
  readonly rule: Does<{ readonly name: RuleName; readonly isOn: boolean }>;
  /** A request that concerns only this node. The result is the index of its last log entry at that moment. */
  readonly request: Does<
    OnNode & {
      readonly request: Extract<ControlRequest, { kind: 'snapshot' | 'campaign' | 'check-host-removal' }>;
    },
    number
  >;

  /** Replaces all drop probabilities, or none if one is invalid. */
  readonly matrix: Does<InLayer & { readonly rows: readonly (readonly number[])[] }>;
  /** Changes the given faults of all selected links, except for the link from a node to itself. */
  readonly link: Does<
    InLayer & {
      readonly from: NodeSelector;
      readonly to: NodeSelector;
      readonly faults: Partial<LinkFaults>;
    }
  >;
  /** Makes the selected links drop all messages of one type, or stops this. */
  readonly filter: Does<{
    readonly from: NodeSelector;
    readonly to: NodeSelector;
    readonly message: MessageName;
    readonly on: boolean;
  }>;
  /** Removes the faults of all links and delivers the messages that they hold. */
  readonly heal: Does<unknown>;
  /** Takes back faults of links, or prepares that. `router/fault-layers.ts` explains the steps. */
  readonly layers: Does<{ readonly step: 'save' | 'rollback' | 'remove'; readonly name: string }>;

  /**
   * Sets the speed of time between the nodes, for ticks and messages alike, from 0 (time stands still) to 1. Null
   * restores the speed from before time was stopped. Keys expire in real time, or with `realClocks: false` at the same speed.
   */
  readonly speed: Does<{ readonly speed: number | null; readonly realClocks?: boolean }>;
  /** Lets time pass until the given event happens, then stops it again. */
  readonly step: Does<{ readonly until: StepUntil }, StepEnd>;
  /** Stops time, and moves to the next event of the newest command or of the election, or loses its next message. */
  readonly follow: Does<{ readonly move: 'event' | 'drop' }, FollowEnd>;

  /** `host`: a host of the cluster. Null: the node's previous server, or the server with the fewest nodes. */
  readonly add: Does<OnNode & { readonly host: string | null }>;
  /** Refused if no majority of the remaining voters works, unless `force` is set. */
  readonly remove: Does<OnNode & { readonly force?: boolean }>;
  /** The result is the new list. */
  readonly hosts: Does<HostChange, HostList>;
  /** Makes this node the leader. */
  readonly transfer: Does<OnNode>;

  /** Returns a Raft variable of a node as JSON-compatible data: matchIndex, nextIndex, log, conn_mat, all, … */
  readonly debug: Does<OnNode & { readonly variable: string }, unknown>;
  /**
   * Runs one command for the operator, past the gateway and its faults. Null: on the leader. `args` starts with the command name and
   * uses latin1 strings. `isWhole` asks for a `reply` that is not truncated. `isStale` reads the node's own copy.
   */
  readonly kv: Does<
    {
      readonly node: NodeSelector;
      readonly args: readonly string[];
      readonly isWhole?: true;
      readonly isStale?: true;
    },
    KvResult
  >;
  /** Uses the connection `id` to the gateway of a node, as an ordinary client. Null: the leader. */
  readonly connection: Does<
    { readonly node: NodeSelector; readonly id: string; readonly request: ConnectionRequest },
    ConnectionAnswer
  >;
}

export type ActionKind = keyof Actions;

export type ClusterAction<Kind extends ActionKind> = { readonly kind: Kind } & Actions[Kind][0];

export type AnyAction = { readonly [Kind in ActionKind]: ClusterAction<Kind> }[ActionKind];

export type ResultOf<Kind extends ActionKind> = Actions[Kind][1];

/** The result of an action. Changes of the links take effect at once; for everything else there is a promise. */
export type Performed<Kind extends ActionKind> = ResultOf<Kind> | Promise<ResultOf<Kind>>;
