/** @module Tests the records of a node's room, and what becomes of the room when its node is silent or starts again. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ByteReader } from '../../../../src/store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../../../src/store/kv/bytes/byte-writer.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { OPCODE_RETURN, WAIT_OPCODES } from '../../../../src/store/kv/commands/log-commands.ts';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import { OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { NEVER } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { CLAIM_MS } from '../../../../src/store/kv/waiters/reservations.ts';
import { SILENCE_MS } from '../../../../src/store/kv/waiters/waiters.ts';
import { readWaiters } from '../../../../src/store/kv/waiters/waiters-format.ts';
import { stub } from '../../../helpers/stubs.ts';
import { NOW_MS, newState, runLines } from './waiter-parts.ts';

const TAKEN_A = ['taken', ['q', 'a']];

interface RecordOptions {
  readonly origin?: number;
  readonly epoch?: number;
  readonly sequence?: number;
  readonly database?: number;
  readonly floor?: number;
  readonly released?: string;
  readonly claims?: boolean;
  readonly timeoutMs?: number;
}

/** Records come from the first start of node 2, unless their options differ. That start runs this replica. */
function setUp() {
  const { waiters, context, databases } = newState();
  const woken: number[] = [];
  let lastSequence = 100;
  waiters.local = { origin: 2, epoch: 1, listener: { woken: id => woken.push(id), allWoken: () => {} } };
  /** Runs a step of an entry. The check of the state then also notices a hash that is out of date. */
  const step = <Result>(action: () => Result): Result => {
    waiters.hash();
    const result = action();
    waiters.dispatcher.serve();
    waiters.verify();
    return result;
  };
  const beginBatch = (options: RecordOptions, opcode: number | null = null): void => {
    const { origin = 2, epoch = 1, sequence = ++lastSequence } = options;
    step(() => waiters.beginBatch(stub({ origin, epoch, sequence }), opcode));
  };
  const record = (opcode: number, words: readonly string[], options: RecordOptions): Reply => {
    beginBatch(options, opcode);
    context.select(options.database ?? 0);
    return step(() => waiters.execute(opcode, [`${options.floor ?? 0}`, options.released ?? '', ...words]));
  };
  const send = (verb: keyof typeof WAIT_OPCODES, id: number | null, options: RecordOptions = {}): Reply =>
    record(WAIT_OPCODES[verb], id === null ? [] : [`${id}`], options);
  const wait = (id: number, line = 'BLPOP q 0', options: RecordOptions = {}): Reply => {
    const [name = '', ...args] = line.split(' ');
    const head = [id, options.claims === true ? 1 : 0, options.timeoutMs ?? 0, commandNamed(name)?.opcode];
    return record(WAIT_OPCODES.wait, [...head.map(String), ...args], options);
  };
  const run = (lines: string, database = 0): Reply => step(() => runLines(context, lines, database));
  const pass = (milliseconds: number, term = 0): void => {
    databases.shared.nowMs += milliseconds;
    step(() => waiters.afterTime(term));
  };
  const snapshot = (): ByteReader => {
    const out = new ByteWriter(1024, 1024);
    waiters.write(out);
    return new ByteReader(out.copy());
  };
  const stored = () => readWaiters(snapshot(), databases);
  const list = (key = 'q'): string => String(run(`LRANGE ${key} 0 -1`));
  return { waiters, woken, step, beginBatch, send, wait, run, pass, snapshot, stored, list };
}

test('a wait has the database, the time and the batch of its first record, and each of its keys once', () => {
  const { waiters, wait, stored, run, send } = setUp();
  assert.is(waiters.isUnused, true);
  assert.is(wait(4, 'BLPOP a a 1', { database: 3, timeoutMs: 1000, sequence: 7 }), 'waiting');
  wait(5, 'BLPOP a 0', { sequence: 8 });
  const waits = [...(stored().rooms[0]?.waits.values() ?? [])];
  assert.equal(
    waits.map(each => [each.id, each.ordinal, each.database, each.sinceMs, each.untilMs, each.sequence]),
    [
      [4, 1, 3, NOW_MS, NOW_MS + 1000, 7],
      [5, 2, 0, NOW_MS, NEVER, 8],
    ],
  );
  assert.equal([waits[0]?.args, waiters.isUnused], [['a', 'a', '1'], false]);
  run('RPUSH a job', 3);
  assert.equal(send('claim', 4), ['taken', ['a', 'job']]);
});

