/**
 * The costs that the rows of commands use. A new command takes the cost of the most similar one.
 *
 * An estimate decides where a script stops, so a change of one needs a new level.
 *
 * @module
 */
import { ATOMIC_LEVEL, BOUNDED_LEVEL } from '../level.ts';
import { LONG_DUMP, LONG_ELEMENTS } from '../pausing.ts';
import type { Reply } from '../replies/reply.ts';
import type { Value } from '../values/value-types.ts';
import { BYTES_A_UNIT, KEYS_A_UNIT, sizeOfKeys, valueAt } from './charging.ts';
import { type Command, type Context, type Cost, type Estimate, keysOf } from './command.ts';
import {
  bytesReach,
  type ElementsReach,
  optionReach,
  type Reach,
  rangeReach,
  scanReach,
  wholeReach,
  withinKeys,
} from './reach.ts';

/** Work to read all registers of a HyperLogLog, however short its string is. */
const REGISTERS_WORK = 500;
/** Work to create the table of a database. */
const TABLE_WORK = 500;
/** Maximum number of cells in the table of LCS. They need 64 MiB and a tenth of a second. */
export const MAX_LCS_CELLS = 2 ** 24;

type Source = Value | undefined;
const lengthOf = (value: Source): number => (typeof value === 'string' ? value.length : 0);
const sizeOf = (value: Source): number => (typeof value === 'object' ? value.size : 0);
const bytesOf = (value: Source): number => (typeof value === 'object' ? value.byteSize : 0);
/** Work to insert or look up each element of a collection. */
const workOfElements = (value: Source): number => sizeOf(value) + bytesOf(value) / 64;

const isWord = (word: string, option: string): boolean =>
  word.length === option.length && word.toLowerCase() === option;
const hasWord = (args: readonly string[], option: string): boolean => args.some(word => isWord(word, option));

/** Returns the word after the last `option`. */
function optionOf(args: readonly string[], option: string): string | undefined {
  const at = args.findLastIndex((word, place) => place < args.length - 1 && isWord(word, option));
  return at < 0 ? undefined : args[at + 1];
}

/** Returns the values that a command combines. The first key of a command that writes is its destination. */
const sourcesOf = (context: Context, args: readonly string[], command: Command): Source[] =>
  keysOf(command, args)
    .slice(command.access === 'write' ? 1 : 0)
    .map(key => valueAt(context, key));

const always = (): boolean => true;
const ALL_ELEMENTS = withinKeys(wholeReach);

/** The time follows from the arguments and the reply, as for GET, HSET and DEL. */
export const BY_ARGUMENTS: Cost = { estimate: null, reach: null };

/** The time follows from the elements that a call returns or removes, as for LRANGE. */
export const byElements = (reach: ElementsReach): Cost => ({ estimate: null, reach: withinKeys(reach) });

/** For a command that early versions charged for the size of its keys by mistake. */
export const sizedBelowLevel4 = (cost: Cost): Cost => ({ ...cost, sizedBelowLevel: 4 });

/** For a command that takes longer than most with the same arguments and work. `npm run bench -- limits` shows which commands need it. */
export const weighted = (weight: number, cost: Cost): Cost => ({ ...cost, weight });

/** For a command whose weight was too low below level 14. */
export const reweighted = (revisedWeight: number, cost: Cost): Cost => ({ ...cost, revisedWeight });

/** For a command that is slow even with the smallest input. A higher weight would overcharge its large inputs. */
export const withSetup = (setupSteps: number, cost: Cost): Cost => ({ ...cost, setupSteps });

/** Each member is placed in the order of a sorted set. */
export const ORDERED_WRITE = weighted(10, BY_ARGUMENTS);
/** The key is placed in the order of the deadlines. */
export const KEY_EXPIRY = weighted(6, BY_ARGUMENTS);
/** Each field is also placed in the order of the deadlines. */
export const FIELD_EXPIRY: Cost = { ...sizedBelowLevel4(weighted(20, BY_ARGUMENTS)), unpacks: true };

/** A short call can create a long string, as with SETBIT. It copies a page, or all of a short string. */
export const PATCH: Cost = { ...BY_ARGUMENTS, amplifies: true, weight: 16 };

const estimated = (estimate: Estimate): Cost => ({ estimate, reach: null });

