/**
 * Checks linearizability by its definition. It tries every order of the operations, for every choice of the unknown operations that took
 * effect.
 *
 * The effect of each operation is implemented a second time here, on plain values and without code of the checker.
 *
 * @module
 */
import type { Operation } from '../../src/harness/history/history.ts';

/** JSON text of the value of the key; null if the key does not exist. */
type State = string | null;

/** Returns the state after `operation`, or undefined if the recorded reply contradicts `state`. */
type Apply = (state: State, operation: Operation) => State | undefined;

/** If one of these operations was acknowledged without a reply, it took effect. */
const CONDITIONAL: ReadonlySet<string> = new Set(['cas', 'open', 'transfer']);

const toldOf = ({ ok, op, output }: Operation) => {
  if (ok !== true) return undefined;
  return output === undefined && CONDITIONAL.has(op) ? true : output;
};
const fits = (told: unknown, answer: unknown): boolean =>
  told === undefined || JSON.stringify(told) === JSON.stringify(answer);

const applyToRegister: Apply = (state, operation) => {
  const told = toldOf(operation);
  switch (operation.op) {
    case 'get':
      return operation.ok !== true || told === state ? state : undefined;
    case 'put':
      return String(operation.value);
    case 'append': {
      const next = (state ?? '') + String(operation.value);
      return fits(told, next.length) ? next : undefined;
    }
    case 'incr': {
      const next = Number(state ?? '0') + Number(operation.value ?? 1);
      if (Number.isNaN(next)) return undefined;
      return fits(told, next) ? String(next) : undefined;
    }
    case 'del':
      return fits(told, state === null ? 0 : 1) ? null : undefined;
    case 'cas': {
      const [expected, written] = operation.value as readonly [string, string];
      if (told === false) return state === expected ? undefined : state;
      if (state === expected) return written;
      return told === true ? undefined : state;
    }
    default:
      throw new Error(`no brute force for ${operation.op}`);
  }
};

const textList = (value: Operation['value']): readonly string[] =>
  Array.isArray(value) ? value.map(String) : [String(value)];

const applyToList: Apply = (state, operation) => {
  const list = state === null ? [] : (JSON.parse(state) as string[]);
  const told = toldOf(operation);
  if (operation.op === 'lrange')
    return fits(told ?? (operation.ok === true ? [] : undefined), list) ? state : undefined;
  const next = [...list, ...textList(operation.value)];
  return fits(told, Array.isArray(told) ? next : next.length) ? JSON.stringify(next) : undefined;
};

const applyToSet: Apply = (state, operation) => {
  const set = new Set(state === null ? [] : (JSON.parse(state) as string[]));
  const told = toldOf(operation);
  if (operation.op === 'smembers') {
    if (operation.ok !== true) return state;
    return fits(Array.isArray(told) ? [...told].sort() : [], [...set].sort()) ? state : undefined;
  }
  const added = new Set(textList(operation.value).filter(member => !set.has(member)));
  return fits(told, added.size) ? JSON.stringify([...set, ...added].sort()) : undefined;
};

/** The state is a map of scores in any order, which is sorted for each reply. */
const applyToSortedSet: Apply = (state, operation) => {
  const scores = new Map<string, number>(state === null ? [] : JSON.parse(state));
  const told = toldOf(operation);
  const sorted = [...scores].sort(([a, x], [b, y]) => x - y || (a < b ? -1 : 1)).map(pair => pair.join('='));
  const after = (): State => (scores.size === 0 ? null : JSON.stringify([...scores].sort()));
  if (operation.op === 'zrange') {
    return operation.ok !== true || fits(told ?? [], sorted) ? state : undefined;
  }
  if (operation.op === 'zpopmin') {
    scores.delete(sorted[0]?.split('=')[0] ?? '');
    return fits(told, sorted.slice(0, 1)) ? after() : undefined;
  }
  const before = scores.size;
  for (const entry of textList(operation.value)) {
    const [member = '', score] = entry.split('=');
    scores.set(member, Number(score));
  }
  return fits(told, scores.size - before) ? after() : undefined;
};

