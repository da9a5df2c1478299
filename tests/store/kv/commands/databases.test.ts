/**
 * Tests databases: which data belongs to one database, which is shared by all, and that clients of database 0 see no effect of the others.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { randomCommands } from '../random/random-commands.ts';
import { appendWords, Replica, takeChunks } from '../replica.ts';

const opcodeOf = (name: string): number => commandNamed(name)?.opcode ?? 0;

function restored(replica: Replica): Replica {
  const restorer = new Restorer();
  for (const chunk of takeChunks(replica.machine, 1000)) restorer.push(chunk);
  const copy = new Replica();
  copy.machine.restore(restorer.finish());
  return copy;
}

test('a record can change the database for itself, never for the next one', () => {
  const replica = new Replica();
  const { builder } = replica;
  builder.database = 3;
  builder.openGroup([]);
  builder.append(opcodeOf('select'), ['5']);
  builder.append(opcodeOf('set'), ['k', 'five']);
  builder.closeGroup();
  builder.append(opcodeOf('set'), ['k', 'three']);
  replica.applyBuilt();
  const values = [0, 3, 5].map(database => replica.machine.readWords(['get', 'k'], 0, database));
  assert.equal(values, [null, 'three', 'five']);
});

test('what was looked up ahead is not used after the database was swapped or flushed', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'zero');
  replica.run('select', '1');
  replica.run('set', 'k', 'one');
  const replies = replica.runAll([
    ['swapdb', '0', '1'],
    ['get', 'k'],
    ['append', 'k', '!'],
    ['flushdb'],
    ['get', 'k'],
  ]);
  assert.equal(replies.slice(1), ['zero', 5, { kind: 'simple', text: 'OK' }, null]);
});

test('a watched key is that of its own database, also after a swap', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'zero');
  let version = replica.machine.versionOf('k');
  const isExecuted = (database: number): boolean => {
    replica.builder.database = 2;
    replica.builder.openGroup([{ key: 'k', version, database }]);
    replica.builder.closeGroup();
    return Array.isArray(replica.applyBuilt().replies[0]);
  };
  assert.equal([isExecuted(0), isExecuted(1), isExecuted(2)], [true, false, false]);
  replica.run('swapdb', '0', '1');
  assert.equal([isExecuted(0), isExecuted(1)], [false, false]);
  version = replica.machine.versionOf('k', 1);
  assert.equal([isExecuted(0), isExecuted(1)], [false, true]);
});

test('a key expires in the database that it moved to', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v', 'px', '500');
  assert.is(replica.run('move', 'k', '7'), 1);
  replica.run('select', '7');
  assert.is(replica.run('get', 'k'), 'v');
  replica.tick(1_000);
  assert.is(replica.machine.keyCount, 0);
});

test('the hash of a store that uses number 0 alone does not know of databases, and tells others apart', () => {
  const [plain, visited, moved] = [new Replica(), new Replica(), new Replica()];
  for (const replica of [plain, visited, moved]) replica.run('set', 'k', 'v');
  visited.machine.readWords(['get', 'k'], 0, 9);
  assert.is(visited.machine.hash(), plain.machine.hash());
  moved.run('move', 'k', '1');
  const one = moved.machine.hash();
  moved.run('swapdb', '1', '2');
  assert.is.not(moved.machine.hash(), one);
});

test('a snapshot that is made while keys change, move and swap holds every database as it was at the beginning', () => {
  const replica = new Replica();
  for (const words of randomCommands(11, 3_000)) replica.run(...words);
  const hash = replica.machine.hash();
  const cursor = replica.machine.beginSnapshot();
  const restorer = new Restorer();
  const meanwhile = randomCommands(12, 3_000, ['databases', 'lists', 'sets']);
  for (let chunk = cursor.next(500); chunk !== null; chunk = cursor.next(500)) {
    restorer.push(chunk);
    for (const words of meanwhile.splice(0, 40)) replica.run(...words);
  }
  const copy = new Replica();
  copy.machine.restore(restorer.finish());
  assert.is(copy.machine.hash(), hash);
});

test('after a snapshot all databases answer as before, and go on alike', () => {
  const replica = new Replica();
  for (const words of randomCommands(13, 2_000, ['databases'])) replica.run(...words);
  const copy = restored(replica);
  for (const [i, words] of randomCommands(14, 500, ['databases']).entries()) {
    replica.builder.database = i % 3;
    appendWords(replica.builder, words);
    const data = replica.builder.finish(2, 1, i + 1);
    assert.equal(copy.apply(data).replies, replica.apply(data).replies, words.join(' '));
  }
  assert.is(copy.machine.hash(), replica.machine.hash());
});

test.run();
