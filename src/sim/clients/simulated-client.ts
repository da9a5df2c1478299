/**
 * A client of a run. It sends one operation after the other to random nodes. Writes that must take effect exactly once use a session, and are retried
 * until their outcome is certain.
 *
 * @module
 */
import type { Operation } from '../../harness/history/history.js';
import { BatchBuilder } from '../../store/kv/batch/batch-builder.js';
import { commandNamed } from '../../store/kv/commands/all-commands.js';
import { isErrorReply, type Reply } from '../../store/kv/replies/reply.js';
import type { NodeDriver } from '../../store/node/driver.js';
import type { EventQueue } from '../event-queue.js';
import type { Plan } from '../plan/plan.js';
import { exponential, pick, type Random, randomFor } from '../random.js';

const SCRIPT = `
local fields = {}
for i = 1, 6 do fields['f' .. (i * 7) % 5 .. #ARGV[#ARGV]] = i end
for name, i in pairs(fields) do redis.call('rpush', KEYS[2], name .. i) end
redis.call('ltrim', KEYS[2], -20, -1)
redis.call('hset', KEYS[3], math.random(5), redis.call('time')[1], 'json', cjson.encode(fields))
return redis.call(ARGV[1], KEYS[1], select(2, unpack(ARGV)))`;

const EVAL = commandNamed('EVAL')?.opcode ?? 0;

/**
 * Sends the writes of clients as Lua scripts. A script returns the reply of the plain command. It also writes values that depend on everything that
 * could differ between two nodes: the order of `pairs`, random numbers, and time.
 *
 * `args` begins with the key.
 */
function appendAsScript(builder: BatchBuilder, name: string, [key = '', ...rest]: readonly string[]): void {
  builder.append(EVAL, [SCRIPT, '3', key, `${key}:order`, `${key}:fields`, name, ...rest]);
}

/** Returns the words of a write. `n` is different for every write. */
type Write = (n: number) => readonly (string | number)[];

const WRITES: readonly Write[] = [
  n => ['ZADD', 'zset', n % 17, `m${n % 40}`, n / 7, `m${(n * 3) % 40}`],
  n => ['ZINCRBY', 'zset', 0.1, `m${n % 40}`],
  n => ['ZPOPMIN', 'zset', n % 3],
  n => ['ZREMRANGEBYSCORE', 'zset', '-inf', n % 5],
  () => ['ZUNIONSTORE', 'zset:2', 2, 'zset', 'set', 'WEIGHTS', 0.3, 2],
  n => ['SADD', 'set', n, n + 1, n + 2],
  () => ['SPOP', 'set', 2],
  () => ['SDIFFSTORE', 'set:2', 'set', 'zset:members'],
  n => ['RPUSH', 'list', n, n * 7],
  n => ['LMOVE', 'list', 'list:2', 'LEFT', n % 2 === 0 ? 'LEFT' : 'RIGHT'],
  n => ['LTRIM', 'list:2', 0, 5 + (n % 20)],
  n => ['HSET', 'hash', `f${n % 30}`, n, `f${(n * 7) % 30}`, 'x'],
  n => ['HINCRBYFLOAT', 'hash:2', `f${n % 5}`, 0.1],
  n => ['HDEL', 'hash', `f${n % 30}`],
  n => ['XADD', 'stream', 'MAXLEN', '~', 50, '*', 'n', n],
  n => ['GEOADD', 'places', (n % 360) - 180, n % 80, `p${n % 50}`],
  n => [
    'GEOSEARCHSTORE',
    'places:2',
    'places',
    'FROMLONLAT',
    n % 90,
    40,
    'BYRADIUS',
    3000,
    'km',
    'STOREDIST',
  ],
  () => ['SORT', 'set', 'ALPHA', 'DESC', 'LIMIT', 0, 9, 'STORE', 'sorted'],
  n => ['BITFIELD', 'bits', 'INCRBY', 'u5', `#${n % 30}`, 7],
  n => ['PFADD', 'log', n],
  n => ['PEXPIRE', ['zset', 'set', 'list', 'hash', 'stream'][n % 5] ?? '', 300],
  n => ['COPY', ['zset', 'set', 'list', 'hash', 'stream'][n % 5] ?? '', 'copy', 'REPLACE'],
];