test('a wait keeps its database when its record ends the silence of clients in another one', () => {
  const { wait, run, pass } = setUp();
  run('RPUSH q other', 1);
  run('RPUSH q a');
  wait(1, 'BLPOP q 0', { database: 1 });
  pass(CLAIM_MS);
  assert.equal(wait(2, 'BLPOP q 0', { claims: true }), TAKEN_A);
});

test('a command that is unknown or does not block begins no wait', () => {
  const { waiters, wait } = setUp();
  assert.equal([wait(1, 'LPOP q'), wait(2, 'UNKNOWN q'), waiters.dispatcher.size], ['gone', 'gone', 0]);
});

test('the floor only rises, and the room remembers only the ids above it', () => {
  const { send, wait, stored } = setUp();
  const memory = () => stored().rooms.map(({ floor, used }) => [floor, ...used]);
  for (const id of [2, 3, 4]) send('leave', id);
  assert.is(send('release', null, { floor: 3 }), OK);
  assert.equal(memory(), [[3, 4]]);
  for (const floor of [2, Number.NaN]) send('claim', 3, { floor });
  assert.equal(memory(), [[3, 4]]);
  assert.equal([wait(2), wait(3), wait(4), wait(5)], ['gone', 'gone', 'gone', 'waiting']);
});

test('only log.wait begins a wait, and only its flag lets it claim', () => {
  const { waiters, step, beginBatch, wait, run } = setUp();
  run('RPUSH q a');
  const words = (id: number) => ['0', '', `${id}`, '1', '0', `${commandNamed('blpop')?.opcode}`, 'q', '0'];
  beginBatch({});
  assert.is(
    step(() => waiters.execute(WAIT_OPCODES.claim, words(1))),
    'gone',
  );
  assert.equal([wait(2), wait(2)], ['reserved', 'reserved']);
  assert.is(
    step(() => waiters.execute(WAIT_OPCODES.timeout, words(2))),
    'reserved',
  );
  assert.equal(wait(2, 'BLPOP q 0', { claims: true }), TAKEN_A);
});

test('an error of a new wait needs no claim, but an error of a waiting client does', () => {
  const { wait, run } = setUp();
  const move = 'BLMOVE q text LEFT LEFT 0';
  run('SET text x');
  assert.equal([wait(1, 'BLPOP text 0'), wait(2, move)], [['taken', WRONG_TYPE], 'waiting']);
  run('RPUSH q a');
  assert.is(wait(2, move), 'reserved');
});

test('a timeout removes only a client without a result', () => {
  const { waiters, send, wait, run } = setUp();
  for (const id of [1, 2]) wait(id);
  run('RPUSH q a');
  assert.equal([send('timeout', 1), send('timeout', 2), waiters.dispatcher.size], ['reserved', 'gone', 1]);
});

test('a record counts if its batch is not older than the newest batch of its wait', () => {
  const { send, wait, run } = setUp();
  run('RPUSH q a');
  wait(1, 'BLPOP q 0', { sequence: 5 });
  send('accept', 1, { sequence: 9 });
  const replies = [7, 8, 9].map(sequence => send('claim', 1, { sequence }));
  assert.equal(replies, ['reserved', 'reserved', TAKEN_A]);
});

test('only log.accept claims an element because the same batch has pushed it', () => {
  const { waiters, step, beginBatch, wait, run } = setUp();
  wait(1);
  beginBatch({});
  run('RPUSH q a');
  const execute = (opcode: number) => step(() => waiters.execute(opcode, ['0', '', '1']));
  assert.equal([execute(WAIT_OPCODES.timeout), execute(WAIT_OPCODES.accept)], ['reserved', TAKEN_A]);
});

