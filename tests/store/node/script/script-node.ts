/**
 * One real driver with its real storage and state machine, as a script sees it. The driver gets a turn only when its environment owes it one: after an
 * input, a wake-up, or a turn that has left work. A missing wake-up therefore stalls the node, as it would in production.
 *
 * @module
 */
import { appendCommand } from '../../../../src/store/kv/admission.ts';
import { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { describeBatch } from '../../../../src/store/kv/describe-batch.ts';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import type { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import type { ControlFailure, ControlRequest } from '../../../../src/store/node/control.ts';
import { NodeDriver } from '../../../../src/store/node/driver.ts';
import type { DriverOptions } from '../../../../src/store/node/driver-options.ts';
import type { DriverEvent, Environment } from '../../../../src/store/node/environment.ts';
import { loadMachine } from '../../../../src/store/node/load-machine.ts';
import { type NodeIndex, nodeOf, raftIdOf } from '../../../../src/store/node/peer-id.ts';
import type { Outcome, ReadConsistency, RefusalCode } from '../../../../src/store/node/requests/outcome.ts';
import type { TraceEvent } from '../../../../src/store/node/trace/trace.ts';
import type { Frame } from '../../../../src/store/node/wire/frame.ts';
import type { Entry } from '../../../../src/store/raft/types/entry.ts';
import type { RaftId } from '../../../../src/store/raft/types/ids.ts';
import { NodeStorage } from '../../../../src/store/storage/node-storage.ts';
import { ELECTION_TICKS, HEARTBEAT_TICKS, TICK_MS } from '../cluster.ts';
import { frameOf, type MessageBody, type MessageOf, type MessageType, messagesIn } from './messages.ts';
import { ScriptDisk } from './script-disk.ts';

export interface NodeOptions extends Partial<Omit<DriverOptions, 'node' | 'raftId' | 'epoch'>> {
  /** Format level at the start. Default: the newest. */
  readonly level?: number;
  /** `StorageOptions.chance`. */
  readonly chance?: number;
  readonly segmentBytes?: number;
  /** Replaces members of the environment. */
  readonly environment?: Partial<Environment>;
}

interface World {
  readonly nowMs: number;
  readonly founders: readonly RaftId[];
  readonly options: NodeOptions;
  transmit(frame: Frame): void;
  settle(): void;
}

/** A text is split at its blanks. */
export type Command = string | readonly string[];

/** A write or a read. The fields change when the node replies. */
export interface Request {
  state: 'waiting' | 'done' | 'unknown' | RefusalCode;
  replies?: readonly Reply[];
  outcome?: Outcome;
}

/** The request of an operator. */
export interface Operation {
  state: 'waiting' | 'done' | ControlFailure;
  message: string;
  index?: number;
}

const wordsOf = (command: Command): readonly string[] =>
  typeof command === 'string' ? command.split(' ') : command;

export function batchOf(commands: readonly Command[], { isTransaction = false } = {}): BatchBuilder {
  const batch = new BatchBuilder();
  if (isTransaction) batch.openGroup([]);
  for (const [name = '', ...args] of commands.map(wordsOf)) {
    const command = commandNamed(name);
    if (command === undefined) throw new Error(`no command ${name}`);
    appendCommand(batch, command, args);
  }
  if (isTransaction) batch.closeGroup();
  return batch;
}

/** Returns the commands in the entries, such as `set k v`. */
const commandsIn = (entries: readonly Entry[]): readonly string[] =>
  entries
    .filter(({ type, data }) => type === 'normal' && data.length > 0)
    .flatMap(({ data }) => describeBatch(data)?.commands ?? [])
    .map(words => words.join(' '));

export class ScriptNode {
  readonly node: NodeIndex;
  disk: ScriptDisk;
  driver!: NodeDriver;
  storage!: NodeStorage;
  machine!: StateMachine;
  epoch = 0;
  /** Added to the wall clock of the node. */
  clockOffsetMs = 0;
  /** A paused node queues its inputs, and gets no ticks. Only `turn` gives it a turn. */
  isPaused = false;
  /** Unless this is set, a fault of the node fails the test. */
  mayFail = false;
  readonly faults: Error[] = [];
  removals = 0;
  /** The outputs since the last `forget`. */
  frames: Frame[] = [];
  trace: TraceEvent[] = [];
  #events: DriverEvent[] = [];
  readonly #world: World;
  readonly #requests: Request[] = [];
  #incarnation = 0;
  #isUp = false;
  #isTurnOwed = false;

  constructor(node: NodeIndex, world: World) {
    this.node = node;
    this.#world = world;
    this.disk = new ScriptDisk(() => world.settle());
    this.#open({});
  }

  get id(): RaftId {
    return raftIdOf(this.node, this.#incarnation);
  }

  // ── inputs ──

  write(...commands: readonly Command[]): Request {
    return this.submit(batchOf(commands));
  }

  submit(batch: BatchBuilder): Request {
    return this.#request(id => this.driver.submit(id, batch));
  }

  read(
    command: Command,
    consistency: ReadConsistency = 'linearizable',
    database = 0,
    predecessor = 0,
  ): Request {
    return this.#request(id => this.driver.read(id, [wordsOf(command)], consistency, database, predecessor));
  }

  control(request: ControlRequest): Operation {
    const operation: Operation = { state: 'waiting', message: '' };
    this.driver.control(request, result => {
      if (operation.state !== 'waiting') throw new Error(`two results for ${request.kind}`);
      operation.state = result.ok ? 'done' : result.code;
      if (result.ok) operation.index = result.index;
      else operation.message = result.message;
    });
    this.wake();
    return operation;
  }

  /** Delivers a message that the script has written or kept. */
  receive(sender: { readonly id: RaftId }, body: MessageBody): void {
    this.receiveFrame(frameOf({ term: this.driver.term, ...body, from: sender.id, to: this.id }));
  }

  receiveFrame(frame: Frame): void {
    this.driver.receive(frame);
    this.wake();
  }

  /** Reports ticks together. The clocks do not move. */
  tick(count = 1): void {
    this.driver.tick(count);
    this.wake();
  }

  /** Call this after an input that the script has given to `driver` itself. */
  wake(): void {
    this.#isTurnOwed = true;
    this.#world.settle();
  }

  get isTurnDue(): boolean {
    const isTimerDue = this.driver.isRunning && this.driver.turnDueMs <= this.#world.nowMs;
    return this.#isUp && !this.isPaused && (this.#isTurnOwed || isTimerDue);
  }

  /** Runs one turn. @returns whether the driver has more work */
  turn(): boolean {
    this.#isTurnOwed = false;
    const hasMore = this.driver.turn();
    this.#isTurnOwed ||= hasMore;
    return hasMore;
  }

  resume(): void {
    this.isPaused = false;
    this.#world.settle();
  }

  /** Cuts the power: the disk loses what is not synced. */
  crash(): void {
    this.#isUp = false;
    this.disk.crash();
  }

  /** Cuts the power, and starts the node again. */
  restart(options: NodeOptions = {}): void {
    this.crash();
    this.#open(options);
    this.wake();
  }

  /** Starts the next incarnation on an empty disk. */
  replaceDisk(): void {
    this.disk = new ScriptDisk(() => this.#world.settle());
    this.#incarnation += 1;
    this.restart();
  }

  // ── outputs ──

  /** Returns the messages of this type since the last `forget`, including those that the network has lost. */
  sent<Type extends MessageType>(type: Type, to?: ScriptNode): readonly MessageOf<Type>[] {
    return this.frames
      .flatMap(messagesIn)
      .filter((message): message is MessageOf<Type> => message.type === type)
      .filter(message => to === undefined || nodeOf(message.to) === to.node);
  }

  lastSent<Type extends MessageType>(type: Type, to?: ScriptNode): MessageOf<Type> {
    const message = this.sent(type, to).at(-1);
    if (message === undefined) throw new Error(`node ${this.node} has sent no ${type}`);
    return message;
  }

  events<Code extends DriverEvent['code']>(code: Code): readonly (DriverEvent & { readonly code: Code })[] {
    return this.#events.filter(
      (event): event is DriverEvent & { readonly code: Code } => event.code === code,
    );
  }

  forget(): void {
    this.frames = [];
    this.trace = [];
    this.#events = [];
  }

  /** The entries that the node has written to its disk. */
  get entries(): readonly Entry[] {
    const [first, last] = [this.storage.firstIndex(), this.storage.lastIndex()];
    return first > last ? [] : this.storage.entries(first, last + 1, Number.POSITIVE_INFINITY);
  }

  /** The commands of `entries`. */
  get log(): readonly string[] {
    return commandsIn(this.entries);
  }

  get status(): ReturnType<NodeDriver['status']> {
    return this.driver.status();
  }

  /** Returns the value of a key in this replica. */
  value(key: string): Reply {
    return this.driver.look(['get', key]);
  }

  #request(send: (id: number) => void): Request {
    const request: Request = { state: 'waiting' };
    send(this.#requests.push(request));
    this.wake();
    return request;
  }

  #answer(outcome: Outcome): void {
    const request = this.#requests[outcome.id - 1];
    if (request?.state !== 'waiting') throw new Error(`no request waits for ${JSON.stringify(outcome)}`);
    request.outcome = outcome;
    request.state = outcome.kind === 'refused' ? outcome.code : outcome.kind;
    if (outcome.kind === 'done') request.replies = outcome.replies;
  }

  #open(given: NodeOptions): void {
    const {
      level = NEWEST_LEVEL,
      chance,
      segmentBytes = 64 * 1024,
      environment,
      ...options
    } = { ...this.#world.options, ...given };
    const { node, id: raftId } = this;
    this.storage = NodeStorage.open(this.disk.faulty, {
      clusterId: 'test',
      node,
      incarnation: this.#incarnation,
      raftId,
      format: level,
      ...(chance === undefined ? {} : { chance }),
      segmentBytes,
      initialMembers: {
        voters: this.#world.founders,
        outgoing: [],
        learners: [],
        learnersNext: [],
        autoLeave: false,
      },
    });
    this.machine = loadMachine(this.storage, level);
    this.epoch = this.storage.recovery.epoch;
    const timing = { tickMs: TICK_MS, electionTicks: ELECTION_TICKS, heartbeatTicks: HEARTBEAT_TICKS };
    this.driver = new NodeDriver(
      { node, raftId, epoch: this.epoch, ...timing, ...options },
      {
        storage: this.storage,
        machine: this.machine,
        environment: { ...this.#environment(), ...environment },
      },
    );
    this.#isUp = true;
  }

  #environment(): Environment {
    return {
      nowMs: () => this.#world.nowMs + this.clockOffsetMs,
      monotonicMs: () => this.#world.nowMs,
      // A node with a lower number has a shorter election timeout.
      random: () => this.node / 5,
      send: frame => {
        this.frames.push(frame);
        this.#world.transmit(frame);
      },
      outcome: outcome => this.#answer(outcome),
      verifiesEntry: () => this.machine.keyCount < 20,
      trace: event => this.trace.push(event),
      event: event => this.#events.push(event),
      wake: () => {
        this.#isTurnOwed = true;
      },
      fault: error => {
        if (!this.mayFail) throw error;
        this.faults.push(error);
      },
      removed: () => {
        this.removals += 1;
      },
    };
  }
}
