/**
 * Recognises counters for which a step too many does no harm: those of rate limiters, and version numbers.
 *
 * @module
 */
import { hasTrait } from '../../../../../src/store/kv/execution/usage.ts';
import { StreamValue } from '../../../../../src/store/kv/values/stream/stream-value.ts';
import { type KeyChange, nameOf, pairsOf } from '../change.ts';
import { type DataCommand, isOverwrite } from '../operation.ts';
import type { Repeated, Retry } from './suspect.ts';

/** Longest window of a limiter. A count that lasts longer is wanted for itself. */
const DAY_MS = 86_400_000;

const isNumber = (text: string): boolean => /^-?\d+(\.\d+)?$/.test(text);

/** Programs count time in seconds, milliseconds, microseconds or nanoseconds. */
const isTime = (text: string, nowMs: number): boolean =>
  [1e3, 1, 1e-3, 1e-6].some(unit => Math.abs(Number(text) * unit - nowMs) <= 2 * DAY_MS);

const addsOne = ({ before, after }: KeyChange): boolean =>
  typeof after === 'string' && Math.abs(Number(after) - Number(before ?? 0)) === 1;

/** True if the retry of a script changed fewer keys, and only by a step of 1 or an entry of a stream. */
export const onlyKeepsBooks = ({ operation, effect, retry }: Repeated): boolean =>
  operation.commands.every(({ command }) => command.family === 'scripting') &&
  Math.max(2, retry.effect.changes.length) < (effect?.changes.length ?? 0) &&
  retry.effect.changes.every(change => addsOne(change) || change.after instanceof StreamValue);

/** Ids and times differ anyway, so only words count. */
const lastWordsIn = (value: KeyChange['after']): readonly string[] =>
  value instanceof StreamValue ? (value.last()?.values ?? []).filter(text => /^[a-z_-]+$/i.test(text)) : [];

/** True if a script has found nothing, and has only logged that: the entry has none of its arguments. A queue logs `drained` like this. */
export const logsEmptyResult = ({ operation, effect, retry }: Repeated): boolean =>
  operation.commands.every(({ command }) => command.family === 'scripting') &&
  retry.operation.call.reply?.type === 'nil' &&
  retry.effect.changes.length > 0 &&
  [...(effect?.changes ?? []), ...retry.effect.changes].every(
    ({ after }) =>
      after instanceof StreamValue &&
      after.last()?.values.every(text => !operation.commands.some(({ args }) => args.includes(text))) ===
        true,
  );

/** True if the retry logged a word that the first execution did not, such as `duplicated`. */
export function logsNewEvent({ effect, retry }: Repeated): boolean {
  const first = effect?.changes.flatMap(({ after }) => lastWordsIn(after)) ?? [];
  return retry.effect.changes.some(({ after }) => lastWordsIn(after).some(word => !first.includes(word)));
}

/** A fixed window counts by 1. A sliding window lists the times of requests. A bucket has numbers and the time of its last refill. */
function isCount(change: KeyChange, nowMs: number): boolean {
  const { after: value } = change;
  if (value === null || typeof value === 'string') return addsOne(change);
  const texts = [...value.texts()];
  const seconds = [...pairsOf(value).values()];
  if (value.type === 'hash') return seconds.every(isNumber) && texts.some(text => isTime(text, nowMs));
  const times = value.type === 'zset' ? seconds : texts;
  return times.every(text => isTime(text, nowMs));
}

/** True if the retry only counted, in keys that expire within a day. */
export const countsInExpiringKey = ({ record, retry: { operation, effect } }: Repeated): boolean =>
  !isOverwrite(operation) &&
  effect.changes.every(change => {
    const isExpire = ({ command, args: [key = ''], database }: DataCommand): boolean =>
      hasTrait(command, 'sets-expiry') && nameOf({ database, key }) === nameOf(change);
    const expire = record.operations.flatMap(({ commands }) => commands).find(isExpire);
    const windowMs = change.expiresInMs ?? expire?.command.ttlMs?.(expire.args) ?? null;
    return windowMs !== null && windowMs <= DAY_MS && isCount(change, operation.call.atMs);
  });

/** True if the retry only added 1 to numbers. */
export const mayStepVersion = ({ operation: { commands }, effect }: Retry): boolean =>
  effect.changes.every(({ key, before, after }) => {
    if (typeof after === 'string') return Number(after) - Number(before ?? 0) === 1;
    const steps = commands.flatMap(({ command, args }) =>
      args[0] === key ? (command.increment?.(args) ?? []) : [],
    );
    return after?.type === 'hash' && steps.length === 1 && steps[0] === 1;
  });