/** A command that reads whole values, and may store a result of their size. */
const wholeValues = (estimate: Estimate | null, reach: Reach | null): Cost => ({
  estimate,
  reach,
  amplifies: true,
  sizedBelowLevel: BOUNDED_LEVEL,
});

const timed = (cost: Cost): Cost => ({ ...cost, wasAlwaysTimed: always });

/** A command that may end early, and counts its work while it runs, as LREM and GEOSEARCH do. */
export const searching = (reach: ElementsReach | null): Cost =>
  timed(wholeValues(null, reach && withinKeys(reach)));

/** Returns the work of combining collections. The commands also use it to decide whether to pause. */
export type Combination = (sources: readonly Source[]) => number;

export const unionWork: Combination = sources =>
  sources.reduce((sum, source) => sum + workOfElements(source), 0);

/** An intersection looks up the members of its smallest set in the others. */
export const intersectionWork: Combination = sources => {
  const smallest = sources.reduce((one, other) => (sizeOf(other) < sizeOf(one) ? other : one), sources[0]);
  return sources.length * (sizeOf(smallest) + bytesOf(smallest) / BYTES_A_UNIT);
};

/** A difference looks up the members of its first set in the others, or in their union (`subtrahend.ts`). */
export const differenceWork: Combination = sources =>
  Math.min(sources.length * workOfElements(sources[0]), unionWork(sources));

const combining = (work: Combination, reach: Reach | null = ALL_ELEMENTS): Cost =>
  timed(wholeValues((context, args, command) => work(sourcesOf(context, args, command)), reach));

export const UNION = combining(unionWork);
export const INTERSECTION = combining(intersectionWork);
export const DIFFERENCE = combining(differenceWork);

/** Steps to place a member in the order of a result. That takes much longer than to look the member up. */
const ORDERING_STEPS = 6;

function membersIn(reply: Reply): number {
  if (typeof reply === 'number') return reply;
  if (typeof reply !== 'object' || reply === null) return 0;
  if (!('kind' in reply)) return reply.length;
  return reply.kind === 'pairs' ? reply.items.length / 2 : 0;
}

/** Returns the size of the largest source if a stored result can share that source: it is a sorted set with the weight 1. Otherwise returns 0. */
function sharedMembers(sources: readonly Source[], args: readonly string[]): number {
  const largest = sources.reduce((one, other) => (sizeOf(other) < sizeOf(one) ? one : other), sources[0]);
  const options = args.slice(2 + sources.length);
  const weightsAt = options.findLastIndex(word => isWord(word, 'weights'));
  const weight = weightsAt < 0 ? 1 : Number(options[weightsAt + 1 + sources.lastIndexOf(largest)]);
  return typeof largest === 'object' && largest.type === 'zset' && weight === 1 ? largest.size : 0;
}

/** For a combination of sorted sets whose result may be much smaller than its sources. A stored result can share only a single source. */
export const ordering = (cost: Cost): Cost => ({
  ...cost,
  resultSteps: (reply, context, args, command) => {
    const sources = sourcesOf(context, args, command);
    const isCopy = command.access === 'write' && sources.length === 1 && sharedMembers(sources, args) > 0;
    return isCopy ? 0 : ORDERING_STEPS * membersIn(reply);
  },
});

/** Each member that the result does not share may have to move in the order. */
export const STORED_SORTED_UNION: Cost = {
  ...UNION,
  resultSteps: (reply, context, args, command) => {
    if (typeof reply !== 'number') return 0;
    const sources = sourcesOf(context, args, command);
    const members = sources.reduce((sum: number, source) => sum + sizeOf(source), 0);
    return ORDERING_STEPS * (members - sharedMembers(sources, args));
  },
};

export const BIT_OPERATION = combining(
  sources =>
    (sources.length * sources.reduce((max, source) => Math.max(max, lengthOf(source)), 0)) / BYTES_A_UNIT,
  bytesReach,
);

/** Each element is sorted and looked up for BY. Each element within LIMIT is looked up once per GET. */
export const SORTING = weighted(
  3,
  timed(
    wholeValues((context, args) => {
      const value = valueAt(context, args[0]);
      const size = sizeOf(value);
      const limitAt = args.findLastIndex((word, at) => at > 0 && word.length === 5 && /^limit$/i.test(word));
      const count = limitAt < 0 ? size : Number(args[limitAt + 2]);
      const lookUps = args.reduce((sum, word) => sum + 1 / 2 + word.length / BYTES_A_UNIT, 0);
      const weight = (optionOf(args, 'by') ?? '').length / BYTES_A_UNIT;
      return workOfElements(value) + size * weight + lookUps * (count >= 0 ? Math.min(count, size) : size);
    }, ALL_ELEMENTS),
  ),
);

