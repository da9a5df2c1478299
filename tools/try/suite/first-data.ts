/**
 * Puts the data and the scripts with which a test began in front of its record, because the findings replay a record on an empty store.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { scriptFormOf, scriptTextIn } from '../../../src/store/kv/command-facts.ts';
import { callsIn } from '../search/calls.ts';
import type { StoreSnapshot } from './store-snapshot.ts';

const hashOf = (script: string): string => createHash('sha1').update(script, 'latin1').digest('hex');

/** Returns the scripts that the program has sent, by their hashes. */
export function scriptsIn(events: readonly RecordedEvent[]): ReadonlyMap<string, string> {
  const texts = events.flatMap(event => (event.kind === 'call' ? (scriptTextIn(event.args) ?? []) : []));
  return new Map([...new Set(texts)].map(text => [hashOf(text), text]));
}

const fixtureCall = (
  atMs: number,
  database: number,
  args: readonly string[],
  reply: string,
  type: 'status' | 'string',
): RecordedCall => ({
  kind: 'call',
  atMs,
  node: 0,
  connection: 0,
  clientName: '',
  user: 'default',
  database,
  args,
  lengths: args.map(({ length }) => length),
  outcome: 'done',
  reply: { type, value: reply },
  told: reply,
  toldAtMs: atMs,
  fault: null,
  isFixture: true,
});

/** Above this number of keys, only those that the calls name are added. A script may use others. */
const MAX_KEYS = 100;

export function withFirstData(
  events: readonly RecordedEvent[],
  atMs: number,
  snapshot: StoreSnapshot,
  scripts: ReadonlyMap<string, string>,
): readonly RecordedEvent[] {
  const used = new Set(
    callsIn(events).flatMap(({ event, keys }) => keys.map(key => `${event.database}:${key}`)),
  );
  const hashes = new Set(
    events.flatMap(event =>
      event.kind === 'call' && scriptFormOf(event.args[0]) === 'hash' ? (event.args[1] ?? []) : [],
    ),
  );
  const loads = [...scripts]
    .filter(([hash]) => hashes.has(hash))
    .map(([hash, text]) => fixtureCall(atMs, 0, ['script', 'load', text], hash, 'string'));
  const restores = [...snapshot]
    .filter(([id]) => used.has(id) || (loads.length > 0 && snapshot.size <= MAX_KEYS))
    .map(([, { database, key, ttlMs, payload }]) =>
      fixtureCall(atMs, database, ['restore', key, String(ttlMs), payload], 'OK', 'status'),
    );
  return [...loads, ...restores, ...events];
}
