/**
 * Tests where an element returns that reached no client, after other clients have edited or replaced its key.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LONG_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import { isLong } from '../../../helpers/long-form.ts';
import { testSeed } from '../../../helpers/test-seed.ts';
import { Random } from '../random/random.ts';
import { Replica, type Words } from '../replica.ts';
import { ListModel } from './list-model.ts';
import { WaitingReplica } from './waiting-replica.ts';

const SEEDS = isLong ? 2000 : 40;
const KEYS = ['a', 'b'];
const ENDS = ['LEFT', 'RIGHT'];
/** Few texts, so that a search for an equal item finds the wrong one. */
const TEXTS = ['x', 'y', 'z', 'w'];

function randomEdit(random: Random): Words {
  const key = random.pick(KEYS);
  const text = (): string => random.pick(TEXTS);
  const push = [random.pick(['LPUSH', 'RPUSH']), key, ...random.several(4, text)];
  return random.pick<Words>([
    push,
    push,
    push,
    [random.pick(['LPOP', 'RPOP']), key, String(1 + random.draw(2))],
    ['LMOVE', key, random.pick(KEYS), random.pick(ENDS), random.pick(ENDS)],
    ['LREM', key, String(random.draw(5) - 2), text()],
    ['LINSERT', key, random.pick(['BEFORE', 'AFTER']), text(), text()],
    ['LSET', key, String(random.draw(5) - 2), text()],
    ['LTRIM', key, String(random.draw(2)), String(-1 - random.draw(2))],
    random.draw(4) === 0 ? ['DEL', key] : push,
  ]);
}

/** Runs its arguments as a command, and then exceeds a limit, which undoes the command. */
const UNDONE = "redis.pcall(unpack(ARGV)) return string.rep('x', 2 ^ 31)";

test('after random edits, each item returns to the place that it has in a list that only hides it', () => {
  for (let seed = testSeed(); seed < testSeed() + SEEDS; seed++) {
    const random = new Random(seed);
    const model = new ListModel();
    const replica = new WaitingReplica();
    const restarting = new Replica();
    const holders: number[] = [];
    const edit = (): void => {
      const words = randomEdit(random);
      replica.run(...words);
      model.run(words);
    };
    const take = (id: number): void => {
      const key = random.pick(KEYS);
      const end = random.pick(ENDS);
      const to = random.draw(2) === 0 ? { key: random.pick(KEYS), end: random.pick(ENDS) } : undefined;
      const count = to === undefined ? 1 + random.draw(3) : 1;
      if (model.texts(key).length === 0) {
        edit();
        return;
      }
      const line =
        to === undefined
          ? `BLMPOP 0 1 ${key} ${end} COUNT ${count}`
          : `BLMOVE ${key} ${to.key} ${end} ${to.end} 0`;
      replica.wait(id, line, { mayTake: true });
      model.take(id, key, end, count, to);
      holders.push(id);
    };
    const end = (): void => {
      if (holders.length < 4) {
        edit();
        return;
      }
      const [id = 0] = holders.splice(random.draw(holders.length), 1);
      if (random.draw(5) === 0) replica.release([id]);
      else {
        replica.send('leave', id);
        model.giveBack(id);
      }
    };
    const undo = (): void => void replica.run('EVAL', UNDONE, '0', ...randomEdit(random));
    for (let step = 1; step <= 80; step++) {
      random.pick([edit, edit, edit, take, take, take, end, end, end, undo])(step);
      const when = `seed ${seed}, step ${step}`;
      for (const key of KEYS) assert.is(replica.list(key), model.texts(key).join(), when);
      restarting.apply(replica.lastBatch);
      assert.is(restarting.machine.hash(), replica.machine.hash(), when);
      if (random.draw(16) === 0) restarting.restart();
    }
  }
});

test('an item keeps its place through edits that are long enough to pause', () => {
  const replica = new WaitingReplica();
  const filler = Array.from({ length: LONG_ELEMENTS + 2 }, () => 'filler');
  replica.wait(1, 'BLPOP q 0');
  replica.run('RPUSH', 'q', 'taken', 'behind', ...filler);
  replica.run('LPUSH', 'q', 'front', ...filler, ...filler);
  replica.do(`LPOP q ${filler.length}`);
  replica.do('LINSERT q AFTER front second');
  replica.do('LREM q 0 filler');
  replica.send('leave', 1);
  assert.is(replica.list('q'), 'front,second,taken,behind');
});