/** A scan visits COUNT of `size` names, also if none of them matches. `Glob` counts the time of the pattern. */
function scanning(args: readonly string[], size: number): number {
  const count = Number(optionOf(args, 'count') ?? 10);
  return count >= 0 ? Math.min(count, size) : 0;
}

export const KEY_SCAN = timed(estimated(({ store }, args) => scanning(args.slice(1), store.size)));
export const ELEMENT_SCAN = timed({
  estimate: (context, args) => scanning(args.slice(2), sizeOf(valueAt(context, args[0]))),
  reach: withinKeys(scanReach),
});
export const KEY_LISTING = timed(wholeValues(({ store }) => store.size / KEYS_A_UNIT, null));
export const FLUSHING: Cost = { ...estimated(() => TABLE_WORK), sizedBelowLevel: ATOMIC_LEVEL };
export const MEMORY_ESTIMATE: Cost = { ...BY_ARGUMENTS, sizedBelowLevel: ATOMIC_LEVEL };

/** The string at the first key is hashed or compared. */
const wholeString: Estimate = (context, [key]) => lengthOf(valueAt(context, key)) / BYTES_A_UNIT;
export const RENAMING = estimated(wholeString);

/** A copy shares the elements of its source. It pays for the commands that later remove them, which have no cost of their own. */
export const COPYING = wholeValues((context, [key]) => {
  const value = valueAt(context, key);
  return sizeOf(value) / KEYS_A_UNIT + (bytesOf(value) + lengthOf(value)) / BYTES_A_UNIT;
}, null);

export const DUMPING = weighted(
  3,
  timed(
    wholeValues(
      (context, args, command) => KEYS_A_UNIT * sizeOfKeys(context, args, command),
      (args, keys) => Math.max(bytesReach(args, keys), keys.elements()),
    ),
  ),
);

export const RESTORING: Cost = {
  estimate: (_, [, , dump = '']) => dump.length / 8,
  reach: ([, , dump = '']) => (dump.length / LONG_DUMP) * LONG_ELEMENTS,
  amplifies: true,
  sizedBelowLevel: ATOMIC_LEVEL,
};

const digesting: Estimate = (context, [key]) => lengthOf(valueAt(context, key)) / 64;
export const DIGESTING = wholeValues(digesting, null);

/** IFDEQ and IFDNE compute the digest. IFEQ and IFNE read no more than their operand. */
const comparing =
  (firstOption: (context: Context) => number): Estimate =>
  (context, args, command) => {
    const first = firstOption(context);
    const isDigest = args.some((word, at) => at >= first && word.length === 5 && /^ifd/i.test(word));
    return isDigest ? digesting(context, args, command) : 0;
  };

/** A SET without options must cost nothing whatever its value is, because the fast path does not ask for its cost. */
export const COMPARED_SET = weighted(4, estimated(comparing(({ level }) => (level < ATOMIC_LEVEL ? 1 : 2))));
export const COMPARED_DELETE = wholeValues(
  comparing(() => 1),
  null,
);

export const COMMON_SUBSEQUENCE = timed(
  wholeValues(
    (context, [one, other]) =>
      Math.min(
        (lengthOf(valueAt(context, one)) + 1) * (lengthOf(valueAt(context, other)) + 1),
        MAX_LCS_CELLS,
      ) / 8,
    bytesReach,
  ),
);

export const REGISTER_UPDATE = wholeValues(
  (context, args, command) =>
    Math.min(digesting(context, args, command), REGISTERS_WORK) + wholeString(context, args, command),
  null,
);

export const REGISTER_MERGE = weighted(
  2,
  timed(
    wholeValues(
      (context, keys) =>
        keys.reduce((sum, key) => {
          const value = valueAt(context, key);
          return value === undefined ? sum : sum + REGISTERS_WORK + lengthOf(value) / BYTES_A_UNIT;
        }, REGISTERS_WORK),
      null,
    ),
  ),
);

