/**
 * Converts the operations on one key to the problem that the search solves.
 *
 * @module
 */
import type { Operation } from '../history/history.ts';
import type { Effect } from './effect.ts';
import { effectsOf } from './effects.ts';
import type { Growth } from './growth/growth.ts';
import { growthOf } from './growth/growth-of.ts';
import { Interner } from './interner.ts';
import { ANY, NEVER, type Problem } from './problem.ts';

export interface Compiled {
  readonly problem: Problem;
  /** The operations of the problem, by number. Operations that have no effect and prove nothing are left out. */
  readonly operations: readonly Operation[];
}

interface Item {
  readonly operation: Operation;
  readonly effect: Effect;
  readonly callNs: number;
  /** Infinity if the operation may take effect at any later time, or never. */
  returnNs: number;
}

/** @throws ModelError if no model supports an operation */
export function compileKey(history: readonly Operation[]): Compiled {
  const values = new Interner();
  const initialState = values.id(null);
  const growth = growthOf(history);
  const items =
    growth === null
      ? resolveUnknown(toItems(history, effectsOf(history, values)), initialState)
      : toItems(history, operation => growth.effectOf(operation));
  items.sort((a, b) => a.callNs - b.callNs);
  return {
    problem: toProblem(items, initialState, values, growth),
    operations: items.map(item => item.operation),
  };
}

/** Leaves out operations that prove nothing: those certainly not executed, and reads without a reply. */
function toItems(history: readonly Operation[], effectOf: (operation: Operation) => Effect): Item[] {
  const items: Item[] = [];
  for (const operation of history) {
    if (operation.ok === false) continue;
    const effect = effectOf(operation);
    const unknown = operation.ok === 'unknown' || operation.returnNs === null;
    if (unknown && effect.pure) continue;
    const provenNs =
      effect.repliedNs !== undefined && effect.repliedNs >= operation.callNs ? effect.repliedNs : null;
    const returnNs = (unknown ? provenNs : operation.returnNs) ?? Number.POSITIVE_INFINITY;
    items.push({ operation, effect, callNs: operation.callNs, returnNs });
  }
  return items;
}

/**
 * Simplifies writes with an unknown outcome whose value no other operation writes. If no read returned the value, the write is left out. If a read
 * returned it, the write took effect before the first such reply.
 *
 * Both rules hold only if every operation determines the value that it found (get, put, cas, del). With other operations, an unseen write may still
 * explain a reply, so its outcome stays open.
 */
function resolveUnknown(items: Item[], initialState: number): Item[] {
  const exact = items.every(isExact);
  if (!exact) return items;
  const producers = new Map<number, number>();
  const firstSeen = new Map<number, number>();
  for (const { effect, returnNs } of items) {
    if (!effect.pure) producers.set(effect.produces, (producers.get(effect.produces) ?? 0) + 1);
    if (effect.needs === ANY) continue;
    firstSeen.set(effect.needs, Math.min(firstSeen.get(effect.needs) ?? Number.POSITIVE_INFINITY, returnNs));
  }
  return items.filter(item => {
    const { effect } = item;
    if (item.returnNs !== Number.POSITIVE_INFINITY || effect.produces === initialState) return true;
    const seenNs = firstSeen.get(effect.produces);
    if (seenNs === undefined) return effect.needs !== ANY ? true : !isBlind(item);
    if (producers.get(effect.produces) === 1 && seenNs > item.callNs) item.returnNs = seenNs;
    return true;
  });
}

/**
 * Returns whether the output reveals nothing about the previous value beyond `needs`. Counterexamples: a `del` with output 1, a failed `cas`, an
 * `incr` that may have found 0.
 */
function isExact({ effect, operation }: Item): boolean {
  if (effect.pure) return effect.needs !== ANY;
  if (effect.produces === ANY) return false;
  const silent =
    operation.ok !== true || operation.output === undefined || typeof operation.output !== 'number';
  return silent || effect.needs !== ANY;
}

/** Returns whether the write succeeds for every previous value. */
const isBlind = (item: Item): boolean => item.operation.op !== 'del' && item.effect.needs === ANY;

const REGISTER_OPERATIONS: ReadonlySet<string> = new Set(['get', 'read', 'put', 'set', 'write']);

function toProblem(
  items: readonly Item[],
  initialState: number,
  values: Interner,
  growth: Growth | null,
): Problem {
  const size = items.length;
  const problem = {
    size,
    initialState,
    callRank: new Int32Array(size),
    returnRank: new Int32Array(size).fill(NEVER),
    pure: new Uint8Array(size),
    signature: new Int32Array(size),
    needs: new Int32Array(size),
    produces: new Int32Array(size),
    valueCount: growth?.seenValues ?? values.size,
    isRegister: growth === null && items.every(({ operation }) => REGISTER_OPERATIONS.has(operation.op)),
    seenBefore: growth?.seenBefore ?? null,
    step: (state: number, index: number): number => (effects[index] as Effect).step(state),
  };
  const effects = items.map(item => item.effect);
  const signatures = sharedSignatures(effects);
  for (const [index, effect] of effects.entries()) {
    problem.pure[index] = effect.pure ? 1 : 0;
    problem.signature[index] = signatures.get(effect.signature) ?? 0;
    problem.needs[index] = effect.needs;
    problem.produces[index] = effect.produces;
  }
  rankEvents(items, problem.callRank, problem.returnRank);
  return problem;
}

/** Assigns numbers, starting at 1, to signatures that occur more than once. */
function sharedSignatures(effects: readonly Effect[]): ReadonlyMap<string, number> {
  const seen = new Set<string>();
  const shared = new Map<string, number>();
  for (const { signature } of effects) {
    if (signature === '') continue;
    if (seen.has(signature) && !shared.has(signature)) shared.set(signature, shared.size + 1);
    seen.add(signature);
  }
  return shared;
}

/** Sorts calls before returns of the same time. If the clock cannot tell them apart, the two operations count as concurrent. */
function rankEvents(items: readonly Item[], callRank: Int32Array, returnRank: Int32Array): void {
  const size = items.length;
  const returns: number[] = [];
  for (const [index, item] of items.entries())
    if (item.returnNs !== Number.POSITIVE_INFINITY) returns.push(index);
  const returnNs = (index: number): number => (items[index] as Item).returnNs;
  returns.sort((a, b) => returnNs(a) - returnNs(b));
  let rank = 0;
  let call = 0;
  for (const index of returns) {
    while (call < size && (items[call] as Item).callNs <= returnNs(index)) callRank[call++] = rank++;
    returnRank[index] = rank++;
  }
  while (call < size) callRank[call++] = rank++;
}