type Accounts = Record<string, number>;
const accountsOf = (words: readonly unknown[]): Accounts =>
  Object.fromEntries(
    words.map(word => {
      const [name = '', amount] = String(word).split('=');
      return [name, Number(amount)];
    }),
  );
const wordsOf = (accounts: Accounts): string[] =>
  Object.entries(accounts).map(([name, amount]) => `${name}=${amount}`);

const applyToBank: Apply = (state, operation) => {
  const accounts = state === null ? null : (JSON.parse(state) as Accounts);
  const told = toldOf(operation);
  switch (operation.op) {
    case 'balances':
      if (operation.ok !== true) return state;
      return fits(told ?? null, accounts === null ? null : wordsOf(accounts)) ? state : undefined;
    case 'open': {
      const opens = accounts === null;
      if (!fits(told, opens)) return undefined;
      return opens ? JSON.stringify(accountsOf(operation.value as readonly string[])) : state;
    }
    case 'transfer': {
      const [from = '', to = '', text = ''] = operation.value as readonly string[];
      const moves = accounts !== null && (accounts[from] ?? -1) >= Number(text);
      if (!fits(told, moves)) return undefined;
      if (!moves) return state;
      const next = { ...accounts };
      next[from] = (next[from] ?? 0) - Number(text);
      if (to in next) next[to] = (next[to] ?? 0) + Number(text);
      return JSON.stringify(next);
    }
    default:
      throw new Error(`no brute force for ${operation.op}`);
  }
};

interface Log {
  /** All entries that were ever added, with their IDs if known. */
  readonly added: { readonly text: string; readonly id: string | null }[];
  readonly gone: string[];
  /**
   * For each group: the number of entries of `added` that were read, and the pending entries with their consumers and delivery counts, in
   * order.
   */
  readonly groups: Record<string, { upTo: number; pending: [string, string, number][] }>;
}

/** For an `xadd` without a reply, `output` is the ID that it is assumed to have received. */
const applyToStream: Apply = (state, operation) => {
  const log: Log = state === null ? { added: [], gone: [], groups: {} } : JSON.parse(state);
  const { added, gone, groups } = log;
  const told = toldOf(operation);
  const words = Array.isArray(operation.value) ? operation.value.map(String) : [String(operation.value)];
  const after = (): State => JSON.stringify(log);
  const nameOf = (text: string): string => `${added.find(entry => entry.text === text)?.id}=${text}`;
  const present = added.filter(({ text }) => !gone.includes(text));
  const isThere = (text: string): boolean => present.some(entry => entry.text === text);
  const named = (name = ''): string => added.find(({ text }) => nameOf(text) === name)?.text ?? '';
  const group = groups[words[0] ?? ''] ?? { upTo: 0, pending: [] };
  groups[words[0] ?? ''] = group;
  const [, consumer = ''] = words;
  const give = (texts: readonly string[]): State | undefined =>
    fits(told, texts.map(nameOf)) ? after() : undefined;
  const hand = (texts: readonly string[]): void => {
    group.pending = group.pending.map(([text, owner, times]) =>
      texts.includes(text) ? [text, consumer, times + 1] : [text, owner, times],
    );
  };
  const drop = (texts: readonly string[]): void => {
    group.pending = group.pending.filter(([text]) => !texts.includes(text));
  };
  switch (operation.op) {
    case 'xadd': {
      const id = typeof operation.output === 'string' ? operation.output : null;
      if (id !== null && added.some(entry => entry.id !== null && entry.id >= id)) return undefined;
      added.push({ text: words[0] ?? '', id });
      return after();
    }
    case 'xrange':
      return operation.ok !== true ||
        fits(
          told ?? [],
          present.map(({ text }) => nameOf(text)),
        )
        ? state
        : undefined;
    case 'xreadgroup': {
      if (words[2] === '0') {
        const own = group.pending.filter(([text, owner]) => owner === consumer && isThere(text));
        hand(own.map(([text]) => text));
        return give(own.map(([text]) => text));
      }
      const taken: string[] = [];
      while (group.upTo < added.length && taken.length < Number(words[3])) {
        const text = added[group.upTo++]?.text ?? '';
        if (isThere(text)) taken.push(text);
      }
      group.pending.push(...taken.map((text): [string, string, number] => [text, consumer, 1]));
      return give(taken);
    }
    case 'xack': {
      const before = group.pending.length;
      drop(words.slice(1).map(named));
      return fits(told, before - group.pending.length) ? after() : undefined;
    }
    case 'xpending': {
      const all = group.pending.filter(([text]) => isThere(text));
      const rows = all.flatMap(([text, owner, times]) => [nameOf(text), owner, String(times)]);
      return operation.ok !== true || fits(told ?? [], rows) ? state : undefined;
    }
    case 'xclaim': {
      const asked = words.slice(2).map(named);
      const claimed = asked.filter(text => isThere(text) && group.pending.some(([other]) => other === text));
      drop(asked.filter(text => !isThere(text)));
      hand(claimed);
      return give(claimed);
    }
    case 'xautoclaim': {
      const seen = group.pending.slice(0, Number(words[2])).map(([text]) => text);
      drop(seen.filter(text => !isThere(text)));
      hand(seen.filter(isThere));
      return give(seen.filter(isThere));
    }
    case 'xdel': {
      const found = words.map(named).filter(isThere);
      gone.push(...found);
      return fits(told, found.length) ? after() : undefined;
    }
    case 'xtrim': {
      const cut = present.slice(0, Math.max(0, present.length - Number(words[0]))).map(({ text }) => text);
      gone.push(...cut);
      return fits(told, cut.length) ? after() : undefined;
    }
    default:
      throw new Error(`no brute force for ${operation.op}`);
  }
};

