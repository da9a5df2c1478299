/**
 * Sends many kinds of commands at a constant rate, as a separate process with a given duration.
 *
 * Each connection sends one command at a time, at its scheduled time. If the previous reply arrives late, the next command follows
 * immediately. Lost connections are opened again. The written data does not grow over time.
 *
 * The program prints one JSON line `SteadyResult`. Usage: `node steady-load.ts '{"ports":[5001],…}'`.
 *
 * @module
 */
import { connect, type Socket } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import { onTheWire } from './load-commands.ts';
import { ReplyCounter } from './reply-counter.ts';

export interface SteadyOptions {
  readonly host: string;
  readonly ports: readonly number[];
  readonly connections: number;
  /** Operations per second over all connections. */
  readonly rate: number;
  /** Number of keys `key:0`, `key:1` and so on. They must exist already, each with a value of `valueBytes`. */
  readonly keys: number;
  readonly valueBytes: number;
  /** The same for the keys `large:0`, `large:1` and so on. */
  readonly largeKeys: number;
  readonly largeValueBytes: number;
  readonly durationMs: number;
}

export interface SteadyResult {
  readonly operations: number;
  /** Number of error replies and lost connections. */
  readonly errors: number;
  readonly firstError: string | null;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

const RECONNECT_MS = 100;
/** Few enough that all collections are full after the first minute. */
const COLLECTIONS = 10;
const ELEMENTS = 100;
const COUNTERS = 1_000;
const SHORT_LIVED_MS = '5000';

const drawn = (below: number): number => Math.floor(Math.random() * below);

/** Moves a job through a list and a hash, encoded as job queues do it. */
const JOB_SCRIPT = `
  redis.call('LPUSH', KEYS[1], cmsgpack.pack({ id = ARGV[1], data = ARGV[2] }))
  if redis.call('LLEN', KEYS[1]) <= ${ELEMENTS} then return 0 end
  local job = cmsgpack.unpack(redis.call('RPOP', KEYS[1]))
  return redis.call('HSET', KEYS[2], job.id, cjson.encode(job))`;

type Words = (options: SteadyOptions, value: string) => readonly string[];

const COMMANDS: readonly Words[] = [
  ({ keys }) => ['GET', `key:${drawn(keys)}`],
  ({ keys }, value) => ['SET', `key:${drawn(keys)}`, value],
  ({ keys }) => ['GET', `key:${drawn(keys)}`],
  ({ keys }, value) => ['SET', `key:${drawn(keys)}`, value],
  ({ largeKeys, largeValueBytes }) => [
    'SET',
    `large:${drawn(largeKeys)}`,
    String(drawn(10)).repeat(largeValueBytes),
  ],
  (_, value) => [
    'EVAL',
    JOB_SCRIPT,
    '2',
    `jobs:${drawn(COLLECTIONS)}`,
    'done',
    String(drawn(ELEMENTS)),
    value,
  ],
  () => ['INCR', `counter:${drawn(COUNTERS)}`],
  (_, value) => ['SET', `short:${drawn(COUNTERS)}`, value, 'PX', SHORT_LIVED_MS],
  (_, value) => ['HSET', `hash:${drawn(COLLECTIONS)}`, String(drawn(ELEMENTS)), value],
  () => ['ZADD', `zset:${drawn(COLLECTIONS)}`, String(drawn(ELEMENTS)), String(drawn(ELEMENTS))],
  (_, value) => [
    'XADD',
    `stream:${drawn(COLLECTIONS)}`,
    'MAXLEN',
    '~',
    String(ELEMENTS),
    '*',
    'field',
    value,
  ],
];

class SteadyClient {
  readonly #options: SteadyOptions;
  readonly #value: string;
  readonly #port: number;
  readonly #record: (elapsedMs: number) => void;
  readonly #fail: (message: string) => void;
  readonly #intervalMs: number;
  #socket: Socket | null = null;
  #dueMs: number;
  #turn: number;
  #isOver = false;

  constructor(
    number: number,
    options: SteadyOptions,
    record: (elapsedMs: number) => void,
    fail: (message: string) => void,
  ) {
    const { ports, connections, rate, valueBytes } = options;
    this.#options = options;
    this.#value = 'x'.repeat(valueBytes);
    this.#port = ports[number % ports.length] ?? 0;
    this.#record = record;
    this.#fail = fail;
    this.#intervalMs = (connections * 1000) / rate;
    this.#dueMs = performance.now() + Math.random() * this.#intervalMs;
    this.#turn = number;
    this.#open();
  }

  end(): void {
    this.#isOver = true;
    this.#socket?.destroy();
  }

  #open(): void {
    if (this.#isOver) return;
    const socket = connect({ host: this.#options.host, port: this.#port, noDelay: true });
    this.#socket = socket;
    let sentAtMs = 0;
    const send = (): void => {
      if (socket.destroyed) return;
      sentAtMs = performance.now();
      const words = COMMANDS[this.#turn++ % COMMANDS.length];
      if (words !== undefined) socket.write(onTheWire(words(this.#options, this.#value)), 'latin1');
    };
    const sendWhenDue = (): void => {
      const nowMs = performance.now();
      // Commands that were due while the store did not reply are skipped.
      this.#dueMs = Math.max(this.#dueMs + this.#intervalMs, nowMs);
      setTimeout(send, this.#dueMs - nowMs);
    };
    const counter = new ReplyCounter(this.#fail);
    socket.on('connect', sendWhenDue);
    socket.on('data', (chunk: Buffer) => {
      if (counter.push(chunk) === 0) return;
      this.#record(performance.now() - sentAtMs);
      sendWhenDue();
    });
    socket.on('error', () => undefined);
    socket.on('close', () => {
      if (this.#isOver) return;
      this.#fail('a connection was lost');
      setTimeout(() => this.#open(), RECONNECT_MS);
    });
  }
}

async function run(options: SteadyOptions): Promise<SteadyResult> {
  const histogram = createHistogram();
  let operations = 0;
  let errors = 0;
  let firstError: string | null = null;
  const record = (elapsedMs: number): void => {
    operations++;
    histogram.record(Math.max(1, Math.round(elapsedMs * 1000)));
  };
  const fail = (message: string): void => {
    errors++;
    firstError ??= message;
  };
  const clients = Array.from(
    { length: options.connections },
    (_, number) => new SteadyClient(number, options, record, fail),
  );
  await new Promise(resolve => setTimeout(resolve, options.durationMs));
  for (const client of clients) client.end();
  const percentileMs = (share: number): number => histogram.percentile(share) / 1000;
  return { operations, errors, firstError, p50Ms: percentileMs(50), p99Ms: percentileMs(99) };
}

const result = await run(JSON.parse(process.argv[2] ?? '{}') as SteadyOptions);
process.stdout.write(`${JSON.stringify(result)}\n`);
process.exit(0);
