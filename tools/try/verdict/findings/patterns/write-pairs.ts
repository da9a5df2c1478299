/**
 * Finds, in a run without faults, the writes that belong together and are sent separately. Any number of other calls may lie between them.
 *
 * @module
 */
import type { RecordedCall, RecordedEvent } from '../../../../../src/contract/calls/recorded-call.ts';
import { memoized } from '../../../search/grouping.ts';
import { stackOf } from '../../../search/own-calls.ts';
import { fileOf } from '../../acceptance.ts';
import { isExecuted, isSingle, operationsIn, type ProgramOperation, shareKey } from '../operation.ts';
import { storeAfter, temporaryKeys } from '../operation-effects.ts';
import { PAIRINGS, type Pairing, stepsOf, undoneBy, type WriteStep } from './write-effects.ts';

/** Two writes of one operation, which a run without faults sends separately. */
export interface SeparateWrites {
  readonly first: ProgramOperation;
  readonly second: ProgramOperation;
  /** `file:line` of the first write. */
  readonly source: string | undefined;
}

export interface WritePair extends SeparateWrites {
  readonly pairing: Pairing;
  /** Set if the two writes may also be unrelated: both count by 1, and the operation writes something else between them. */
  readonly mayBeUnrelated: boolean;
  /** Set if the id of the first write's key is taken from a queue before the second write, so that a consumer makes the second. */
  readonly isQueuedBetween: boolean;
  /** The first writes of this place whose key the program later leaves without a TTL on purpose. */
  readonly keptCalls: Set<RecordedCall>;
  /** All first writes of this place that got their second write. */
  readonly completedCalls: Set<RecordedCall>;
}

/** Returns the line that has called the function which makes both calls. Undefined if the stacks share no such line. */
export const sharedCallerOf = (call: RecordedCall, other: RecordedCall): string | undefined =>
  stackOf(call).find((line, at) => at > 0 && stackOf(other).includes(line, 1));

/** Returns the line of a call in the function that makes both calls. A wrapper of one command is not the place of the bug. */
export function lineOf(call: RecordedCall, other: RecordedCall): string | undefined {
  const caller = sharedCallerOf(call, other);
  if (caller === undefined) return call.source;
  const linesInside = (each: RecordedCall): readonly string[] =>
    stackOf(each).slice(0, stackOf(each).indexOf(caller, 1));
  // After an `await`, a stack lacks the callers that only return the promise. So the lines next to the shared one may be of two functions.
  const files = linesInside(other).map(fileOf);
  const own = linesInside(call);
  return own.findLast(line => files.includes(fileOf(line))) ?? own.at(-1);
}

/** Whether nothing shows which operation has made the call. Two calls of a test then look like one operation of the program. */
export const lacksOrigin = ({ source, origin }: RecordedCall): boolean =>
  source === undefined && origin === undefined;

/** Without a hook, a connection counts as one request. */
export const isSameRequest = (one: RecordedCall, other: RecordedCall): boolean =>
  (one.request ?? one.connection) === (other.request ?? other.connection);

/** Whether one operation of the program has made both calls, and not a test with one line after the other. */
export function belongTogether(first: RecordedCall, second: RecordedCall): boolean {
  if (!isSameRequest(first, second)) return false;
  // The stack of a call that follows a callback no longer has the line of the test.
  if (second.testLine === undefined) return first.testLine === undefined || first.testLine !== first.source;
  // The hook cuts a deep stack, which may then end before the line of the test.
  if (first.testLine === undefined) return sharedCallerOf(first, second) !== undefined;
  return first.testLine === second.testLine;
}

/** Returns the keys whose TTL the program itself removes again, with PERSIST or a new value. A key that it creates anew does not count. */
function keptKeysIn(all: readonly ProgramOperation[], limited: ReadonlySet<string>): ReadonlySet<string> {
  const expiring = new Set<string>();
  const kept = new Set<string>();
  const end = storeAfter(limited.size === 0 ? [] : all, (write, store) => {
    const isScript = write.commands.some(({ command }) => command.family === 'scripting');
    for (const key of write.keys.filter(each => limited.has(each))) {
      if (expiring.delete(key) && store.isLasting(key) && !isScript) kept.add(key);
      if (store.ttlOf(key, 0) >= 0) expiring.add(key);
    }
  });
  return new Set([...kept].filter(key => end.isLasting(key)));
}

/** Returns the later writes of the same operation. It has ended when another line of the test makes a write. */
function restOfOperation(first: ProgramOperation, later: readonly WriteStep[]): readonly WriteStep[] {
  const own = later.filter(({ write }) => isSameRequest(first.call, write.call));
  const end = own.findIndex(
    ({ write }) => write.call.testLine !== undefined && !belongTogether(first.call, write.call),
  );
  return (end === -1 ? own : own.slice(0, end)).filter(({ write }) => belongTogether(first.call, write.call));
}

