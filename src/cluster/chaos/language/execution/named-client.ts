/**
 * A client that `as` has named. It keeps its connection, opens a new one after a loss, and never repeats a command.
 *
 * @module
 */
import { bytesOfText } from '../../../../base/stored-text.ts';
import { grouped } from '../../../../base/text/count.ts';
import type { CallRequest, ConnectionAnswer } from '../../../common/actions/action.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClusterControl } from '../../../control/cluster-control.ts';
import { bestConnected } from '../../../control/status/best-connected.ts';

interface Connection {
  readonly id: string;
  readonly node: number;
  isLost: boolean;
  isListening: boolean;
  /** The commands whose effect ends with the connection: the name in lower case, and the arguments of its first call. */
  readonly modes: Map<string, string>;
}

export interface NamedCall {
  readonly args: readonly string[];
  /** Null: the node of the last call, while that node runs. */
  readonly node: number | null;
  readonly mode: CallRequest['mode'];
  readonly typedLine: CallRequest['typedLine'];
  /** Receives a warning that the client has lost some state of its connection, if the command is sent anyway. */
  readonly note: (text: string) => void;
}

/** Without these modes, the next command would have another effect. */
const PROTECTING_MODES: readonly string[] = ['auth', 'multi', 'readonly', 'select', 'watch'];
const MODES = [...PROTECTING_MODES, 'subscribe', 'psubscribe', 'ssubscribe', 'hello', 'client tracking'];
const ENDS_MODES: ReadonlyMap<string, readonly string[]> = new Map([
  ['exec', ['multi', 'watch']],
  ['discard', ['multi', 'watch']],
  ['unwatch', ['watch']],
  ['readwrite', ['readonly']],
  ['reset', MODES],
]);
const GETS_MESSAGES = /^(?:[ps]?subscribe|hello)$/;
/** A subscriber with more messages closes its connection. */
const MAX_MESSAGES = 100_000;

export class NamedClient {
  /** The messages of all connections so far. */
  readonly messages: string[] = [];
  hasListened = false;
  /** Why the client itself has stopped listening, so that it may lack messages; null: it never has. */
  deafBecause: string | null = null;
  readonly #name: string;
  readonly #control: ClusterControl;
  readonly #newId: () => string;
  #connection: Connection | null = null;
  #node: number | null = null;
  #closings = 0;

  constructor(name: string, control: ClusterControl, newId: () => string) {
    this.#name = name;
    this.#control = control;
    this.#newId = newId;
  }

  /** Whether the next command runs at once, and in the first database. */
  get isPlain(): boolean {
    const modes = this.#connection?.modes;
    return modes === undefined || !(modes.has('multi') || modes.has('select'));
  }

  get acceptsStaleReads(): boolean {
    return this.#connection?.modes.has('readonly') === true;
  }

  get isListening(): boolean {
    return this.#connection?.isListening === true && !this.#connection.isLost;
  }

  get hasLostSubscription(): boolean {
    const known = this.#connection;
    return known?.isLost === true && [...known.modes.keys()].some(mode => mode.endsWith('subscribe'));
  }

  /** The node of a connection that has a mode to lose; null: there is none. */
  get boundTo(): number | null {
    const known = this.#connection;
    return known !== null && !known.isLost && known.modes.size > 0 ? known.node : null;
  }

