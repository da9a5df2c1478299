/**
 * Models a bank as one object: `open` creates the accounts with their money, `transfer` moves money, `balances` reads all accounts at once.
 *
 * The state is JSON text, `[["a",10],["b",5]]`, in the order in which the accounts were opened.
 *
 * @module
 */
import type { Operation } from '../history/history.ts';
import { type Effect, ModelError, seeing } from './effect.ts';
import type { Interner } from './interner.ts';
import { ANY, ILLEGAL } from './problem.ts';

type Accounts = readonly (readonly [string, number])[];

const wordsOf = ({ op, key, value }: Operation): readonly string[] => {
  if (Array.isArray(value)) return value.map(String);
  throw new ModelError(`${op} of key ${key} needs a list as its value`);
};

/** Parses `["a=10","b=5"]`, the format of the arguments of `open` and the output of `balances`. */
function stateOf(words: readonly string[], operation: Operation): string {
  const accounts = words.map(word => {
    const [name = '', balance = ''] = word.split('=', 2);
    if (!/^-?\d+$/.test(balance)) {
      throw new ModelError(`${operation.op} of key ${operation.key}: expected ACCOUNT=NUMBER, found ${word}`);
    }
    return [name, Number(balance)];
  });
  return JSON.stringify(accounts);
}

/** Output `false` means that the bank was open already. */
export function open(operation: Operation, values: Interner): Effect {
  const absent = values.id(null);
  const opened = values.id(stateOf(wordsOf(operation), operation));
  const refused = operation.ok === true && operation.output === false;
  return {
    pure: refused,
    needs: refused ? ANY : absent,
    produces: refused ? ANY : opened,
    signature: `open ${opened} ${refused}`,
    step: state => (refused ? (state === absent ? ILLEGAL : state) : state === absent ? opened : ILLEGAL),
  };
}

export function balances(operation: Operation, values: Interner): Effect {
  const output = operation.ok === true ? (operation.output ?? null) : null;
  if (output !== null && !Array.isArray(output)) {
    throw new ModelError(`balances of key ${operation.key} must return a list`);
  }
  const seen = values.id(output === null ? null : stateOf(output, operation));
  return seeing(seen);
}

/** Returns the accounts after the transfer, or null if the source account does not exist or has too little money. */
function moved(accounts: Accounts, from: string, to: string, amount: number): Accounts | null {
  const source = accounts.find(([name]) => name === from);
  if (source === undefined || source[1] < amount) return null;
  return accounts.map(([name, balance]) => {
    const change = (name === to ? amount : 0) - (name === from ? amount : 0);
    return [name, balance + change] as const;
  });
}

/** Output `true`: the money was moved. Output `false`: the source account had too little money, or there was no bank. */
export function transfer(operation: Operation, values: Interner): Effect {
  const [from = '', to = '', amountText = ''] = wordsOf(operation);
  const amount = Number(amountText);
  if (!(amount > 0)) throw new ModelError(`transfer of key ${operation.key}: bad amount ${amountText}`);
  const refused = operation.ok === true && operation.output === false;
  const cache = new Map<number, number>();
  const next = (state: number): number => {
    const text = values.value(state);
    if (text === null) return refused ? state : ILLEGAL;
    const after = moved(JSON.parse(text) as Accounts, from, to, amount);
    if (refused) return after === null ? state : ILLEGAL;
    return after === null ? ILLEGAL : values.built(JSON.stringify(after));
  };
  return {
    pure: refused,
    needs: ANY,
    produces: ANY,
    signature: `transfer ${refused} ${from} ${to} ${amount}`,
    step: state => {
      const known = cache.get(state);
      if (known !== undefined) return known;
      const after = next(state);
      if (values.hasRoomForStep()) cache.set(state, after);
      return after;
    },
  };
}

const BANK_OPERATIONS: ReadonlySet<string> = new Set(['open', 'transfer', 'balances']);

const accountsIn = (words: readonly string[], operation: Operation): Accounts =>
  JSON.parse(stateOf(words, operation)) as Accounts;

const sumOf = (accounts: Accounts): number => accounts.reduce((sum, [, balance]) => sum + balance, 0);

/**
 * Finds the first read whose balances do not sum to the money with which the bank was opened. That read proves a violation without a search.
 *
 * @throws ModelError
 */
export function wrongSumIn(
  history: readonly Operation[],
): { readonly operations: readonly Operation[]; readonly rule: string } | null {
  if (!history.every(({ op }) => BANK_OPERATIONS.has(op))) return null;
  const calls = history.filter(({ ok }) => ok !== false).sort((a, b) => a.callNs - b.callNs);
  const openings = calls.filter(({ op, ok, output }) => op === 'open' && !(ok === true && output === false));
  const opening = openings.find(({ ok }) => ok === true) ?? openings[0];
  if (opening === undefined) return null;
  const state = stateOf(wordsOf(opening), opening);
  if (openings.some(other => stateOf(wordsOf(other), other) !== state)) return null;
  const opened = accountsIn(wordsOf(opening), opening);
  const names = new Set(opened.map(([name]) => name));
  // In a history of another tool, money may leave for an account outside the bank.
  const isInside = (call: Operation): boolean => call.op !== 'transfer' || names.has(wordsOf(call)[1] ?? '');
  if (names.size < opened.length || !calls.every(isInside)) return null;
  for (const read of calls) {
    if (read.op !== 'balances' || read.ok !== true || !Array.isArray(read.output)) continue;
    const sum = sumOf(accountsIn(read.output, read));
    if (sum === sumOf(opened)) continue;
    const rule = `The balances sum to ${sum} instead of ${sumOf(opened)}, although a transfer only moves money.`;
    return { operations: [opening, read], rule };
  }
  return null;
}