/** Returns the write that completes the effect of this one. Returns nothing if a write takes the effect back before that. */
function completionOf(
  { write: first, effects }: WriteStep,
  pairing: Pairing,
  rest: readonly WriteStep[],
): WriteStep | undefined {
  const open = new Set(effects[pairing.first].filter(each => !effects[pairing.second].includes(each)));
  for (const step of open.size === 0 ? [] : rest) {
    const isElsewhere = pairing.kind === 'ttl' || step.write.keys.join() !== first.keys.join();
    const undone = undoneBy(step.effects, pairing);
    // A write that moves the element by itself is another operation. So is one that turns a record into an element, or back.
    const moved = [...step.effects[pairing.first], ...(pairing.kind === 'index' ? undone : [])];
    const completes = (subject: string): boolean => open.has(subject) && !moved.includes(subject);
    if (isElsewhere && step.effects[pairing.second].some(completes)) return step;
    for (const subject of undone) open.delete(subject);
  }
  return undefined;
}

/** Whether a later write takes the id of a new key from a queue. A write that names the id, such as SREM, has not learned it there. */
const takesIdOf = ({ effects: { creates } }: WriteStep, { write, effects }: WriteStep): boolean =>
  effects.removes.some(id => creates.includes(id) && !write.commands.some(({ args }) => args.includes(id)));

/** Returns the first pair of each pairing and place. */
export const writePairsIn = memoized((events: readonly RecordedEvent[]): readonly WritePair[] => {
  const all = operationsIn(events);
  const writes = all.filter(each => isExecuted(each) && each.call.isFixture !== true);
  const steps = stepsOf(all, writes);
  const keptKeys = keptKeysIn(all, new Set(steps.flatMap(({ effects }) => effects.expires)));
  const pairs = new Map<string, WritePair>();
  /** The second half of one transfer is not the first half of the next. */
  const secondHalves = new Set<WriteStep>();
  for (const [at, step] of steps.entries()) {
    const first = step.write;
    const rest = restOfOperation(first, steps.slice(at + 1));
    for (const pairing of PAIRINGS) {
      const isTransfer = pairing.kind === 'transfer';
      if (isTransfer && secondHalves.has(step)) continue;
      // The hook has seen no line of the program, so a library keeps this record and its index.
      if (pairing.kind === 'index' && first.call.source === undefined && !lacksOrigin(first.call)) continue;
      const candidates = isTransfer ? rest.filter(each => !secondHalves.has(each)) : rest;
      const second = completionOf(step, pairing, candidates);
      if (second === undefined) continue;
      if (isTransfer) secondHalves.add(second);
      const countsByOne = isTransfer && step.effects[pairing.first].every(amount => amount === '1');
      const mayBeUnrelated =
        countsByOne && second !== candidates.find(each => each.write.shape !== first.shape);
      const isQueuedBetween = rest.slice(0, rest.indexOf(second)).some(each => takesIdOf(step, each));
      const source = lineOf(first.call, second.write.call);
      const id = `${pairing.first} ${source ?? first.shape}`;
      if (!pairs.has(id))
        pairs.set(id, {
          pairing,
          first,
          second: second.write,
          source,
          mayBeUnrelated,
          isQueuedBetween,
          keptCalls: new Set(),
          completedCalls: new Set(),
        });
      pairs.get(id)?.completedCalls.add(first.call);
      const isKept = pairing.kind === 'ttl' && step.effects[pairing.first].every(key => keptKeys.has(key));
      if (isKept) pairs.get(id)?.keptCalls.add(first.call);
      break;
    }
  }
  return [...pairs.values()];
});

/**
 * Returns the writes that renew their key's TTL with a second call, and that found the key with a TTL. The operation has not looked at the
 * key before, so it makes the same two calls for a new key.
 */
export function renewalsIn(events: readonly RecordedEvent[]): readonly SeparateWrites[] {
  const expiring = temporaryKeys(operationsIn(events));
  /** The operations so far on each key. */
  const histories = new Map<string, ProgramOperation[]>();
  return operationsIn(events).flatMap(second => {
    if (second.call.isFixture === true) return [];
    const isOwn = (other: ProgramOperation): boolean =>
      shareKey(other, second) && belongTogether(other.call, second.call);
    const history = histories.getOrInsert(second.keys[0] ?? '', []);
    const firstAt = isSingle(second, 'sets-expiry') ? history.findLastIndex(isOwn) : -1;
    history.push(second);
    const first = history[firstAt];
    if (first === undefined || !expiring.has(first) || !isExecuted(first) || first.commands.length > 1)
      return [];
    // An earlier write that has created the key, or has given it the TTL, is no look at it.
    const isLook = (other: ProgramOperation): boolean => !other.isWrite || expiring.has(other);
    if (history.slice(0, firstAt).some(other => isOwn(other) && isLook(other))) return [];
    return [{ first, second, source: lineOf(first.call, second.call) }];
  });
}
