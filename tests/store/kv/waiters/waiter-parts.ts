/**
 * The parts of the waiters on real databases, without a log. Nothing is served until the test asks for that.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { AppliedState } from '../../../../src/store/kv/applied-state.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import type { Context, Waiting } from '../../../../src/store/kv/execution/command.ts';
import { executeAlive } from '../../../../src/store/kv/execution/execute-alive.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Dispatcher } from '../../../../src/store/kv/waiters/dispatcher.ts';
import { Gaps } from '../../../../src/store/kv/waiters/gaps.ts';
import { NEVER } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { Priorities } from '../../../../src/store/kv/waiters/priorities.ts';
import { Reservations } from '../../../../src/store/kv/waiters/reservations.ts';
import type { Room, Wait } from '../../../../src/store/kv/waiters/wait.ts';

/** Log time at the start of a test. */
export const NOW_MS = 10_000;

export const roomOf = (origin: number): Room => ({
  origin,
  epoch: 1,
  floor: 0,
  used: new Set(),
  silentSinceMs: null,
  waits: new Map(),
});

/** Returns the state and the reply of a result, such as `reserved q,a`, or `waiting`. */
export const resultOf = ({ result }: Wait): string =>
  result === null ? 'waiting' : `${result.state} ${String(result.reply)}`;

export function newState(): AppliedState {
  const state = new AppliedState();
  state.databases.shared.nowMs = NOW_MS;
  return state;
}

/** Runs lines such as `RPUSH q a; PEXPIRE q 100`. Returns the last reply. */
export function runLines(context: Context, lines: string, database = 0): Reply {
  let reply: Reply = null;
  for (const line of lines.split('; ')) {
    const [name = '', ...args] = line.split(' ');
    const command = commandNamed(name);
    assert.ok(command, name);
    context.select(database);
    context.clockMs = context.nowMs;
    reply = executeAlive(context, command, args);
  }
  return reply;
}

interface WaitOptions {
  readonly room?: Room;
  readonly database?: number;
  readonly untilMs?: number;
  /** Replaces members of the command's `Waiting`. */
  readonly waiting?: Partial<Waiting>;
}

export class WaiterParts {
  readonly context = newState().context;
  readonly gaps = new Gaps(this.context);
  readonly priorities = new Priorities();
  readonly reservations = new Reservations(this.context, this.gaps, this.priorities);
  readonly dispatcher: Dispatcher;
  /** The room of a wait, unless the test names another. */
  readonly room = roomOf(1);
  #news = { isChanged: false, woken: [] as number[], keepAlives: 0 };
  #lastOrdinal = 0;

  constructor() {
    const { context, gaps, reservations, priorities } = this;
    context.keepAlive = () => {
      this.#news.keepAlives++;
    };
    this.dispatcher = new Dispatcher({
      context,
      gaps,
      reservations,
      priorities,
      onChange: () => {
        this.#news.isChanged = true;
      },
      onWoken: ({ ordinal }) => this.#news.woken.push(ordinal),
    });
  }

  /** Returns what the dispatcher has reported during `action`. */
  newsOf(action: () => unknown): { isChanged: boolean; woken: readonly number[]; keepAlives: number } {
    this.#news = { isChanged: false, woken: [], keepAlives: 0 };
    action();
    return this.#news;
  }

  run(lines: string, database = 0): Reply {
    return runLines(this.context, lines, database);
  }

  /** Runs lines as one record, and then serves the clients. */
  write(lines: string, database = 0): void {
    this.run(lines, database);
    this.dispatcher.serve();
  }

  list(key: string, database = 0): string {
    return String(this.run(`LRANGE ${key} 0 -1`, database));
  }

  pass(milliseconds: number): void {
    this.context.databases.shared.nowMs += milliseconds;
  }

  /** Returns a wait that no part knows yet. The ids and ordinals count from 1. */
  waitOf(line: string, { room = this.room, database = 0, untilMs = NEVER, waiting }: WaitOptions = {}): Wait {
    const [name = '', ...args] = line.split(' ');
    const command = commandNamed(name);
    assert.ok(command?.waiting, name);
    const ordinal = ++this.#lastOrdinal;
    return {
      room,
      id: ordinal,
      ordinal,
      database,
      command,
      waiting: { ...command.waiting, ...waiting },
      args,
      keys: command.waiting.keys(args),
      sinceMs: this.context.nowMs,
      untilMs,
      sequence: 1,
      result: null,
    };
  }

  begin(line: string, options: WaitOptions = {}): Wait {
    const wait = this.waitOf(line, options);
    this.dispatcher.begin(wait);
    return wait;
  }

  /** Removes a client, and returns its elements. */
  leave(wait: Wait): void {
    this.dispatcher.dismiss([wait], [wait]);
  }
}