/**
 * Tries all possible IDs for an `xadd` without a reply: each ID under which another operation refers to its entry, and an ID that no
 * operation knows.
 */
function withIdsTaken(history: readonly Operation[]): readonly (readonly Operation[])[] {
  const open = history.findIndex(
    ({ op, ok, output }) => op === 'xadd' && ok === 'unknown' && output === undefined,
  );
  const adding = history[open];
  if (adding === undefined) return [history];
  const names = JSON.stringify(history).matchAll(new RegExp(`"(\\d+-\\d+)=${adding.value}"`, 'g'));
  const ids = new Set([...names].map(([, id = '']) => id));
  return (ids.size === 0 ? [null] : [...ids]).flatMap(output =>
    withIdsTaken(history.with(open, { ...adding, output })),
  );
}

const MODELS = {
  register: applyToRegister,
  text: applyToRegister,
  counter: applyToRegister,
  list: applyToList,
  set: applyToSet,
  'sorted set': applyToSortedSet,
  stream: applyToStream,
  bank: applyToBank,
} as const;

export type ModelName = keyof typeof MODELS;

/** Checks the history of a single key. */
export const bruteForce = (history: readonly Operation[], model: ModelName = 'register'): boolean =>
  withIdsTaken(history.filter(({ ok }) => ok !== false)).some(taken => hasOrder(taken, model));

function hasOrder(operations: readonly Operation[], model: ModelName): boolean {
  const apply = MODELS[model];
  const done = new Set<Operation>();
  const extend = (state: State): boolean => {
    const open = operations.filter(operation => !done.has(operation));
    if (open.every(operation => operation.ok === 'unknown')) return true;
    const firstReturn = Math.min(...open.map(operation => operation.returnNs ?? Number.POSITIVE_INFINITY));
    for (const operation of open) {
      if (operation.callNs > firstReturn) continue;
      const next = apply(state, operation);
      if (next === undefined) continue;
      done.add(operation);
      if (extend(next)) return true;
      done.delete(operation);
    }
    return false;
  };
  return extend(null);
}
