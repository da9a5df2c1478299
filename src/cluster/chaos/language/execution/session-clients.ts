/**
 * The clients of one owner. Every key command passes here, and gets exactly one outcome, also if it is never sent.
 *
 * @module
 */

import { codeOf, messageOf } from '../../../../base/text/errors.ts';
import { keysTouchedBy } from '../../../../contract/calls/touched-keys.ts';
import { commandNamed } from '../../../../store/kv/commands/all-commands.ts';
import type { KvResult } from '../../../common/actions/action.ts';
import { unanswered, unsent } from '../../../common/actions/unanswered.ts';
import type { WriteFate } from '../../../common/actions/write-fate.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClusterControl } from '../../../control/cluster-control.ts';
import type { EndedCall } from '../../../control/handle.ts';
import type { KvAction } from '../kv-action.ts';
import type { CallLog } from './call-log.ts';
import { type Answer, askBeforeElection } from './early-call.ts';
import { askConnection, NamedClient } from './named-client.ts';
import { SenderEnd } from './sender-end.ts';

/** Who runs a line. */
export interface Caller {
  /**
   * Who sends a key command without `as`. A script and the terminal UI are a `client` like any other. The library and `CHAOS` are the
   * `operator`, who prepares and inspects the data of other programs while their faults are set.
   */
  readonly role: 'client' | 'operator';
  readonly clients: SessionClients;
  /** Whether the line comes from the program that has started the cluster, and not over a port. A sender cannot choose this. */
  readonly isLocal: boolean;
  /** Whether the line belongs to a script, whose history has no earlier calls. */
  readonly isScript: boolean;
  /** A line that goes on injecting faults stops at the first of these. */
  readonly ends: readonly SenderEnd[];
  /** The name of the sender's session, which `export` writes; null: the sender can have none. */
  readonly session: string | null;
  /** Whether the owner has used the named client of the line before, perhaps at another server. */
  readonly isClientOld: boolean;
  /** The beginning of the line, if the cluster is to track the fate of its write. */
  readonly typedLine: string | undefined;
  /** Receives what limits the result of the line. */
  readonly note: (text: string) => void;
  /** Receives the key command of the line before it is sent. May return a function that receives the outcome. */
  readonly onSend: (call: SentCall) => ((result: KvResult, node: number | null) => void) | null;
  /** Receives the key command of the line, when it has its outcome. */
  readonly onCall: (call: EndedCall, fate: WriteFate | undefined) => void;
}

export interface SentCall {
  /** Null: the line has no `as`. */
  readonly client: string | null;
  readonly action: KvAction;
  /** Finds the node that gets the command; null: unknown. */
  readonly node: () => number | null;
}

export interface Call {
  /** Null while the call is open. */
  readonly result: KvResult | null;
}

export interface SentWrite {
  result: KvResult | null;
  readonly typedLine: Caller['typedLine'];
  /** Finds the node that has got the write. */
  readonly node: () => number | null;
}

export interface BegunCall extends Call {
  /** Rejects if the command was not sent. */
  readonly ended: Promise<KvResult>;
}

export interface Sending {
  /** Null: the line has no `as`. */
  readonly name: string | null;
  /** Whether the line ends without the reply. */
  readonly isOpen: boolean;
  /** Replaces the variables and chooses the node. @throws ControlError */
  readonly prepare: () => {
    readonly action: KvAction;
    readonly args: readonly string[];
    readonly node: number | null;
  };
}

/** What the owners of one cluster share. */
export interface SharedByOwners {
  readonly control: ClusterControl;
  /** Null while only the operator runs lines. */
  readonly log: CallLog | null;
  /** Returns a number that no other call or connection has. */
  readonly nextId: () => number;
}

interface OpenCall {
  readonly isAwaited: boolean;
  /** Ends the call with an unknown outcome, and closes its connection. */
  readonly abandon: (reason: string) => Promise<unknown>;
}

/** The name of the client of all lines without `as`. */
export const UNNAMED = 'script';
/** A further name is refused. */
const MAX_CLIENTS = 1000;
/** A further call is refused. Of more replies that nobody has fetched, the oldest is forgotten. */
const MAX_OPEN_CALLS = 10_000;

export class SessionClients {
  /** The last change that `start` has begun, until a fault follows it. */
  startedChange: { readonly line: string; readonly hasEnded: () => boolean } | null = null;
  /** A key whose early write was sent twice, and that has been changed since. The first try may still overwrite that change. */
  doubtedKey: string | null = null;
  /** Set if a script asks for the fate of a write, or is recorded. Other scripts save the queries. */
  tracksFates = false;
  /** What ends with the owner, apart from its clients. */
  readonly end = new SenderEnd();
  readonly #shared: SharedByOwners;
  readonly #named = new Map<string, NamedClient>();
  /** The key null has the newest call of all. */
  readonly #lastCalls = new Map<string | null, Call>();
  readonly #lastWrites = new Map<string | null, SentWrite>();
  readonly #open = new Set<OpenCall>();
  readonly #unfetched = new Map<number, Promise<KvResult>>();
  #hasSucceeded = false;
  #repeatedKey: string | null = null;