/**
 * Additional writes to every type of value, which are not part of the checked history. Their replies are ignored. But all replicas must end with the
 * same state, whatever is drawn at random, trimmed, expired or removed in the process.
 *
 * Appends three of these writes, selected by `number`.
 */
function appendCollectionWrites(builder: BatchBuilder, number: number): void {
  for (let n = 3 * number; n < 3 * number + 3; n++) {
    const [name = '', ...args] = (WRITES[n % WRITES.length] ?? WRITES[0])?.(n) ?? [];
    const command = commandNamed(String(name));
    if (command === undefined) throw new Error(`no command ${name}`);
    builder.append(command.opcode, args.map(String));
  }
}

export const OPERATION_KINDS = ['get', 'put', 'append', 'incr'] as const;

export type OperationKind = (typeof OPERATION_KINDS)[number];

/** Result of one attempt. */
export type AttemptResult =
  | { readonly kind: 'reply'; readonly reply: Reply }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unknown' };

export interface WorkloadKey {
  readonly key: string;
  /** The kind of operation that writes this key. */
  readonly kind: OperationKind;
}

/** A node that clients can reach now. */
export interface Reachable {
  readonly node: number;
  readonly driver: NodeDriver;
  wake(): void;
}

/** The state that all clients of a run share. */
export interface ClientServices {
  readonly keys: readonly WorkloadKey[];
  readonly stopped: boolean;
  uniqueValue(): string;
  /** Records the start of a call. `record` ends it. */
  called(call: Invocation): void;
  record(operation: Operation): void;
  retried(): void;
  attempt(
    random: Random,
    request: (driver: NodeDriver, id: number) => void,
    settle: (result: AttemptResult) => void,
    call?: Invocation,
  ): void;
}

export type Invocation = Omit<Operation, 'ok' | 'returnNs'>;

/** Maximum time during which a write in a session is retried. */
const RETRY_FOR_MS = 8_000;
export const RETRY_PAUSE_MS = 100;

const builder = new BatchBuilder();

export function opcodeOf(name: string): number {
  const command = commandNamed(name);
  if (command === undefined) throw new Error(`no command ${name}`);
  return command.opcode;
}

const OPCODES = {
  set: opcodeOf('SET'),
  append: opcodeOf('APPEND'),
  incr: opcodeOf('INCR'),
  session: opcodeOf('RAFT.SESSION'),
};

export class SimulatedClient {
  readonly #id: number;
  readonly #clients: ClientServices;
  readonly #plan: Plan;
  readonly #queue: EventQueue;
  readonly #random: Random;
  #session: number | null = null;
  #sequence = 0;
  #collectionWrites = 0;
  busy = false;

  constructor(id: number, clients: ClientServices, plan: Plan, queue: EventQueue) {
    this.#id = id;
    this.#clients = clients;
    this.#plan = plan;
    this.#queue = queue;
    this.#random = randomFor(plan.seed, 'clients', id);
  }

  next(): void {
    const { clients, operationsPerSecond } = this.#plan.workload;
    this.busy = false;
    const pauseMs = exponential(this.#random, (1000 * clients) / operationsPerSecond);
    this.#queue.after(pauseMs, () => {
      if (this.#clients.stopped) return;
      this.busy = true;
      this.#operate();
    });
  }

