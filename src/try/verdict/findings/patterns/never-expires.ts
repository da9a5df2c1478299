/**
 * Finds keys that never expire, because a fault happened between the write and the separate command that sets the
 * expiry time. Examples are a counter of attempts that is never reset, or a session that stays forever.
 *
 * @module
 */

import type { Finding } from '../../../../check/calls/finding.js';
import { wordText } from '../../../../check/calls/word-text.js';
import { hasTrait } from '../../../../store/kv/execution/usage.js';
import { commandText } from '../describe.js';
import type { ProgramOperation } from '../operation.js';
import type { ProgramRecord } from '../record.js';
import { lastingKeys } from '../replay.js';
import { keyFormOf } from '../text-form.js';

export const ONE_STEP =
  'Set the value and its TTL in one step: with a script, with MULTI and EXEC, or with SET … EX … NX before the first INCR';

const limitedIn = (operations: readonly ProgramOperation[]): ReadonlySet<string> =>
  new Set(
    operations.flatMap(({ commands, keys }) =>
      commands.some(({ command }) => hasTrait(command, 'sets-expiry')) ? keys : [],
    ),
  );

/** Returns the keys that always had an expiry time at the end of the runs without faults. */
function keysWithLimits(record: ProgramRecord): ReadonlySet<string> {
  const [first, ...others] = record.baselineOperations.map(operations => {
    const limited = limitedIn(operations);
    const lasting = limited.size === 0 ? limited : lastingKeys(operations, limited);
    return new Set([...limited].filter(key => !lasting.has(key)));
  });
  return new Set([...(first ?? [])].filter(key => others.every(keys => keys.has(key))));
}

export function neverExpires(record: ProgramRecord): readonly Finding[] {
  const injected = record.operations.filter(({ call, isWrite }) => isWrite && call.fault !== null);
  if (injected.length === 0) return [];
  const limited = keysWithLimits(record);
  const touched = new Set(injected.flatMap(({ keys }) => keys.filter(key => limited.has(key))));
  if (touched.size === 0) return [];
  return [...lastingKeys(record.operations, touched)].flatMap(key => {
    const first = injected.findLast(({ keys }) => keys.includes(key));
    // If the program ended right after the fault, it may have been about to set the expiry time. So it must have gone on with this key, or
    // with another one like it, such as the next session.
    const next =
      first &&
      record.nextAfter(
        first,
        ({ keys, isWrite, isAnswered, call }) =>
          isWrite &&
          isAnswered &&
          call.outcome === 'done' &&
          (keys.includes(key) ||
            (record.isSameClient(first.call, call) &&
              keys.some(other => keyFormOf(other) === keyFormOf(key)))),
      );
    if (first === undefined || next === undefined) return [];
    const name = wordText(key.slice(key.indexOf(':') + 1));
    const text =
      `${name} never expires: ${commandText(first)}, sent ${record.momentOf(first.call)}, got no reply${record.faultOf(first.call)}. ` +
      `The program continued with ${commandText(next)} and did not set a TTL, although it does so without faults`;
    return [record.finding({ kind: 'never-expires', level: 'wrong', text, remedy: ONE_STEP }, [first, next])];
  });
}
