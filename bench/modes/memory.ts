/**
 * Measures the memory that a node needs for keys and elements beyond their own bytes. `--readme` writes the table into docs/operate/sizing.md.
 *
 * The commands run on a state machine in this process. The figure is the growth of the heap and of the buffers after a full collection, so it
 * does not depend on the load of the machine.
 *
 * @module
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { threadMemory } from '../../src/cluster/common/threads/thread-memory.ts';
import { appendCommand } from '../../src/store/kv/admission.ts';
import { AppliedState } from '../../src/store/kv/applied-state.ts';
import { stampTime } from '../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { NEWEST_LEVEL } from '../../src/store/kv/level.ts';
import { StateMachine } from '../../src/store/kv/state-machine.ts';
import { DATABASE_COUNT, Databases } from '../../src/store/kv/store/databases.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';

/** Length of every key, value, member and field. */
const TEXT_BYTES = 10;
const STRING_KEYS = 400_000;
const SMALL_COLLECTIONS = 50_000;
const LARGE_COLLECTIONS = 200;
const LARGE_ELEMENTS = 1_500;
const BATCH_COMMANDS = 500;

interface Kind {
  readonly name: string;
  readonly isCollection: boolean;
  /** Number of texts in one element. */
  readonly texts: number;
  /** Returns the command that adds one element. */
  readonly add: (key: string, text: string, index: number) => readonly string[];
}

const KINDS: readonly Kind[] = [
  { name: 'string', isCollection: false, texts: 1, add: (key, text) => ['set', key, text] },
  {
    name: 'string with a TTL',
    isCollection: false,
    texts: 1,
    add: (key, text) => ['set', key, text, 'ex', '3600'],
  },
  { name: 'list', isCollection: true, texts: 1, add: (key, text) => ['rpush', key, text] },
  { name: 'hash', isCollection: true, texts: 2, add: (key, text) => ['hset', key, text, text] },
  { name: 'set', isCollection: true, texts: 1, add: (key, text) => ['sadd', key, text] },
  {
    name: 'sorted set',
    isCollection: true,
    texts: 1,
    add: (key, text, index) => ['zadd', key, `${index}.5`, text],
  },
  { name: 'stream', isCollection: true, texts: 2, add: (key, text) => ['xadd', key, '*', text, text] },
];

const textOf = (letter: string, number: number): string =>
  letter + String(number).padStart(TEXT_BYTES - 1, '0');

function filled(kind: Kind, keys: number, elements: number): StateMachine {
  const state = new AppliedState(new Databases(DATABASE_COUNT));
  state.level = NEWEST_LEVEL;
  const machine = new StateMachine(state);
  const builder = new BatchBuilder();
  for (let at = 0; at < keys * elements;) {
    for (const end = Math.min(at + BATCH_COMMANDS, keys * elements); at < end; at++) {
      const [name = '', ...args] = kind.add(textOf('k', Math.floor(at / elements)), textOf('v', at), at);
      const command = commandNamed(name);
      if (command === undefined) throw new Error(`there is no command ${name}`);
      appendCommand(builder, command, args);
    }
    const index = machine.lastApplied + 1;
    const data = builder.finish(1, 1, index, NEWEST_LEVEL);
    stampTime(data, Date.now());
    machine.apply(index, 1, data, Number.POSITIVE_INFINITY);
  }
  return machine;
}

async function usedBytes(): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // The memory of a buffer is freed some time after its collection.
  for (let round = 0; round < 3; round++) {
    collect();
    await nextTurn();
  }
  return threadMemory().usedBytes;
}

/** Returns the bytes that one key with its elements needs beyond its texts. */
async function overheadOf(kind: Kind, keys: number, elements: number): Promise<number> {
  const before = await usedBytes();
  const machine = filled(kind, keys, elements);
  const grown = (await usedBytes()) - before;
  // This use also keeps the machine alive during the measurement.
  if (machine.keyCount !== keys)
    throw new Error(`${kind.name}: ${machine.keyCount} of ${keys} keys were stored`);
  return grown / keys - TEXT_BYTES * (1 + elements * kind.texts);
}

export async function benchMemory(flags: BenchFlags): Promise<void> {
  const rows: { readonly name: string; readonly key: number; readonly element: number | null }[] = [];
  for (const kind of KINDS) {
    const key = await overheadOf(kind, kind.isCollection ? SMALL_COLLECTIONS : STRING_KEYS, 1);
    const large = kind.isCollection ? await overheadOf(kind, LARGE_COLLECTIONS, LARGE_ELEMENTS) : null;
    const element = large === null ? null : Math.round((large - key) / (LARGE_ELEMENTS - 1));
    rows.push({ name: kind.name, key: Math.round(key), element });
  }
  const table = [
    '| value | bytes per key | per further element |',
    '|---|---|---|',
    ...rows.map(({ name, key, element }) => `| ${name} | ${key} | ${element ?? '–'} |`),
  ].join('\n');
  process.stdout.write(`${flags.json ? JSON.stringify(rows) : table}\n`);
  if (flags.readme) writeIntoReadme('memory', `${describeMachine()}\n\n${table}`);
  say(`kept in ${keepResult('memory', rows)}`);
}
