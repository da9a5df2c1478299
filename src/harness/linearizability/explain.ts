/**
 * Explains in words why a history is not linearizable.
 *
 * @module
 */
import { CLIENT_STEP, clientText, isProbeCall, type Operation, stepOf } from '../history/history.ts';
import { operationTexts, valueTexts } from '../history/picture.ts';
import { wrongSumIn } from './bank.ts';
import { compileKey } from './compile.ts';
import { shrinkingOf } from './growth/growth-of.ts';
import { search } from './search.ts';
import { LIMITS, smallestProof } from './smallest-proof.ts';
import { brokenInvariantIn } from './stream/invariants.ts';

export interface Explanation {
  readonly key: string;
  readonly operations: readonly Operation[];
  readonly explanation: string;
}

/**
 * @param isTimeUp checked between searches; after a timeout, the explanation uses the operations that are left
 * @param proof operations of the history that are known to prove the violation
 * @param zeroNs time that the text calls 0; default: `zeroOf`
 */
export function explain(
  key: string,
  history: readonly Operation[],
  isTimeUp: () => boolean = () => false,
  proof: readonly Operation[] | null = null,
  zeroNs?: number,
): Explanation {
  const evidence = evidenceIn(history);
  if (evidence !== null) {
    return { key, operations: evidence.operations, explanation: describeEvidence(key, evidence, zeroNs) };
  }
  const operations = smallestProof(history, isTimeUp, proof);
  return { key, operations, explanation: describe(key, operations, isTimeUp, zeroNs) };
}

/** Maximum number of operations that are listed. Earlier ones are only counted. */
const MAX_LISTED = 60;
const MAX_TEXT = 120;

/** Formats a time relative to `zeroNs`. Handwritten histories name no nodes, and count in single nanoseconds. */
const timeText = ({ node }: Operation, ns: number): string =>
  node === undefined && Math.abs(ns) < 1000 ? `${ns} ns` : `${(ns / 1e6).toFixed(3)} ms`;

/** The harness names the nodes, and its clock starts with the run. So its proofs line up with its faults. */
const zeroOf = ([first]: readonly Operation[]): number =>
  first?.node === undefined ? (first?.callNs ?? 0) : 0;

function sentence(operation: Operation, zeroNs: number, short = valueTexts([operation], MAX_TEXT)): string {
  const { op, ok, node, callNs, returnNs } = operation;
  const value = operation.value === undefined ? '' : ` ${short(operation.value)}`;
  const who = `${clientText(operation)}${node === undefined ? '' : ` at node ${node}`}`;
  const what = `${stepOf(operation)}${value} at ${timeText(operation, callNs - zeroNs)}`;
  if (ok === 'unknown' || returnNs === null) return `${who} called ${what} and the outcome is unknown`;
  if (isProbeCall(op) && returnNs === callNs) return `${who} got ${what}`;
  const output =
    operation.output === undefined ? ', which ended' : ` and was told ${short(operation.output)}`;
  return `${who} called ${what}${ok ? output : ' and was refused'} at ${timeText(operation, returnNs - zeroNs)}`;
}

export function proofLines(operations: readonly Operation[], zeroNs = zeroOf(operations)): string[] {
  const short = valueTexts(operations, MAX_TEXT);
  return operations.map(operation => `  ${sentence(operation, zeroNs, short)}`);
}

function reasonOf(operations: readonly Operation[], isTimeUp: () => boolean, zeroNs: number): string {
  const [only] = operations;
  if (only !== undefined && operations.length === 1)
    return `No operation explains that ${sentence(only, zeroNs)}.`;
  const reason = contradictionIn(operations, isTimeUp);
  const head = `No order of these ${operations.length} operations explains their replies`;
  if (reason === 'none') return `${head}, regardless of their times.`;
  const kept = `${head} and respects their real-time order.`;
  return reason === 'unknown' ? kept : `${kept} ${contradictionText(reason, operations)}`;
}

export function contradictionText(
  { later, ended }: Contradiction,
  proof = [later, ended] as readonly Operation[],
): string {
  const operationText = operationTexts(proof);
  const order =
    later.client % CLIENT_STEP === ended.client % CLIENT_STEP
      ? 'the client began the first of these calls only after the second had ended'
      : `the call of ${clientText(ended)} had ended before the call of ${clientText(later)} began`;
  return `The replies would fit if ${operationText(later)} of ${clientText(later)} came before ${operationText(ended)} of ${clientText(ended)}, but ${order}.`;
}

