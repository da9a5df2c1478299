/**
 * Runs random records of several clients near every limit. Each record is whole or absent, its reply says which, and the log alone decides the state.
 *
 * The oracle is a replica that never sees the records whose replies say "not executed".
 *
 * @module
 */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { test } from 'uvu';
import { checkCommand } from '../../../../src/store/kv/admission.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { DEFERRED } from '../../../../src/store/kv/execution/entry-budget.ts';
import { isLimitError } from '../../../../src/store/kv/replies/limit-errors.ts';
import { isArrayReply, isErrorReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import type { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { Random } from '../random/random.ts';
import { appendWords, Replica, takeChunks, type Words } from '../replica.ts';
import {
  DATA_LIMIT,
  LIMITS,
  largeReads,
  PREPARATION,
  type RandomRecord,
  randomRecord,
} from './random-records.ts';

const FIRST_SEED = Number(process.env.TEST_SEED) || 1;
const SEEDS = isLong ? 6 : 1;
const ENTRIES = 50;

/** What a client can tell from the text alone. */
const NOT_EXECUTED =
  /^(OOM|BUSY|EXECABORT) |has changed nothing|stack overflow|exceeds|too many times|^ERR bit offset/;
const saysAbsent = (reply: Reply): boolean => isErrorReply(reply) && NOT_EXECUTED.test(reply.text);
const isAbsent = (reply: Reply): boolean => reply === DEFERRED || isLimitError(reply);

function isAdmitted([name = '', ...args]: Words): boolean {
  const command = commandNamed(name);
  return command !== undefined && checkCommand(command, args, LIMITS) === null;
}

function eventsOf(machine: StateMachine): unknown[] {
  const events: unknown[] = [];
  machine.observe({
    // A key that expires between two entries has no cause.
    keyChanged: (key, event, cause, database) =>
      events.push([key, event, event === 'expired' ? '' : cause, database]),
    keyEvent: (...event) => events.push(event),
    allChanged: () => events.push('all'),
    published: (...message) => events.push(message),
    // MONITOR shows a client's command also if a limit then stops it.
    called: ([name], database, origin) => origin === undefined && events.push([name, database]),
  });
  return events;
}

/** Every byte of the state, including the order of keys and elements. */
const bytesOf = (machine: StateMachine): Buffer => Buffer.concat(takeChunks(machine, 2 ** 22));

class Run {
  readonly stops = new Set<string>();
  readonly #random: Random;
  readonly #straight = new Replica(LIMITS);
  readonly #oracle = new Replica(LIMITS);
  /** Pauses as often as it can, serves reads in the pauses, and writes snapshots meanwhile. */
  readonly #busy = new Replica(LIMITS);
  /** Restarts from the snapshots of the busy replica. */
  readonly #restarted = new Replica(LIMITS);
  readonly #events = [this.#busy, this.#oracle].map(({ machine }) => eventsOf(machine));
  #sequence = 0;

  constructor(seed: number) {
    this.#random = new Random(seed);
    for (const replica of [this.#straight, this.#oracle]) {
      replica.builder.dataLimit = DATA_LIMIT;
      replica.numbersBatches = false;
    }
  }

  entry(isFirst: boolean): void {
    const random = this.#random;
    const records: RandomRecord[] = [
      ...[...(isFirst ? [['raft.session']] : []), ...PREPARATION].map(words => ({
        isTransaction: false,
        isOnce: false,
        commands: [words],
      })),
      ...(random.draw(10) === 0 ? largeReads(random) : []),
      ...Array.from({ length: 1 + random.draw(10) }, () => randomRecord(random)),
    ]
      .map(record => ({ ...record, commands: record.commands.filter(isAdmitted) }))
      .filter(({ commands }) => commands.length > 0);
    const first = this.#sequence + 1;
    this.#sequence += records.length;
    for (const [at, record] of records.entries()) append(this.#straight, record, first + at);
    this.#straight.nowMs += random.draw(50);
    const { replies } = this.#straight.applyBuilt();
    this.#checkReplies(replies);
    this.#checkOracle(records, replies, first);
    this.#checkOthers(replies);
  }

  #checkReplies(replies: readonly Reply[]): void {
    const firstDeferred = replies.indexOf(DEFERRED);
    ok(
      firstDeferred !== 0 &&
        (firstDeferred < 0 || replies.slice(firstDeferred).every(reply => reply === DEFERRED)),
    );
    for (const reply of replies) {
      if (isErrorReply(reply) && isAbsent(reply)) {
        ok(saysAbsent(reply), reply.text);
        this.stops.add(reply.text);
      } else if (isErrorReply(reply))
        ok(!/^(OOM|BUSY|EXECABORT) |has changed nothing/.test(reply.text), reply.text);
      else if (isArrayReply(reply)) ok(!reply.some(isAbsent), 'a transaction has a result and a refusal');
    }
  }

  #checkOracle(records: readonly RandomRecord[], replies: readonly Reply[], first: number): void {
    const oracle = this.#oracle;
    const wanted: (Reply | undefined)[] = [];
    for (const [at, record] of records.entries()) {
      const reply = replies[at] ?? null;
      if (!isAbsent(reply)) {
        append(oracle, record, first + at);
        wanted.push(reply);
      } else if (record.isOnce && reply !== DEFERRED) {
        // The session was in use. Number 0 is never executed.
        append(oracle, record, 0);
        wanted.push(undefined);
      }
    }
    oracle.nowMs = this.#straight.nowMs;
    const { replies: given } = oracle.applyBuilt();
    deepStrictEqual(
      given.map((reply, at) => (wanted[at] === undefined ? undefined : reply)),
      wanted,
    );
    strictEqual(this.#straight.machine.hash(), oracle.machine.hash());
    strictEqual(this.#straight.machine.byteSize, oracle.machine.byteSize);
    ok(bytesOf(this.#straight.machine).equals(bytesOf(oracle.machine)), 'the states differ in their order');
  }

  #checkOthers(replies: readonly Reply[]): void {
    const [random, busy, restarted] = [this.#random, this.#busy, this.#restarted];
    const { lastBatch, machine } = this.#straight;
    const cursor = random.draw(3) === 0 ? busy.machine.beginSnapshot() : null;
    const chunks: Uint8Array[] = [];
    const takeChunk = (bytes: number): boolean => {
      const chunk = cursor?.next(bytes) ?? null;
      return chunk !== null && chunks.push(chunk) > 0;
    };
    const between = (): void => {
      if (random.draw(4) === 0) takeChunk(200_000);
      // A read in a transaction makes the replica execute the rest at once.
      if (!busy.machine.isHalfDone || random.draw(10) === 0)
        busy.machine.readWordsAt(['eval_ro', 'return math.random()', '0'], 2 ** 42);
    };
    deepStrictEqual(busy.apply(lastBatch, between).replies, replies);
    const [heard, wanted] = this.#events.map(events => events.splice(0));
    deepStrictEqual(heard, wanted);
    while (takeChunk(2 ** 22));
    if (cursor !== null) restarted.restore(chunks);
    deepStrictEqual(restarted.apply(lastBatch).replies, replies);
    for (const other of [busy, restarted]) strictEqual(other.machine.hash(), machine.hash());
  }
}

function append(
  { builder }: Replica,
  { isOnce, isTransaction, commands }: RandomRecord,
  sequence: number,
): void {
  if (isOnce) builder.once(1, sequence);
  if (isTransaction) builder.openGroup([]);
  for (const words of commands) appendWords(builder, words);
  if (isTransaction) builder.closeGroup();
}

const stops = new Set<string>();

function play(seed: number): void {
  const run = new Run(seed);
  for (let entry = 0; entry < ENTRIES; entry++) run.entry(entry === 0);
  for (const stop of run.stops) stops.add(stop);
}

for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
  test(`each record is whole or absent, whatever the pauses, reads and snapshots (seed ${seed})`, () =>
    play(seed));
}

test('the random records have reached every limit', () => {
  const limits = [
    'steps',
    'bytes of memory',
    'stack overflow',
    'data_limit_mb',
    'maximum allowed size',
    'bit offset',
    'larger than the data',
    'too many times',
    'name exceeds',
    'BUSY',
  ];
  const missed = (): string[] => limits.filter(limit => ![...stops].some(text => text.includes(limit)));
  // A single seed can miss a limit by chance.
  if (missed().length > 0) play(FIRST_SEED + SEEDS);
  deepStrictEqual(missed(), []);
});

test.run();
