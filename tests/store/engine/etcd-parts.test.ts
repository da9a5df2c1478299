/**
 * Tests the parts of the etcd engine that work without an etcd: the storage format of values and deadlines, the contents of transactions,
 * the order of waiting clients, and which outcomes are certain after a failure.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  DeadlineLeases,
  deadlineOfLease,
  leaseOfDeadline,
  MAX_DEADLINE_MS,
  randomShard,
  secondsToLive,
} from '../../../src/store/engine/etcd/deadline-lease.ts';
import { ETCD_ERRORS, type FailureKind } from '../../../src/store/engine/etcd/etcd-errors.ts';
import { failureOf } from '../../../src/store/engine/etcd/etcd-failure.ts';
import { KeyRange } from '../../../src/store/engine/etcd/key-range.ts';
import { ScanCursors } from '../../../src/store/engine/etcd/keyspace.ts';
import { type PlannedStep, stepsOf } from '../../../src/store/engine/etcd/plan.ts';
import { isOfKeyspace, NOT_SUPPORTED } from '../../../src/store/engine/etcd/supported-commands.ts';
import { decodeValue, encodeValue } from '../../../src/store/engine/etcd/value-format.ts';
import { KeyLocks } from '../../../src/store/engine/key-locks.ts';
import { appendCommand } from '../../../src/store/kv/admission.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { batchOf, recordsOf } from '../../../src/store/kv/batch-records.ts';
import { COMMANDS, commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { ExpiringHash } from '../../../src/store/kv/values/expiring-hash.ts';
import { HashValue } from '../../../src/store/kv/values/hash-value.ts';
import { ListValue } from '../../../src/store/kv/values/list-value.ts';
import { SetValue } from '../../../src/store/kv/values/set-value.ts';
import { SortedSetValue } from '../../../src/store/kv/values/sorted-set-value.ts';
import type { Value } from '../../../src/store/kv/values/value-types.ts';
import { readProjectText } from '../../helpers/project-text.ts';
import { fc } from '../../helpers/properties.ts';

const test = suite('parts of the etcd engine');
const MARK = '\0raftkv\0';

const bytes = fc.uint8Array({ maxLength: 40 }).map(given => Buffer.from(given).toString('latin1'));
/** Includes texts that look like the engine's own storage format. */
const text = fc.oneof(
  bytes,
  bytes.map(tail => `${MARK}${tail}`),
  bytes.map(tail => `${MARK}l${tail}`),
);

function contentOf(value: Value): unknown {
  if (typeof value === 'string') return value;
  return [value.type, ...value.texts()];
}

test('every string comes back, and lies there as its bytes unless it begins with the mark', async () => {
  await fc.assert(
    fc.property(text, value => {
      const stored = encodeValue(value);
      assert.is(decodeValue(stored), value);
      if (!value.startsWith(MARK)) assert.equal(stored, Buffer.from(value, 'latin1'));
    }),
  );
});

test('collections come back with their order', async () => {
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1, maxLength: 20 }), texts => {
      const [list, hash, set] = [new ListValue(), new HashValue(), new SetValue()];
      const sortedSet = new SortedSetValue();
      const expiring = new ExpiringHash();
      for (const [at, item] of texts.entries()) {
        list.pushTail(item);
        hash.set(item, texts[texts.length - 1 - at] ?? '');
        set.add(item);
        sortedSet.set(item, at / 3);
        expiring.set(item, item);
        if (at % 3 === 0) expiring.expire(item, 1e12 + at / 2);
      }
      for (const value of [list, hash, set, sortedSet, expiring]) {
        assert.equal(contentOf(decodeValue(encodeValue(value))), contentOf(value));
      }
    }),
  );
});

test('whatever is not exactly one of our forms is a string of these bytes', async () => {
  const tail = fc.oneof(
    fc.uint8Array({ maxLength: 30 }),
    // A count and lengths that are sometimes valid.
    fc.array(fc.constantFrom(0, 0, 0, 0, 1, 2, 65), { maxLength: 24 }).map(given => Uint8Array.from(given)),
  );
  await fc.assert(
    fc.property(tail, fc.constantFrom('l', 'h', 'H', 's', 'z', 'S', `S${MARK}`, 'x', ''), (rest, type) => {
      const stored = Buffer.concat([Buffer.from(`${MARK}${type}`, 'latin1'), rest]);
      const value = decodeValue(stored);
      if (value !== stored.toString('latin1')) assert.equal(encodeValue(value), stored);
    }),
    { numRuns: 2_000 },
  );
});

