/**
 * Tests which keyspace events exist, and their names.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { formatEventClasses, parseEventClasses } from '../../../../src/cluster/gateway/config/key-events.ts';
import { inMemoryOnly, RawClient, startGateway, until } from '../helpers.ts';

const test = suite('key events');

test('notify-keyspace-events is written back as Redis 7.0 does', () => {
  const given = {
    AKE: 'AKE',
    KEA: 'AKE',
    Egx: 'gxE',
    '': '',
    g$lshzxetdKE: 'AKE',
    Elg: 'glE',
    KEmn: 'nKEm',
    KEAmn: 'AKEm',
  };
  for (const [text, expected] of Object.entries(given)) {
    const classes = parseEventClasses(text);
    assert.is(classes === null ? null : formatEventClasses(classes), expected, text);
  }
  assert.is(parseEventClasses('q'), null);
});

/** Commands with the events that they cause, in order. `new` comes first if the key is new. */
const TOLD = `
set a 1 | new a, set a
set a 1 ex 100 | set a, expire a
getex a persist | persist a
getex a px 100000 | expire a
decrby a 5 | incrby a
rename a b | rename_from a, new b, rename_to b
move b 3 | move_from b
rpush l 1 2 3 4 5 6 | new l, rpush l
lmove l m left right | lpop l, new m, rpush m
lmove l l right left | lpush l, rpop l
rpoplpush l m | rpop l, lpush m
lmpop 2 none l right | rpop l
ltrim l 9 1 | ltrim l, del l
lpop m 2 | lpop m, del m
sadd s x | new s, sadd s
smove s t x | srem s, del s, new t, sadd t
zadd z 1 a 2 b 3 c | new z, zadd z
zadd z xx incr 1 a | zincr z
zadd z 1 incr | zadd z
zmpop 1 z max | zpopmax z
xgroup create x g 0 mkstream | new x, xgroup-create x
xadd x 1 f v | xadd x
xadd x maxlen 5 2 f v | xadd x
xreadgroup group g ann count 1 streams x > | xgroup-createconsumer x
xreadgroup group g ann count 1 streams x > |
xclaim x g ben 0 1 | xgroup-createconsumer x
xack x g 1 |
xadd x maxlen 1 3 f v | xadd x, xtrim x
xtrim x maxlen 1 |
xgroup delconsumer x g ben | xgroup-delconsumer x
xgroup destroy x g | xgroup-destroy x
`;

inMemoryOnly(test)('each change is told by the events that Redis has for it', async () => {
  const { gateway, port } = await startGateway();
  const client = await RawClient.open(port);
  const listener = await RawClient.open(port);
  try {
    client.command('CONFIG', 'SET', 'notify-keyspace-events', 'EAn');
    await client.expect('+OK\r\n');
    listener.command('PSUBSCRIBE', '__keyevent@0__:*');
    await until('subscribed', () => listener.received.endsWith(':1\r\n'));
    for (const line of TOLD.trim().split('\n')) {
      const [command = '', expected = ''] = line.split('|').map(part => part.trim());
      listener.received = '';
      client.command(...command.split(' '));
      await until(`a reply to ${command}`, () => client.received !== '');
      assert.not.match(client.received, /^-/, command);
      client.received = '';
      client.command('PUBLISH', '__keyevent@0__:over', command);
      await until(`the end of ${command}`, () => listener.received.endsWith(`${command}\r\n`));
      const told = [...listener.received.matchAll(/__keyevent@0__:([\w-]+)\r\n\$\d+\r\n([^\r]*)/g)];
      const events = told.map(([, name, key]) => `${name} ${key}`).slice(0, -1);
      assert.is(events.join(', '), expected, command);
      await client.expect(':1\r\n');
    }
  } finally {
    client.close();
    listener.close();
    await gateway.close();
  }
});

test.run();
