/**
 * The gateway's own commands. They concern the connection or the cluster, not keys.
 *
 * @module
 */
import type { CommandArguments, Engine, ReadConsistency } from '../../store/engine/engine.ts';
import type { Command } from '../../store/kv/execution/command.ts';
import type { Reply } from '../../store/kv/replies/reply.ts';
import type { SystemFacts } from '../common/threads/system-facts.ts';
import type { ClusterHandle } from '../control/handle.ts';
import type { BackupSource } from '../node-worker/backups.ts';
import type { RecordEncoder } from './batching/segment.ts';
import type { RecordOutcome } from './batching/submit-record.ts';
import type { PubSub } from './channels/pubsub.ts';
import type { SentRequests } from './channels/sent-requests.ts';
import type { Subscriber } from './channels/subscriptions.ts';
import type { ClientPause } from './client-pause.ts';
import type { ClientState } from './client-state.ts';
import type { Settings } from './config/settings.ts';
import type { UserAccount, UserRole } from './config/users.ts';
import type { WrongPasswords } from './config/wrong-passwords.ts';
import type { ClientFaults } from './faults/client-faults.ts';
import type { FreezeGuard } from './freeze-guard.ts';
import type { IdleClients } from './idle-clients.ts';
import type { LongInput } from './long-input.ts';
import type { LatencyEvents } from './metrics/latency-events.ts';
import type { GatewayMetrics } from './metrics/metrics.ts';
import type { CallJournal } from './record/call-journal.ts';
import type { Protocol } from './resp/writer.ts';
import type { SlowLog } from './slow-log.ts';
import type { Tap, TapWatcher } from './tap.ts';
import type { CachingClient } from './tracking/tracked-client.ts';
import type { Tracking } from './tracking/tracking.ts';
import type { WaitingClients } from './waiting-clients.ts';
import type { MissingKeyObserver } from './watched-keys.ts';

/** Control of the running cluster, if this gateway belongs to one. */
export type GatewayAdmin = Pick<ClusterHandle, 'execute' | 'status'>;

/** A client connection as commands use it. */
export interface Client extends TapWatcher, Subscriber, CachingClient {
  readonly state: ClientState;
  protocol: Protocol;
  push: Subscriber['push'];
  /** Sends the outstanding replies, then closes the connection. */
  endAfterReply(): void;
  /** Sends encoded text as fast as the client reads, then closes the connection. */
  endWith(pieces: AsyncIterable<string>): Promise<void>;
  /** Continues with commands that were held back. */
  resume(): void;
  /** Calls the listener when the client closes its side of the connection. Returns a function that removes the listener. */
  onHangUp(listener: () => void): () => void;
  /** Closes the connection immediately. */
  destroy(): void;
  /** Changes the user of the connection. Null means that the client is not authenticated, and stricter limits apply. */
  logIn(user: UserAccount | null): void;
  /** Size of the input that is not executed yet, in bytes. */
  readonly inputBytes: number;
  readonly outputBytes: number;
  /** Whether a command of the client is running or held back, or a reply has not been sent yet. */
  readonly isServed: boolean;
  /** Runs read-only store commands after all earlier commands, and returns one reply for each. */
  read(commands: readonly CommandArguments[], consistency?: ReadConsistency): Promise<readonly Reply[]>;
}