test('a release removes only claimed results, and any record can carry it', () => {
  const { send, wait, run, stored, list } = setUp();
  run('RPUSH q a b c d');
  for (const id of [1, 2, 3]) wait(id, 'BLPOP q 0', { claims: true });
  for (const id of [4, 5]) wait(id);
  assert.is(send('claim', 5, { released: '1 3 4 5 6' }), 'waiting');
  assert.equal([[...(stored().rooms[0]?.waits.keys() ?? [])], list()], [[2, 4, 5], '']);
});

test('a client that leaves takes no element when its record ends the silence', () => {
  const { woken, send, wait, run, pass, list } = setUp();
  run('RPUSH q a');
  wait(1);
  pass(CLAIM_MS);
  assert.equal([send('leave', 1), list(), woken], ['gone', 'a', []]);
});

test('a release ends the silence of its node', () => {
  const { woken, send, wait, run, pass, list } = setUp();
  run('RPUSH q a');
  wait(1);
  pass(CLAIM_MS);
  send('release', null);
  assert.equal([list(), woken], ['', [1]]);
});

test('a node hears only of the waits of its own start', () => {
  for (const [local, expected] of [
    [{ origin: 2, epoch: 1 }, [1]],
    [{ origin: 3, epoch: 1 }, [2]],
    [{ origin: 2, epoch: 2 }, []],
    [{ origin: 1, epoch: 2 }, []],
    [null, []],
  ] as const) {
    const { waiters, woken, wait, run } = setUp();
    waiters.local = local && waiters.local && { ...waiters.local, ...local };
    wait(1);
    wait(2, 'BLPOP q 0', { origin: 3 });
    run('RPUSH q a b');
    assert.equal(woken, expected);
  }
});

test('a node has earlier waits only if a room of an earlier start or an earlier id has clients', () => {
  const { waiters, send, wait } = setUp();
  wait(1, 'BLPOP q 0', { origin: 258, epoch: 5 });
  const has = (origin: number, epoch: number) => waiters.hasWaitsBefore({ origin, epoch });
  assert.equal([has(258, 6), has(514, 1)], [true, true]);
  assert.equal([has(258, 5), has(258, 4), has(2, 9), has(259, 6)], [false, false, false, false]);
  send('leave', 1, { origin: 258, epoch: 5 });
  assert.is(has(258, 6), false);
});

test('only a numbered batch of a later start closes a room', () => {
  for (const [options, opcode, isClosed] of [
    [{ origin: 258, epoch: 6 }, null, true],
    [{ origin: 514, epoch: 1, sequence: 1 }, null, true],
    [{ origin: 258, epoch: 6, sequence: 0 }, null, false],
    [{ origin: 258, epoch: 6 }, OPCODE_RETURN, false],
    [{ origin: 258, epoch: 5 }, null, false],
    [{ origin: 258, epoch: 4 }, null, false],
    [{ origin: 259, epoch: 6 }, null, false],
  ] as const) {
    const { waiters, beginBatch, wait, run, list } = setUp();
    run('RPUSH q a');
    wait(1, 'BLPOP q 0', { origin: 258, epoch: 5 });
    beginBatch(options, opcode);
    assert.equal([waiters.isUnused, list()], [isClosed, isClosed ? 'a' : ''], JSON.stringify(options));
  }
});

test('a late record of an earlier start changes nothing', () => {
  const { waiters, send, wait } = setUp();
  wait(1, 'BLPOP q 0', { epoch: 2 });
  const hash = waiters.hash();
  assert.equal([send('leave', 1), wait(2), waiters.hash()], ['gone', 'gone', hash]);
});

test('log.return is answered with OK, whether or not it finds a room or has ids', () => {
  const { waiters, step, beginBatch, wait, run, list } = setUp();
  run('RPUSH q a b');
  wait(1, 'BLPOP q 0', { claims: true });
  wait(2);
  for (const _ of [1, 2]) {
    beginBatch({ epoch: 2 }, OPCODE_RETURN);
    assert.equal([step(() => waiters.returnUndelivered(['1'])), list(), waiters.isUnused], [OK, 'b', true]);
  }
});

