/**
 * A random log of three nodes: all command families, scripts, transactions, sessions, blocked clients, expiry and data limits. The seed
 * determines all entries.
 *
 * @module
 */
import { checkCommand } from '../../../../src/store/kv/admission.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { type DataLimit, NO_DATA_LIMIT } from '../../../../src/store/kv/limits.ts';
import { sha1 } from '../../../../src/store/kv/scripts/sha1.ts';
import { RandomProgram } from '../../lua/random-program.ts';
import type { Words } from '../replica.ts';
import { LATER_FAMILIES } from './later-commands.ts';
import type { PlannedEntry, PlannedRecord } from './planned-log.ts';
import { Random, type Template } from './random.ts';
import { FAMILIES } from './random-commands.ts';

const MIB = 2 ** 20;
/** Number of entries that draw their commands from one topic, so that the keys have the types that the commands need. */
const TOPIC_ENTRIES = 60;

/** Runs the commands in ARGV, each after the number of its words. */
const BODY =
  'local at, replies = 1, {} while at <= #args do local last = at + args[at] ' +
  'replies[#replies + 1] = redis.pcall(unpack(args, at + 1, last)) at = last + 1 end ' +
  "while keys[1] == 'endless' do end return replies";
const SCRIPT = `local keys, args = KEYS, ARGV ${BODY}`;
const LIBRARY = `#!lua name=l\nredis.register_function('run', function(keys, args) ${BODY} end)`;

const soon = (r: Random): string => String(1 + r.draw(1500));
const field = (r: Random): string => `f${r.draw(4)}`;
const oneField = (r: Random): Words => ['fields', '1', field(r)];
const fewKeys = (r: Random): string => r.pick(['a', 'b', 'c']);
const large = (r: Random): string => `large${r.draw(8)}`;

const EXPIRING: readonly Template[] = [
  r => ['set', r.key(), r.value(), 'px', soon(r)],
  r => ['pexpire', r.key(), soon(r)],
  r => ['pexpireat', r.key(), String(1_700_000_000_000 + r.draw(40_000_000))],
  r => [r.pick(['persist', 'pttl', 'exists']), r.key()],
  r => ['log.clock', r.pick(['0', '300', '-300'])],
];

const EXPIRING_FIELDS: readonly Template[] = [
  r => ['hsetex', fewKeys(r), 'px', soon(r), ...oneField(r), r.value()],
  r => ['hsetex', fewKeys(r), 'px', soon(r), ...oneField(r), r.value()],
  r => ['hpexpire', fewKeys(r), soon(r), ...oneField(r)],
  r => ['hgetex', fewKeys(r), ...r.pick([['persist'], ['px', soon(r)]]), ...oneField(r)],
  r => [r.pick(['hgetdel', 'hpersist', 'hpttl']), fewKeys(r), ...oneField(r)],
  r => [r.pick(['hset', 'hincrby']), fewKeys(r), field(r), '1'],
  r => ['hdel', fewKeys(r), field(r)],
  r => [r.pick(['rename', 'copy', 'move']), fewKeys(r), r.pick(['a', 'b', '1'])],
];

/** Commands that fill a store with a small limit, and commands that such a store still accepts. */
const FILLING: readonly Template[] = [
  r => ['setrange', large(r), String((1 + r.draw(3)) * MIB), 'x'],
  r => ['setrange', large(r), String((1 + r.draw(4)) * MIB), 'x'],
  r => ['setbit', large(r), String(r.draw(8 * MIB)), '1'],
  r => [r.pick(['del', 'strlen', 'persist']), large(r)],
  r => ['rpush', 'a', r.value()],
  () => ['rpoplpush', 'a', 'b'],
  r => ['sadd', 'c', r.value()],
  r => ['smove', 'c', r.key(), r.value()],
  r => ['memory', 'usage', r.key()],
];

const QUEUES: readonly Template[] = [
  r => [r.pick(['rpush', 'lpush']), fewKeys(r), r.value()],
  r => ['zadd', 'd', String(r.draw(5)), r.value()],
  () => ['xadd', 'e', '*', 'f', 'v'],
  () => ['xgroup', 'create', 'e', 'g', '0', 'mkstream'],
  r => [r.pick(['del', 'lpop']), r.key()],
  r => ['pexpire', r.key(), soon(r)],
];

const BLOCKING: readonly Template[] = [
  r => [r.pick(['blpop', 'brpop']), fewKeys(r), fewKeys(r), '0'],
  r => ['blmove', fewKeys(r), fewKeys(r), 'left', 'right', '0'],
  () => ['bzpopmin', 'd', '0'],
  r => ['xreadgroup', 'group', 'g', r.key(), 'block', '0', 'streams', 'e', '>'],
];

const program = (r: Random): string =>
  `local function print() end ${new RandomProgram(r.draw).text()} return tostring(a) .. tostring(b)`;

const SCRIPTING: readonly Template[] = [
  r => ['eval', r.draw(8) === 0 ? program(r) : 'return 1', '0'],
  r => ['eval', `return math.random(${1 + r.draw(9)}) .. redis.call('time')[1]`, '0'],
  r => ['script', 'load', `return ${r.draw(5)}`],
  r => ['evalsha', sha1(`return ${r.draw(5)}`), '0'],
  r =>
    r.pick([
      ['script', 'flush'],
      ['function', 'delete', 'l'],
      ['function', 'list'],
    ]),
];

