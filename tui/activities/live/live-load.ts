/**
 * Runs the background load: clients that read and write through the ports of the nodes. Their replies are checked
 * continuously.
 *
 * @module
 */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ClientConnection, connect, type NodeAddress, plain } from '../../../src/base/client/index.ts';
import type { ClientAccess } from '../../../src/base/config/client-access.ts';
import { OWN_LOAD_CLIENT, OWN_LOAD_KEY } from '../../../src/cluster/control/clients/own-load.ts';
import { wholeReply } from '../../../src/contract/calls/recorded-reply.ts';
import { type LiveReport, NOTHING_CHECKED } from '../../../src/explain/view/activity-views.ts';
import { checkLinearizable, type Operation, type Violation } from '../../../src/harness/check.ts';
import { LoadClient, performCall } from '../../../src/harness/load/load-client.ts';
import { ask, type WorkloadCall } from '../../../src/harness/workloads/workload.ts';
import { clockNs } from './clock.ts';
import { userCommand } from './user-command.ts';
import { READER, type UserCommand, UserKeys } from './user-keys.ts';

export interface LiveLoadOptions {
  readonly nodes: readonly NodeAddress[];
  readonly access: ClientAccess;
  /** Operations per second of all clients together. */
  readonly rate: number;
  /** Prefix of all keys. No other run may have used it. */
  readonly prefix: string;
  /** Whether keys, values and the prefix are whole numbers. Many programs for Maelstrom accept nothing else. */
  readonly isNumeric: boolean;
  /** Whether the load stores its values separately from the user's keys. */
  readonly isApart: boolean;
  /** Earlier results, to which the new results are added; null: none. */
  readonly before: LiveReport | null;
  readonly report: (report: LiveReport) => void;
  /** Called when a window begins. */
  readonly begun: () => void;
  /** Whether another client may have changed this key since `sinceNs`. */
  readonly isChangedByOthers: (changed: ForeignChange) => Promise<boolean>;
}

export interface ForeignChange {
  readonly database: number;
  readonly key: string;
  /** Prefix of the load's own values; empty: the key belongs to the user. */
  readonly mark: string;
  /** The user's own commands, in the form in which the log contains them. */
  readonly own: readonly (readonly string[])[];
  /** Time of the first call that is judged. */
  readonly sinceNs: number;
}

/** `seldom`: each client calls once in `SELDOM_GAP_MS`. `paused`: the load begins no call and no window. */
export type LoadPace = 'full' | 'seldom' | 'paused';

const SELDOM_GAP_MS = 10_000;
const MAX_CLIENTS = 8;
const MIN_CLIENTS = 3;
/** Share of the clients that only read, from one node after the other. A writing client blocks at a node that cannot commit. */
const READER_SHARE = 3 / 8;
const READS_PER_NODE = 25;
const KEYS_PER_ROUND = 8;
/** Operations per second for each key, so that the calls of a light load still meet on the same key. */
const RATE_PER_KEY = 2.5;
const ROUND_MS = 2_000;
/** Clients that call this seldom call together. Their calls then overlap, and the nodes wake once for all of them. */
const TOGETHER_GAP_MS = 1_000;
const TIMEOUT_MS = 4_000;
const RETRY_MS = 100;
const LAST_CALLS_MS = 300;
/** The log has a longer value in parts, in which the check cannot find the write of another client. */
const MAX_USER_VALUE_BYTES = 100_000;
/** With more keys that the store has refused to delete, the load stops trying. */
const MAX_UNDELETED = 1_000;
/** Share of writes among the operations of the writing clients. About half of all operations are then writes. */
const WRITE_SHARE = 0.75;