test('what only begins like a stream is a string', () => {
  const stored = Buffer.from(`${MARK}x\x01\0\0\0\0\0\0\0`, 'latin1');
  assert.is(decodeValue(stored), stored.toString('latin1'));
});

test('a lease carries its deadline to the millisecond, and no other lease looks like one', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: MAX_DEADLINE_MS }), deadlineMs => {
      const lease = leaseOfDeadline(deadlineMs);
      assert.is(deadlineOfLease(lease), deadlineMs);
      assert.ok(BigInt(lease) > 0n && BigInt(lease) < 2n ** 63n);
    }),
  );
  for (const foreign of ['1', '-5', '7587862094290526495', '9223372036854775807']) {
    assert.is(deadlineOfLease(foreign), null);
  }
});

test('each prefix has leases of its own, in all shards', async () => {
  const [one, other] = [new DeadlineLeases('one/'), new DeadlineLeases('other/')];
  const deadline = fc.oneof(
    fc.integer({ min: 1, max: 2 ** 43 }),
    fc.integer({ min: 1, max: MAX_DEADLINE_MS }),
  );
  await fc.assert(
    fc.property(deadline, deadlineMs => {
      const shard = randomShard();
      const lease = one.of(deadlineMs, shard);
      assert.is(one.deadlineOf(lease), deadlineMs);
      assert.ok(BigInt(lease) > 0n && BigInt(lease) < 2n ** 63n);
      if (deadlineMs >= 2 ** 42) return;
      assert.is.not(other.of(deadlineMs, shard), lease);
      assert.is(other.deadlineOf(lease), null);
    }),
  );
});

test('the leases that 0.17.0 has stored, with and without a user, keep their deadlines', () => {
  const stored = {
    'one/': '3508816083116904571',
    'raftkv/': '3999369792918933627',
    '': '8203414074371625083',
  };
  for (const [prefix, lease] of Object.entries(stored)) {
    const leases = new DeadlineLeases(prefix);
    assert.equal(
      [lease, '6502196907318464635'].map(id => leases.deadlineOf(id)),
      [1_800_000_000_123, 1_800_000_000_123],
    );
  }
});

test('hardly any id that etcd chooses looks like a deadline, whichever member has chosen it', () => {
  const leases = new DeadlineLeases('raftkv/');
  for (const year of [2023, 2027, 2033, 2038]) {
    const started = BigInt.asUintN(40, BigInt(Date.UTC(year, 0))) << 8n;
    const ids = Array.from({ length: 2 ** 15 }, (_, member) => String((BigInt(member) << 48n) | started));
    assert.ok(ids.filter(id => leases.deadlineOf(id) !== null).length <= 1, String(year));
  }
});

test('etcd removes a key after its deadline, not before', () => {
  for (const leftMs of [-5000, 0, 1, 999, 1000, 1001, 3_600_000]) {
    assert.ok(secondsToLive(1e12 + leftMs, 1e12) * 1000 >= leftMs + 1000, `${leftMs} ms left`);
  }
});

test('a range holds exactly the keys that begin so', () => {
  const keys = ['', 'a', 'a\0', 'a\xff', 'a\xff\xff', 'ab', 'b', '\xff', '\xff\xff', '\0'];
  for (const prefix of ['', 'p/', '\xff', 'p\xff\xff']) {
    const range = new KeyRange(prefix);
    for (const start of keys) {
      const { key, range_end } = range.beginningWith(start);
      for (const other of keys.filter(each => range.canHold(each))) {
        const stored = range.toEtcd(other);
        const isOpen = range_end.length === 1 && range_end[0] === 0;
        const isIn = key.compare(stored) <= 0 && (isOpen || stored.compare(range_end) < 0);
        assert.is(isIn, other.startsWith(start), JSON.stringify({ prefix, start, other }));
        assert.is(range.fromEtcd(stored), other);
      }
    }
  }
  assert.not(new KeyRange('').canHold(''));
});

