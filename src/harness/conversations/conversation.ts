/**
 * Generates a conversation from a seed. A few clients take turns on a few keys of their own, so the order of their commands is certain.
 *
 * Each move may put others on an agenda: after WATCH, somebody should write the key. Random moves come in between, and so the topics mix.
 *
 * @module
 */

import type { LoadRandom } from '../../base/load-random.ts';
import { coreData, DATA_TYPES, type DataSource, type DataType, type Stage } from './data-source.ts';
import { type Command, type Turn, WAIT_SECONDS } from './turns.ts';
import { featureOf } from './vocabulary.ts';

/** `databases` includes RESET, which selects database 0. */
export const TOPICS = [
  'ttls',
  'short-ttls',
  'transactions',
  'subscriptions',
  'tracking',
  'blocking',
  'disconnects',
  'scripts',
  'databases',
] as const;
export type Topic = (typeof TOPICS)[number];

interface ConversationOptions {
  readonly random: LoadRandom;
  /** Beginning of every key and channel. It must have no meaning in a pattern. */
  readonly prefix: string;
  readonly nodes: number;
  /** The conversation draws some of these. */
  readonly topics: readonly Topic[];
  /** Topics that it always has, and begins with. */
  readonly focus?: readonly Topic[];
  /** Each client draws one. Only a client with RESP3 tracks keys. */
  readonly protocols: readonly [2 | 3, ...(2 | 3)[]];
  readonly data?: (stage: Stage) => DataSource;
  /** The conversation leaves out these commands (`featureOf`). */
  readonly lacks?: readonly string[] | undefined;
}

/** A TTL of up to this length may end at any moment. All others outlast the conversation. */
export const SHORT_TTL_MS = 500;
/** The keys without their prefix. No other word of a command is the same. */
export const KEY_NAMES: readonly string[] = ['a', 'b', 'c'];
export const CALL_SCRIPT = 'return(redis.call(unpack(ARGV)))';
export const DATABASES = ['0', '1', '2'] as const;

const MAX_CLIENTS = 4;
const MIN_MOVES = 6;
const MAX_MOVES = 26;
const MAX_AGENDA = 8;
/** The chance that a client sends a command in the wrong state, after it has changed the state of its connection. */
const MISUSE_SHARE = 0.15;

interface Client {
  readonly number: number;
  protocol: 2 | 3;
  /** Each entry is the kind of subscription (``, `P` or `S`) with its name. */
  subscriptions: readonly (readonly [kind: string, name: string])[];
  tracking: 'off' | 'on' | 'opt-in';
  isInTransaction: boolean;
}

type Move = (key: string) => void;

export class Conversation {
  readonly keys: readonly string[];
  readonly topics: ReadonlySet<Topic>;
  readonly #options: ConversationOptions;
  readonly #random: LoadRandom;
  readonly #types: ReadonlyMap<string, DataType>;
  readonly #data: DataSource;
  readonly #moves: readonly Move[];
  readonly #turns: Turn[] = [];
  #agenda: (() => void)[] = [];
  #clients: Client[] = [];
  #isBlocked: (client: number) => boolean = () => false;
  #movesLeft: number;
  #lastNumber = 0;
  #lastValue = 100;
  /** The database of new clients. */
  readonly #home: string;
  /** The clients of one node share other state than those of two. So this share of the clients connects to `#homeNode`. */
  readonly #closeness: number;
  readonly #homeNode: number;
  #shortTtlMs = 0;