export class LiveLoad {
  readonly #options: LiveLoadOptions;
  readonly #registers: Registers;
  /** Prefix of every value, which distinguishes the load's values from those of other clients. */
  readonly #mark: string;
  #round: Round;
  #rounds = 0;
  #nextClient = MAX_CLIENTS;
  #value = 0;
  #report: LiveReport;
  #isStopped = false;
  #pace: LoadPace = 'full';
  /** The sleepers that the pace holds back. They do not make up for the calls that they have missed. */
  readonly #held: (() => void)[] = [];
  #releasedMs = Number.NEGATIVE_INFINITY;
  readonly #seldomTimer = setInterval(() => {
    if (this.#pace === 'seldom') this.#release();
  }, SELDOM_GAP_MS);
  readonly #stopping = new AbortController();
  /** Keys that may exist in the store: those of judged windows, and those of the windows that are still open. */
  readonly #judgedKeys = new Set<string>();
  readonly #openKeys = new Set<string>();
  readonly #userKeys = new UserKeys();
  readonly #connections = new Set<ClientConnection>();

  constructor(options: LiveLoadOptions) {
    this.#options = options;
    setMaxListeners(2 * MAX_CLIENTS, this.#stopping.signal);
    this.#report = options.before ?? NOTHING_CHECKED;
    this.#registers = options.isApart ? APART : PLAIN_KEYS;
    this.#mark = options.isNumeric ? '' : `v${options.prefix.replace(/\W/g, '')}-`;
    this.#round = this.#newRound();
  }

  /** Resolves when the load was stopped. @returns false if it may have left keys among the user's keys */
  async run(): Promise<boolean> {
    const length = Math.min(MAX_CLIENTS, Math.max(MIN_CLIENTS, Math.floor(this.#options.rate)));
    const clients = Array.from({ length }, (_, client) => this.#runClient(client, length));
    while (!this.#isStopped) {
      await this.#sleep(ROUND_MS);
      if (this.#isStopped) break;
      const round = this.#round;
      this.#round = this.#newRound();
      await this.#readBack(round);
      // If both checks find the same damage, the proof is about the user's key.
      await this.#checkUserKeys();
      await this.#check(round);
    }
    await Promise.all(clients);
    for (const connection of this.#connections) connection.close();
    // The user does not see keys that are apart, and programs for Maelstrom cannot delete keys.
    return this.#options.isApart || this.#options.isNumeric || this.#removeKeys();
  }

  /** Calls that are under way get a moment to finish, because a write must not arrive after its key was deleted. */
  stop(): void {
    this.#isStopped = true;
    this.#stopping.abort();
    clearInterval(this.#seldomTimer);
    this.#release();
    setTimeout(() => {
      for (const connection of this.#connections) connection.close();
    }, LAST_CALLS_MS).unref();
  }

  setPace(pace: LoadPace): void {
    this.#pace = pace;
    if (pace === 'full') this.#release();
  }

  #release(): void {
    this.#releasedMs = performance.now();
    for (const resume of this.#held.splice(0)) resume();
  }

  /** Sleeps until the time has passed and the pace allows the next call, or until the load stops. */
  async #sleep(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#stopping.signal }).catch(() => {});
    if (this.#pace !== 'full' && !this.#isStopped) await new Promise<void>(resume => this.#held.push(resume));
  }

  /** Asks all nodes at once, because some may be cut off. */
  async #removeKeys(): Promise<boolean> {
    const { nodes, access } = this.#options;
    const { database, forget } = this.#registers;
    const removals = nodes.map(async node => {
      const connection = await connect({ ...access, ...node, database, timeoutMs: TIMEOUT_MS });
      await connection
        .command(forget([...this.#judgedKeys, ...this.#openKeys]))
        .finally(() => connection.close());
    });
    return Promise.any(removals).then(
      () => true,
      () => false,
    );
  }

  /** Passes a typed command and its reply to the check. */
  note(command: UserCommand): void {
    this.#userKeys.note(command);
  }

  #newRound(): Round {
    this.#rounds++;
    this.#options.begun();
    const { prefix, isNumeric, rate } = this.#options;
    const separator = isNumeric ? '' : ':';
    const round = new Round(
      `${prefix}${separator}${this.#rounds}${separator}`,
      Math.min(KEYS_PER_ROUND, Math.ceil(rate / RATE_PER_KEY)),
    );
    for (const key of round.keys) this.#openKeys.add(key);
    return round;
  }

  /** Reads each key once more after its last write. Without this read, the check could not notice that the last write was lost. */
  async #readBack(round: Round): Promise<void> {
    const client = this.#nextClient;
    this.#nextClient += round.keys.length;
    await this.#persist(async connection => {
      const reads = round.keys.map(async (key, at) => {
        const operation = await performCall(this.#begin(round, key), connection, client + at, clockNs);
        this.#end(round, operation);
        return operation.ok === true;
      });
      return (await Promise.all(reads)).every(isRead => isRead);
    });
  }

  /** Tries one node after the other until a node has replied to all requests. */
  async #persist(
    ask: (connection: ClientConnection) => Promise<boolean>,
    database = this.#registers.database,
  ): Promise<void> {
    const { nodes } = this.#options;
    for (let at = this.#rounds; !this.#isStopped; at++) {
      const connection = await this.#connect(nodes[at % nodes.length], database);
      const isAnswered = connection !== null && (await ask(connection));
      connection?.close();
      if (isAnswered) return;
      await this.#sleep(RETRY_MS);
    }
  }

  async #checkUserKeys(): Promise<void> {
    if (this.#isStopped) return;
    const { operations, violation } = await this.#userKeys.check({
      read: key => this.#readUserKey(key),
      isChangedByOthers: (key, own, sinceNs) =>
        this.#options.isChangedByOthers({ database: 0, key, mark: '', own, sinceNs }),
    });
    if (this.#isStopped || (operations === 0 && violation === null)) return;
    this.#report = {
      ...this.#report,
      checked: this.#report.checked + operations,
      ...accusation(this.#report, violation, true),
    };
    this.#options.report(this.#report);
  }

  /** Returns null if the key does not hold a text, if it has a TTL, or if the load was stopped. */
  async #readUserKey(key: string): Promise<Operation | null> {
    let seen: Operation | null = null;
    await this.#persist(async connection => {
      const callNs = clockNs();
      const outcome = await connection.execute(['GET', key]);
      if (outcome.kind !== 'ok') return outcome.error.message.startsWith('WRONGTYPE');
      const reply = plain(outcome.reply);
      const output = typeof reply === 'string' ? reply : null;
      const returnNs = clockNs();
      const ttl = output === null ? null : await connection.execute(['PTTL', key]);
      if (ttl !== null && ttl.kind !== 'ok') return false;
      if (ttl !== null && (Number(plain(ttl.reply)) !== -1 || (output ?? '').length > MAX_USER_VALUE_BYTES))
        return true;
      const call = { args: ['GET', key], node: null, isPlain: true, mayBeStale: false, callNs, returnNs };
      seen =
        userCommand({ ...call, outcome: { ok: true, reply: wholeReply(output) } }, READER)?.operation ?? null;
      return true;
    }, 0);
    return seen;
  }

  async #check(round: Round): Promise<void> {
    const { operations, unknown, verdict, violation } = await round.close();
    if (this.#isStopped) return;
    const isForeign = violation !== null && (await this.#isChangedByOthers(violation.key, round.begunNs));
    if (this.#isStopped) return;
    const before = this.#report;
    this.#report = {
      ...before,
      checked: before.checked + (isForeign ? 0 : operations),
      unknown: before.unknown + (isForeign ? 0 : unknown),
      windows: before.windows + 1,
      undecided: before.undecided + (verdict === 'undecided' || isForeign ? 1 : 0),
      ...accusation(before, isForeign ? null : violation, false),
    };
    this.#options.report(this.#report);
    await this.#forget(round.keys);
  }

  /** Whether another client has changed the load's key, for example with FLUSHALL. Such a change is not a violation by the store. */
  #isChangedByOthers(name: string, sinceNs: number): Promise<boolean> {
    const { database, keyOf } = this.#registers;
    return this.#options.isChangedByOthers({
      database,
      key: keyOf(name),
      mark: this.#mark,
      own: [],
      sinceNs,
    });
  }

  /** Deletes the keys of a window that was judged, at once or together with later ones. */
  async #forget(keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      this.#openKeys.delete(key);
      this.#judgedKeys.add(key);
    }
    if (this.#judgedKeys.size < this.#registers.forgottenTogether) return;
    const connection = [...this.#connections].findLast(({ closed }) => !closed);
    const outcome = await connection?.execute(this.#registers.forget([...this.#judgedKeys]));
    if (outcome?.kind === 'ok' || this.#judgedKeys.size > MAX_UNDELETED) this.#judgedKeys.clear();
  }

  async #runClient(client: number, clients: number): Promise<void> {
    const { nodes, rate } = this.#options;
    const gapMs = (clients * 1000) / rate;
    const isReader = client < Math.floor(clients * READER_SHARE);
    let dueMs = performance.now() + (gapMs >= TOGETHER_GAP_MS ? -gapMs : gapMs * (client / clients));
    await new LoadClient<RoundCall>({
      number: client,
      nextNumber: () => this.#nextClient++,
      nodes: nodes.length,
      node: client % nodes.length,
      ...(isReader ? { callsPerNode: READS_PER_NODE } : {}),
      backoffMs: RETRY_MS,
      connect: node => this.#connect(nodes[node]),
      sleep: ms => this.#sleep(ms),
      nowNs: clockNs,
      record: (operation, _, { round }) => this.#end(round, operation),
    }).run({
      isOver: () => this.#isStopped,
      pauseMs: () => {
        dueMs = Math.max(dueMs + gapMs, this.#releasedMs + gapMs, performance.now() - 10 * gapMs);
        return Math.max(0, dueMs - performance.now());
      },
      next: () => this.#draw(isReader),
    });
  }

  async #connect(
    node: NodeAddress | undefined,
    database = this.#registers.database,
  ): Promise<ClientConnection | null> {
    if (node === undefined) return null;
    try {
      const { access, isApart } = this.#options;
      const options = { ...access, ...node, database, timeoutMs: TIMEOUT_MS, encoding: 'latin1' } as const;
      const connection = await connect(options);
      for (const old of this.#connections) if (old.closed) this.#connections.delete(old);
      this.#connections.add(connection);
      if (isApart) await connection.execute(['CLIENT', 'SETNAME', OWN_LOAD_CLIENT]);
      return connection;
    } catch {
      return null;
    }
  }

  #draw(isReader: boolean): RoundCall {
    const round = this.#round;
    const key = round.keys[Math.floor(Math.random() * round.keys.length)] ?? '';
    if (isReader || Math.random() >= WRITE_SHARE) return this.#begin(round, key);
    return this.#begin(round, key, `${this.#mark}${++this.#value}`);
  }

  /** Begins a write if there is a value, otherwise a read. The round waits for `#end`. */
  #begin(round: Round, key: string, value?: string): RoundCall {
    const { write, read } = this.#registers;
    const words = value === undefined ? read(key) : write(key, value);
    round.begin();
    return {
      round,
      key,
      ...(value === undefined ? { op: 'get' } : { op: 'put', value }),
      perform: connection => ask(connection, words, reply => (typeof reply === 'string' ? reply : null)),
    };
  }

  #end(round: Round, operation: Operation): void {
    if (operation.ok === false) this.#report = { ...this.#report, refused: this.#report.refused + 1 };
    round.end(operation.ok === false ? null : operation);
  }
}