function batch(lines: readonly (readonly string[])[]): Uint8Array {
  const builder = new BatchBuilder();
  for (const [name = '', ...args] of lines) {
    const command = commandNamed(name);
    if (command !== undefined) appendCommand(builder, command, args);
  }
  return builder.finish(0, 0, 0);
}

const planOf = (lines: readonly (readonly string[])[], maxOperations: number): PlannedStep[] =>
  stepsOf(recordsOf(batch(lines)), { range: new KeyRange('p/'), maxOperations });

test('neighbours share a transaction until their keys are too many', () => {
  const steps = planOf(
    [
      ['SET', 'a', '1'],
      ['GET', 'b'],
      ['INCR', 'a'],
      ['DEL', 'c', 'd'],
      ['SET', 'e', '1'],
    ],
    3,
  );
  assert.equal(
    steps.map(step => (step.kind === 'transaction' ? step.keys : step.kind)),
    [
      ['a', 'b'],
      ['c', 'd', 'e'],
    ],
  );
});

test('commands about all keys stand alone, and what is not offered is refused, in their places', () => {
  const steps = planOf(
    [
      ['SET', 'a', '1'],
      ['DBSIZE'],
      ['RANDOMKEY'],
      ['SET', 'b', '1'],
      ['MGET', 'a', 'b', 'c', 'd'],
      ['FLUSHALL'],
    ],
    3,
  );
  assert.equal(
    steps.map(({ kind }) => kind),
    ['transaction', 'keyspace', 'refused', 'transaction', 'refused', 'keyspace'],
  );
});

test('records of a batch make a batch of their own', () => {
  const whole = batch([
    ['SET', 'a', '1'],
    ['LPUSH', 'l', 'x', 'y'],
    ['GET', 'a'],
  ]);
  const records = recordsOf(whole);
  const part = recordsOf(batchOf(whole, records.slice(1, 2), 77));
  assert.equal(
    part.map(({ keys, commands }) => [keys, commands.map(({ command, args }) => [command?.name, args])]),
    [[['l'], [['lpush', ['l', 'x', 'y']]]]],
  );
});

test('those that share a key take turns, others do not wait', async () => {
  const turns = new KeyLocks();
  const log: string[] = [];
  const gates = new Map<string, () => void>();
  const take = (name: string, keys: readonly string[]) =>
    turns.take(keys, async () => {
      log.push(name);
      await new Promise<void>(resolve => gates.set(name, resolve));
      if (name === 'first') throw new Error('failed');
    });
  const first = take('first', ['a', 'b']);
  const second = take('second', ['b', 'c']);
  const third = take('third', ['c']);
  const alone = take('alone', ['d']);
  const turn = () => new Promise(resolve => setImmediate(resolve));
  await turn();
  assert.equal(log, ['first', 'alone']);
  gates.get('first')?.();
  await first.catch(() => undefined);
  await turn();
  assert.equal(log, ['first', 'alone', 'second']);
  gates.get('second')?.();
  await second;
  await turn();
  assert.equal(log, ['first', 'alone', 'second', 'third']);
  gates.get('third')?.();
  gates.get('alone')?.();
  await Promise.all([third, alone]);
});

test('the oldest cursor is forgotten when there are too many', () => {
  const cursors = new ScanCursors();
  const first = cursors.open('a');
  assert.is(cursors.find(first), 'a');
  assert.is(cursors.find('0'), null);
  for (let at = 0; at < 10_000; at++) cursors.open(String(at));
  assert.is(cursors.find(first), undefined);
});

