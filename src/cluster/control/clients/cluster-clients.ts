/**
 * Lets a program control the clients of its cluster: list them, record their calls, and set faults between them and
 * their nodes.
 *
 * @module
 */

import { type OptionNames, rejectUnknown } from '../../../base/config/given-options.ts';
import type {
  ClientEffect,
  ClientPattern,
  CommandPattern,
  ErrorCode,
} from '../../../contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../contract/calls/recorded-call.ts';
import { demandChoice } from '../../common/rpc/control-error.ts';
import type { ClientControl, ClientSelection, ClientsStatus, CommandSelection } from './client-api.ts';
import type { ClientsControl } from './clients-control.ts';

const OF_CLIENTS: OptionNames<ClientSelection> = {
  name: true,
  address: true,
  user: true,
  node: true,
  forMs: true,
};
const OF_COMMANDS: OptionNames<CommandSelection> = {
  ...OF_CLIENTS,
  command: true,
  key: true,
  next: true,
  nth: true,
  probability: true,
};

/**
 * Available as `cluster.clients`. Each fault method resolves with the number of the fault once all running nodes have
 * it. A fault lasts until its time is over or `heal` ends it. All methods reject with a ControlError: `bad-value` for
 * invalid values, `bad-node` for a node that does not exist.
 *
 * @example
 * await cluster.clients.loseReply({ command: 'LPUSH', next: 1 });
 * await redis.lpush('jobs', 'a'); // is executed, and never answered
 */
export class ClusterClients implements ClientControl {
  readonly #control: ClientsControl;
  readonly #encode: (text: string) => string;

  constructor(control: ClientsControl, encode: (text: string) => string) {
    this.#control = control;
    this.#encode = encode;
  }

  /**
   * The node executes the command, but the client receives no reply, neither for this command nor later on this
   * connection.
   *
   * @example
   * await cluster.clients.loseReply({ command: 'EXEC', next: 1 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  loseReply(which: CommandSelection): Promise<number> {
    return this.#set({ kind: 'lose-reply' }, which);
  }

  /**
   * The node does not execute the command, and the client receives no reply, neither for this command nor later on this
   * connection.
   *
   * @example
   * await cluster.clients.loseCommand({ command: 'SET', key: 'balance:*', next: 1 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  loseCommand(which: CommandSelection): Promise<number> {
    return this.#set({ kind: 'lose-command' }, which);
  }

  /**
   * The node executes the command and closes the connection before, after or in the middle of the reply.
   *
   * @example
   * await cluster.clients.breakConnection({ command: 'LPUSH', at: 'amid', next: 1 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  async breakConnection({
    at = 'before',
    ...which
  }: CommandSelection & { readonly at?: 'before' | 'after' | 'amid' }): Promise<number> {
    demandChoice('at', at, ['before', 'after', 'amid']);
    return this.#set({ kind: 'break', at }, which);
  }

  /**
   * Delays replies by `delayMs`.
   *
   * @example
   * await cluster.clients.delay({ delayMs: 200 });
   *
   * @throws ControlError `bad-value` for a time of 0 or more than a day, `bad-node`
   */
  delay({ delayMs, ...which }: CommandSelection & { readonly delayMs: number }): Promise<number> {
    return this.#set({ kind: 'delay', delayMs }, which, isWhole(which));
  }

  /**
   * Limits the speed of replies in bytes per second.
   *
   * @example
   * await cluster.clients.slow({ bytesPerSecond: 1_000 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  slow({ bytesPerSecond, ...which }: ClientSelection & { readonly bytesPerSecond: number }): Promise<number> {
    return this.#set({ kind: 'slow', bytesPerSecond }, which, true);
  }

  /**
   * Holds all data in both directions until the fault ends, then delivers it. If a command is given, this starts with
   * that command.
   *
   * @example
   * await cluster.clients.silence({ forMs: 2_000 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  silence(which: CommandSelection = {}): Promise<number> {
    return this.#set({ kind: 'silence' }, which, isWhole(which));
  }

  /**
   * Replies with an error. The command is only executed if the code is `TIMEOUT`.
   *
   * @example
   * await cluster.clients.refuse({ command: 'GET', code: 'LOADING', next: 3 });
   *
   * @throws ControlError `bad-value` with a list of the valid codes, `bad-node`
   */
  refuse({ code, ...which }: CommandSelection & { readonly code: ErrorCode }): Promise<number> {
    return this.#set({ kind: 'error', code }, which);
  }