  #operate(): void {
    const { key, kind } = pick(this.#random, this.#clients.keys);
    if (this.#random.chance(0.5)) this.#get(key);
    else if (kind === 'put') this.#put(key);
    else this.#once(kind === 'incr' ? 'incr' : 'append', key);
  }

  #call(op: OperationKind, key: string, value?: string): Invocation {
    const callNs = Math.round(this.#queue.nowMs * 1e6);
    const call = { client: this.#id, op, key, callNs, ...(value === undefined ? {} : { value }) };
    this.#clients.called(call);
    return call;
  }

  #finish(call: Invocation, result: AttemptResult): void {
    const returnNs = Math.round(this.#queue.nowMs * 1e6);
    if (result.kind === 'unknown') this.#clients.record({ ...call, ok: 'unknown', returnNs: null });
    else if (result.kind === 'refused') this.#clients.record({ ...call, ok: false, returnNs });
    else {
      const output = result.reply;
      const shown = typeof output === 'string' || typeof output === 'number' ? output : null;
      this.#clients.record({ ...call, output: shown, ok: true, returnNs });
    }
    this.next();
  }

  #get(key: string): void {
    const call = this.#call('get', key);
    this.#clients.attempt(
      this.#random,
      // A node without `leaseReads` treats this as a linearizable read.
      (driver, id) => driver.read(id, [['GET', key]], 'lease'),
      result => this.#finish(call, result),
      call,
    );
  }

  #put(key: string): void {
    const value = this.#clients.uniqueValue();
    const call = this.#call('put', key, value);
    this.#clients.attempt(
      this.#random,
      (driver, id) => {
        this.#append('set', [key, value]);
        driver.submit(id, builder);
      },
      // An error, such as that of a full store, is no acknowledgement.
      result =>
        this.#finish(
          call,
          result.kind === 'reply' && isErrorReply(result.reply) ? { kind: 'unknown' } : result,
        ),
      call,
    );
  }

  /** Sends a write in a session, and retries it at other nodes until the outcome is certain. */
  #once(op: 'append' | 'incr', key: string): void {
    if (this.#session === null) {
      this.#openSession();
      return;
    }
    this.#sequence += 1;
    const value = op === 'append' ? this.#clients.uniqueValue() : undefined;
    const args = value === undefined ? [key] : [key, value];
    this.#tryOnce(this.#call(op, key, value), op, args, this.#session, this.#sequence, 0);
  }

  #tryOnce(
    call: Invocation,
    op: 'append' | 'incr',
    args: readonly string[],
    session: number,
    sequence: number,
    exposed: number,
  ): void {
    this.#clients.attempt(
      this.#random,
      (driver, id) => {
        builder.once(session, sequence);
        this.#append(op, args, sequence);
        driver.submit(id, builder);
      },
      result => {
        if (result.kind === 'reply') {
          if (!isErrorReply(result.reply)) {
            this.#finish(call, result);
            return;
          }
          // The session no longer exists, and an earlier attempt may have taken effect.
          this.#session = null;
          this.#finish(call, exposed > 0 ? { kind: 'unknown' } : { kind: 'refused' });
          return;
        }
        const tries = exposed + (result.kind === 'unknown' ? 1 : 0);
        if (this.#queue.nowMs - call.callNs / 1e6 > RETRY_FOR_MS) {
          this.#finish(call, tries > 0 ? { kind: 'unknown' } : { kind: 'refused' });
          return;
        }
        this.#clients.retried();
        this.#queue.after(RETRY_PAUSE_MS, () => this.#tryOnce(call, op, args, session, sequence, tries));
      },
      call,
    );
  }

  /** `number` must be the same for every attempt of the same write. */
  #append(name: 'set' | 'append' | 'incr', args: readonly string[], number = args[1]?.length ?? 0): void {
    if (this.#plan.workload.scripts && number % 2 === 0) appendAsScript(builder, name, args);
    else builder.append(OPCODES[name], args);
    if (this.#plan.workload.collections) appendCollectionWrites(builder, ++this.#collectionWrites);
  }

  #openSession(): void {
    this.#clients.attempt(
      this.#random,
      (driver, id) => {
        builder.append(OPCODES.session, []);
        driver.submit(id, builder);
      },
      result => {
        if (result.kind === 'reply' && typeof result.reply === 'number') {
          this.#session = result.reply;
          this.#sequence = 0;
        }
        this.next();
      },
    );
  }
}