/** Errors of etcd 3.4 to 3.7 and of gRPC, with the resulting outcome of a transaction. */
const ANSWERS: readonly (readonly [string, FailureKind])[] = [
  ['3 INVALID_ARGUMENT: etcdserver: request is too large', 'refused'],
  ['8 RESOURCE_EXHAUSTED: grpc: received message larger than max (2 vs. 1)', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: too many operations in txn request', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: duplicate key given in txn request', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: key is not provided', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: value is provided', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: lease is provided', 'refused'],
  ['8 RESOURCE_EXHAUSTED: etcdserver: too many requests', 'refused'],
  ['8 RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded', 'unknown'],
  ['Lease 5 NOT_FOUND: etcdserver: requested lease not found is expired or revoked', 'lease-gone'],
  ['9 FAILED_PRECONDITION: etcdserver: lease already exists', 'refused'],
  ['11 OUT_OF_RANGE: etcdserver: too large lease TTL', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: key not found', 'refused'],
  ['11 OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted', 'refused'],
  ['11 OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision', 'refused'],
  ['7 PERMISSION_DENIED: etcdserver: permission denied', 'refused'],
  ['3 INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password', 'refused'],
  ['9 FAILED_PRECONDITION: etcdserver: authentication is not enabled', 'refused'],
  ['16 UNAUTHENTICATED: etcdserver: invalid auth token', 'token-old'],
  ['3 INVALID_ARGUMENT: etcdserver: user name is empty', 'token-old'],
  ['3 INVALID_ARGUMENT: etcdserver: revision of auth store is old', 'token-old'],
  ['14 UNAVAILABLE: etcdserver: rpc not supported for learner', 'elsewhere'],
  ['9 FAILED_PRECONDITION: etcdserver: rpc not supported for learner', 'elsewhere'],
  ['14 UNAVAILABLE: etcdserver: not capable', 'elsewhere'],
  ['14 UNAVAILABLE: etcdserver: no leader', 'elsewhere'],
  ['15 DATA_LOSS: etcdserver: corrupt cluster', 'refused'],
  ['14 UNAVAILABLE: No connection established. Last error: connect ECONNREFUSED', 'never-sent'],
  ['14 UNAVAILABLE: etcdserver: leader changed', 'unknown'],
  ['14 UNAVAILABLE: etcdserver: server stopped', 'unknown'],
  ['14 UNAVAILABLE: etcdserver: request timed out', 'unknown'],
  ['14 UNAVAILABLE: etcdserver: request timed out, possibly due to previous leader failure', 'unknown'],
  ['14 UNAVAILABLE: etcdserver: unhealthy cluster', 'unknown'],
  ['14 UNAVAILABLE: Connection dropped', 'unknown'],
  ['4 DEADLINE_EXCEEDED: Deadline exceeded after 1.500s', 'unknown'],
  ['13 INTERNAL: Received RST_STREAM with code 2', 'unknown'],
  ['1 CANCELLED: Cancelled', 'unknown'],
  ['2 UNKNOWN: something new', 'unknown'],
  ['3 INVALID_ARGUMENT: something new', 'unknown'],
  ['8 RESOURCE_EXHAUSTED: something else', 'unknown'],
];

test('only what etcd itself refused, or what never left, is certain: every row of the table', () => {
  for (const [message, kind] of ANSWERS) assert.is(failureOf(new Error(message)).code, kind, message);
  for (const { text } of ETCD_ERRORS) {
    assert.ok(
      ANSWERS.some(([message]) => message.includes(text)),
      `no answer for "${text}"`,
    );
  }
});

test('docs/operate/etcd.md names every command that is not offered, or that etcd serves in another way', () => {
  const page = readProjectText(new URL('../../../docs/operate/etcd.md', import.meta.url));
  for (const [name, why] of NOT_SUPPORTED) {
    assert.ok(commandNamed(name) !== undefined, `${name} is no command`);
    const row = page.split('\n').find(line => line.endsWith(`| ${why} |`)) ?? '';
    assert.ok(row.includes(`\`${name.toUpperCase()}\``), `${name} is not in docs/operate/etcd.md`);
  }
  for (const { name } of COMMANDS.filter(isOfKeyspace))
    assert.ok(page.includes(`\`${name.toUpperCase()}\``), name);
});

/** Commands without data in etcd: there is only one database, and the gateway stores the scripts. */
const WITHOUT_DATA: ReadonlySet<string> = new Set(['select', 'swapdb', 'script']);

test('every command of the table is offered by its keys, as one about all keys, or refused', () => {
  for (const command of COMMANDS) {
    const { name, keys } = command;
    const isKnown =
      keys !== null || WITHOUT_DATA.has(name) || isOfKeyspace(command) || NOT_SUPPORTED.has(name);
    assert.ok(isKnown, `${name} has no keys, and nothing says how etcd serves it`);
  }
});

test.run();
