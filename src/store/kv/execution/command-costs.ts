/**
 * The time of a command in steps, as far as it is known before the command runs. A script also pays for the bytes of its arguments, of the reply and of the data that it adds.
 *
 * @module
 */

import type { Value } from '../values/value-types.js';
import type { Context } from './command.js';
import { type Command, keysOf } from './command.js';

/** Number of keys or elements that a command handles in the time of one step. */
const KEYS_A_STEP = 4;
/** Number of bytes that a command copies in the time of one step. */
export const BYTES_A_STEP = 256;
/** Steps to read all registers of a HyperLogLog, however short its string is. */
const REGISTERS_STEPS = 500;
/** Maximum number of cells in the table of LCS. They need 64 MiB and a tenth of a second. */
export const MAX_LCS_CELLS = 2 ** 24;
/** A command of at most these steps takes little longer than it takes to receive it. */
const SHORT_STEPS = 256;
/** Level from which `size-below-level-4` ignores the size. */
const LEVEL_OF_CORRECTED_COSTS = 4;

export function stepsOf(context: Context, command: Command, args: readonly string[]): number {
  const isOfStreams = command.family === 'stream' && context.isBounded;
  return ownSteps(context, command, args) + (isOfStreams ? stepsOfGroups(context, args, command) : 0);
}

function ownSteps(context: Context, command: Command, args: readonly string[]): number {
  const { scriptCost } = command;
  const own = context.isBounded ? OWN_COSTS.get(command.name) : undefined;
  if (own !== undefined) return args.length + Math.ceil(own(context, args, command));
  if (context.isBounded && SELF_COUNTING.has(command.name)) return args.length;
  if (scriptCost === undefined || (scriptCost !== 'size' && context.level >= LEVEL_OF_CORRECTED_COSTS))
    return args.length;
  if (command.keys === null) return Math.ceil(context.store.size / KEYS_A_STEP);
  return args.length + stepsOfKeys(context, args, command);
}

/** Returns the steps that are known before a command runs, or null if the command is short and runs in any case. */
export function measuredSteps(context: Context, command: Command, args: readonly string[]): number | null {
  const { name, family } = command;
  if (family === 'scripting') return name !== 'script' || hasWord(args, 'load') ? 0 : null;
  const cost = OWN_COSTS.get(name);
  // A gateway uses `raft.unread` to put entries back.
  const isOfStreams = family === 'stream' && name !== 'raft.unread';
  if (cost === undefined && !isOfStreams) return SELF_COUNTING.has(name) ? 0 : null;
  const steps = Math.ceil(
    (cost?.(context, args, command) ?? 0) + (isOfStreams ? stepsOfGroups(context, args, command) : 0),
  );
  if (steps > SHORT_STEPS || SELF_COUNTING.has(name) || ALWAYS_MEASURED.has(name)) return steps;
  return isOfStreams && (hasWord(args, 'acked') || hasWord(args, 'delref')) ? steps : null;
}

type Cost = (context: Context, args: readonly string[], command: Command) => number;

const stepsOfKeys: Cost = (context, args, command) => {
  let steps = 0;
  for (const key of keysOf(command, args)) {
    const value = valueAt(context, key);
    if (value === undefined) continue;
    if (typeof value === 'string') steps += value.length >>> 6;
    else
      steps +=
        Math.ceil(value.size / KEYS_A_STEP) +
        (context.isBounded ? Math.floor(value.byteSize / BYTES_A_STEP) : 0);
  }
  return steps;
};

const valueAt = ({ store }: Context, key = ''): Value | undefined => store.peek(key)?.value;
const lengthOf = (value: Value | undefined): number => (typeof value === 'string' ? value.length : 0);
const sizeOf = (value: Value | undefined): number => (typeof value === 'object' ? value.size : 0);
const bytesOf = (value: Value | undefined): number => (typeof value === 'object' ? value.byteSize : 0);

/** Each change of a stream measures and hashes all its consumer groups. */
const stepsOfGroups: Cost = (context, args, command) =>
  keysOf(command, args).reduce((sum, key) => {
    const value = valueAt(context, key);
    return sum + (typeof value === 'object' && value.type === 'stream' ? value.groupCount : 0);
  }, 0);

