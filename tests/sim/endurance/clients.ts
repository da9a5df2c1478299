/**
 * The clients of the endurance sweep: those that repeat habits, and those that watch whether a node serves.
 *
 * @module
 */
import type { ClientConnection, CommandOutcome } from '../../../src/base/client/connection.ts';
import { plain } from '../../../src/base/client/index.ts';
import type { Machine } from '../../../src/sim/machine/machine.ts';
import type { Habit } from './habits.ts';

/** A socket of the simulator notices the end of its client only after all input, so clients with pipelines must not give up early. */
const TIMEOUTS_MS = { habit: 600_000, probe: 3_000 };
/** A client that leaves stays this long, so that it leaves before, during or after its commands. */
const VISIT_MS = [0.1, 1, 3, 30];

/** A `~` is a space within a word. */
const wordsOf = (line: string): string[] => line.split(' ').map(word => word.replaceAll('~', ' '));

export interface Pace {
  readonly everyMs: number;
  readonly times: number;
  /** Number of connections to each node. They take turns, and one that still waits for replies skips its turn. */
  readonly connections: number;
}

/** A connection to one node, which opens again after a failure. */
class Caller {
  isBusy = false;
  readonly #open: () => Promise<ClientConnection | null>;
  #connection: ClientConnection | null = null;

  constructor(machine: Machine, node: number, timeoutMs: number) {
    this.#open = () => machine.connect(node, timeoutMs);
  }

  /** Pipelines the groups of commands behind the earlier ones. Returns no outcomes if the node accepts no connection. */
  async call(groups: readonly (readonly string[])[]): Promise<readonly CommandOutcome[]> {
    if (!this.#isConnected()) {
      const opened = await this.#open();
      opened?.listen(() => {});
      if (this.#isConnected()) opened?.close();
      else this.#connection = opened;
    }
    const connection = this.#connection;
    if (connection === null) return [];
    this.isBusy = true;
    const outcomes = await Promise.all(groups.map(lines => send(connection, lines)));
    this.isBusy = false;
    return outcomes.flat();
  }

  close(): void {
    this.#connection?.close();
  }

  #isConnected(): boolean {
    return this.#connection?.closed === false;
  }
}

/** `$1` stands for the reply to the first command. */
async function send(
  connection: ClientConnection,
  lines: readonly string[],
): Promise<readonly CommandOutcome[]> {
  const execute = (line: string) => connection.execute(wordsOf(line));
  if (!lines.some(line => line.includes('$1'))) return Promise.all(lines.map(execute));
  const first = await execute(lines[0] ?? '');
  if (first.kind !== 'ok') return [first];
  return Promise.all(lines.slice(1).map(line => execute(line.replace('$1', String(plain(first.reply))))));
}

