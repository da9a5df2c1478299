/**
 * Generates short random histories of one key, about half of which are linearizable. A reply is either correct for some order of the
 * earlier calls, or random.
 *
 * @module
 */
import { checkLinearizable, type Operation } from '../../src/harness/check.ts';
import { bruteForce, type ModelName } from './brute-force.ts';

export const MODEL_NAMES: readonly ModelName[] = [
  'register',
  'text',
  'counter',
  'list',
  'set',
  'sorted set',
  'stream',
  'bank',
];

type Random = (below: number) => number;

/** A small seeded generator, so that the histories are the same in every run. */
export function randomSource(seed: number): Random {
  let state = seed;
  return below => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * below);
  };
}

type Draft = Pick<Operation, 'op'> & Partial<Pick<Operation, 'value' | 'output'>>;

function registerDraft(random: Random): Draft {
  const value = `${random(3)}`;
  switch (random(8)) {
    case 0:
    case 1:
      return { op: 'put', value };
    case 2:
      return {
        op: 'cas',
        value: [value, `${random(3)}`],
        ...(random(4) === 0 ? {} : { output: random(3) > 0 }),
      };
    case 3:
      return { op: 'del', ...(random(3) === 0 ? {} : { output: random(5) % 3 }) };
    case 4:
      return { op: 'append', value, ...(random(2) === 0 ? {} : { output: 1 + random(3) }) };
    case 5:
      return { op: 'incr', output: 1 + random(3), ...(random(2) === 0 ? {} : { value: 1 + random(2) }) };
    default:
      return { op: 'get', output: random(4) === 0 ? null : value };
  }
}

/** A key that is only read and appended to, so that it grows. */
function textDraft(random: Random): Draft {
  const letters = (most: number): string =>
    Array.from({ length: random(most + 1) }, () => 'xy'[random(2)]).join('');
  if (random(2) === 0) return { op: 'get', output: letters(4) || null };
  return { op: 'append', value: letters(1) || 'x', ...(random(2) === 0 ? {} : { output: 1 + random(4) }) };
}

function counterDraft(random: Random): Draft {
  if (random(2) === 0) return { op: 'get', output: random(4) === 0 ? null : `${1 + random(5)}` };
  return { op: 'incr', value: 1 + random(2), ...(random(2) === 0 ? {} : { output: 1 + random(5) }) };
}

const ITEMS = ['x', 'y', 'z'] as const;
const some = (random: Random, most: number): string[] =>
  Array.from({ length: random(most + 1) }, () => ITEMS[random(3)] ?? 'x');

function listDraft(random: Random): Draft {
  const items = some(random, 1).concat(ITEMS[random(3)] ?? 'x');
  switch (random(4)) {
    case 0:
      return { op: 'rpush', value: items, output: 1 + random(4) };
    case 1:
      return { op: 'rpush', value: items, output: [...some(random, 2), ...(random(5) === 0 ? [] : items)] };
    case 2:
      return {
        op: 'rpush',
        value: ITEMS[random(3)] ?? 'x',
        ...(random(2) === 0 ? {} : { output: 1 + random(3) }),
      };
    default:
      return { op: 'lrange', output: some(random, 3) };
  }
}

function setDraft(random: Random): Draft {
  if (random(3) === 0)
    return { op: 'smembers', output: random(8) === 0 ? some(random, 3) : [...new Set(some(random, 3))] };
  const value = some(random, 1).concat(ITEMS[random(3)] ?? 'x');
  return { op: 'sadd', value, ...(random(3) === 0 ? {} : { output: random(3) }) };
}

function sortedSetDraft(random: Random): Draft {
  const entry = (): string => `${ITEMS[random(3)]}=${random(2)}`;
  switch (random(4)) {
    case 0:
      return { op: 'zrange', output: random(3) === 0 ? [] : ['x=0', 'y=0', 'z=1'].slice(random(3)) };
    case 1:
      return { op: 'zpopmin', ...(random(3) === 0 ? {} : { output: random(4) === 0 ? [] : [entry()] }) };
    default: {
      const value = random(3) === 0 ? [entry(), entry()] : [entry()];
      return { op: 'zadd', value, ...(random(3) === 0 ? {} : { output: random(value.length + 1) }) };
    }
  }
}