test('the ordinals begin anew only when the last room closes', () => {
  const { beginBatch, send, wait, stored } = setUp();
  wait(1);
  send('release', null, { origin: 3 });
  beginBatch({ epoch: 2 });
  assert.is(stored().lastOrdinal, 1);
  beginBatch({ origin: 3, epoch: 2 });
  assert.is(stored().lastOrdinal, 0);
});

test('a node falls silent at the moment at which its claim is due, and only a new term delays that', () => {
  const { waiters, wait, run, pass, stored, list } = setUp();
  run('RPUSH q a');
  wait(1);
  pass(500, 3);
  assert.equal([waiters.nextDeadlineMs, stored().term], [NOW_MS + 500 + CLAIM_MS, 3]);
  pass(CLAIM_MS - 1, 3);
  assert.is(list(), '');
  pass(1, 3);
  assert.equal([list(), stored().rooms[0]?.silentSinceMs], ['a', NOW_MS + 500 + CLAIM_MS]);
});

test('the elements of several failed nodes move on in the order of these nodes, on every replica', () => {
  for (const failure of ['silence', 'backup']) {
    const { waiters, step, wait, run, pass, list } = setUp();
    for (const origin of [4, 2, 3]) {
      run(`RPUSH from${origin} ${origin}; PEXPIRE from${origin} 100`);
      wait(1, `BLPOP from${origin} 0`, { origin });
    }
    for (const id of [4, 2, 3]) wait(id, `BLMOVE from${id} done LEFT RIGHT 0`, { origin: 9 });
    pass(failure === 'silence' ? CLAIM_MS : 100);
    if (failure === 'backup') step(() => waiters.clear());
    assert.is(list('done'), '2,3,4', failure);
  }
});

test('a restored backup leaves no work for the dispatcher', () => {
  const { waiters, wait, run } = setUp();
  run('RPUSH q a');
  wait(1);
  waiters.clear();
  assert.equal([waiters.isUnused, waiters.dispatcher.hasReady], [true, false]);
});

test('after an hour of silence, the clients without a result are dropped and woken', () => {
  const { waiters, woken, send, wait, run, pass } = setUp();
  run('RPUSH q a b');
  wait(1, 'BLPOP q 0', { claims: true });
  wait(2);
  wait(1, 'BLPOP other 0', { origin: 3 });
  pass(CLAIM_MS);
  pass(SILENCE_MS - 1);
  assert.equal([waiters.dispatcher.size, woken], [3, []]);
  pass(1);
  assert.equal([waiters.dispatcher.size, woken], [2, [2]]);
  assert.equal([send('claim', 1), send('claim', 2)], [TAKEN_A, 'gone']);
});

test('a snapshot has the rooms by node, and restores the order of arrival over all rooms', () => {
  const source = setUp();
  for (const origin of [3, 258, 1]) source.wait(1, 'BLPOP q 0', { origin });
  source.pass(0, 4);
  assert.equal(
    source.stored().rooms.map(({ origin }) => origin),
    [1, 3, 258],
  );
  const { waiters, send, run } = setUp();
  waiters.read(source.snapshot());
  assert.is(waiters.hash(), source.waiters.hash());
  run('RPUSH q a b c');
  assert.equal(
    [3, 258, 1].map(origin => String(send('claim', 1, { origin }))),
    ['taken,q,a', 'taken,q,b', 'taken,q,c'],
  );
});

test('the hash follows each change, and is computed once in between', () => {
  const { waiters, wait, run, pass } = setUp();
  const hashes = [() => wait(1), () => run('RPUSH q a'), () => pass(0, 2), () => run('DEL q')].map(change => {
    change();
    return waiters.hash();
  });
  assert.is(new Set(hashes).size, hashes.length);
  waiters.write = () => assert.unreachable('the hash is computed again');
  assert.is(waiters.hash(), hashes.at(-1));
});

test.run();
