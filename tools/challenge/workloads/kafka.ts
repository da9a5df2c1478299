/**
 * The workload kafka: clients send messages to logs by key, and poll them from where they stopped.
 *
 * The clients work like Maelstrom's. They assign keys to themselves, start each key at its committed offset, and commit the messages that
 * they have polled.
 *
 * @module
 */
import type { LoadRandom } from '../../../src/base/load-random.ts';
import { checkKafka } from '../checkers/kafka.ts';
import type { Json, RpcBody } from '../protocol/message.ts';
import { KeyPool } from './key-pool.ts';
import {
  acknowledged,
  answerTo,
  DEFAULT_TIMEOUT_MS,
  field,
  isWhole,
  single,
  type Workload,
  type WorkloadClient,
  type WorkloadRequest,
  type WorkloadShape,
} from './workload.ts';

const KEYS = 5;
const WRITES_PER_KEY = 200;
const RATE = 100;
const ASSIGN_SHARE = 1 / 32;
const POLL_SHARE = 0.5;
/** A round at the end stops after this many polls without a new message. Servers may return any number of messages per poll. */
const FINAL_POLLS = 10;

type Offsets = Readonly<Record<string, number>>;
type Pairs = readonly (readonly [number, Json])[];

const isOffsets = (value: Json | undefined): value is Offsets =>
  typeof value === 'object' && value !== null && Object.values(value).every(isWhole);

type Messages = Readonly<Record<string, Pairs>>;

const isPairs = (value: Json | undefined): value is Pairs =>
  Array.isArray(value) &&
  value.every(pair => Array.isArray(pair) && pair.length === 2 && isWhole(pair[0] as Json));

const isMessages = (value: Json | undefined): value is Readonly<Record<string, Pairs | null>> =>
  typeof value === 'object' &&
  value !== null &&
  Object.values(value).every(pairs => pairs === null || isPairs(pairs));

/** Null stands for an empty list, as in the other workloads. */
function messagesIn(reply: RpcBody): Messages {
  const reported = field(reply, 'msgs', 'lists of [offset, message] by key', isMessages);
  return Object.fromEntries(Object.entries(reported).map(([key, pairs]) => [key, pairs ?? []]));
}

export function createKafka(shape: WorkloadShape): Workload {
  const { keyCount = KEYS, maxWritesPerKey = WRITES_PER_KEY, first } = shape;
  const keys = new KeyPool(keyCount, maxWritesPerKey, first);
  return {
    timeoutMs: DEFAULT_TIMEOUT_MS,
    rate: RATE,
    converges: true,
    isCumulative: false,
    greeting: () => null,
    session: random => new KafkaSession(keys, random),
    check: checkKafka,
  };
}

class KafkaSession implements WorkloadClient {
  readonly #keys: KeyPool;
  readonly #random: LoadRandom;
  /** Next offset to poll by key. Null if no keys are assigned yet. */
  #offsets: Offsets | null = null;
  #isRewound = false;

  constructor(keys: KeyPool, random: LoadRandom) {
    this.#keys = keys;
    this.#random = random;
  }

  next(): WorkloadRequest {
    if (this.#offsets === null || this.#random.next() < ASSIGN_SHARE) return this.#assign();
    if (this.#random.next() < POLL_SHARE) return this.#poll();
    const key = this.#keys.pick(this.#random);
    const msg = this.#keys.write(key);
    return single('send', [String(key), msg], { type: 'send', key: String(key), msg }, reply =>
      field(reply, 'offset', 'a whole number', isWhole),
    );
  }

  /** Lists all committed offsets, and reads everything again from the beginning. */
  *final(): Iterable<WorkloadRequest> {
    if (!this.#isRewound) yield* [this.#assign(this.#allKeys()), this.#rewind()];
    // A server that invents messages must not keep the client polling for ever.
    for (let idle = 0, left = this.#keys.writes + FINAL_POLLS; idle < FINAL_POLLS && left > 0; left--) {
      const before = JSON.stringify(this.#offsets);
      yield this.#poll();
      if (JSON.stringify(this.#offsets) === before) idle++;
    }
  }

  #allKeys(): readonly string[] {
    return this.#keys.latest(Number.POSITIVE_INFINITY).map(String);
  }

  #rewind(): WorkloadRequest {
    this.#isRewound = true;
    const keys = this.#allKeys();
    return {
      f: 'assign',
      value: keys,
      perform: async () => {
        this.#offsets = Object.fromEntries(keys.map(key => [key, 0]));
        return acknowledged();
      },
    };
  }

  #assign(
    keys: readonly string[] = this.#keys.active.filter(() => this.#random.next() < 0.7).map(String),
  ): WorkloadRequest {
    return {
      f: 'assign',
      value: keys,
      perform: async ask => {
        const reply = await answerTo(ask, { type: 'list_committed_offsets', keys });
        const committed = field(reply, 'offsets', 'offsets by key', isOffsets);
        const before = this.#offsets ?? {};
        this.#offsets = Object.fromEntries(keys.map(key => [key, before[key] ?? committed[key] ?? 0]));
        return committed;
      },
    };
  }

  #poll(): WorkloadRequest {
    return {
      f: 'poll',
      value: null,
      perform: async ask => {
        const offsets = this.#offsets ?? {};
        const reply = await answerTo(ask, { type: 'poll', offsets });
        const reported = messagesIn(reply);
        const polled = Object.entries(reported).flatMap(([key, pairs]) =>
          pairs.length === 0 ? [] : [[key, Math.max(...pairs.map(([offset]) => offset))] as const],
        );
        if (polled.length > 0) {
          await answerTo(ask, { type: 'commit_offsets', offsets: Object.fromEntries(polled) });
        }
        // The offsets change only after the commit. If the commit fails, the messages must be polled again, because this reply is not in the
        // history.
        const next = polled.map(([key, offset]) => [key, Math.max(offsets[key] ?? 0, offset + 1)]);
        this.#offsets = { ...offsets, ...Object.fromEntries(next) };
        return reported;
      },
    };
  }
}
