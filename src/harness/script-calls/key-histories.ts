/**
 * Builds the history of each key from the calls of a script.
 *
 * A write without a model, such as one that sets a TTL, can change its keys at any later time. The history of those keys ends there.
 *
 * @module
 */

import type { ScriptCalls } from '../../contract/calls/script-call.ts';
import { keysTouchedBy, UNNAMED_KEYS } from '../../contract/calls/touched-keys.ts';
import type { Operation } from '../history/history.ts';
import { modelledCall, type ValueType } from './call-model.ts';

export interface KeyHistory {
  /** Bytes. */
  readonly key: string;
  readonly type: ValueType;
  readonly operations: readonly Operation[];
  /** Whether the operations are all that has happened to the key. */
  readonly isComplete: boolean;
}

export function keyHistoriesOf({ calls, startsEmpty, dropped, sharedKeys = [] }: ScriptCalls): {
  readonly histories: readonly KeyHistory[];
  readonly uncheckedCalls: number;
} {
  const known = new Map<string, { readonly type: ValueType; readonly operations: Operation[] }>();
  const endsNs = new Map(sharedKeys.map(key => [key, 0]));
  let allEndNs = dropped?.sinceNs ?? Infinity;
  let keyCalls = dropped?.count ?? 0;
  for (const call of calls) {
    const { keys, written } = keysTouchedBy(call.args);
    const writesAll = written.includes(UNNAMED_KEYS);
    // Only a script can fail after it has written.
    if (!writesAll && (keys.length === 0 || call.end?.ok === false)) continue;
    keyCalls++;
    const key = call.args[1] ?? '';
    const modelled = modelledCall(call);
    const history = modelled && (known.get(key) ?? { type: modelled.type, operations: [] });
    if (modelled !== null && history?.type === modelled.type) {
      history.operations.push(modelled.operation);
      known.set(key, history);
    } else if (writesAll) allEndNs = Math.min(allEndNs, call.callNs);
    else for (const changed of written) endsNs.getOrInsert(changed, call.callNs);
  }
  const histories = Array.from(known, ([key, { type, operations }]): KeyHistory => {
    const endNs = Math.min(allEndNs, endsNs.get(key) ?? Infinity);
    const ended = until(endNs, operations);
    return {
      key,
      type,
      operations: startsEmpty ? ended : fromFirstPut(ended),
      isComplete: endNs === Infinity,
    };
  });
  return {
    histories,
    uncheckedCalls: histories.reduce((left, { operations }) => left - operations.length, keyCalls),
  };
}

/** The call may have taken effect, but its reply proves nothing. */
const withoutReply = ({ output: _, ...operation }: Operation): Operation => ({
  ...operation,
  ok: 'unknown',
  returnNs: null,
});

const until = (endNs: number, operations: readonly Operation[]): readonly Operation[] =>
  operations
    .filter(({ callNs }) => callNs < endNs)
    .map(operation => ((operation.returnNs ?? 0) < endNs ? operation : withoutReply(operation)));

/** A key whose first value is unknown has a known one after an acknowledged `put`. */
function fromFirstPut(operations: readonly Operation[]): readonly Operation[] {
  const put = operations.find(({ op, ok }) => op === 'put' && ok === true);
  if (put === undefined) return [];
  return operations
    .filter(({ returnNs }) => (returnNs ?? Infinity) > put.callNs)
    .map(operation =>
      operation === put || operation.callNs > (put.returnNs ?? 0) ? operation : withoutReply(operation),
    );
}