const ENTRIES = ['1-0=x', '2-0=y', '3-0=z'] as const;
/** A stream with one group and two consumers. One in ten IDs belongs to another entry. */
function streamDraft(random: Random): Draft {
  const entry = ENTRIES[random(3)] ?? ENTRIES[0];
  const [id = '', text = ''] = entry.split('=');
  const consumer = ['c', 'd'][random(2)] ?? 'c';
  const from = random(3);
  const list = ENTRIES.slice(from, from + random(3));
  const told = <Output>(output: Output) => (random(3) === 0 ? {} : { output });
  switch (random(14)) {
    case 0:
      return { op: 'xrange', output: list };
    case 1:
      return {
        op: 'xpending',
        value: 'g',
        output: list.flatMap(name => [name, consumer, `${1 + random(2)}`]),
      };
    case 2:
      return { op: 'xack', value: ['g', entry], ...told(random(2)) };
    case 3:
      return { op: 'xclaim', value: ['g', consumer, entry], ...told(random(2) === 0 ? [] : [entry]) };
    case 4:
      return { op: 'xautoclaim', value: ['g', consumer, `${1 + random(2)}`], ...told(list) };
    case 5:
      return { op: 'xdel', value: [entry], ...told(random(2)) };
    case 6:
      return { op: 'xtrim', value: random(3), ...told(random(3)) };
    case 7:
      return { op: 'xreadgroup', value: ['g', consumer, '0'], ...told(list) };
    case 8:
    case 9:
    case 10:
      return { op: 'xreadgroup', value: ['g', consumer, '>', `${1 + random(2)}`], ...told(list) };
    default:
      return { op: 'xadd', value: text, output: random(10) === 0 ? `${1 + random(3)}-0` : id };
  }
}

/** Removes repeated entries, because the checker identifies the entries of a stream by their content. */
const withoutRepeated = (history: readonly Operation[]): Operation[] =>
  history.filter(
    ({ op, value, ok }, at) =>
      op !== 'xadd' ||
      ok === false ||
      !history.slice(0, at).some(other => other.op === 'xadd' && other.ok !== false && other.value === value),
  );

const NAMES = ['a', 'b', 'c'] as const;
/** Two accounts with four coins in total. A third of the transfers go to a missing account or to the same account. */
function bankDraft(random: Random): Draft {
  switch (random(5)) {
    case 0:
      return { op: 'open', value: ['a=3', 'b=1'], ...(random(4) === 0 ? {} : { output: random(4) > 0 }) };
    case 1: {
      const a = random(5);
      return { op: 'balances', output: random(6) === 0 ? null : [`a=${a}`, `b=${4 - a}`] };
    }
    default: {
      const value = [NAMES[random(2)] ?? 'a', NAMES[random(3)] ?? 'b', `${1 + random(3)}`];
      return { op: 'transfer', value, ...(random(5) === 0 ? {} : { output: random(4) > 0 }) };
    }
  }
}

const DRAFTS: Readonly<Record<ModelName, (random: Random) => Draft>> = {
  register: registerDraft,
  text: textDraft,
  counter: counterDraft,
  list: listDraft,
  set: setDraft,
  'sorted set': sortedSetDraft,
  stream: streamDraft,
  bank: bankDraft,
};

export function randomHistory(model: ModelName, random: Random): Operation[] {
  const drafts = Array.from({ length: 1 + random(8) }, (_, client): Operation => {
    const callNs = random(12);
    const returnNs = callNs + 1 + random(8);
    const { output, ...draft } = DRAFTS[model](random);
    const base = { client, key: 'k', ...draft, callNs };
    const outcome = random(12);
    if (outcome < 2) return { ...base, ok: 'unknown', returnNs: null };
    if (outcome === 2) return { ...base, ok: false, returnNs };
    return { ...base, ...(output === undefined ? {} : { output }), ok: true, returnNs };
  });
  return withoutRepeated(drafts);
}

/**
 * Compares the checker with brute force for `count` histories.
 *
 * @returns the number of histories that were not linearizable
 * @throws Error at the first difference
 */
export function compareWithBruteForce(model: ModelName, count: number, seed: number): number {
  const random = randomSource(seed);
  let bad = 0;
  for (let round = 0; round < count; round += 1) {
    const history = randomHistory(model, random);
    const expected = bruteForce(history, model);
    const { verdict } = checkLinearizable(history, { explain: false });
    if (!expected) bad += 1;
    if (verdict !== (expected ? 'linearizable' : 'not-linearizable')) {
      throw new Error(`${model}: ${verdict}, but brute force says ${expected}: ${JSON.stringify(history)}`);
    }
  }
  return bad;
}
