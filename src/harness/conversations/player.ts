/**
 * Plays the turns of a conversation over connections to one store, and reports what happens. It never takes the passing of time as proof.
 *
 * @module
 */

import type { ClientConnection } from '../../base/client/connection.ts';
import type { DecodedReply } from '../../base/client/decode-reply.ts';
import { type PlainReply, plain } from '../../base/client/reply.ts';
import type { Ending } from './endings.ts';
import { Line } from './line.ts';
import { type Command, type Fact, type TalkEvent, type Turn, WAIT_SECONDS } from './turns.ts';

export interface PlayerOptions {
  readonly nodes: number;
  /** Gives null if the node accepts no connection. */
  readonly connect: (node: number) => Promise<ClientConnection | null>;
  /** Takes each connection back at the end. One that is still open has its first state. Default: it is closed. */
  readonly release?: (node: number, connection: ClientConnection) => void;
  /** A key for the player's own writes. The caller deletes it. */
  readonly scratchKey: string;
  /** Whether two connections to one address reach the same node. */
  readonly knowsNodes: boolean;
  /**
   * When a blocked client is `in-line`. `listed`: once the store lists it. `retried`: raftkv also lists a client whose first attempt to enter the
   * log has failed, so the player awaits the next attempt. `never`: the player saves that time.
   */
  readonly inLine: 'listed' | 'retried' | 'never';
  /** Time by which the store may end one key later than another with the same deadline. */
  readonly ttlSlackMs: number;
  readonly timeoutMs: number;
  readonly nowNs: () => number;
  readonly report: (event: TalkEvent) => void;
}

const LOOKS = 12;
/** Most pushes and wake-ups arrive within this time, and then cost no further write. */
const USUAL_DELAY_MS = 200;
/** A node has caught up after this many pauses, which add up to a second. A starved process waits longer. */
const PATIENT_PAUSES = 10;
const PAUSE_MS = 100;
/** raftkv repeats a failed attempt after this time, plus at most the time of all earlier attempts. */
const RETRY_MS = 100;
const BLOCKED = / flags=\w*b/;

export class Player {
  readonly #options: PlayerOptions;
  readonly #lines = new Map<number, Line>();
  readonly #ids = new Map<number, string>();
  /** For each node, a connection that takes no turns. */
  readonly #aides = new Map<number, ClientConnection>();
  /** The events that wait for the end of a `send`. */
  #held: TalkEvent[] | null = null;
  #onEvent: (() => void) | null = null;
  #hasFailed = false;
  #isUnreachable = false;

  constructor(options: PlayerOptions) {
    this.#options = options;
  }

  /** False after an unknown outcome or a lost connection. The conversation must then end. */
  get isCertain(): boolean {
    return !this.#hasFailed && [...this.#lines.values()].every(line => !line.connection.closed);
  }