/** Lets a client take the only element of `q`, runs the lines, and lets the client leave. */
function returnAfter(type: 'list' | 'zset', lines: string): WaitingReplica {
  const replica = new WaitingReplica();
  for (const line of ['RPUSH list other', 'ZADD zset 2 other', 'SET text abc']) replica.do(line);
  replica.wait(1, type === 'list' ? 'BLPOP q 0' : 'BZPOPMIN q 0');
  replica.do(type === 'list' ? 'RPUSH q taken' : 'ZADD q 1 taken');
  for (const line of lines.split('; ')) {
    const words = line.split(' ').map(word => (word === 'DUMP' ? String(replica.read('DUMP', type)) : word));
    const reply = replica.run(...words.map(word => (word === 'SAME' ? type : word)));
    assert.not.match(JSON.stringify(reply), 'error', line);
  }
  replica.send('leave', 1);
  return replica;
}

const contentOf = (replica: WaitingReplica, type: 'list' | 'zset'): string =>
  String(replica.read(type === 'list' ? 'LRANGE' : 'ZRANGE', 'q', '0', '-1'));

for (const type of ['list', 'zset'] as const) {
  test(`an element of a ${type} does not return after a command has replaced the value of its key`, () => {
    for (const lines of [
      'SORT none STORE q',
      'SORT list ALPHA STORE q',
      'ZUNIONSTORE q 1 zset',
      'ZINTERSTORE q 1 none',
      'ZRANGESTORE q none 0 -1',
      'SUNIONSTORE q none',
      'BITOP OR q none',
      'GEOSEARCHSTORE q none FROMLONLAT 0 0 BYRADIUS 1 km',
      'COPY SAME q REPLACE',
      'RESTORE q 0 DUMP REPLACE',
      'RESTORE q 1 DUMP REPLACE ABSTTL',
      'DELEX q',
      'SET q text; GETDEL q',
      'MSET q text; GETEX q PXAT 1',
      'SETRANGE q 100000 x; GETDEL q',
      'RENAME text q; RENAME q text',
      'SADD q member; SPOP q',
      'HSET q field 1; HDEL q field',
      type === 'list' ? 'ZADD q 1 member; ZPOPMIN q' : 'RPUSH q item; LPOP q',
      'PEXPIREAT q 0',
      'PEXPIRE q 0 NX',
    ]) {
      assert.not.match(contentOf(returnAfter(type, lines), type), 'taken', lines);
    }
  });

  test(`an element of a ${type} returns after a command that would not have removed it`, () => {
    for (const [lines, content] of [
      ['RENAMENX SAME q', 'taken,other'],
      ['COPY SAME q', 'taken,other'],
      ['RESTORE q 0 DUMP', 'taken,other'],
      ['COPY SAME q; RENAME q away', 'taken'],
      ['COPY SAME q; MOVE q 1', 'taken'],
      ['PEXPIRE q 0 XX', 'taken'],
      ['SET q text XX; GETDEL q; DELEX q IFEQ text', 'taken'],
    ] as const) {
      assert.is(contentOf(returnAfter(type, lines), type), content, lines);
    }
  });
}

test('PERSIST reaches an element that is reserved', () => {
  assert.is(returnAfter('list', 'PEXPIRE q 100; PERSIST q').read('PTTL', 'q'), -1);
});

test('a returned element gives its TTL to a missing key, but not to a list that another client has created', () => {
  assert.is(returnAfter('list', 'PEXPIRE q 100').read('PTTL', 'q'), 100);
  const replica = returnAfter('list', 'PEXPIRE q 100; RPUSH q new');
  assert.is(replica.read('PTTL', 'q'), -1);
  replica.tick(200);
  assert.is(replica.list('q'), 'taken,new');
});

test('an entry does not return to another stream with the same name and ids', () => {
  const replica = new WaitingReplica();
  const create = (key: string): void => {
    replica.do(`XGROUP CREATE ${key} g 0 MKSTREAM`);
    replica.do(`XADD ${key} 1-1 job a`);
  };
  const unread = (key: string): string =>
    JSON.stringify(replica.do(`XREADGROUP GROUP g ada STREAMS ${key} >`));
  for (const key of ['replaced', 'kept']) create(key);
  replica.wait(1, 'XREADGROUP GROUP g ada BLOCK 0 STREAMS replaced kept > >');
  replica.do('DEL replaced');
  create('replaced');
  assert.match(unread('replaced'), '1-1');
  replica.restart();
  replica.send('leave', 1);
  assert.not.match(unread('replaced'), '1-1');
  assert.match(unread('kept'), '1-1');
});

test.run();