const TOPICS: readonly (readonly Template[])[] = [
  ...Object.values(FAMILIES),
  ...Object.values(LATER_FAMILIES),
  EXPIRING_FIELDS,
  FILLING,
  QUEUES,
  SCRIPTING,
];
const ANY_TOPIC: readonly Template[] = [
  ...FAMILIES.keys,
  ...EXPIRING,
  ...EXPIRING,
  r => ['memory', 'usage', r.key()],
];

/** Whether a gateway would pass the command on. */
export function isAdmitted([name = '', ...args]: Words): boolean {
  const command = commandNamed(name);
  if (command === undefined) return name.startsWith('log.');
  return command.name !== 'raft.once' && checkCommand(command, args) === null;
}

/** Returns an entry of node 1 with one command. */
export const plainEntry = (words: Words): PlannedEntry => ({
  afterMs: 1,
  term: 1,
  origin: 1,
  epoch: 1,
  database: 0,
  dataLimit: NO_DATA_LIMIT,
  records: [{ commands: [words] }],
});

class RandomLog {
  readonly #random: Random;
  #topic: readonly Template[] = [];
  #term = 1;
  readonly #epochs = [1, 1, 1];
  #sessions = 0;
  #sequence = 0;
  #waits = 0;

  constructor(seed: number) {
    this.#random = new Random(seed);
  }

  entry(number: number): PlannedEntry {
    const r = this.#random;
    const node = r.draw(3);
    if (r.draw(100) === 0) this.#term++;
    if (r.draw(100) === 0) this.#epochs[node] = (this.#epochs[node] ?? 0) + 1;
    const head = { term: this.#term, origin: 1 + node, epoch: this.#epochs[node] ?? 1 };
    if (number % TOPIC_ENTRIES === 0) {
      const records = this.#beginTopic(number / TOPIC_ENTRIES).map(words => ({ commands: [words] }));
      return {
        ...head,
        afterMs: r.draw(12) === 0 ? 3_600_000 : 1,
        database: 0,
        dataLimit: NO_DATA_LIMIT,
        records,
      };
    }
    return {
      ...head,
      afterMs: r.draw(30) === 0 ? 2100 : r.draw(60),
      database: r.draw(20) === 0 ? 1 : 0,
      dataLimit: this.#dataLimit(),
      ...(r.draw(15) === 0 && { delivery: r.pick(['in-parts', 'repeated', 'early'] as const) }),
      records: Array.from({ length: r.draw(6) }, () => this.#record()),
    };
  }

  #beginTopic(number: number): Words[] {
    this.#topic = TOPICS[number % TOPICS.length] ?? [];
    this.#sessions++;
    return [
      ['flushall'],
      ['raft.session'],
      ['script', 'load', SCRIPT],
      ['function', 'load', 'replace', LIBRARY],
    ];
  }

  #dataLimit(): DataLimit {
    const r = this.#random;
    if (this.#topic !== FILLING) return r.draw(20) === 0 ? { bytes: MIB, isFull: true } : NO_DATA_LIMIT;
    return { bytes: r.pick([1, 1, 8, 32]) * MIB, isFull: r.draw(4) === 0 };
  }

  #command(): Words {
    const r = this.#random;
    const words = r.pick(r.draw(10) === 0 && this.#topic !== FILLING ? ANY_TOPIC : this.#topic)(r);
    return isAdmitted(words) ? words : this.#command();
  }

  #clientCommands(): Words[] {
    const commands = Array.from({ length: 1 + this.#random.draw(4) }, () => this.#command());
    return commands.filter(([name]) => commandNamed(name ?? '') !== undefined);
  }

  #record(): PlannedRecord {
    const r = this.#random;
    if (this.#topic === QUEUES && r.draw(3) > 0) return { commands: [this.#waitRecord()] };
    if (r.draw(40) === 0) return { commands: [[r.pick(['raft.version', 'log.watch']), r.key(), r.key()]] };
    const kind = r.draw(20);
    const record: PlannedRecord =
      kind === 0
        ? { commands: this.#clientCommands(), watched: r.sometimes(2, r.key()) }
        : { commands: [kind < (this.#topic === FILLING ? 8 : 2) ? this.#script() : this.#command()] };
    if (r.draw(12) > 0) return record;
    // Some numbers are retries, and some belong to a session that has expired.
    return {
      ...record,
      once: [Math.max(1, this.#sessions - r.draw(2)), Math.max(1, ++this.#sequence - r.draw(3))],
    };
  }

  #script(): Words {
    const r = this.#random;
    const call = r.pick([
      ['evalsha', sha1(SCRIPT)],
      ['fcall', 'run'],
    ]);
    const args = this.#clientCommands().flatMap(words => [String(words.length), ...words]);
    return [...call, '1', r.draw(25) === 0 ? 'endless' : 'ends', ...args];
  }

  #waitRecord(): Words {
    const r = this.#random;
    const recentId = (): string => String(Math.max(1, this.#waits - r.draw(6)));
    const head = [String(Math.max(0, this.#waits - 10)), r.draw(3) === 0 ? recentId() : ''];
    if (r.draw(3) > 0)
      return [`log.${r.pick(['claim', 'claim', 'accept', 'timeout', 'leave'])}`, ...head, recentId()];
    const [name = '', ...args] = r.pick(BLOCKING)(r);
    const options = [r.pick(['0', '1']), r.pick(['0', soon(r)]), String(commandNamed(name)?.opcode)];
    return ['log.wait', ...head, String(++this.#waits), ...options, ...args];
  }
}

/** Returns a log that passes through all topics `rounds` times. */
export function randomLog(seed: number, rounds: number): PlannedEntry[] {
  const log = new RandomLog(seed);
  return Array.from({ length: rounds * TOPICS.length * TOPIC_ENTRIES }, (_, number) => log.entry(number));
}
