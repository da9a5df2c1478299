/**
 * The state of a key at one point of a replay: its value and deadline, or its absence.
 *
 * @module
 */
import { dump } from '../../store/kv/rdb/dump.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { NO_DEADLINE } from '../../store/kv/store/entry.ts';
import { isUnixDeadline, wholeDeadline } from '../../store/kv/store/unix-deadline.ts';
import { ExpiringHash } from '../../store/kv/values/expiring-hash.ts';
import { HashValue } from '../../store/kv/values/hash-value.ts';
import { copyOf, livingAt, typeOf, type Value } from '../../store/kv/values/value-types.ts';
import { NO_FIELD_DEADLINES, type StoredRecord } from '../migrate/moving-key.ts';
import { isSameRecord } from '../migrate/stored-record.ts';
import { streamTexts } from '../migrate/stream-parts.ts';

/** Null if the key is missing. */
export type KeyState = {
  readonly value: Value;
  /** In log time. */
  readonly deadlineMs: number;
  /** Log time minus Unix time at that point. */
  readonly aheadMs: number;
} | null;

/** The present. */
export interface Clock {
  readonly unixMs: number;
  /** Log time minus Unix time. */
  readonly aheadMs: number;
}

/** Later changes of the key do not affect the result. */
export function stateOf(machine: StateMachine, database: number, key: string): KeyState {
  const entry = machine.observed(database).peek(key);
  if (entry === undefined || livingAt(entry.value, machine.logTimeMs) === undefined) return null;
  return { value: copyOf(entry.value), deadlineMs: entry.deadlineMs, aheadMs: machine.aheadMs };
}

/** A deadline that a client gave as a Unix time stays that time when a clock is corrected. A TTL keeps its length. */
const unixTimeOf = (deadlineMs: number, { aheadMs }: NonNullable<KeyState>, clock: Clock): number =>
  wholeDeadline(deadlineMs) - (isUnixDeadline(deadlineMs) ? aheadMs : clock.aheadMs);

/** Whether the key, or any of its fields, would still exist. */
export function isAlive(state: KeyState, clock: Clock): state is NonNullable<KeyState> {
  if (state === null || livingAt(state.value, clock.unixMs + clock.aheadMs) === undefined) return false;
  return state.deadlineMs === NO_DEADLINE || unixTimeOf(state.deadlineMs, state, clock) > clock.unixMs;
}

/** Whether `now` lacks something of `before` that would end by itself: the key with its deadline, or a field with one. */
export function lacksExpiringData(before: NonNullable<KeyState>, now: KeyState, clock: Clock): boolean {
  const nowMs = clock.unixMs + clock.aheadMs;
  const left = isAlive(now, clock) ? livingAt(now.value, nowMs) : undefined;
  if (left === undefined && before.deadlineMs !== NO_DEADLINE) return true;
  const { value } = before;
  if (!(value instanceof ExpiringHash)) return false;
  return value
    .dueFields(Number.MAX_VALUE, value.size)
    .some(field => !value.isDue(field, nowMs) && !(left instanceof HashValue && left.has(field)));
}

/** Returns what has not expired of a state, for the writer of `migrate`. Null if that is nothing. */
export function recordOf(key: string, state: KeyState, clock: Clock): StoredRecord | null {
  if (!isAlive(state, clock)) return null;
  const { value } = state;
  const deadlineMs = state.deadlineMs === NO_DEADLINE ? null : unixTimeOf(state.deadlineMs, state, clock);
  const record = { key, type: typeOf(value), deadlineMs, fieldDeadlines: NO_FIELD_DEADLINES } as const;
  if (typeof value === 'string') return { ...record, texts: [value] };
  if (value.type === 'stream') return { ...record, texts: streamTexts(key, dump(value)) };
  if (!(value instanceof ExpiringHash)) return { ...record, texts: [...value.texts()] };
  const fields = [...(value.livingAt(clock.unixMs + clock.aheadMs)?.entries() ?? [])];
  const fieldDeadlines = new Map<string, number>();
  for (const [field] of fields) {
    const fieldDeadlineMs = value.deadlineOf(field);
    if (fieldDeadlineMs !== undefined) fieldDeadlines.set(field, unixTimeOf(fieldDeadlineMs, state, clock));
  }
  // The writer adds the fields with a TTL last, and the result must equal this record.
  fields.sort(([one], [other]) => Number(fieldDeadlines.has(one)) - Number(fieldDeadlines.has(other)));
  return { ...record, texts: fields.flat(), fieldDeadlines };
}

/** Whether clients could tell the two states apart by now. */
export function isSameState(one: KeyState, other: KeyState, clock: Clock): boolean {
  if (!isAlive(one, clock) || !isAlive(other, clock)) return isAlive(one, clock) === isAlive(other, clock);
  const [ours, theirs] = [recordOf('', one, clock), recordOf('', other, clock)];
  return ours !== null && theirs !== null && isSameRecord(ours, theirs);
}