/** A range of members is found by a linear search if their scores differ. */
const searchingMembers: Cost = (context, args, command) => {
  const set = valueAt(context, keysOf(command, args).at(-1));
  if (typeof set !== 'object' || set.type !== 'zset') return 0;
  const [first, last] = set.at([0, set.size - 1]);
  return first?.[1] === last?.[1] ? 0 : set.size / KEYS_A_STEP;
};

const hasWord = (args: readonly string[], option: string): boolean =>
  args.some(word => word.length === option.length && word.toLowerCase() === option);

/** Returns the word after the last `option`. */
function optionOf(args: readonly string[], option: string): string | undefined {
  const at = args.findLastIndex(
    (word, place) =>
      place < args.length - 1 && word.length === option.length && word.toLowerCase() === option,
  );
  return at < 0 ? undefined : args[at + 1];
}

/** The string at the first key is hashed or compared. */
const wholeString: Cost = (context, [key]) => lengthOf(valueAt(context, key)) / BYTES_A_STEP;

const digesting: Cost = (context, [key]) => lengthOf(valueAt(context, key)) / 64;

/** IFDEQ and IFDNE compute the digest. IFEQ and IFNE read no more than their operand. */
const comparing: Cost = (context, args, command) =>
  args.some(isDigestComparison) ? digesting(context, args, command) : 0;

const isDigestComparison = (word: string, place: number): boolean =>
  place > 0 && word.length === 5 && /^ifd/i.test(word);

/** A copy shares the elements of its source. It pays for the commands that later remove them, which have no cost of their own. */
const copying = (value: Value | undefined): number =>
  sizeOf(value) / KEYS_A_STEP + (bytesOf(value) + lengthOf(value)) / BYTES_A_STEP;

/** A scan visits COUNT of `size` names, also if none of them matches. `Glob` counts the time of the pattern. */
function scanning(args: readonly string[], size: number): number {
  const count = Number(optionOf(args, 'count') ?? 10);
  return count >= 0 ? Math.min(count, size) : 0;
}

const scanningElements: Cost = (context, args) => scanning(args.slice(2), sizeOf(valueAt(context, args[0])));

/** Returns the values that a command combines. The first key of a command that writes is its destination. */
const sourcesOf = (context: Context, args: readonly string[], command: Command): (Value | undefined)[] =>
  keysOf(command, args)
    .slice(command.access === 'write' ? 1 : 0)
    .map(key => valueAt(context, key));

/** Steps to insert or look up each element of a collection, which takes about a microsecond. */
const stepsOfElements = (value: Value | undefined): number => sizeOf(value) + bytesOf(value) / 64;
const sumOf = (values: readonly (Value | undefined)[], steps: (value: Value | undefined) => number): number =>
  values.reduce((sum, value) => sum + steps(value), 0);

const uniting: Cost = (context, args, command) => sumOf(sourcesOf(context, args, command), stepsOfElements);

/** An intersection looks up the members of its smallest set in the others. */
const intersecting: Cost = (context, args, command) => {
  const sets = sourcesOf(context, args, command);
  const smallest = sets.reduce((one, other) => (sizeOf(other) < sizeOf(one) ? other : one), sets[0]);
  return sets.length * (sizeOf(smallest) + bytesOf(smallest) / BYTES_A_STEP);
};

/** A difference looks up the members of its first set in the others, or in their union (`subtrahend.ts`). */
const subtracting: Cost = (context, args, command) => {
  const sets = sourcesOf(context, args, command);
  return Math.min(sets.length * stepsOfElements(sets[0]), sumOf(sets, stepsOfElements));
};

const combiningBits: Cost = (context, args, command) => {
  const lengths = sourcesOf(context, args, command).map(lengthOf);
  return (lengths.length * lengths.reduce((max, length) => Math.max(max, length), 0)) / BYTES_A_STEP;
};

const merging: Cost = (context, keys) =>
  keys.reduce((sum, key) => {
    const value = valueAt(context, key);
    return value === undefined ? sum : sum + REGISTERS_STEPS + lengthOf(value) / BYTES_A_STEP;
  }, REGISTERS_STEPS);