export class Clients {
  /** The first error that a habit has met. */
  firstError: string | null = null;
  /** While this is set, the clients keep their connections, but begin no habit. */
  isResting = false;
  readonly #machine: Machine;
  readonly #callers = new Map<string, Caller>();
  /** For each watched service, the time since which it has not worked. */
  readonly #failingSince = new Map<string, number>();
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #staying: ReturnType<Machine['socketTo']>[] = [];
  #longestOutage = { service: '', ms: 0 };
  #acknowledged = 0;
  #names = 0;

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Performs the habits at a node in turn, each `times` at once. */
  repeat(habits: readonly Habit[], node: number, { everyMs, times, connections }: Pace): void {
    let turn = 0;
    let calls = 0;
    this.#every(everyMs, async () => {
      if (this.isResting) return;
      const habit = habits[turn++ % habits.length] as Habit;
      return this.perform(habit, node, times, habit.leaves ? 0 : calls++ % connections);
    });
  }

  async perform(habit: Habit, node: number, times: number, connection = 0): Promise<void> {
    const numbers = Array.from({ length: times }, () => this.#names++);
    // Names of one length keep the size of a full table constant.
    const linesOf = (number: number) => habit.lines(`name${String(number).padStart(7, '0')}`);
    if (habit.leaves) {
      await Promise.all(numbers.map(number => this.#visit(linesOf(number), node, number)));
      return;
    }
    const caller = this.#callerOf(node, `connection ${connection}`, TIMEOUTS_MS.habit);
    if (caller.isBusy) return;
    for (const outcome of await caller.call(numbers.map(linesOf)))
      if (outcome.kind !== 'ok' && !habit.fails)
        this.firstError ??= `${habit.name}: ${outcome.error.message}`;
  }

  /** Adds one client that performs a habit of visitors, but stays. */
  stay(habit: Habit, node: number): void {
    this.#staying.push(this.#connectAndSend(habit.lines('lasting'), node));
  }

  /** Checks again and again that the node executes a read or a write. */
  watch(command: string, node: number, everyMs: number): void {
    this.#every(everyMs, () => this.#probe(command, node));
  }

  /** Retries a command until the node executes it, or until the time is up. */
  async insist(command: string, node: number, forMs: number): Promise<void> {
    const { time } = this.#machine;
    const deadlineMs = time.now() + forMs;
    while (!(await this.#probe(command, node)) && time.now() <= deadlineMs) await time.sleep(20);
  }

  /** The longest time for which a watched node has not served, including an outage that still lasts. */
  get longestOutage(): { readonly service: string; readonly ms: number } {
    for (const service of this.#failingSince.keys()) this.#noteOutage(service);
    return this.#longestOutage;
  }

  /** Whether a habit waits for its replies. */
  get isBusy(): boolean {
    return [...this.#callers].some(([key, { isBusy }]) => isBusy && key.includes('connection'));
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
    for (const caller of this.#callers.values()) caller.close();
    for (const socket of this.#staying) socket.destroy();
  }

  #every(everyMs: number, work: () => Promise<unknown>): void {
    this.#timers.push(setInterval(() => void work().catch(this.#machine.failWith), everyMs));
  }

  #callerOf(node: number, purpose: string, timeoutMs: number): Caller {
    const key = `${node} ${purpose}`;
    const caller = this.#callers.get(key) ?? new Caller(this.#machine, node, timeoutMs);
    this.#callers.set(key, caller);
    return caller;
  }

  #connectAndSend(lines: readonly string[], node: number) {
    const socket = this.#machine.socketTo(node);
    socket.on('data', () => {}).once('connect', () => socket.write(`${lines.join('\r\n')}\r\n`));
    return socket;
  }

  async #visit(lines: readonly string[], node: number, number: number): Promise<void> {
    const socket = this.#connectAndSend(lines, node);
    await this.#machine.time.sleep(VISIT_MS[number % VISIT_MS.length] ?? 0);
    socket.destroy();
  }

  /** `INCR counter` and `GET counter` must also see each increment that was acknowledged before them. */
  async #probe(command: string, node: number): Promise<boolean> {
    const service = `${command} at n${node}`;
    const earlier = this.#acknowledged;
    if (!this.#failingSince.has(service)) this.#failingSince.set(service, this.#machine.time.now());
    const [outcome] = await this.#callerOf(node, command, TIMEOUTS_MS.probe).call([[command]]);
    if (outcome?.kind !== 'ok') return false;
    this.#noteOutage(service);
    this.#failingSince.delete(service);
    if (!command.endsWith('counter')) return true;
    const count = Number(plain(outcome.reply));
    if (!(count >= earlier)) this.#machine.fail('stale-read', `${service} replies ${count} after ${earlier}`);
    this.#acknowledged = Math.max(this.#acknowledged, count);
    return true;
  }

  #noteOutage(service: string): void {
    const nowMs = this.#machine.time.now();
    const ms = nowMs - (this.#failingSince.get(service) ?? nowMs);
    if (ms > this.#longestOutage.ms) this.#longestOutage = { service, ms };
  }
}
