/**
 * Tests what the state machine keeps for its node: the results of pops, and the events of a transaction.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OPCODE_HOLD } from '../../../src/store/kv/commands/log-commands.ts';
import { NO_SESSION, RESULT_FORGOTTEN } from '../../../src/store/kv/commands/raft-commands.ts';
import type { Reply } from '../../../src/store/kv/replies/reply.ts';
import type { ChangeObserver } from '../../../src/store/kv/store/change-observer.ts';
import { appendWords, Replica } from './replica.ts';

test('a held session keeps results of any size until they are released, also when other sessions overflow', () => {
  const replica = new Replica();
  const hold = (...args: string[]): Reply => {
    replica.builder.append(OPCODE_HOLD, args);
    return replica.applyBuilt().replies[0] ?? null;
  };
  const once = (session: number, sequence: number, ...words: string[]): Reply => {
    replica.builder.once(session, sequence);
    appendWords(replica.builder, words);
    return replica.applyBuilt().replies[0] ?? null;
  };
  const jobs = ['a', 'b', 'c'].map(letter => letter.repeat(2 ** 22));
  replica.run('rpush', 'jobs', ...jobs);
  replica.run('set', 'large', jobs[0] ?? '');
  const held = Number(hold());
  for (const at of jobs.keys()) once(held, at + 1, 'lpop', 'jobs');
  const others = Array.from({ length: 18 }, () => Number(replica.run('raft.session')));
  for (const other of others) once(other, 1, 'get', 'large');
  assert.is(once(others[0] ?? 0, 1, 'get', 'large'), NO_SESSION);
  for (const [at, job] of jobs.entries()) assert.ok(once(held, at + 1, 'lpop', 'jobs') === job);
  const { byteSize } = replica.machine;
  hold(String(held), '2');
  assert.ok(replica.machine.byteSize <= byteSize - 2 ** 23);
  assert.is(once(held, 2, 'lpop', 'jobs'), RESULT_FORGOTTEN);
  assert.ok(once(held, 3, 'lpop', 'jobs') === jobs[2]);
});

function heardOf(script: string, needs: Pick<ChangeObserver, 'needsOnlyKeys'>): Record<string, number> {
  const replica = new Replica();
  const heard: Record<string, number> = {};
  const counting = (name: string) => (): void => {
    heard[name] = (heard[name] ?? 0) + 1;
  };
  const names = ['keyChanged', 'allChanged', 'published', 'overflowed'];
  replica.machine.observe({
    ...Object.fromEntries(names.map(name => [name, counting(name)])),
    ...needs,
  } as ChangeObserver);
  assert.is(replica.run('eval', `${script} return 1`, '0'), 1);
  return heard;
}

const MANY_CHANGES =
  "local v = ('x'):rep(1000) for i = 1, 40000 do redis.call('set', 'k', v) end redis.call('publish', 'c', 'm')";

test('an observer learns that it has missed the events above the limit, and the script is not stopped', () => {
  assert.equal(heardOf(MANY_CHANGES, {}), { overflowed: 1, allChanged: 1 });
});

test('changes for which nobody listens do not count against the limit', () => {
  const { published, overflowed } = heardOf(MANY_CHANGES, { needsOnlyKeys: true });
  assert.equal([published, overflowed], [1, undefined]);
});

test.run();
