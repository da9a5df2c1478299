/**
 * Steps that many scripts share.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { BatchBuilder } from '../../../../src/store/kv/batch/batch-builder.ts';
import { HEARTBEAT_MS, type Script } from './script.ts';
import { batchOf, type ScriptNode } from './script-node.ts';

export const statesOf = (...requests: readonly { readonly state: string }[]): string =>
  requests.map(({ state }) => state).join(' ');

export const times = <Item>(count: number, make: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => make(index));

export function assertAbout(actual: number, expected: number, tolerance = HEARTBEAT_MS): void {
  assert.ok(Math.abs(actual - expected) <= tolerance, `${actual} is not ${expected} ± ${tolerance}`);
}

/** Increments `work`. It counts as long work, but takes little real time. */
export const LONG_SCRIPT = [
  'eval',
  "pcall(table.insert, string, -8e6, 1) return redis.call('incr', 'work')",
  '0',
];

/** Sets `k` to `half` and, some turns later, to `whole`. */
export const longTransaction = (): BatchBuilder =>
  batchOf(['set k half', ...times(8, () => LONG_SCRIPT), 'set k whole'], { isTransaction: true });

/** Gives a follower of `a` wrong data: its copy of an entry has another value. */
export function corrupt(script: Script, follower: ScriptNode): void {
  const { a } = script;
  script.advance(HEARTBEAT_MS);
  const loss = script.drop({ to: follower });
  a.forget();
  a.write('set checked right');
  script.advance(HEARTBEAT_MS);
  const message = a.sent('AppendEntries', follower).find(({ entries }) => entries.length > 0);
  assert.ok(message);
  const entries = message.entries.map(entry => {
    const text = Buffer.from(entry.data).toString('latin1');
    return { ...entry, data: Buffer.from(text.replace('right', 'wrong'), 'latin1') };
  });
  loss.end();
  follower.receive(a, { ...message, entries });
  script.until(() => follower.driver.appliedIndex === a.driver.lastIndex);
}

/** Lets `a` compact entries that the follower lacks. The next heartbeat then starts a transfer. The script needs a short `logTailEntries`. */
export function lagBehindSnapshot(script: Script, follower: ScriptNode): void {
  const loss = script.drop({ to: follower });
  for (let key = 0; key < 10; key++) script.ended(script.a.write(`set key${key} ${'v'.repeat(200)}`));
  assert.is(script.a.control({ kind: 'snapshot' }).state, 'done');
  script.advance(HEARTBEAT_MS);
  loss.end();
}