/** The report keeps its first proof, until a key of the user gives another one. */
function accusation(before: LiveReport, violation: Violation | null, isOfUser: boolean): Partial<LiveReport> {
  if (violation === null) return {};
  const { violations = 0, userProofs = 0 } = before;
  const counts = { violations: violations + 1, userProofs: userProofs + Number(isOfUser) };
  if (violations > 0 && !isOfUser) return counts;
  const proof = [`key ${violation.key}`, ...violation.explanation.split('\n')];
  return { ...counts, verdict: 'not-linearizable', proof };
}

interface RoundCall extends WorkloadCall {
  readonly round: Round;
}

/** Storage of the checked load: each name is a register that can be written and read. */
interface Registers {
  readonly database: number;
  readonly write: (name: string, value: string) => readonly string[];
  readonly read: (name: string) => readonly string[];
  readonly forget: (names: readonly string[]) => readonly string[];
  /** Minimum number of registers for one `forget`. Each write wakes every node. */
  readonly forgottenTogether: number;
  /** Returns the key of the store that contains this register. */
  readonly keyOf: (name: string) => string;
}

/** Stores the registers as normal keys beside those of the user. */
const PLAIN_KEYS: Registers = {
  database: 0,
  write: (name, value) => ['SET', name, value],
  read: name => ['GET', name],
  forget: names => ['DEL', ...names],
  forgottenTogether: 1,
  keyOf: name => name,
};