  constructor(shared: SharedByOwners) {
    this.#shared = shared;
  }

  get hasCalls(): boolean {
    return this.#lastCalls.size > 0;
  }

  get names(): readonly string[] {
    return [...this.#named.keys()];
  }

  /** Returns undefined if the client has sent no key command. */
  named(name: string): NamedClient | undefined {
    return this.#named.get(name);
  }

  /** @throws ControlError `bad-value` if there is none */
  lastCallOf(name: string | null): Call {
    const call = this.#lastCalls.get(name);
    if (call !== undefined) return call;
    throw new ControlError(
      'bad-value',
      name === null ? 'no key command was sent yet' : `no client is named ${name}`,
    );
  }

  /** @param name null: any client */
  lastWriteOf(name: string | null): SentWrite | undefined {
    return this.#lastWrites.get(name);
  }

  send(sending: Sending, caller: Caller): BegunCall {
    return this.track(sending.name, () => this.#send(sending, caller));
  }

  /** Makes `work` the last call of a client. @param work rejects if it has had no effect */
  track(name: string | null, work: () => Promise<KvResult>): BegunCall {
    const keep = (result: KvResult): KvResult => {
      call.result = result;
      return result;
    };
    const call: { result: KvResult | null; readonly ended: Promise<KvResult> } = {
      result: null,
      ended: work().then(keep, error => {
        keep(unsent(messageOf(error)));
        throw error;
      }),
    };
    this.#lastCalls.set(null, call);
    if (this.#lastCalls.has(name) || this.#lastCalls.size <= MAX_CLIENTS + 1) this.#lastCalls.set(name, call);
    return call;
  }

  /** Keeps the outcome of an open call for `fetch`, and returns its number. */
  keep({ ended }: BegunCall): number {
    const id = this.#shared.nextId();
    this.#unfetched.set(
      id,
      ended.catch(error => unsent(messageOf(error))),
    );
    const [oldest = id] = this.#unfetched.keys();
    if (this.#unfetched.size > MAX_OPEN_CALLS) this.#unfetched.delete(oldest);
    return id;
  }

  /** Waits for the outcome of an open call. Returns null if the call is not known. */
  async fetch(id: number): Promise<KvResult | null> {
    const result = await this.#unfetched.get(id);
    this.#unfetched.delete(id);
    return result ?? null;
  }

  /** Waits for `work`, unless the owner ends first. The outcome is unknown then, and `close` runs. */
  async whileOwned<Result>(
    work: Promise<Result>,
    open: { readonly isAwaited: boolean; readonly close: (reason: string) => Promise<unknown> },
  ): Promise<Result | { readonly node: null; readonly result: KvResult }> {
    const startedAtMs = performance.now();
    return new Promise((resolve, reject) => {
      const call: OpenCall = {
        isAwaited: open.isAwaited,
        abandon: reason => {
          this.#open.delete(call);
          resolve({ node: null, result: unanswered(reason, startedAtMs) });
          return open.close(reason);
        },
      };
      this.#open.add(call);
      void work.then(resolve, reject).finally(() => this.#open.delete(call));
    });
  }

  /**
   * Ends calls with an unknown outcome, and closes their connections. Resolves when the nodes have closed them.
   *
   * @param which `awaited`: the calls for which a line waits. `waiting`: also open calls and subscribers. `all`: also idle connections
   */
  async close(which: 'awaited' | 'waiting' | 'all', reason: string): Promise<void> {
    const calls = [...this.#open].filter(({ isAwaited }) => isAwaited || which !== 'awaited');
    const clients = [...this.#named.values()].filter(
      client => which === 'all' || (which === 'waiting' && client.isListening),
    );
    await Promise.all([...calls.map(call => call.abandon(reason)), ...clients.map(one => one.close(reason))]);
  }

  async #send(sending: Sending, caller: Caller): Promise<KvResult> {
    const { name, isOpen } = sending;
    const isForgotten = name !== null && caller.isClientOld && !this.#named.has(name);
    const client = name === null ? null : this.#clientNamed(name);
    if (isForgotten)
      throw new ControlError(
        'refused',
        `not sent: ${name} has lost its server, and with it any WATCH, MULTI, SELECT or subscription`,
      );
    const { action, args, node } = sending.prepare();
    if (this.#open.size >= MAX_OPEN_CALLS)
      throw new ControlError('refused', `${MAX_OPEN_CALLS} calls are open already`);
    const isPlain = client?.isPlain ?? true;
    const mayBeStale = client?.acceptsStaleReads ?? false;
    if (args[1] === this.#repeatedKey && commandNamed(args[0] ?? '')?.access !== 'read')
      this.doubtedKey = args[1];
    const logBegin = () => this.#shared.log?.begin({ client: name ?? UNNAMED, node, args, isPlain }, this);
    let logEnd = logBegin();
    const nodeOf = (): number | null => node ?? this.#defaultNode(client);
    const onReply = caller.onSend({ client: name, action, node: nodeOf });
    const write: SentWrite = { result: null, typedLine: caller.typedLine, node: nodeOf };
    if (keysTouchedBy(args).written.length > 0 || /^exec$/i.test(args[0] ?? ''))
      this.#lastWrites.set(null, write).set(name, write);
    const end = (result: KvResult, atNode: number | null): KvResult => {
      write.result = result;
      logEnd?.(result, atNode);
      onReply?.(result, atNode);
      const { ok, unknown, reply = null, fate } = result;
      caller.onCall(
        { args, node: atNode, isPlain, mayBeStale, outcome: unknown ? null : { ok, reply } },
        fate,
      );
      return result;
    };
    const id = String(client === null ? this.#shared.nextId() : 0);
    const { note, typedLine } = caller;
    const close = (reason: string): Promise<unknown> => client?.close(reason) ?? this.#closeAnywhere(id);
    const open = { isAwaited: !isOpen, close };
    const ask = (first?: Answer): Promise<Answer> => {
      if (first !== undefined) client?.forgetNode();
      if (first?.result?.unknown === true) {
        logEnd?.(first.result, first.node);
        logEnd = logBegin();
        this.#repeatedKey = args[1] ?? null;
      }
      const work =
        client?.call({ args, node, mode: isOpen ? 'open' : 'awaited', note, typedLine }) ??
        this.#callOnce(id, args, node, caller);
      return this.whileOwned<Answer>(work, open);
    };
    const mayWait = caller.role === 'client' && isPlain && !this.#hasSucceeded;
    let answer: Answer;
    try {
      answer = await (mayWait
        ? askBeforeElection(this.#shared.control, { args, isOpen }, ask, election =>
            this.whileOwned(election, open),
          )
        : ask());
      if (answer.result === undefined)
        throw new ControlError('refused', `node ${answer.node} refused the connection`);
    } catch (error) {
      end(unsent(messageOf(error)), node);
      throw error;
    }
    const result = end(answer.result, answer.node ?? node);
    this.#hasSucceeded ||= result.ok;
    return result;
  }

  #defaultNode(client: NamedClient | null): number | null {
    try {
      return client?.usualNode() ?? this.#shared.control.defaultNode?.() ?? null;
    } catch (error) {
      // The call itself reports that no node is up.
      if (error instanceof ControlError) return null;
      throw error;
    }
  }

  async #callOnce(
    id: string,
    args: readonly string[],
    node: number | null,
    { role, typedLine }: Caller,
  ): Promise<Answer> {
    const answer = role === 'client' ? await this.#callAsClient(id, args, node, typedLine) : null;
    return answer ?? { node, result: await this.#shared.control.perform({ kind: 'kv', node, args }) };
  }

  /** Returns null if the node cannot run clients, such as a Redis server behind the proxy. */
  async #callAsClient(
    id: string,
    args: readonly string[],
    node: number | null,
    typedLine: Caller['typedLine'],
  ): Promise<Answer | null> {
    const { control } = this.#shared;
    const request = { kind: 'call', args, opensAs: UNNAMED, mode: 'single', typedLine } as const;
    try {
      const answer = await control.perform({ kind: 'connection', node, id, request });
      if (answer.result?.unknown === true) void askConnection(control, { node: answer.node, id }, 'close');
      return answer;
    } catch (error) {
      if (codeOf(error) === 'unsupported') return null;
      throw error;
    }
  }

  /** The cluster names the node that it has chosen only with the reply. */
  #closeAnywhere(id: string): Promise<unknown> {
    const { control } = this.#shared;
    return Promise.all(
      control.status().nodes.map(({ node }) => askConnection(control, { node, id }, 'close')),
    );
  }

  #clientNamed(name: string): NamedClient {
    const known = this.#named.get(name);
    if (known !== undefined) return known;
    if (this.#named.size >= MAX_CLIENTS)
      throw new ControlError('refused', `${MAX_CLIENTS} clients have a name already`);
    const { control, nextId } = this.#shared;
    const client = new NamedClient(name, control, () => `${name} ${nextId()}`);
    this.#named.set(name, client);
    return client;
  }
}
