/**
 * Applies extreme entries to two replicas. It runs in a thread with a small stack and heap, and names each entry to its parent before it applies it.
 *
 * @module
 */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { parentPort, workerData } from 'node:worker_threads';
import { sampleData } from '../../../../bench/loads/command-samples.ts';
import { checkCommand } from '../../../../src/store/kv/admission.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { Random } from '../random/random.ts';
import { appendWords, Replica, type Words } from '../replica.ts';
import { extremeCommands, VALUE_BYTES } from './extreme-commands.ts';
import { extremeProgram } from './extreme-programs.ts';

/** Lists a value level by level. `deepStrictEqual` would overflow the small stack on a reply that is 1,000 levels deep. */
function flattened(value: unknown): unknown[] {
  const queue = [value];
  for (const [at, one] of queue.entries()) {
    if (typeof one !== 'object' || one === null) continue;
    queue[at] = Array.isArray(one) ? { length: one.length } : Object.keys(one);
    for (const part of Object.values(one)) queue.push(part);
  }
  return queue;
}

export interface ExtremeRun {
  readonly seed: number;
  readonly entries: number;
}

const MIB = 1024 * 1024;
const LIMITS = {
  keyBytes: 64 * 1024,
  valueBytes: 32 * VALUE_BYTES,
  script: { steps: 100_000, bytes: 8 * MIB },
};
const DATA_LIMIT_BYTES = 4 * MIB;
const RESERVE_BYTES = 16 * MIB;
/** Highest ratio of the memory of a key or element to the bytes of its argument. */
const OVERHEAD = 200;
const REPEAT =
  'for i = 1, 1e9 do local a = {unpack(ARGV)} a[2] = a[2] and a[2] .. (i % 200) redis.pcall(unpack(a)) end';

const { seed, entries } = workerData as ExtremeRun;
const random = new Random(seed);
const quiet = new Replica(LIMITS);
/** This replica also serves reads, pauses within entries, reports its changes and restarts from snapshots. */
const busy = new Replica(LIMITS);
busy.machine.readLimits = LIMITS.script;
busy.machine.observe({ keyChanged: () => undefined, allChanged: () => undefined });
quiet.builder.dataLimit = { bytes: DATA_LIMIT_BYTES, isFull: false };

function isAdmitted([name = '', ...args]: Words): boolean {
  const command = commandNamed(name);
  return command !== undefined && checkCommand(command, args, LIMITS) === null;
}

function apply(commands: readonly Words[], isTransaction: boolean): void {
  const admitted = commands.filter(
    words => isAdmitted(words) && !(isTransaction && words[0] === 'raft.once'),
  );
  if (isTransaction) quiet.builder.openGroup([]);
  for (const words of admitted) appendWords(quiet.builder, words);
  if (isTransaction) quiet.builder.closeGroup();
  const before = quiet.machine.byteSize;
  quiet.nowMs += 10;
  const { replies } = quiet.applyBuilt();
  const read = (): void => {
    if (!busy.machine.isHalfDone && random.draw(50) === 0)
      busy.read('eval_ro', 'return tostring(redis.call)', '0');
  };
  deepStrictEqual(flattened(busy.apply(quiet.lastBatch, read).replies), flattened(replies));
  strictEqual(busy.machine.hash(), quiet.machine.hash());
  strictEqual(busy.machine.byteSize, quiet.machine.byteSize);
  // The last command that finds room may copy all data, or create the longest string. SORT has a larger limit of its own.
  const most =
    2 * Math.max(before, DATA_LIMIT_BYTES + RESERVE_BYTES) +
    LIMITS.valueBytes +
    OVERHEAD * quiet.lastBatch.length;
  ok(
    quiet.machine.byteSize <= most || admitted.flat().includes('sort'),
    `the data grew from ${before} to ${quiet.machine.byteSize} bytes`,
  );
}

function drawEntry(): readonly Words[] {
  if (random.draw(2) === 0) return [['eval', extremeProgram(random), '0', String(random.draw(100))]];
  const commands = extremeCommands(random);
  return random.draw(4) === 0 ? [['eval', REPEAT, '0', ...(commands[0] ?? [])]] : commands;
}

for (let entry = 0; entry < entries; entry++) {
  if (entry % 40 === 0) apply([['flushall'], ['script', 'flush'], ...sampleData(500)], false);
  const commands = drawEntry();
  const [first = []] = commands;
  const shown = first
    .slice(0, 12)
    .map(word => (word.length > 900 ? `${word.slice(0, 700)}…${word.slice(-200)}` : word));
  parentPort?.postMessage(
    `entry ${entry}, the first of ${commands.length} commands: ${JSON.stringify(shown)}`,
  );
  if (isAdmitted(first) && first[0] === 'eval' && random.draw(2) === 0)
    busy.read('eval_ro', ...first.slice(1), 'read');
  if (isAdmitted(first) && commandNamed(first[0] ?? '')?.access === 'read') busy.read(...first);
  apply(commands, random.draw(4) === 0);
  if (random.draw(20) === 0) busy.restart();
}
