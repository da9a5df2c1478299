/** @module Tests the bytes of blocked clients and gaps in a snapshot, and the replies to their records. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ByteReader } from '../../../../src/store/kv/bytes/byte-reader.ts';
import { ByteWriter } from '../../../../src/store/kv/bytes/byte-writer.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { writeReply } from '../../../../src/store/kv/replies/reply-codec.ts';
import { Databases } from '../../../../src/store/kv/store/databases.ts';
import { statusOf, statusReply } from '../../../../src/store/kv/waiters/wait-records.ts';
import { readWaiters, writeWaiters } from '../../../../src/store/kv/waiters/waiters-format.ts';

const BLPOP = commandNamed('blpop');

/** Writes two rooms and one key by the grammar of the format. */
function bytesOf({ opcode = BLPOP?.opcode ?? 0, state = 0 } = {}): Buffer {
  const out = new ByteWriter(1024, 1024);
  const numbers = (...values: readonly number[]): void => {
    for (const value of values) out.f64(value);
  };
  const counted = (count: number, ...values: readonly number[]): void => {
    out.u32(count);
    numbers(...values);
  };
  const wait = (id: number, ordinal: number): void => {
    numbers(id, ordinal, 100, 200, 30);
    out.u16(3);
    out.u16(opcode);
    out.u32(4);
    for (const arg of ['a', 'b', 'a', '0']) out.text(arg);
  };
  numbers(7, 22); // term, last ordinal
  out.u32(2);
  out.u32(258); // the first room
  numbers(4, 10, -1);
  counted(2, 11, 12);
  out.u32(2);
  wait(11, 21);
  out.u8(1);
  writeReply(out, ['a', 'job']);
  out.u8(state);
  numbers(2100);
  wait(12, 22);
  out.u8(0);
  out.u32(3); // the second room
  numbers(5, 0, 0);
  counted(0);
  counted(0);
  out.u32(1); // the keys with gaps
  out.u16(3);
  out.text('a');
  numbers(900);
  counted(1, 6); // one place, at position 6
  counted(1, 21); // one gap, of wait 21
  out.text('list');
  numbers(800, 2, 5);
  counted(1, 4, 19); // the moved items of the run
  counted(2, 19, 20); // the movers
  counted(1, 8, 20); // the moved items of the key
  return out.copy();
}

const read = (bytes: Uint8Array) => readWaiters(new ByteReader(bytes), new Databases());

test('a snapshot has every field of the rooms and their waits', () => {
  const { term, lastOrdinal, rooms } = read(bytesOf());
  assert.equal([term, lastOrdinal], [7, 22]);
  assert.equal(
    rooms.map(room => ({ ...room, used: [...room.used], waits: [...room.waits.keys()] })),
    [
      { origin: 258, epoch: 4, floor: 10, silentSinceMs: null, used: [11, 12], waits: [11, 12] },
      { origin: 3, epoch: 5, floor: 0, silentSinceMs: 0, used: [], waits: [] },
    ],
  );
  const wait = rooms[0]?.waits.get(12);
  assert.ok(wait);
  const { room, command, waiting, ...fields } = wait;
  assert.ok(room === rooms[0] && command === BLPOP && waiting === BLPOP.waiting);
  assert.equal(fields, {
    id: 12,
    ordinal: 22,
    sinceMs: 100,
    untilMs: 200,
    sequence: 30,
    database: 3,
    args: ['a', 'b', 'a', '0'],
    keys: ['a', 'b'],
    result: null,
  });
});

test('a snapshot has every field of the gaps', () => {
  const [owner] = read(bytesOf()).gaps;
  assert.ok(owner);
  assert.equal([owner.store.database, owner.key, owner.deadlineMs], [3, 'a', 900]);
  assert.equal([[...owner.movers], owner.movedItems.entries()], [[19, 20], [{ position: 8, value: 20 }]]);
  const gaps = owner.gaps.get(6)?.map(gap => ({ ...gap, owner: gap.owner === owner }));
  const run = { first: 2, count: 5, movedItems: [{ position: 4, value: 19 }] };
  assert.equal(gaps, [{ owner: true, ordinal: 21, type: 'list', deadlineMs: 800, run }]);
});

for (const [code, state] of ['reserved', 'claimed', 'postponed'].entries()) {
  test(`a ${state} result has the code ${code}, and is written as it was read`, () => {
    const bytes = bytesOf({ state: code });
    const stored = read(bytes);
    assert.equal(stored.rooms[0]?.waits.get(11)?.result, {
      reply: ['a', 'job'],
      state,
      dueMs: 2100,
      batch: null,
    });
    const out = new ByteWriter(1024, 1024);
    writeWaiters(out, stored);
    assert.is(out.copy().toString('hex'), bytes.toString('hex'));
  });
}

test('an unknown state, an unknown command and a command that does not block count as damage', () => {
  for (const [damage, message] of [
    [{ state: 3 }, 'unknown state'],
    [{ opcode: 65_000 }, 'no blocking command'],
    [{ opcode: commandNamed('lpop')?.opcode ?? 0 }, 'no blocking command'],
  ] as const) {
    assert.throws(
      () => read(bytesOf(damage)),
      (error: unknown) => error instanceof RangeError && error.message.includes(message),
    );
  }
});

test('the reply to a record has the status of its wait, and any other reply means that the wait is gone', () => {
  for (const kind of ['waiting', 'reserved', 'postponed', 'gone'] as const)
    assert.equal([statusReply({ kind }), statusOf(kind)], [kind, { kind }]);
  assert.equal(statusReply({ kind: 'taken', reply: 'job' }), ['taken', 'job']);
  for (const reply of ['job', null]) assert.equal(statusOf(['taken', reply]), { kind: 'taken', reply });
  assert.equal(statusOf('other'), { kind: 'gone' });
});

test.run();