/** The parts of the gateway that commands can use. */
export interface GatewayServices {
  readonly settings: Settings;
  readonly system: SystemFacts;
  readonly engine: Engine;
  readonly admin: GatewayAdmin | null;
  /** Source of snapshots for backups; null if there is none. */
  readonly backups: BackupSource | null;
  readonly metrics: GatewayMetrics;
  readonly slowLog: SlowLog;
  readonly latency: LatencyEvents;
  /** Writes a message to the operator's log. */
  readonly log: (text: string) => void;
  readonly wrongPasswords: WrongPasswords;
  readonly pause: ClientPause;
  readonly freezes: FreezeGuard;
  readonly longInput: LongInput;
  readonly idle: IdleClients;
  readonly tap: Tap;
  readonly faults: ClientFaults;
  readonly calls: CallJournal;
  readonly pubsub: PubSub;
  readonly otherNodes: Pick<SentRequests, 'send'>;
  readonly waiting: WaitingClients;
  readonly tracking: Tracking;
  /** Null if the engine reports no key changes. */
  readonly missingKeys: MissingKeyObserver | null;
  readonly clients: ReadonlyMap<number, Client>;
  readonly startedAtMs: number;
  readonly table: CommandTable;
  /** Resolves when this replica has applied all acknowledged writes, or has failed to. */
  readonly catchUp: () => Promise<unknown>;
  readonly inFlightBytes: () => number;
  readonly hasWritesInFlight: () => boolean;
  /** Resolves with true when no earlier write of this node can take effect any more, and with false if that is uncertain. */
  readonly fenceWrites: () => Promise<boolean>;
  /** Appends a record of the gateway itself to the log. */
  readonly submit: (
    encode: RecordEncoder,
    words: readonly string[],
    settle: (outcome: RecordOutcome) => void,
    database: number,
  ) => void;
}

/** Result of a command that sends no reply. */
export const NO_REPLY: unique symbol = Symbol('no reply');

export type CommandResultReply = Reply | typeof NO_REPLY;

/** Description of a gateway command for COMMAND and the documentation. */
export interface CommandDescription {
  /** Name in lower case. */
  readonly name: string;
  /** Number of words including the command name, as in Redis. A negative number is a minimum. */
  readonly arity: number;
  readonly group: 'connection' | 'server' | 'cluster' | 'transactions' | 'pubsub' | 'raft';
  readonly summary: string;
  readonly difference?: string;
  /** Whether the first argument names a subcommand. Commands that use `dispatch` do not need this field. */
  readonly hasSubcommands?: true;
}

export interface GatewayCommand extends CommandDescription {
  /** Role that the user needs. Default: `read-only`. */
  readonly role?: UserRole;
  /** Whether CLIENT PAUSE treats the command as a write. If undefined, CLIENT PAUSE never holds the command. */
  readonly isWrite?: boolean;
  /** Whether the client may wait for an element, as in BLPOP. */
  readonly blocks?: true;
  /** Whether clients can send the command before they authenticate. */
  readonly withoutAuth?: boolean;
  /** Store command that is queued in place of this command between MULTI and EXEC. */
  readonly queuedAs?: Command;
  /** Store command that replaces this command while `PubSub.publishesAsWrite` holds. */
  readonly publishedAs?: Command;
  /** Store command that replaces this command while the store has a log and a leader. */
  readonly readAs?: Command;
  /**
   * Behaviour between MULTI and EXEC. `at-once`: the command runs immediately. `never`: the command is refused. Default: the command is
   * queued, and runs after the commands on keys.
   */
  readonly inTransaction?: 'at-once' | 'never';
  /**
   * `inline`: the command replies immediately, so it can run between other commands of a pipeline. `exclusive`: the command starts after
   * all earlier commands are answered, and later commands wait for its reply.
   */
  readonly order: 'inline' | 'exclusive';
  /** `args` excludes the command name. The number of arguments already matches `arity`. `isQueued` is true in EXEC. */
  readonly run: (
    client: Client,
    args: readonly string[],
    gateway: GatewayServices,
    isQueued?: boolean,
  ) => CommandResultReply | Promise<CommandResultReply>;
}

/** `exec` and `once` create special records in the log. */
export type CommandEntry =
  | {
      readonly kind: 'store';
      readonly command: Command;
      /** Gateway command that handles the subcommands about this node; null if there are none. */
      readonly ofNode: GatewayCommand | null;
    }
  | { readonly kind: 'gateway'; readonly command: GatewayCommand }
  | { readonly kind: 'exec'; readonly command: CommandDescription }
  | { readonly kind: 'once'; readonly command: Command };

export interface CommandTable {
  /** All commands, sorted by name. */
  readonly all: readonly CommandEntry[];
  /** Finds a command by its name in any case. */
  readonly find: (name: string) => CommandEntry | undefined;
}