  constructor(options: ConversationOptions) {
    const { random, prefix, topics, focus = [], data = coreData } = options;
    this.#options = options;
    this.#random = random;
    this.topics = new Set([...focus, ...topics.filter(() => this.#chance(0.45))]);
    const usual: DataType = random.pick(
      this.topics.has('blocking') ? ['list', 'list', 'zset'] : ['string', 'string', ...DATA_TYPES],
    );
    this.keys = KEY_NAMES.slice(0, 2 + random.below(2)).map(name => prefix + name);
    this.#types = new Map(
      this.keys.map((key, at) => [key, at > 0 && this.#chance(0.15) ? random.pick(DATA_TYPES) : usual]),
    );
    this.#data = data({ random, keys: this.#types });
    this.#home = this.topics.has('databases') ? random.pick(DATABASES) : '0';
    this.#closeness = random.pick([0, 0.6, 1]);
    this.#homeNode = random.below(options.nodes);
    this.#movesLeft = MIN_MOVES + random.below(MAX_MOVES - MIN_MOVES);
    this.#moves = [
      this.#write,
      this.#write,
      this.#read,
      this.#pipeline,
      ...[...this.topics, ...focus].flatMap(topic => this.#movesOf(topic)),
    ];
    for (const topic of focus) this.#plan(() => this.#movesOf(topic)[0]?.(this.#anyKey()));
    // One turn gives a short test its first evidence about the order of keys.
    if (focus.includes('blocking')) this.#plan(() => this.#popAtOnce(this.#anyKey()));
  }

  /** Returns null at the end. @param isBlocked tells whether a client's `wait` has no reply yet */
  next(isBlocked: (client: number) => boolean): Turn | null {
    this.#isBlocked = isBlocked;
    while (this.#turns.length === 0 && this.#movesLeft >= 0) {
      if (this.#movesLeft-- === 0) for (const key of this.keys) this.#audit(key);
      else if (this.#agenda.length > 0 && this.#chance(0.75)) this.#agenda.shift()?.();
      else this.#random.any(this.#moves)?.(this.#anyKey());
    }
    return this.#turns.shift() ?? null;
  }

  /** The first move opens the topic. */
  #movesOf(topic: Topic): readonly Move[] {
    switch (topic) {
      case 'ttls':
        return [this.#setTtl, this.#setTtl];
      case 'short-ttls':
        return [this.#doom];
      case 'transactions':
        return [this.#watch, this.#watch, this.#transact, this.#begin];
      case 'subscriptions':
        return [this.#subscribe, this.#publish, this.#unsubscribe];
      case 'tracking':
        return [this.#cache, this.#cache];
      case 'blocking':
        return [this.#wait, this.#wait, this.#popAtOnce];
      case 'disconnects':
        return [this.#leave];
      case 'scripts':
        return [];
      case 'databases':
        return [this.#useDatabase];
    }
  }

  // Data

  readonly #write: Move = key => {
    this.#send(this.#speaker(), this.#writeCommand(key));
    if (this.#chance(0.3)) this.#plan(() => this.#audit(key));
  };

  readonly #read: Move = key => this.#send(this.#speaker(), this.#readCommand(key));

  readonly #audit: Move = key => this.#send(this.#speaker(), this.#data.dump(key), ['TTL', key]);

  readonly #pipeline: Move = key => {
    const client = this.#speaker();
    this.#send(client, ...this.#someCommands(client, key));
  };

  /** Draws the state in which a client will find the key: as it is, missing, filled, or filled with a TTL. */
  readonly #prepare: Move = key => {
    const draw = this.#random.next();
    if (draw < 0.2) this.#send(this.#speaker(), ['DEL', key]);
    else if (draw < 0.4 && this.topics.has('ttls'))
      this.#send(this.#speaker(), this.#fillCommand(key), this.#ttlCommand(key));
    else if (draw < 0.65) this.#send(this.#speaker(), this.#fillCommand(key));
  };

  /** Changes a key in any way that the topics allow. */
  readonly #change: Move = key => {
    const draw = this.#random.next();
    if (draw < 0.15 && this.topics.has('ttls')) this.#send(this.#speaker(), this.#ttlCommand(key));
    else if (draw < 0.3 && this.topics.has('ttls')) this.#send(this.#speaker(), ['EXPIRE', key, '3000']);
    else if (draw < 0.35 && this.topics.has('transactions')) this.#transact(key);
    else if (draw < 0.45) this.#send(this.#speaker(), this.#fillCommand(key));
    else if (draw < 0.65) {
      if (this.#chance(0.7)) this.#send(this.#speaker(), this.#fillCommand(key));
      this.#send(this.#speaker(), this.#removeCommand(key));
    } else this.#write(key);
  };

  #writeCommand(key: string): Command {
    return this.#mayScript(this.#data.write(key));
  }

  #readCommand(key: string): Command {
    const command = this.#chance(0.3) ? this.#data.dump(key) : this.#data.read(key);
    return this.#mayScript(command, this.#random.pick(['EVAL', 'EVAL', 'EVAL_RO']));
  }

  /** Deletes the key, moves it away, or takes all that `#fillCommand` has put into it. */
  #removeCommand(key: string): Command {
    const lastValues = [0, 1, 2, 3].map(age => String(this.#lastValue - age));
    const emptying: Record<DataType, Command> = {
      string: ['GETDEL', key],
      list: this.#random.pick([
        ['LPOP', key, '9'],
        ['RPOP', key, '9'],
        ['LTRIM', key, '1', '0'],
      ]),
      hash: ['HDEL', key, 'x', 'y', 'z'],
      set: ['SREM', key, 'x', 'y', 'z', ...lastValues],
      zset: this.#random.pick([
        ['ZREMRANGEBYSCORE', key, '-99', '99'],
        ['ZREM', key, ...lastValues],
      ]),
    };
    const deleting = this.#random.pick([
      ['DEL', key],
      ['UNLINK', key],
      ['RENAME', key, this.#anyKey()],
    ]);
    return this.#mayScript(this.#chance(0.6) ? emptying[this.#types.get(key) ?? 'string'] : deleting);
  }

  /** What this write does depends on whether the key exists. */
  #conditionalCommand(key: string): Command {
    const value = String(++this.#lastValue);
    const commands: Record<DataType, Command> = {
      string: this.#random.pick([
        ['SETNX', key, value],
        ['SET', key, value, this.#random.pick(['NX', 'XX', 'KEEPTTL'])],
      ]),
      list: [this.#random.pick(['LPUSHX', 'RPUSHX']), key, value],
      hash: ['HSETNX', key, 'x', value],
      set: ['COPY', this.#anyKey(), key],
      zset: ['RENAMENX', this.#anyKey(), key],
    };
    return this.#mayScript(commands[this.#types.get(key) ?? 'string']);
  }

  /** The key exists afterwards, unless it has another type or a client waits for it. */
  #fillCommand(key: string): Command {
    const values = Array.from({ length: this.#random.pick([1, 1, 2]) }, () => String(++this.#lastValue));
    const [value = ''] = values;
    const commands: Record<DataType, Command> = {
      string: ['SET', key, value],
      list: [this.#random.pick(['LPUSH', 'RPUSH']), key, ...values],
      hash: ['HSET', key, 'x', value],
      set: ['SADD', key, ...values],
      zset: ['ZADD', key, ...values.flatMap(member => [String(this.#random.below(3)), member])],
    };
    return this.#mayScript(commands[this.#types.get(key) ?? 'string']);
  }

  #mayScript(command: Command, verb = 'EVAL'): Command {
    if (!this.topics.has('scripts') || !this.#chance(0.25)) return command;
    if (command[0]?.startsWith('EVAL') || !this.#isKnown(command) || !this.#isKnown([verb])) return command;
    const keys = this.keys.filter(key => command.includes(key));
    return [verb, CALL_SCRIPT, String(keys.length), ...keys, ...command];
  }

  #someCommands(client: Client, key: string): readonly Command[] {
    return Array.from({ length: 1 + this.#random.below(4) }, (_, at) => {
      const own = at === 0 || this.#chance(0.6) ? key : this.#anyKey();
      const draw = this.#random.next();
      if (draw < 0.12 && this.topics.has('ttls')) return this.#ttlCommand(own);
      if (draw < 0.25 && this.topics.has('subscriptions') && client.subscriptions.length === 0)
        return this.#mayScript(this.#publishCommand());
      return draw > (at === 0 ? 0.85 : 0.65) ? this.#readCommand(own) : this.#writeCommand(own);
    });
  }

  // TTLs

  readonly #setTtl: Move = key => {
    const fill = this.#chance(0.6) ? [this.#fillCommand(key)] : [];
    this.#send(this.#speaker(), ...fill, this.#ttlCommand(key));
    const writes = (): readonly Command[] =>
      this.#chance(0.25) ? [this.#removeCommand(key), this.#fillCommand(key)] : [this.#writeCommand(key)];
    this.#plan(
      () => this.#sendInParts(this.#speaker(), ...writes(), [this.#random.pick(['TTL', 'PTTL']), key]),
      () => this.#audit(this.#chance(0.5) ? key : this.#anyKey()),
    );
  };

  #ttlCommand(key: string): Command {
    const seconds = this.#random.pick(['1000', '2000', '4000']);
    const value = String(++this.#lastValue);
    const ofStrings: readonly Command[] = [
      ['SET', key, value, 'EX', seconds],
      ['SET', key, value, this.#random.pick(['NX', 'XX', 'GET']), 'PX', `${seconds}000`],
      ['SETEX', key, seconds, value],
      ['GETEX', key, ...this.#random.pick([['EX', seconds], ['PERSIST'], []])],
    ];
    const command = this.#random.pick<Command>([
      ['EXPIRE', key, seconds],
      ['EXPIRE', key, seconds],
      ['PEXPIRE', key, `${seconds}000`],
      ['EXPIRE', key, seconds, this.#random.pick(['NX', 'XX', 'GT', 'LT'])],
      ['PERSIST', key],
      this.#random.pick([
        ['EXPIRE', key, this.#random.pick(['0', '-1'])],
        ['EXPIREAT', key, '1'],
      ]),
      ...(this.#types.get(key) === 'string' ? ofStrings : []),
    ]);
    return this.#mayScript(command);
  }

  /** Lets keys expire while others may watch or cache one. Any command may be the first to meet an expired key. */
  readonly #doom: Move = key => {
    const observers = [
      ...(this.topics.has('tracking') ? [this.#cacheOnly] : []),
      ...(this.topics.has('transactions') ? [this.#watchOnly] : []),
    ];
    const observe = this.#chance(0.8) ? this.#random.any(observers) : undefined;
    const ttlMs = this.#random.pick(observe === undefined ? [1, 1, 20] : [40, 150, SHORT_TTL_MS]);
    const keys = [...this.keys.filter(other => other !== key && this.#chance(0.5)), key];
    const dooms = keys.flatMap(each =>
      this.#types.get(each) === 'string' && this.#chance(0.7)
        ? [['SET', each, String(++this.#lastValue), 'PX', String(ttlMs)]]
        : [this.#fillCommand(each), ['PEXPIRE', each, String(ttlMs)]],
    );
    // The observer sets the TTL itself, so that it is ready to look at the key before its end.
    const observer = observe?.(key, dooms);
    if (observer === undefined)
      this.#send(
        this.#speaker(each => !each.isInTransaction),
        ...dooms,
      );
    this.#shortTtlMs = Math.max(this.#shortTtlMs, ttlMs);
    this.#agenda.unshift(() => {
      if (this.#shortTtlMs > 0) this.#turns.push({ kind: 'lapse', ttlMs: this.#shortTtlMs });
      this.#shortTtlMs = 0;
      if (observer !== undefined && observe === this.#watchOnly) this.#commit(observer, this.#anyKey());
      if (observe === this.#cacheOnly) this.#audit(key);
      this.#send(this.#speaker(), ...keys.flatMap(each => this.#meetingCommands(each)));
    });
  };

  #meetingCommands(key: string): readonly Command[] {
    const first = this.#random.pick([
      this.#readCommand(key),
      this.#writeCommand(key),
      this.#conditionalCommand(key),
      this.#ttlCommand(key),
    ]);
    const second = this.#chance(0.5) ? [this.#ttlCommand(key)] : [];
    return [first, ...second, this.#data.dump(key), ['TTL', key]];
  }

  // Transactions

  readonly #watchOnly = (key: string, before: readonly Command[] = []): Client => {
    const client = this.#speaker(each => !each.isInTransaction);
    const keys = this.#chance(0.4) ? this.#insert([key], this.#anyKey()) : [key];
    const watches = this.#chance(0.5) ? [['WATCH', ...keys]] : keys.map(each => ['WATCH', each]);
    this.#send(client, ...before, ...watches, ...(this.#chance(0.5) ? [this.#readCommand(key)] : []));
    return client;
  };

  readonly #watch: Move = key => {
    this.#prepare(key);
    const client = this.#watchOnly(key);
    if (this.#chance(MISUSE_SHARE)) this.#misuse(client, key);
    const steps = [
      () => this.#change(this.#chance(0.85) ? key : this.#anyKey()),
      () => {
        if (this.#canSpeak(client) && !client.isInTransaction && this.#chance(0.2))
          this.#send(client, this.#random.pick([['UNWATCH'], ['WATCH', this.#anyKey()]]));
        if (this.#chance(MISUSE_SHARE)) this.#misuse(client, key);
        this.#commit(client, key);
      },
    ];
    // Another write in between would abort the transaction anyway, and so hide a change that the store has missed.
    if (this.#chance(0.5)) for (const step of steps) step();
    else this.#plan(...steps);
  };

  readonly #transact: Move = key => this.#commit(this.#speaker(), key);

  /** The client's next commands are queued, while the others go on. */
  readonly #begin: Move = key => {
    const client = this.#speaker(each => !each.isInTransaction);
    this.#send(client, ['MULTI'], ...this.#mayDisturb([this.#writeCommand(key)], key));
    client.isInTransaction = true;
    if (this.#chance(MISUSE_SHARE)) this.#misuse(client, key);
    this.#plan(
      () => this.#random.pick([this.#audit, this.#change])(key),
      () => this.#commit(client, key),
    );
  };

  #commit(client: Client, key: string, commands?: readonly Command[]): void {
    if (!this.#canSpeak(client)) return;
    const body = commands ?? this.#someCommands(client, key);
    const opening = client.isInTransaction ? [] : [['MULTI']];
    const end = this.#chance(0.07) && this.#isKnown(['DISCARD']) ? 'DISCARD' : 'EXEC';
    client.isInTransaction = false;
    if (this.#isKnown(['MULTI'])) this.#send(client, ...opening, ...this.#mayDisturb(body, key), [end]);
    else this.#send(client, ...body);
    if (this.#chance(0.4)) this.#plan(() => this.#audit(key));
  }

  /** Adds to a transaction a command that the store rejects at once, one that fails in EXEC, a misplaced one, or one that must not block there. */
  #mayDisturb(commands: readonly Command[], key: string): readonly Command[] {
    if (!this.#chance(0.25)) return commands;
    const odd = this.#random.pick<Command>([
      [this.#random.pick(['GET', 'SET', 'DEL'])],
      ['LSET', key, '99', 'x'],
      this.#misplacedInTransaction(key),
      ...(this.topics.has('blocking') ? [this.#popCommand(key, '0')] : []),
    ]);
    return this.#insert(commands, odd);
  }

  // Subscriptions

  readonly #subscribe: Move = key => {
    const isFree = (each: Client): boolean => !each.isInTransaction && !this.#isBlocked(each.number);
    const client = this.#chance(0.7) ? this.#random.any(this.#clients.filter(isFree)) : undefined;
    const subscriber = client ?? this.#speaker(each => isFree(each) && each.subscriptions.length === 0);
    const kind = this.#random.pick(['', '', '', '', 'P', 'P', 'S']);
    const anyName = (): string =>
      kind === 'P'
        ? this.#options.prefix + this.#random.pick(['news*', 'new?1', 'news[2]'])
        : this.#anyChannel();
    const names = this.#chance(0.25) ? [anyName(), anyName()] : [anyName()];
    this.#send(subscriber, [`${kind}SUBSCRIBE`, ...names]);
    subscriber.subscriptions = [...subscriber.subscriptions, ...names.map(name => [kind, name] as const)];
    if (this.#chance(MISUSE_SHARE)) this.#misuse(subscriber, key);
    const publish = (): void => this.#publish('');
    if (this.#chance(0.6)) this.#plan(publish);
    else this.#plan(() => this.#visit(kind, names), publish, publish);
  };

  /** Another client shares a subscription for a moment. */
  #visit(kind: string, names: readonly string[]): void {
    const guest = this.#speaker(each => !each.isInTransaction && each.subscriptions.length === 0);
    this.#send(guest, [`${kind}SUBSCRIBE`, ...names]);
    if (this.topics.has('disconnects') && this.#chance(0.5)) this.#disconnect(guest);
    else this.#send(guest, [`${kind}UNSUBSCRIBE`, ...names]);
  }

  readonly #unsubscribe: Move = key => {
    const client = this.#random.any(
      this.#clients.filter(
        each => each.subscriptions.length > 0 && !each.isInTransaction && !this.#isBlocked(each.number),
      ),
    );
    const [kind, own] = this.#random.any(client?.subscriptions ?? []) ?? [];
    if (client === undefined || own === undefined) {
      this.#subscribe(key);
      return;
    }
    const names = this.#random.pick([[own], [own], [], [this.#anyChannel(), own]]);
    this.#send(client, [`${kind}UNSUBSCRIBE`, ...names]);
    client.subscriptions = client.subscriptions.filter(
      ([other, name]) => other !== kind || (names.length > 0 && !names.includes(name)),
    );
    this.#plan(() => this.#publish(key));
  };

  /** Redis 7.0 puts a client's own message inside the reply of its EXEC. So no subscriber publishes in a transaction. */
  readonly #publish: Move = () => {
    const commands = Array.from({ length: this.#random.pick([1, 1, 3]) }, () => this.#publishCommand());
    const key = this.#anyKey();
    if (this.#chance(0.4)) {
      const client = this.#speaker(each => each.subscriptions.length === 0);
      this.#commit(client, key, [this.#fillCommand(key), ...commands]);
    } else
      this.#send(
        this.#speaker(each => !each.isInTransaction),
        ...commands,
      );
  };

  #publishCommand(): Command {
    const isSharded = this.#clients.some(each => each.subscriptions.some(([kind]) => kind === 'S'));
    return [
      isSharded && this.#chance(0.4) ? 'SPUBLISH' : 'PUBLISH',
      this.#anyChannel(),
      `m${++this.#lastValue}`,
    ];
  }

  #anyChannel(): string {
    return this.#options.prefix + this.#random.pick(['news1', 'news1', 'news1', 'news2']);
  }

  // Tracking

  readonly #cacheOnly = (key: string, before: readonly Command[] = []): Client | undefined => {
    if (!this.#options.protocols.includes(3)) return undefined;
    const fits = (each: Client): boolean => each.protocol === 3 && !each.isInTransaction;
    const tracker = this.#clients.find(each => fits(each) && this.#canSpeak(each) && each.tracking !== 'off');
    const client = tracker !== undefined && this.#chance(0.7) ? tracker : this.#speaker(fits, 3);
    if (client.tracking !== 'off' && this.#chance(0.1)) {
      this.#send(client, ['CLIENT', 'TRACKING', 'OFF']);
      client.tracking = 'off';
    }
    if (client.tracking === 'off') {
      const mode = this.#random.pick<Command>([
        [],
        [],
        [],
        ['NOLOOP'],
        ['OPTIN'],
        ['OPTOUT'],
        ['BCAST', 'PREFIX', key],
      ]);
      const command = ['CLIENT', 'TRACKING', 'ON', ...mode];
      this.#send(client, command);
      if (this.#isKnown(command)) client.tracking = mode.includes('OPTIN') ? 'opt-in' : 'on';
    }
    const consent = client.tracking === 'opt-in' ? [['CLIENT', 'CACHING', 'YES']] : [];
    // A store may send a further invalidation if a read travels with a write, which would hide a missing one.
    if (before.length > 0) this.#send(client, ...before);
    const read = this.topics.has('ttls') && this.#chance(0.1) ? ['TTL', key] : this.#readCommand(key);
    if (consent.length === 0 && this.#chance(0.15)) this.#commit(client, key, [read]);
    else this.#send(client, ...consent, read);
    return client;
  };

  readonly #cache: Move = key => {
    if (this.#chance(0.5)) this.#prepare(key);
    const client = this.#cacheOnly(key);
    this.#plan(() =>
      client !== undefined && this.#chance(0.25) ? this.#commit(client, key) : this.#change(key),
    );
  };

  // Blocking

  readonly #wait: Move = key => {
    const client = this.#speaker(each => !each.isInTransaction);
    const others = this.keys.filter(
      other => other !== key && this.#types.get(other) === this.#types.get(key),
    );
    const second = this.#chance(0.5) ? this.#random.any(others) : undefined;
    if (this.#chance(0.7)) this.#send(client, ['DEL', key, ...(second === undefined ? [] : [second])]);
    const command = this.#popCommand(key, String(WAIT_SECONDS), second);
    if (!this.#isKnown(command)) return;
    this.#turns.push({ kind: 'wait', client: client.number, command });
    const serve = (): void => {
      if (!this.#isBlocked(client.number)) return;
      this.#feed(key, second);
      this.#agenda.unshift(serve);
    };
    const hasRival =
      this.#chance(0.35) && this.#clients.filter(each => this.#isBlocked(each.number)).length < 2;
    this.#agenda.unshift(
      ...(hasRival ? [() => this.#wait(this.#chance(0.7) ? key : this.#anyKey())] : []),
      serve,
    );
  };

  /** Brings elements to the keys of a blocked client. */
  #feed(key: string, second: string | undefined): void {
    const client = this.#speaker();
    const other = this.#anyKey();
    const draw = this.#random.next();
    const look = this.#chance(0.4) ? [this.#data.dump(key)] : [];
    if (second !== undefined && draw < 0.6)
      this.#commit(client, key, [this.#fillCommand(second), this.#fillCommand(key)]);
    else if (draw < 0.15) this.#commit(client, key, [this.#fillCommand(key), this.#writeCommand(key)]);
    else if (draw < 0.5 && other !== key) {
      const moves: readonly Command[] =
        this.#types.get(key) === 'list'
          ? [
              ['RPOPLPUSH', other, key],
              ['LMOVE', other, key, 'LEFT', 'RIGHT'],
            ]
          : [['ZUNIONSTORE', key, '1', other]];
      const move = this.#random.pick<Command>([
        [this.#random.pick(['RENAME', 'RENAMENX']), other, key],
        ['COPY', other, key],
        ...moves,
      ]);
      this.#sendInParts(client, this.#fillCommand(other), this.#mayScript(move));
    } else this.#send(client, this.#fillCommand(this.#chance(0.7) ? key : (second ?? key)), ...look);
  }

  /** A blocking command that finds its element, or soon gives up. */
  readonly #popAtOnce: Move = key => {
    const second = this.#random.any(this.keys.filter(other => other !== key)) ?? key;
    const fills = this.#chance(0.8) ? [this.#fillCommand(second), this.#fillCommand(key)] : [];
    this.#send(this.#speaker(), ...fills, this.#popCommand(key, '0.01', second));
  };

  #popCommand(key: string, timeout: string, second?: string): Command {
    const keys = second === undefined ? [key] : [key, second];
    if (this.#types.get(key) === 'zset')
      return [this.#random.pick(['BZPOPMIN', 'BZPOPMAX']), ...keys, timeout];
    const side = (): string => this.#random.pick(['LEFT', 'RIGHT']);
    const draw = this.#random.next();
    if (second === undefined && draw < 0.25) return ['BLMOVE', key, this.#anyKey(), side(), side(), timeout];
    if (second === undefined && draw < 0.35) return ['BRPOPLPUSH', key, this.#anyKey(), timeout];
    if (draw > 0.9)
      return [
        'BLMPOP',
        timeout,
        String(keys.length),
        ...keys,
        side(),
        'COUNT',
        this.#random.pick(['1', '2', '9']),
      ];
    return [this.#random.pick(['BLPOP', 'BRPOP']), ...keys, timeout];
  }

  // Connections

  /**
   * Sends a command that does not fit the state of its connection. The store must reject it without any effect: a stray DISCARD keeps the
   * watched keys, a second MULTI keeps the queue, and a write of a subscriber changes no key.
   */
  #misuse(client: Client, key: string): void {
    if (!this.#clients.includes(client) || this.#isBlocked(client.number)) return;
    if (client.protocol === 2 && client.subscriptions.length > 0) {
      this.#send(client, this.#random.pick([this.#fillCommand(key), this.#removeCommand(key)]));
      this.#plan(() => this.#audit(key));
    } else if (client.isInTransaction) this.#send(client, this.#misplacedInTransaction(key));
    else if (this.#isKnown(['MULTI'])) this.#send(client, [this.#random.pick(['EXEC', 'DISCARD'])]);
  }

  /** The store rejects MULTI and WATCH. It queues UNWATCH, which therefore comes too late to save the transaction. */
  #misplacedInTransaction(key: string): Command {
    return this.#random.pick<Command>([['MULTI'], ['WATCH', key], ['UNWATCH']]);
  }

  readonly #leave: Move = key => {
    const client = this.#random.any(this.#clients);
    if (client === undefined) return;
    this.#disconnect(client);
    this.#plan(() => (client.subscriptions.length > 0 ? this.#publish(key) : this.#audit(key)));
  };

  readonly #useDatabase: Move = key => {
    const client = this.#speaker(each => !each.isInTransaction);
    const database = this.#random.pick(DATABASES);
    const draw = this.#random.next();
    if (draw < 0.25) this.#send(client, ['MOVE', key, database]);
    else if (draw < 0.4) this.#commit(client, key, [['SELECT', database], this.#writeCommand(key)]);
    else if (draw < 0.85) this.#send(client, ['SELECT', database], this.#writeCommand(key));
    else {
      this.#send(client, ['RESET']);
      Object.assign(client, { protocol: 2, subscriptions: [], tracking: 'off' });
    }
    this.#plan(() => {
      if (!this.#canSpeak(client) || client.isInTransaction) return;
      this.#send(client, this.#data.dump(key), ['SELECT', this.#home], this.#data.dump(key));
    });
  };

  /** Whether the client may send commands on data. */
  #canSpeak(client: Client): boolean {
    if (!this.#clients.includes(client) || this.#isBlocked(client.number)) return false;
    return client.protocol === 3 || client.subscriptions.length === 0;
  }

  /** Returns a client that can speak and that fits. A new client always fits. */
  #speaker(fits: (client: Client) => boolean = () => true, protocol?: 3): Client {
    const ready = this.#clients.filter(each => this.#canSpeak(each) && fits(each));
    const isFull = this.#clients.length >= MAX_CLIENTS;
    const known = isFull || this.#chance(ready.length / 2.2) ? this.#random.any(ready) : undefined;
    if (known !== undefined) return known;
    const [oldest] = this.#clients.filter(each => !this.#isBlocked(each.number));
    if (this.#clients.length > MAX_CLIENTS && oldest !== undefined) this.#disconnect(oldest);
    return this.#connect(protocol ?? this.#random.pick(this.#options.protocols));
  }

  #connect(protocol: 2 | 3): Client {
    const number = ++this.#lastNumber;
    const client: Client = { number, protocol, subscriptions: [], tracking: 'off', isInTransaction: false };
    this.#clients.push(client);
    const node = this.#chance(this.#closeness) ? this.#homeNode : this.#random.below(this.#options.nodes);
    this.#turns.push({ kind: 'connect', client: number, node });
    if (protocol === 3) this.#send(client, ['HELLO', '3']);
    if (this.#home !== '0') this.#send(client, ['SELECT', this.#home]);
    return client;
  }

  #disconnect(client: Client): void {
    this.#clients = this.#clients.filter(each => each !== client);
    this.#turns.push({ kind: 'leave', client: client.number });
  }

  #send(client: Client, ...commands: readonly Command[]): void {
    const known = commands.filter(command => this.#isKnown(command));
    if (known.length > 0) this.#turns.push({ kind: 'send', client: client.number, commands: known });
  }

  /** Draws the place at which the client awaits the replies, if any. */
  #sendInParts(client: Client, ...commands: readonly Command[]): void {
    const at = this.#random.below(commands.length);
    this.#send(client, ...commands.slice(0, at));
    this.#send(client, ...commands.slice(at));
  }

  #isKnown(command: Command): boolean {
    return this.#options.lacks?.includes(featureOf(command)) !== true;
  }

  #insert<Item>(items: readonly Item[], item: Item): readonly Item[] {
    return items.toSpliced(this.#random.below(items.length + 1), 0, item);
  }

  /** The newest plans come first. A full agenda drops the oldest. */
  #plan(...steps: readonly (() => void)[]): void {
    this.#agenda = [...steps, ...this.#agenda].slice(0, MAX_AGENDA);
  }

  #anyKey(): string {
    return this.#random.any([...this.keys, ...this.keys.slice(0, 1)]) ?? '';
  }

  #chance(share: number): boolean {
    return this.#random.next() < share;
  }
}