  /**
   * Closes new connections immediately. Existing connections stay open.
   *
   * @example
   * await cluster.clients.refuseConnections({ forMs: 1_000 });
   *
   * @throws ControlError `bad-value`, `bad-node`
   */
  refuseConnections(which: ClientSelection = {}): Promise<number> {
    return this.#set({ kind: 'no-connections' }, which, true);
  }

  /**
   * Closes connections now. Resolves with the number of closed connections.
   *
   * @example
   * await cluster.clients.disconnect({ name: 'worker-*' });
   *
   * @throws ControlError `bad-node`
   */
  async disconnect(which: ClientSelection = {}): Promise<number> {
    rejectUnknown('disconnect', which, OF_CLIENTS);
    return this.#control.disconnect(this.#patternOf(which));
  }

  /**
   * Ends one fault, or all faults. Connections on which a command or reply was lost are closed.
   *
   * @example
   * await cluster.clients.heal();
   *
   * @throws ControlError `bad-value` if no fault has this number
   */
  heal(fault?: number): Promise<void> {
    return this.#control.heal(fault);
  }

  /**
   * Lists the connected clients and the current faults.
   *
   * @example
   * const { clients, faults } = await cluster.clients.list();
   *
   * @throws ControlError `node-down` after `stop`
   */
  list(): Promise<ClientsStatus> {
    return this.#control.status();
  }

  /**
   * Starts to record calls and deletes the previous record.
   *
   * @example
   * await cluster.clients.record();
   *
   * @throws ControlError `node-down` after `stop`
   */
  record(): Promise<void> {
    return this.#control.record();
  }

  /**
   * Returns the calls recorded so far, in the order in which they began.
   *
   * @example
   * const unanswered = (await cluster.clients.calls()).filter(({ fault }) => fault != null);
   *
   * @throws ControlError `refused` if no calls are being recorded
   */
  calls(): Promise<readonly RecordedEvent[]> {
    return this.#control.calls();
  }

  /** @param isWhole true if the fault affects the whole connection instead of single commands */
  async #set(effect: ClientEffect, which: CommandSelection, isWhole = false): Promise<number> {
    rejectUnknown('a client fault', which, OF_COMMANDS);
    const { nth = 1, next = nth === 1 ? (which.nth ?? null) : 1, probability = 1, forMs = null } = which;
    const clients = this.#patternOf(which);
    const commands = isWhole ? null : this.#commandsOf(which);
    const fault = await this.#control.add({
      clients,
      commands,
      effect,
      next,
      probability,
      forMs,
      ...(nth === 1 ? {} : { after: nth - 1 }),
    });
    return fault.id;
  }

  #patternOf({ name, address, user, node }: ClientSelection): ClientPattern {
    return {
      ...(name === undefined ? {} : { name: this.#encode(name) }),
      ...(address === undefined ? {} : { address }),
      ...(user === undefined ? {} : { user: this.#encode(user) }),
      ...(node === undefined ? {} : { node }),
    };
  }

  #commandsOf({ command, key }: CommandSelection): CommandPattern {
    const name = command?.trim().toLowerCase().replace(/\s+/, '|') ?? null;
    return { name: name === '*' ? null : name, key: key === undefined ? null : this.#encode(key) };
  }
}

/** True if the selection does not mention commands. */
const isWhole = ({ command, key, next, probability }: CommandSelection): boolean =>
  command === undefined && key === undefined && next === undefined && probability === undefined;
