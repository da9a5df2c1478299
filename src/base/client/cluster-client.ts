/**
 * A client for the whole cluster. If a command was certainly not executed, the client retries it at the next node.
 *
 * @module
 */
import { setTimeout as delay } from 'node:timers/promises';
import { READ_COMMANDS, WRITING_SCRIPT_COMMANDS } from '../command-names.ts';
import { asClientError, ClientError } from './client-error.ts';
import {
  type ClientConnection,
  type CommandOutcome,
  type ConnectOptions,
  connect,
  isNodesFault,
  type NodeAddress,
  passes,
} from './connection.ts';
import type { ClientReply } from './reply.ts';
import type { ClientArgument } from './request.ts';

const READS: ReadonlySet<string> = new Set([...READ_COMMANDS, 'ping', 'echo']);
const HARMLESS_RAFT_COMMANDS: ReadonlySet<string> = new Set(['status', 'leader', 'debug']);
/** A node that is only overloaded replies with another text after `OOM`. */
const STORE_FULL = 'OOM command not allowed';

/** Returns whether the command changes nothing, however often it is executed. */
function isRead([name = '', action = '']: readonly ClientArgument[]): boolean {
  const known = String(name).toLowerCase();
  return READS.has(known) || (known === 'raft' && HARMLESS_RAFT_COMMANDS.has(String(action).toLowerCase()));
}

/** Returns whether the command runs a script. A script can write, and then return any error, such as that of a refusal. */
export const mayFailAfterWriting = ([name = '']: readonly ClientArgument[]): boolean =>
  WRITING_SCRIPT_COMMANDS.includes(String(name).toLowerCase());

export interface ClusterClientOptions extends Omit<ConnectOptions, 'host' | 'port'> {
  /** The nodes, in the order in which they are tried. The client starts with the node that replied last. */
  readonly nodes: readonly NodeAddress[];
  /** Total time for a command including retries; default: three times `timeoutMs`. */
  readonly deadlineMs?: number;
  /** Pause in milliseconds after all nodes have rejected the command once; default 50. */
  readonly retryDelayMs?: number;
  /** Reports a full store at once. By default, the client waits for room until its deadline. */
  readonly failsWhenFull?: boolean;
}

export class ClusterClient {
  readonly #options: ClusterClientOptions;
  readonly #connections = new Map<string, Promise<ClientConnection>>();
  #current = 0;
  #closed = false;

  constructor(options: ClusterClientOptions) {
    if (options.nodes.length === 0) throw new ClientError('bad-argument', 'no nodes were given');
    this.#options = options;
  }

  /**
   * Runs a command and returns its reply.
   *
   * @throws ClientError, also for an error reply; `certain` tells whether the command may have had an effect
   */
  async command(args: readonly ClientArgument[]): Promise<ClientReply> {
    const outcome = await this.execute(args);
    if (outcome.kind === 'ok') return outcome.reply;
    throw outcome.error;
  }

  /** Runs a command at the first node that accepts it. Never rejects. */
  async execute(args: readonly ClientArgument[]): Promise<CommandOutcome> {
    const deadline = performance.now() + (this.#options.deadlineMs ?? 3 * this.#options.timeoutMs);
    let mayHaveHappened = false;
    const untrusted = new Set<number>();
    for (let attempt = 1; ; attempt++) {
      const tried = this.#current;
      const outcome = await this.#attempt(args);
      if (outcome.kind === 'ok') return outcome;
      if (outcome.kind === 'unknown') mayHaveHappened = true;
      const { error } = outcome;
      // Later commands go to another node too, because a node that did not reply usually stays silent.
      const hasMoved = this.#follow(error);
      if (!hasMoved && isNodesFault(outcome)) this.#current = (tried + 1) % this.#options.nodes.length;
      if (error.code === 'untrusted') untrusted.add(tried);
      const mayTrustOther = error.code === 'untrusted' && untrusted.size < this.#options.nodes.length;
      const isFinal = this.#options.failsWhenFull === true && error.message.startsWith(STORE_FULL);
      const isRefused = passes(error) && !isFinal && !(error.code === 'reply' && mayFailAfterWriting(args));
      const again = outcome.kind === 'unknown' ? isRead(args) : mayTrustOther || isRefused;
      if (!again || this.#closed || performance.now() >= deadline) {
        return mayHaveHappened ? { kind: 'unknown', error: uncertain(error) } : outcome;
      }
      const isRoundOver = !hasMoved && attempt % this.#options.nodes.length === 0;
      if (isRoundOver) await delay(this.#options.retryDelayMs ?? 50);
    }
  }

  close(): void {
    this.#closed = true;
    for (const connection of this.#connections.values()) {
      connection.then(
        opened => opened.close(),
        () => undefined,
      );
    }
    this.#connections.clear();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #attempt(args: readonly ClientArgument[]): Promise<CommandOutcome> {
    const node = this.#options.nodes[this.#current];
    if (node === undefined || this.#closed) {
      return { kind: 'failed', error: new ClientError('not-connected', 'the client is closed') };
    }
    let connection: ClientConnection;
    try {
      connection = await this.#connectionTo(node);
    } catch (error) {
      return { kind: 'failed', error: asClientError(error, 'unreachable') };
    }
    return connection.execute(args);
  }

  async #connectionTo(node: NodeAddress): Promise<ClientConnection> {
    const name = `${node.host}:${node.port}`;
    const present = this.#connections.get(name);
    if (present !== undefined) {
      const opened = await present;
      if (!opened.closed) return opened;
      if (this.#connections.get(name) !== present) return this.#connectionTo(node);
    }
    const opening = connect({ ...this.#options, ...node });
    this.#connections.set(name, opening);
    opening.catch(() => {
      if (this.#connections.get(name) === opening) this.#connections.delete(name);
    });
    return opening;
  }

  /** Switches to the node that a `MOVED` error names, if that node is known. */
  #follow(error: ClientError): boolean {
    if (error.replyCode !== 'MOVED') return false;
    const address = error.message.split(' ')[2] ?? '';
    const port = Number(address.slice(address.lastIndexOf(':') + 1));
    const { nodes } = this.#options;
    const named = nodes.findIndex(
      node => node.port === port && (address.startsWith(`${node.host}:`) || address.startsWith(':')),
    );
    // The cluster may know the node by another host name or address than this client does. In this case, a unique port identifies the node.
    const others = nodes.filter(node => node.port === port);
    const target = named === -1 && others.length === 1 ? nodes.findIndex(node => node.port === port) : named;
    if (target === -1 || target === this.#current) return false;
    this.#current = target;
    return true;
  }
}

/** An earlier attempt may have had an effect, even if the last attempt certainly had none. */
const uncertain = (error: ClientError): ClientError =>
  error.certain ? new ClientError('timeout', `outcome unknown; last: ${error.message}`) : error;