/** Each element is sorted and looked up for BY. Each element within LIMIT is looked up once per GET. */
const sorting: Cost = (context, args) => {
  const value = valueAt(context, args[0]);
  const size = sizeOf(value);
  const limitAt = args.findLastIndex((word, at) => at > 0 && word.length === 5 && /^limit$/i.test(word));
  const count = limitAt < 0 ? size : Number(args[limitAt + 2]);
  const lookUps = args.reduce((sum, word) => sum + 1 / 2 + word.length / BYTES_A_STEP, 0);
  const weight = (optionOf(args, 'by') ?? '').length / BYTES_A_STEP;
  return stepsOfElements(value) + size * weight + lookUps * (count >= 0 ? Math.min(count, size) : size);
};

/** DUMP needs about a microsecond to encode an element. */
const slowPerElement: Cost = (context, args, command) => KEYS_A_STEP * stepsOfKeys(context, args, command);

/** An exact sum of decimals computes with all digits between the exponents of its operands. */
function addingDecimals(stored: Value | undefined, operand = ''): number {
  const digitsOf = (text: string): number =>
    Math.min(text.length + Number(/e[+-]?(\d{1,5})$/i.exec(text.slice(-7))?.[1] ?? 0), 10_000);
  return 20 + 2 * (digitsOf(operand) + (typeof stored === 'string' ? digitsOf(stored) : 0));
}

const costing = (names: string, cost: Cost) => names.split(' ').map(name => [name, cost] as const);

/** Costs of the commands that combine, sort or scan whole values. */
const ALWAYS_MEASURED = new Map<string, Cost>([
  ...costing('sunion sunionstore zunion zunionstore', uniting),
  ...costing('sinter sintercard sinterstore zinter zintercard zinterstore', intersecting),
  ...costing('sdiff sdiffstore zdiff zdiffstore', subtracting),
  ...costing('hscan sscan zscan', scanningElements),
  ...costing('pfcount pfmerge', merging),
  ...costing('sort sort_ro', sorting),
  ['bitop', combiningBits],
  ['dump', slowPerElement],
  ['keys', ({ store }) => store.size / KEYS_A_STEP],
  ['scan', ({ store }, args) => scanning(args.slice(1), store.size)],
  [
    'lcs',
    (context, [one, other]) =>
      Math.min(
        (lengthOf(valueAt(context, one)) + 1) * (lengthOf(valueAt(context, other)) + 1),
        MAX_LCS_CELLS,
      ) / 8,
  ],
]);

/** Costs from the bounded level on, for commands whose time follows neither their arguments nor the size of their keys. */
const OWN_COSTS = new Map<string, Cost>([
  ...ALWAYS_MEASURED,
  ...costing('zlexcount zrangebylex zrevrangebylex zremrangebylex', searchingMembers),
  ...costing('zrange zrangestore', (context, args, command) =>
    hasWord(args, 'bylex') ? searchingMembers(context, args, command) : 0,
  ),
  ...costing('rename renamenx move', wholeString),
  ['incrbyfloat', (context, [key, operand]) => addingDecimals(valueAt(context, key), operand)],
  ['increx', (context, args) => addingDecimals(valueAt(context, args[0]), optionOf(args, 'byfloat'))],
  [
    'hincrbyfloat',
    (context, [key, field = '', operand]) => {
      const hash = valueAt(context, key);
      return addingDecimals(
        typeof hash === 'object' && hash.type === 'hash' ? hash.get(field) : undefined,
        operand,
      );
    },
  ],
  ...costing('set delex', comparing),
  ['digest', digesting],
  ['copy', (context, args) => copying(valueAt(context, args[0]))],
  [
    'pfadd',
    (context, args, command) =>
      Math.min(lengthOf(valueAt(context, args[0])) / 64, REGISTERS_STEPS) +
      wholeString(context, args, command),
  ],
  [
    'xinfo',
    (context, [subcommand, key]) =>
      /^stream$/i.test(subcommand ?? '') ? sizeOf(valueAt(context, key)) / 32 : 0,
  ],
  ...costing(
    'xdelex xackdel',
    (context, args, command) => args.length * stepsOfGroups(context, args, command),
  ),
]);

/** Commands that may end early. They add their steps to the meter while they run. */
const SELF_COUNTING = new Set(
  (
    'lrem linsert lpos bitcount bitpos zrangestore xpending xautoclaim geosearch geosearchstore georadius georadius_ro ' +
    'georadiusbymember georadiusbymember_ro'
  ).split(' '),
);