function describe(
  key: string,
  operations: readonly Operation[],
  isTimeUp: () => boolean,
  zeroNs = zeroOf(operations),
): string {
  const listed = operations.slice(-MAX_LISTED);
  const left = operations.length - listed.length;
  const lines = proofLines(listed, zeroNs);
  if (left > 0) lines.unshift(`  (${left} earlier ones are not listed)`);
  const head = `key ${JSON.stringify(key)}: not linearizable. ${reasonOf(operations, isTimeUp, zeroNs)}`;
  return [head, ...lines].join('\n');
}

function describeEvidence(key: string, { operations, rule }: Evidence, zeroNs = zeroOf(operations)): string {
  const lines = proofLines(operations, zeroNs);
  return [`key ${JSON.stringify(key)}: not linearizable. ${rule}`, ...lines].join('\n');
}

/** All replies would be explained if `later` came before `ended`. But `ended` had ended before `later` was called. */
interface Contradiction {
  readonly later: Operation;
  readonly ended: Operation;
}

/**
 * `none`: no order explains the replies, even without the real-time order. `unknown`: the time limit was reached, or the operation that would have to
 * come earlier has no reply.
 */
export type Reason = Contradiction | 'none' | 'unknown';

/** Maximum number of operations that are tried one by one. */
const MAX_TRIED = 60;

/** Returns the first two operations in `order` whose real-time order was the opposite. */
function turnedRound(order: readonly Operation[]): Contradiction | null {
  const endOf = ({ ok, returnNs }: Operation): number =>
    ok === true && returnNs !== null ? returnNs : Number.POSITIVE_INFINITY;
  let firstEndNs = Number.POSITIVE_INFINITY;
  let laterAt = -1;
  for (let at = order.length - 1; at >= 0; at -= 1) {
    const operation = order[at] as Operation;
    if (firstEndNs < operation.callNs) laterAt = at;
    firstEndNs = Math.min(firstEndNs, endOf(operation));
  }
  const later = order[laterAt];
  if (later === undefined) return null;
  const ended = order.slice(laterAt + 1).find(operation => endOf(operation) < later.callNs);
  return ended === undefined ? null : { later, ended };
}

/**
 * Finds the operations that contradict each other in a history that is not linearizable.
 *
 * A linearization (Herlihy and Wing 1990) explains every reply *and* keeps the real-time order: an operation that had ended comes before those that
 * were called later. Usually some order explains all replies, but breaks the real-time order. Then two operations contradict each other, and neither
 * alone is wrong.
 */
export function contradictionIn(operations: readonly Operation[], isTimeUp: () => boolean): Reason {
  const beforeNs =
    operations.reduce((first, { callNs }) => Math.min(first, callNs), Number.POSITIVE_INFINITY) - 1;
  /** Returns an order that explains the replies if the `moved` operations had been called before all others; null if there is none. */
  const orderWithout = (moved: ReadonlySet<Operation>): readonly Operation[] | null => {
    const originals = new Map(
      operations.map(operation => [
        moved.has(operation) ? { ...operation, callNs: beforeNs } : operation,
        operation,
      ]),
    );
    const compiled = compileKey([...originals.keys()]);
    const { verdict, order } = search(compiled.problem, LIMITS, isTimeUp);
    if (verdict !== 'linearizable') return null;
    return order.flatMap(index => originals.get(compiled.operations[index] as Operation) ?? []);
  };
  // A short proof gets its reason even after the time limit, because its searches take no time.
  const isOverdue = (): boolean => operations.length > MAX_TRIED && isTimeUp();
  // The latest operation made the history invalid, so the latest ones are tried first.
  const answered = operations.filter(({ ok }) => ok === true).sort((a, b) => b.callNs - a.callNs);
  for (const operation of answered.slice(0, MAX_TRIED)) {
    if (isOverdue()) return 'unknown';
    const order = orderWithout(new Set([operation]));
    const found = order === null ? null : turnedRound(order);
    if (found !== null) return found;
  }
  const order = orderWithout(new Set(operations));
  if (order === null) return isTimeUp() ? 'unknown' : 'none';
  return turnedRound(order) ?? 'unknown';
}

interface Evidence {
  readonly operations: readonly Operation[];
  /** The rule that the operations break, as a sentence. */
  readonly rule: string;
}

const GROWS = 'The data of this key can only grow, but a later call returned less than an earlier one.';

/**
 * Finds the few operations that prove by themselves that a history is not linearizable, if this is possible without a search.
 * Returns null if no such operations were found. The history may still not be linearizable.
 *
 * @throws ModelError
 */
export function evidenceIn(history: readonly Operation[]): Evidence | null {
  const operations = shrinkingOf(history);
  return operations === null
    ? (brokenInvariantIn(history) ?? wrongSumIn(history))
    : { operations, rule: GROWS };
}