/** An exact sum of decimals computes with all digits between the exponents of its operands. */
function addingDecimals(stored: Source, operand = ''): number {
  const digitsOf = (text: string): number =>
    Math.min(text.length + Number(/e[+-]?(\d{1,5})$/i.exec(text.slice(-7))?.[1] ?? 0), 10_000);
  return 20 + 2 * (digitsOf(operand) + (typeof stored === 'string' ? digitsOf(stored) : 0));
}

const summing = (estimate: Estimate): Cost => weighted(2, estimated(estimate));

export const DECIMAL_SUM = summing((context, [key, operand]) =>
  addingDecimals(valueAt(context, key), operand),
);
export const OPTIONAL_DECIMAL_SUM = summing((context, args) =>
  addingDecimals(valueAt(context, args[0]), optionOf(args, 'byfloat')),
);
export const FIELD_DECIMAL_SUM = summing((context, [key, field = '', operand]) => {
  const hash = valueAt(context, key);
  return addingDecimals(
    typeof hash === 'object' && hash.type === 'hash' ? hash.get(field) : undefined,
    operand,
  );
});

/** A range of members is found by a linear search if their scores differ. */
const searchingMembers: Estimate = (context, args, command) => {
  const set = valueAt(context, keysOf(command, args).at(-1));
  if (typeof set !== 'object' || set.type !== 'zset') return 0;
  const [first, last] = set.at([0, set.size - 1]);
  return first?.[1] === last?.[1] ? 0 : set.size / KEYS_A_UNIT;
};

const searchingByOption: Estimate = (context, args, command) =>
  hasWord(args, 'bylex') ? searchingMembers(context, args, command) : 0;

export const MEMBER_COUNT = estimated(searchingMembers);
export const MEMBER_RANGE: Cost = {
  estimate: searchingMembers,
  reach: withinKeys(optionReach('LIMIT', wholeReach)),
};
export const ANY_RANGE: Cost = { estimate: searchingByOption, reach: withinKeys(rangeReach) };
export const STORED_RANGE = timed(wholeValues(searchingByOption, ALL_ELEMENTS));

/** Each change of a stream measures and hashes all its consumer groups. */
const workOfGroups: Estimate = (context, args, command) => {
  let groups = 0;
  for (const key of keysOf(command, args)) {
    const value = valueAt(context, key);
    if (typeof value === 'object' && value.type === 'stream') groups += value.groupCount;
  }
  return groups;
};

export const STREAM: Cost = {
  ...estimated(workOfGroups),
  wasAlwaysTimed: args => hasWord(args, 'acked') || hasWord(args, 'delref'),
};
export const STREAM_WRITE = weighted(6, STREAM);
export const STREAM_RANGE: Cost = { ...STREAM, reach: withinKeys(optionReach('COUNT', wholeReach)) };
export const STREAM_GROUP: Cost = { ...STREAM, amplifies: true };
export const STREAM_CLAIM: Cost = { ...STREAM, repeats: true };
/** Counts its work while it searches the pending entries. */
export const PENDING_SEARCH = timed(STREAM);
/** Steps to claim or to drop a pending entry that the search has found. */
const CLAIM_STEPS = 8;
/** The reply has a cursor, the claimed entries and the dropped ids. */
export const PENDING_CLAIM: Cost = {
  ...PENDING_SEARCH,
  resultSteps: reply => {
    const [, claimed = null, dropped = null]: readonly Reply[] = Array.isArray(reply) ? reply : [];
    return CLAIM_STEPS * (membersIn(claimed) + membersIn(dropped));
  },
};
export const STREAM_DELETION = sizedBelowLevel4({
  ...STREAM,
  estimate: (context, args, command) => (args.length + 1) * workOfGroups(context, args, command),
});
export const STREAM_INFO: Cost = {
  ...STREAM,
  estimate: (context, args, command) =>
    (/^stream$/i.test(args[0] ?? '') ? sizeOf(valueAt(context, args[1])) / 32 : 0) +
    workOfGroups(context, args, command),
  sizedBelowLevel: BOUNDED_LEVEL,
};

/** Lua counts its own steps, and each command that it calls has its own cost. */
export const SCRIPT = timed(BY_ARGUMENTS);
export const SCRIPT_CACHE: Cost = { ...BY_ARGUMENTS, wasAlwaysTimed: args => hasWord(args, 'load') };
export const LIBRARIES: Cost = { ...SCRIPT, amplifies: true };
