/**
 * The state of a client's connection to another server, as far as faults, the record of calls and the order of replies depend on it.
 *
 * The server decides what a command does. This state follows the commands that the client sends, and is corrected by the replies.
 *
 * @module
 */

import type { ReplyMode } from '../../../src/cluster/gateway/client-state.ts';
import type { Protocol } from '../../../src/cluster/gateway/resp/writer.ts';
import type { CommandArguments } from '../../../src/store/engine/engine.ts';
import { isArrayReply, isErrorReply, QUEUED, type Reply } from '../../../src/store/kv/replies/reply.ts';

interface OpenTransaction {
  /** The queued commands. Those that were sent before the first fault are missing. */
  readonly commands: CommandArguments[];
  failed: boolean;
  /** Database to which a transaction returns that is not executed. */
  readonly database: number;
}

/** Undoes what a command would have changed, if the server rejects it. */
type Undo = () => void;

const KINDS = { subscribe: 'channel', psubscribe: 'pattern', ssubscribe: 'shard' } as const;
type Subscribing = keyof typeof KINDS;

const NOTHING: Undo = () => undefined;

export class ConnectionState {
  readonly id: number;
  /** Address of the client as `host:port`. */
  readonly address: string;
  readonly connectedAtMs = Date.now();
  lastCommandAtMs = Date.now();
  lastCommand = '';
  /** Number of commands that were sent to the server. */
  calls = 0;
  name = '';
  database: number;
  user: { readonly name: string } | null;
  protocol: Protocol = 2;
  replyMode: ReplyMode = 'on';
  transaction: OpenTransaction | null = null;
  /** Whether the client waits in a blocking command. */
  isWaiting = false;
  /** Whether the client receives a line for each command that the server executes. */
  isMonitor = false;
  readonly #firstDatabase: number;
  readonly #firstUser: ConnectionState['user'];
  readonly #subscriptions = {
    channel: new Set<string>(),
    pattern: new Set<string>(),
    shard: new Set<string>(),
  };

  /** @param user null if the server asks for a password that the client has to send */
  constructor(id: number, address: string, database: number, user: ConnectionState['user']) {
    this.id = id;
    this.address = address;
    this.database = database;
    this.user = user;
    this.#firstDatabase = database;
    this.#firstUser = user;
  }

  get authenticated(): boolean {
    return this.user !== null;
  }

  get isListening(): boolean {
    const { channel, pattern, shard } = this.#subscriptions;
    return channel.size + pattern.size + shard.size > 0;
  }

  /** Whether the client is running a CHAOS command. The reply must arrive even if the command disconnects or disturbs clients. */
  get isOperator(): boolean {
    return this.lastCommand === 'chaos';
  }

  /** Called when a command is sent to the server. Returns how to undo the change, if the server rejects the command. */
  sent(name: string, args: CommandArguments): Undo {
    const { transaction, database } = this;
    if (transaction !== null && !ENDS.has(name)) transaction.commands.push(args);
    switch (name) {
      case 'select':
        if (/^\d{1,9}$/.test(args[1] ?? '')) this.database = Number(args[1]);
        return () => {
          this.database = database;
        };
      case 'multi':
        this.transaction ??= { commands: [], failed: false, database };
        return () => {
          this.transaction = transaction;
        };
      case 'discard':
        this.transaction = null;
        if (transaction !== null) this.database = transaction.database;
        return NOTHING;
      case 'exec':
        this.transaction = null;
        return () => {
          if (transaction !== null) this.database = transaction.database;
        };
      case 'client':
        return this.#client(args);
      default:
        return NOTHING;
    }
  }

  /** Called with the reply to a command that changes the state of the connection. */
  answered(name: string, args: CommandArguments, reply: Reply, undo: Undo): void {
    // An aborted transaction is answered with nil.
    if (isErrorReply(reply) || (name === 'exec' && !isArrayReply(reply))) {
      undo();
      return;
    }
    if (reply === QUEUED) return;
    if (name === 'auth') this.user = { name: args.length > 2 ? (args[1] ?? '') : 'default' };
    else if (name === 'hello') this.#hello(args, reply);
    else if (name === 'monitor') this.isMonitor = true;
    else if (name === 'reset') this.#reset();
  }

  /** Whether the server replies to this command. CLIENT REPLY turns replies off and on. */
  hasReply(name: string, args: CommandArguments): boolean {
    const wanted =
      name === 'client' && args[1]?.toLowerCase() === 'reply' ? args[2]?.toLowerCase() : undefined;
    const mode = this.replyMode;
    if (wanted === 'on') this.replyMode = 'on';
    else if (wanted === 'off') this.replyMode = 'off';
    else if (wanted === 'skip' && mode !== 'off') this.replyMode = 'skip';
    else if (mode === 'skip') this.replyMode = 'on';
    // RESET turns the replies on again, but not for itself if the client has asked to skip one.
    if (name === 'reset') {
      this.replyMode = 'on';
      if (mode === 'skip') this.#reset();
      return mode !== 'skip';
    }
    if (wanted === 'on') return true;
    return mode === 'on' && wanted !== 'off' && wanted !== 'skip';
  }

  /** Number of replies to this command. A command that ends subscriptions without naming them has one for each of them. */
  confirmationsOf(name: string, args: CommandArguments): number {
    if (args.length > 1) return args.length - 1;
    const kind = KINDS[name.replace('un', '') as Subscribing];
    return Math.max(1, this.#subscriptions[kind].size);
  }

  /** Called for each message that confirms the begin or the end of a subscription. */
  confirmed(name: string, channel: string | null): void {
    const isEnd = name.includes('uns');
    const set = this.#subscriptions[KINDS[name.replace('un', '') as Subscribing]];
    if (channel === null) return;
    if (isEnd) set.delete(channel);
    else set.add(channel);
  }

  #client(args: CommandArguments): Undo {
    const { name } = this;
    if (args[1]?.toLowerCase() !== 'setname') return NOTHING;
    this.name = args[2] ?? '';
    return () => {
      this.name = name;
    };
  }

  #hello(args: CommandArguments, reply: Reply): void {
    this.protocol = isArrayReply(reply) ? 2 : 3;
    for (let at = 2; at < args.length; at++) {
      const word = args[at]?.toLowerCase();
      if (word === 'auth') {
        this.user = { name: args[at + 1] ?? '' };
        at += 2;
      } else if (word === 'setname') this.name = args[++at] ?? '';
    }
  }

  #reset(): void {
    this.protocol = 2;
    this.name = '';
    this.database = this.#firstDatabase;
    this.user = this.#firstUser;
    this.transaction = null;
    this.replyMode = 'on';
    this.isMonitor = false;
    for (const set of Object.values(this.#subscriptions)) set.clear();
  }
}

/** Commands that end a transaction and are not queued. */
const ENDS: ReadonlySet<string> = new Set(['exec', 'discard', 'reset', 'multi', 'watch', 'quit']);

export const isSubscribing = (name: string): boolean => /^[ps]?(un)?subscribe$/.test(name);
