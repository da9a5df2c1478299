import type { Operation } from '../../history/history.ts';
import type { Probe } from '../probe.ts';
import type { ProbeClient } from '../probe-client.ts';
import { listOf, type Scene } from '../scene.ts';

const WATCH_ROUNDS = 3;

const hasCommitted = ({ output }: Operation): boolean => Array.isArray(output);

/** Resolves with whether all calls were answered. Their value is the round. */
async function race(probe: Probe, clients: readonly ProbeClient[], round: number): Promise<boolean> {
  const key = probe.key('value');
  const watches = await Promise.all(clients.map(client => client.call('watch', ['WATCH', key], round)));
  if (watches.some(({ ok }) => ok !== true)) return false;
  const writes = await Promise.all(clients.map(client => client.transact('exec', [['INCR', key]], round)));
  return writes.every(({ ok }) => ok === true);
}

/** Two clients watch a key, and then both write it at once. At most one may commit. In version 0.8.0, the rival is sometimes a plain `incr`. */
export const WATCH: Scene = {
  async play(probe) {
    const clients = await Promise.all([probe.open(), probe.open()]);
    for (let round = 0; round < WATCH_ROUNDS && !probe.site.isStopping(); round++) {
      if (await race(probe, clients, round)) continue;
      for (const client of clients) client.close();
      return;
    }
  },
  check(calls, findings) {
    if (calls.answered('exec').some(hasCommitted)) {
      findings.confirm('isolation');
      findings.confirm('atomicity');
    }
    for (const round of new Set(calls.all.map(({ value }) => value))) {
      const isOwn = ({ value }: Operation): boolean => value === round;
      const writes = calls.answered('incr', 'exec').filter(isOwn);
      if (writes.length < 2) continue;
      if (writes.some(({ output }) => output === null)) findings.count('isolation');
      else
        findings.accuse(
          'isolation',
          'A transaction committed although its watched key had changed.',
          calls.all.filter(isOwn),
        );
    }
  },
};

/** A transaction increments two keys. Another client reads both while the transaction runs. */
export const PAIR: Scene = {
  async play(probe) {
    const keys = [probe.key('a'), probe.key('b')];
    const [writer, reader] = await Promise.all([probe.open(), probe.open()]);
    const read = (): Promise<Operation> => reader.call('mget', ['MGET', ...keys]);
    const executed = writer.transact(
      'exec',
      keys.map(key => ['INCR', key]),
    );
    for (let reads = 0; reads < 5 && writer.inFlight > 0; reads++) await read();
    await executed;
    await read();
  },
  check(calls, findings) {
    const commits = calls.answered('exec').filter(hasCommitted).length;
    if (commits > 0) findings.confirm('atomicity');
    const reads = calls.answered('mget');
    const torn = reads.find(({ output }) => new Set(listOf(output)).size > 1);
    if (torn !== undefined)
      findings.accuse('isolation', 'A read saw one of the two increments of a transaction.', [
        ...calls.sent('exec'),
        torn,
      ]);
    else if (reads.length > 1) findings.count('isolation', commits);
  },
};

/** The last byte of the longest string of Redis. No setting lets raftkv accept it. */
const BEYOND_LIMIT = 512 * 1024 * 1024 - 1;
const OVERRUN = "redis.call('incr', KEYS[1]) redis.call('setrange', KEYS[2], ARGV[1], 'x')";

/** A transaction or a script writes a key, and then exceeds a limit. Only raftkv promises to undo the write. */
export const LIMIT: Scene = {
  async play(probe) {
    const [key, scratch] = [probe.key('value'), probe.key('scratch')];
    const client = await probe.open();
    if (probe.chance(0.5)) await client.call('overrun', ['EVAL', OVERRUN, 2, key, scratch, BEYOND_LIMIT]);
    else
      await client.transactWithError('overrun', [
        ['INCR', key],
        ['SETRANGE', scratch, BEYOND_LIMIT, 'x'],
      ]);
    await client.call('get', ['GET', key]);
  },
  check(calls, findings) {
    const [read] = calls.answered('get');
    if (read === undefined || calls.sent('overrun')[0]?.ok === 'unknown') return;
    if (read.output === null) findings.count('atomicity');
    else
      findings.accuse(
        'atomicity',
        'A limit stopped a transaction or script, and its first write stayed.',
        calls.all,
      );
  },
};