  /** Why the player is not certain, or null. */
  get failure(): Ending | null {
    const closed = [...this.#lines.values()].filter(line => line.connection.closed);
    const command = closed.find(line => line.unanswered !== undefined)?.unanswered;
    if (command !== undefined) return { kind: 'no-reply', command };
    if (closed.length > 0 || this.#isUnreachable) return { kind: 'disconnected' };
    return this.#hasFailed ? { kind: 'no-reply' } : null;
  }

  /** Whether the client's `wait` has no reply yet. */
  readonly isBlocked = (client: number): boolean => this.#lines.get(client)?.isBusy === true;

  async play(turn: Turn): Promise<void> {
    if (turn.kind === 'connect') return this.#connect(turn.client, turn.node);
    if (turn.kind === 'lapse') return this.#lapse(turn.ttlMs);
    const line = this.#lines.get(turn.client);
    if (line === undefined) throw new RangeError(`client ${turn.client} is not connected`);
    if (turn.kind === 'send') return this.#send(turn.client, line, turn.commands);
    return turn.kind === 'wait'
      ? this.#wait(turn.client, line, turn.command)
      : this.#leave(turn.client, line);
  }

  /**
   * Waits until no client is awaited. A client that waits in vain gets `caught-up`, or the reply to its `wait`.
   *
   * @param awaited gives the clients that must still get a `wake` or a `push`. None of them may be in a transaction
   */
  async settle(awaited: () => readonly number[]): Promise<void> {
    await this.#until(() => awaited().length === 0, USUAL_DELAY_MS);
    for (let [client] = awaited(); client !== undefined && this.isCertain; [client] = awaited()) {
      const [late, line] = [client, this.#lines.get(client)];
      if (line === undefined) throw new RangeError(`client ${late} is not connected`);
      const isDone = (): boolean => !awaited().includes(late);
      if (line.isBusy) await this.#awaitWake(late, line, isDone);
      else {
        await this.#awaitPushes(late, line, isDone);
        this.#hasFailed ||= !isDone();
      }
    }
  }

  /** Reports `all-present` if every client gets one more reply. A blocked client may need its whole timeout for that. */
  async callRoll(): Promise<void> {
    for (const line of this.#lines.values()) {
      if (line.isBusy) await this.#until(() => !line.isBusy, this.#waitTimeoutMs());
      else await this.#ping(line);
    }
    if (this.isCertain) this.#report(0, { kind: 'all-present' });
  }

  close(): void {
    const { release = (_node, connection) => connection.close() } = this.#options;
    for (const { node, connection } of this.#lines.values()) {
      connection.close();
      release(node, connection);
    }
    for (const [node, connection] of this.#aides) release(node, connection);
  }

  /** Another node steps in for one that is down. */
  async #connect(client: number, wanted: number): Promise<void> {
    const { nodes, connect } = this.#options;
    for (let tried = 0; tried < nodes; tried++) {
      const node = (wanted + tried) % nodes;
      const connection = await connect(node);
      if (connection === null) continue;
      this.#lines.set(
        client,
        new Line(connection, node, reply => this.#report(client, { kind: 'push', reply })),
      );
      return;
    }
    this.#hasFailed = true;
    this.#isUnreachable = true;
  }

  async #send(client: number, line: Line, commands: readonly Command[]): Promise<void> {
    const callNs = this.#options.nowNs();
    const held: TalkEvent[] = [];
    this.#held = held;
    const replies = await line.send(commands, this.#options.timeoutMs);
    this.#held = null;
    if (replies === null) return;
    this.#report(client, { kind: 'send', commands, replies }, callNs);
    for (const event of held) this.#options.report(event);
  }

  async #wait(client: number, line: Line, command: Command): Promise<void> {
    const { inLine, nowNs, timeoutMs } = this.#options;
    const [id] = (await line.send([['CLIENT', 'ID']], timeoutMs)) ?? [];
    if (typeof id === 'number') this.#ids.set(client, String(id));
    const callNs = nowNs();
    this.#report(client, { kind: 'wait', command });
    line.submit([command], this.#waitTimeoutMs(), replies => {
      const [reply] = replies ?? [];
      if (reply !== undefined) this.#report(client, { kind: 'wake', reply });
      this.#onEvent?.();
    });
    const isOver = (): boolean => !line.isBusy;
    if (!(await this.#lookUntil(client, line, text => BLOCKED.test(text), isOver)) || isOver()) return;
    this.#report(client, { kind: 'blocked' });
    if (inLine === 'never') return;
    if (inLine === 'retried') {
      const retryMs = RETRY_MS + (nowNs() - callNs) / 1e6;
      if (!(await this.#write(line.node))) return;
      await this.#until(isOver, retryMs);
      if (!(await this.#write(line.node))) return;
    }
    if (!isOver()) this.#report(client, { kind: 'in-line' });
  }

  async #leave(client: number, line: Line): Promise<void> {
    const wasBlocked = line.isBusy;
    this.#report(client, { kind: 'leave' });
    this.#lines.delete(client);
    line.connection.close();
    this.#options.release?.(line.node, line.connection);
    if (
      wasBlocked &&
      (await this.#lookUntil(
        client,
        line,
        text => text === '',
        () => false,
      ))
    )
      this.#report(client, { kind: 'gone' });
  }

  /** A later key with the same TTL tells the store's own time, and no command touches the keys of the conversation. */
  async #lapse(ttlMs: number): Promise<void> {
    const { scratchKey, ttlSlackMs } = this.#options;
    const [{ node } = { node: 0 }] = this.#lines.values();
    const totalMs = ttlMs + ttlSlackMs;
    const isSet = (await this.#ask(node, ['SET', scratchKey, '0', 'PX', String(totalMs)])) !== undefined;
    for (let looks = 0; looks < LOOKS && isSet && this.isCertain; looks++) {
      await this.#until(() => false, looks === 0 ? totalMs + 1 : 2 ** looks);
      if ((await this.#ask(node, ['EXISTS', scratchKey])) !== 0) continue;
      this.#report(0, { kind: 'lapse' });
      return;
    }
    this.#hasFailed = true;
  }

  async #awaitWake(client: number, line: Line, isDone: () => boolean): Promise<void> {
    const isOver = (): boolean => isDone() || !line.isBusy;
    let writes = 0;
    while (
      writes < PATIENT_PAUSES &&
      this.#options.knowsNodes &&
      !isOver() &&
      (await this.#write(line.node))
    ) {
      writes++;
      await this.#until(isOver, PAUSE_MS);
    }
    if (writes === PATIENT_PAUSES && !isOver()) this.#report(client, { kind: 'caught-up' });
    await this.#until(isOver, this.#waitTimeoutMs());
    this.#hasFailed ||= !isOver();
  }

  /** A node answers a write only after it has applied all earlier ones, and a later reply travels behind their pushes. */
  async #awaitPushes(client: number, line: Line, isDone: () => boolean): Promise<void> {
    const { knowsNodes, scratchKey, timeoutMs } = this.#options;
    const hasWritten = knowsNodes
      ? await this.#write(line.node)
      : typeof (await line.send([['INCR', scratchKey]], timeoutMs))?.[0] === 'number';
    for (let pauses = 0; pauses < PATIENT_PAUSES; pauses++) await this.#until(isDone, PAUSE_MS);
    if (hasWritten && !isDone() && (await this.#ping(line)) && (await this.#ping(line)))
      this.#report(client, { kind: 'caught-up' });
  }

  /** Resolves with whether the client's line of CLIENT LIST comes to be as wanted. */
  async #lookUntil(
    client: number,
    { node }: Line,
    isWanted: (text: string) => boolean,
    isOver: () => boolean,
  ): Promise<boolean> {
    const id = this.#options.knowsNodes ? this.#ids.get(client) : undefined;
    for (let looks = 0; looks < LOOKS; looks++) {
      await this.#until(isOver, 1 + looks ** 2);
      if (isOver() || !this.isCertain) return false;
      const text = id === undefined ? undefined : await this.#ask(node, ['CLIENT', 'LIST', 'ID', id]);
      if (typeof text !== 'string') break;
      if (isWanted(text)) return true;
    }
    await this.#until(isOver, PAUSE_MS / 5);
    return false;
  }

  async #ping(line: Line): Promise<boolean> {
    const [reply] = (await line.send([['PING']], this.#options.timeoutMs)) ?? [];
    this.#hasFailed ||= reply === undefined || isError(reply);
    return !this.#hasFailed;
  }

  /** A late write could meet the TTL of `#lapse`, but it would not change that TTL. */
  async #write(node: number): Promise<boolean> {
    return (await this.#ask(node, ['INCR', this.#options.scratchKey])) !== undefined;
  }

  /** Resolves with undefined if the command fails. */
  async #ask(node: number, command: Command): Promise<PlainReply | undefined> {
    const aide = this.#aides.get(node) ?? (await this.#options.connect(node));
    if (aide === null) return undefined;
    this.#aides.set(node, aide);
    const outcome = await aide.execute(command);
    this.#hasFailed ||= outcome.kind === 'unknown';
    return outcome.kind === 'ok' ? plain(outcome.reply) : undefined;
  }

  #waitTimeoutMs(): number {
    return 1_000 * WAIT_SECONDS + this.#options.timeoutMs;
  }

  #until(isDone: () => boolean, maxMs: number): Promise<void> {
    const isOver = (): boolean => isDone() || !this.isCertain;
    if (isOver()) return Promise.resolve();
    return new Promise(resolve => {
      const end = (): void => {
        clearTimeout(timer);
        this.#onEvent = null;
        resolve();
      };
      const timer = setTimeout(end, maxMs);
      this.#onEvent = () => void (isOver() && end());
    });
  }

  #report(client: number, fact: Fact, callNs?: number): void {
    const returnNs = this.#options.nowNs();
    const node = this.#lines.get(client)?.node ?? 0;
    const event = { client, node, callNs: callNs ?? returnNs, returnNs, ...fact };
    if (this.#held === null) this.#options.report(event);
    else this.#held.push(event);
    this.#onEvent?.();
  }
}

const isError = (reply: DecodedReply): boolean =>
  typeof reply === 'object' && reply !== null && 'kind' in reply && reply.kind === 'error';