/** Stores the registers in a single hash in the last database, where users do not notice it. */
const OWN_DATABASE = 15;

const APART: Registers = {
  database: OWN_DATABASE,
  write: (name, value) => ['HSET', OWN_LOAD_KEY, name, value],
  read: name => ['HGET', OWN_LOAD_KEY, name],
  forget: names => ['HDEL', OWN_LOAD_KEY, ...names],
  forgottenTogether: 32,
  keyOf: () => OWN_LOAD_KEY,
};

interface RoundVerdict {
  readonly operations: number;
  readonly unknown: number;
  readonly verdict: 'linearizable' | 'not-linearizable' | 'undecided';
  readonly violation: Violation | null;
}

/** Limits of the search. A window that exceeds them stays undecided, so that the check does not fall behind the load. */
const LIMITS = { maxSteps: 3_000_000, maxMemo: 500_000 };

/**
 * One window of the live check: a few new keys, which are used for a while and then judged. Checking one endless
 * history would take more and more time. The keys of a judged window can be deleted.
 */
export class Round {
  readonly keys: readonly string[];
  readonly begunNs = clockNs();
  readonly #operations: Operation[] = [];
  #underWay = 0;
  #isClosed = false;
  #drained: () => void = () => {};

  /** @param prefix must be new: no other window may have used these keys */
  constructor(prefix: string, keys: number) {
    this.keys = Array.from({ length: keys }, (_, at) => `${prefix}${at}`);
  }

  begin(): void {
    this.#underWay++;
  }

  end(operation: Operation | null): void {
    if (operation !== null) this.#operations.push(operation);
    this.#underWay--;
    if (this.#isClosed && this.#underWay === 0) this.#drained();
  }

  /** Resolves with the verdict when all pending operations have their outcome. No operation may begin after this call. */
  async close(): Promise<RoundVerdict> {
    this.#isClosed = true;
    if (this.#underWay > 0) {
      await new Promise<void>(resolve => {
        this.#drained = resolve;
      });
    }
    const { verdict, violations } = checkLinearizable(this.#operations, LIMITS);
    return {
      operations: this.#operations.length,
      unknown: this.#operations.filter(({ ok }) => ok === 'unknown').length,
      verdict,
      violation: violations[0] ?? null,
    };
  }
}