  /** @throws ControlError if the command was not sent */
  async call(call: NamedCall): Promise<ConnectionAnswer> {
    const { args, mode, typedLine } = call;
    if (commandOf(args) === 'client reply' && /^(?:off|skip)$/i.test(args[2] ?? ''))
      throw new ControlError(
        'refused',
        `not sent: after CLIENT REPLY OFF or SKIP, ${this.#name} could not match replies to commands`,
      );
    const known = this.#connection;
    const closings = this.#closings;
    const node = call.node ?? this.usualNode();
    this.#node = node;
    if (known?.node === node && !known.isLost) {
      const answer = await this.#send(known, { kind: 'call', args, opensAs: null, mode, typedLine });
      if (answer.result !== undefined || this.#closings !== closings) return answer;
    }
    // Another open call has connected meanwhile.
    if (this.#connection !== known) return this.call(call);
    if (known !== null) this.#leave(known, node, call);
    this.#connection = { id: this.#newId(), node, isLost: false, isListening: false, modes: new Map() };
    const opensAs = bytesOfText(this.#name);
    return this.#send(this.#connection, { kind: 'call', args, opensAs, mode, typedLine });
  }

  /** Closes the connection. No call that is open now connects again. */
  async close(reason: string): Promise<void> {
    this.#closings++;
    if (this.isListening) this.deafBecause = reason;
    if (this.#connection !== null) await this.#drop(this.#connection);
  }

  /** On a new connection, the rest of a transaction would run without its protection. @throws ControlError once for each loss */
  #leave(connection: Connection, toNode: number, { args, note }: NamedCall): void {
    const { node, modes, isLost } = connection;
    void this.#drop(connection);
    const lost = [...modes.keys()];
    const isRenewed = modes.size === 1 && modes.get(commandOf(args)) === argumentsOf(args);
    modes.clear();
    if (lost.length === 0 || isRenewed) return;
    const how = isLost || node === toNode ? 'lost its connection to' : `moved to node ${toNode} from`;
    const text = `${this.#name} has ${how} node ${node}, and no longer has its ${lost.join(' and ').toUpperCase()}`;
    const firstStep = lost.find(name => PROTECTING_MODES.includes(name));
    // A script that begins again with its first step needs no protection.
    if (firstStep === undefined || firstStep === commandOf(args)) note(text);
    else throw new ControlError('refused', `not sent: ${text}`);
  }

  /** Returns the node for a call without `via`. @throws ControlError if no node is up */
  usualNode(): number {
    const status = this.#control.status();
    const own = status.nodes.find(({ node }) => node === this.#node);
    return own?.state === 'up' || own?.state === 'paused'
      ? own.node
      : (status.leader ?? bestConnected(status));
  }

  /** The next call without `via` goes to the leader. */
  forgetNode(): void {
    this.#node = null;
  }

  async #send(connection: Connection, request: CallRequest): Promise<ConnectionAnswer> {
    const { id, node, modes } = connection;
    const command = commandOf(request.args);
    // A later call may follow before the reply.
    const beginsMode = MODES.includes(command) && !modes.has(command);
    if (beginsMode) modes.set(command, argumentsOf(request.args));
    let answer: ConnectionAnswer = { node, isUsable: false };
    try {
      answer = await this.#control.perform({ kind: 'connection', node, id, request });
      return answer;
    } finally {
      const isOk = answer.result?.ok === true;
      if (beginsMode && !isOk) modes.delete(command);
      if (answer.result !== undefined) for (const ended of modesEndedBy(request.args)) modes.delete(ended);
      if (isOk && GETS_MESSAGES.test(command) && !connection.isListening) void this.#listen(connection);
      if (!answer.isUsable) void this.#drop(connection);
    }
  }

  async #listen(connection: Connection): Promise<void> {
    this.hasListened = true;
    connection.isListening = true;
    while (!connection.isLost) {
      const { messages = [], isUsable } = await askConnection(this.#control, connection, 'listen');
      for (const message of messages) this.messages.push(message);
      if (this.messages.length > MAX_MESSAGES)
        this.deafBecause = `a client keeps at most ${grouped(MAX_MESSAGES)} messages`;
      if (!isUsable || this.messages.length > MAX_MESSAGES) void this.#drop(connection);
    }
  }

  async #drop(connection: Connection): Promise<void> {
    if (connection.isLost) return;
    connection.isLost = true;
    await askConnection(this.#control, connection, 'close');
  }
}

function commandOf([name = '', subcommand = '']: readonly string[]): string {
  const command = name.toLowerCase();
  return command === 'client' ? `${command} ${subcommand.toLowerCase()}` : command;
}

const argumentsOf = (args: readonly string[]): string => JSON.stringify(args.slice(1));

function modesEndedBy(args: readonly string[]): readonly string[] {
  const command = commandOf(args);
  const endsAllChannels = /^[ps]?unsubscribe$/.test(command) && args.length === 1;
  return endsAllChannels ? [command.replace('un', '')] : (ENDS_MODES.get(command) ?? []);
}

/** Never rejects, because a node that cannot be asked has no connection either. */
export async function askConnection(
  control: ClusterControl,
  { id, node }: Pick<Connection, 'id' | 'node'>,
  kind: 'listen' | 'close',
): Promise<ConnectionAnswer> {
  try {
    return await control.perform({ kind: 'connection', node, id, request: { kind } });
  } catch {
    return { node, isUsable: false };
  }
}
