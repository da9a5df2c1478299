/**
 * Tests faults between clients and a node. They affect exactly the commands that they name, and a client never receives the reply to
 * another command.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FaultList } from '../../../../src/cluster/control/clients/fault-list.ts';
import { REDIS_COMMANDS } from '../../../../src/cluster/control/clients/redis-commands.ts';
import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import type { ClientEffect, ClientFaultRequest } from '../../../../src/contract/calls/client-fault.ts';
import { accountOf } from '../../../helpers/accounts.ts';
import { bulk, encode, inMemoryOnly, RawClient, startGateway, type TestGateway, until } from '../helpers.ts';

const test = suite('faults of clients');
const LIST_SEED = 7;

let server: TestGateway;
let list: FaultList;
let clients: RawClient[] = [];

test.before.each(async () => {
  server = await startGateway();
  list = listWithSeed(LIST_SEED);
});
test.after.each(async () => {
  list.dispose();
  for (const client of clients) client.close();
  clients = [];
  await server.gateway.close();
});

const listWithSeed = (seed: number): FaultList => new FaultList({ seed, onExpired: () => spread() });

const spread = (): void => server.gateway.clients.setClientFaults(list.shared);

type Words = Partial<Omit<ClientFaultRequest, 'effect'>>;

/** Sets a fault. `name` is the command that it affects; an empty name means the whole connection. */
function set(effect: ClientEffect, name: string, words: Words = {}): number {
  const commands = name === '' ? null : { name: name === '*' ? null : name, key: null };
  const request = { clients: {}, commands, next: null, probability: 1, forMs: null, ...words, effect };
  const { id } = list.add(request);
  spread();
  return id;
}

async function open(port = server.port): Promise<RawClient> {
  const client = await RawClient.open(port);
  clients.push(client);
  return client;
}

const pipeline = (...commands: readonly string[]): string =>
  commands.map(command => encode(command.split(' '))).join('');

/** Returns the reply to a command, after all earlier commands were answered. */
async function stored(...words: readonly string[]): Promise<string> {
  const client = await open();
  client.command(...words);
  client.command('ping');
  await until('an answer', () => client.received.endsWith('+PONG\r\n'));
  return client.received.slice(0, -'+PONG\r\n'.length);
}

test('a lost reply leaves the command executed and the connection silent, and nothing behind it is executed', async () => {
  set({ kind: 'lose-reply' }, 'lpush', { next: 1 });
  const client = await open();
  client.send(pipeline('set before 1', 'lpush jobs a', 'set behind 1', 'get before'));
  await client.expect('+OK\r\n');
  assert.is(await stored('llen', 'jobs'), ':1\r\n');
  client.command('set', 'later', '1');
  assert.is(await stored('exists', 'before', 'behind', 'later'), ':1\r\n');
  assert.is(client.received, '');
  assert.not.ok(client.closed);
  list.heal();
  spread();
  await until('the silent connection closes', () => client.closed);
  assert.is(client.received, '');
});

test('a lost command leaves no trace', async () => {
  set({ kind: 'lose-command' }, 'set', { next: 1 });
  const client = await open();
  client.send(pipeline('incr n', 'set k v', 'incr n'));
  await client.expect(':1\r\n');
  assert.is(await stored('get', 'k'), '$-1\r\n');
  assert.is(await stored('get', 'n'), bulk('1'));
  assert.is(client.received, '');
  assert.is(await stored('set', 'k', 'w'), '+OK\r\n');
});

for (const [at, answer] of [
  ['before', ''],
  ['amid', '$5\r\nhe'],
  ['after', bulk('hello')],
] as const) {
  test(`a connection that breaks ${at} a reply sends ${JSON.stringify(answer)} of it and ends`, async () => {
    await stored('set', 'k', 'hello');
    set({ kind: 'break', at }, 'get', { next: 1 });
    const client = await open();
    client.send(pipeline('ping', 'get k', 'set behind 1'));
    await until('the end', () => client.closed);
    assert.is(client.received, `+PONG\r\n${answer}`);
    assert.is(await stored('exists', 'behind'), ':0\r\n');
  });
}

test('UNBLOCKED closes the connection after the error, as a demoted Redis does', async () => {
  set({ kind: 'error', code: 'UNBLOCKED' }, 'blpop', { next: 1 });
  const client = await open();
  client.send(pipeline('blpop jobs 0', 'set behind 1'));
  await until('the end', () => client.closed);
  assert.match(client.received, /^-UNBLOCKED force unblock from blocking operation.*\r\n$/);
  assert.is(await stored('exists', 'behind'), ':0\r\n');
});

test('a cut message reaches its subscriber in half, and the publisher stays connected', async () => {
  set({ kind: 'cause', event: 'cut-message' }, 'publish', { next: 1 });
  const [subscriber, publisher] = [await open(), await open()];
  subscriber.send(pipeline('subscribe news'));
  await until('the confirmation', () => subscriber.received.endsWith(':1\r\n'));
  const confirmation = subscriber.received;
  publisher.send(pipeline('publish news rain', 'ping'));
  await until('the end', () => subscriber.closed && publisher.received.endsWith('+PONG\r\n'));
  assert.is(subscriber.received, `${confirmation}*3\r\n$7\r\nmessage\r\n$4`);
});

test('of many clients at several nodes the next three are struck, not one more or less', async () => {
  const others = await Promise.all([startGateway(), startGateway()]);
  const { id } = list.add({
    clients: {},
    commands: { name: 'incr', key: 'n*' },
    effect: { kind: 'lose-reply' },
    next: 3,
    probability: 1,
    forMs: null,
  });
  for (const { gateway } of [server, ...others]) gateway.clients.setClientFaults(list.shared);
  const all = await Promise.all(
    [server, ...others].flatMap(({ port }) => Array.from({ length: 10 }, () => open(port))),
  );
  for (const client of all) client.send(pipeline('incr other', 'incr n', 'echo end'));
  const isOver = (client: RawClient): boolean => client.received.endsWith('end\r\n');
  await until('all others have their answers', () => all.filter(isOver).length === 27);
  assert.is(all.filter(client => /^:\d+\r\n$/.test(client.received)).length, 3);
  assert.equal(
    list.status().map(({ hits, left }) => [hits, left]),
    [[3, 0]],
  );
  assert.ok(server.gateway.clients.clients().every(client => !client.faults.includes(id)));
  for (const { gateway } of others) await gateway.close();
});

test('of many commands only the fourth is struck', async () => {
  set({ kind: 'error', code: 'CLUSTERDOWN' }, 'set', { next: 1, after: 3 });
  const client = await open();
  client.send(pipeline('set a 1', 'get a', 'set b 1', 'set c 1', 'set d 1', 'set e 1'));
  await until('all answers', () => client.received.split('\r\n').length === 8);
  assert.match(client.received, /^\+OK\r\n\$1\r\n1\r\n\+OK\r\n\+OK\r\n-CLUSTERDOWN .*\r\n\+OK\r\n$/);
  assert.equal(
    list.status().map(({ hits, left }) => [hits, left]),
    [[1, 0]],
  );
});

test('a command in a transaction is struck when EXEC executes it', async () => {
  set({ kind: 'lose-reply' }, 'lpush', { next: 1 });
  const client = await open();
  client.send(pipeline('multi', 'lpush jobs a', 'incr n', 'exec', 'incr n'));
  await client.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n');
  assert.is(await stored('llen', 'jobs'), ':1\r\n');
  assert.is(await stored('get', 'n'), bulk('1'));
  assert.is(client.received, '');
});

test('a transaction whose EXEC is refused is not executed, and the next command stands by itself', async () => {
  set({ kind: 'error', code: 'READONLY' }, 'exec', { next: 1 });
  const client = await open();
  client.send(pipeline('multi', 'incr n', 'exec', 'incr n'));
  await until('the answers', () => client.received.endsWith(':1\r\n'));
  assert.match(client.received, /^\+OK\r\n\+QUEUED\r\n-READONLY [^\r]*\r\n:1\r\n$/);
});

test('a refused command was not executed; only after TIMEOUT it was', async () => {
  const client = await open();
  for (const code of ['CLUSTERDOWN', 'LOADING', 'READONLY', 'OOM', 'MOVED'] as const) {
    set({ kind: 'error', code }, 'incr', { next: 1 });
    client.send(pipeline('incr n', 'ping'));
    await until(`${code}, and what comes behind it`, () => client.received.endsWith('+PONG\r\n'));
    assert.match(client.received, new RegExp(`^-${code} [^\\r]+\\r\\n\\+PONG`));
    client.received = '';
  }
  assert.is(await stored('exists', 'n'), ':0\r\n');
  set({ kind: 'error', code: 'TIMEOUT' }, 'incr', { next: 1 });
  client.send(pipeline('incr n', 'incr n'));
  await until('both answers', () => client.received.endsWith(':2\r\n'));
  assert.match(client.received, /^-TIMEOUT outcome unknown[^\r]*\r\n:2\r\n$/);
});

test('what BLPOP waited for is taken, and its reply is lost', async () => {
  set({ kind: 'lose-reply' }, 'blpop', { next: 1 });
  const worker = await open();
  worker.command('blpop', 'jobs', '0');
  await until('it waits', () => server.gateway.clients.clients()[0]?.state === 'waits');
  await stored('rpush', 'jobs', 'a', 'b');
  await until('it is served', () => server.gateway.clients.clients()[0]?.state === 'silent');
  assert.is(await stored('lrange', 'jobs', '0', '-1'), `*1\r\n${bulk('b')}`);
  assert.is(worker.received, '');
});

inMemoryOnly(test)(
  'a reply is only lost when its command was executed: the fault waits for one that is',
  async () => {
    set({ kind: 'lose-reply' }, 'lpush', { next: 1 });
    const client = await open();
    server.engine.mode = { kind: 'refuse', code: 'no-leader' };
    client.command('lpush', 'jobs', 'a');
    await until('the refusal', () => client.received.endsWith('\r\n'));
    assert.match(client.received, /^-CLUSTERDOWN/);
    server.engine.mode = { kind: 'execute' };
    client.received = '';
    client.send(pipeline('watch jobs', 'lpush jobs', 'multi', 'lpush jobs b'));
    await until('the answers', () => client.received.endsWith('+QUEUED\r\n'));
    await stored('set', 'jobs', 'changed');
    client.received = '';
    client.command('exec');
    await client.expect('*-1\r\n');
    await stored('del', 'jobs');
    client.command('lpush', 'jobs', 'c');
    await until('it is struck', () => list.status()[0]?.hits === 1);
    assert.is(await stored('llen', 'jobs'), ':1\r\n');
    assert.is(client.received, '');
  },
);

test('a fault that ends while its command is under way strikes nothing', async () => {
  set({ kind: 'lose-reply' }, 'blpop', { next: 1 });
  const worker = await open();
  worker.command('blpop', 'jobs', '0');
  await until('it waits', () => server.gateway.clients.clients()[0]?.state === 'waits');
  list.heal();
  spread();
  await stored('rpush', 'jobs', 'a');
  await worker.expect(`*2\r\n${bulk('jobs')}${bulk('a')}`);
});

test('a worker that waited in vain has lost nothing', async () => {
  set({ kind: 'lose-reply' }, 'blpop', { next: 1 });
  const worker = await open();
  worker.command('blpop', 'jobs', '0.01');
  await worker.expect('*-1\r\n');
  assert.is(list.status()[0]?.left, 1);
  worker.command('blpop', 'jobs', '0');
  await until('it waits again', () => server.gateway.clients.clients()[0]?.state === 'waits');
  worker.close();
  await until('it is gone', () => server.gateway.clientCount === 0);
  assert.is(list.status()[0]?.left, 1);
});

test('scripts are known by their keys, in RESP3 too', async () => {
  set({ kind: 'lose-reply' }, 'eval', { next: 1, commands: { name: 'eval', key: 'job:*' } });
  const client = await open();
  client.send(
    pipeline('hello 3', 'eval return{1} 1 other:1', 'eval return(redis.call("incr",KEYS[1])) 1 job:1'),
  );
  await until('the first', () => client.received.endsWith('*1\r\n:1\r\n'));
  await until('the second is executed', () => server.gateway.clients.clients()[0]?.state === 'silent');
  assert.is(await stored('get', 'job:1'), bulk('1'));
  assert.ok(client.received.endsWith('*1\r\n:1\r\n'));
});

test('a subscriber that lost a reply stays connected and hears nothing, whatever is published', async () => {
  const client = await open();
  client.send(pipeline('hello 3', 'subscribe news'));
  await until('it listens', () => client.received.endsWith(':1\r\n'));
  client.received = '';
  set({ kind: 'lose-reply' }, 'incr', { next: 1 });
  client.send(pipeline('incr n') + 'x'.repeat(600_000));
  await until('it is struck', () => server.gateway.clients.clients()[0]?.state === 'silent');
  for (let message = 0; message < 3; message++) await stored('publish', 'news', 'a');
  assert.is(client.received, '');
  assert.not.ok(client.closed);
  client.close();
  await until('it is gone', () => server.gateway.clientCount === clients.length - 1);
});

inMemoryOnly(test)('a stranger who has not said a password uses up no fault', async () => {
  const users = [accountOf('default', 'admin', 'secret')];
  const secured = await startGateway({ users });
  list.add({
    clients: {},
    commands: { name: 'set', key: null },
    effect: { kind: 'lose-command' },
    next: 1,
    probability: 1,
    forMs: null,
  });
  secured.gateway.clients.setClientFaults(list.shared);
  const [stranger, client] = [await open(secured.port), await open(secured.port)];
  stranger.command('set', 'k', 'v');
  await until('it is refused', () => stranger.received.startsWith('-NOAUTH'));
  client.send(pipeline('auth secret', 'set k v'));
  await client.expect('+OK\r\n');
  await until('the user is struck', () => list.status()[0]?.hits === 1);
  assert.is(client.received, '');
  await secured.gateway.close();
});

test('subcommands are told apart', async () => {
  set({ kind: 'error', code: 'OOM' }, 'client|setname');
  const client = await open();
  client.send(pipeline('client getname', 'client setname a', 'ping'));
  await until('all answers', () => client.received.endsWith('+PONG\r\n'));
  assert.match(client.received, /^\$-1\r\n-OOM [^\r]*\r\n\+PONG/);
});

test('faults of some clients leave the others alone, also when a name comes late', async () => {
  set({ kind: 'lose-reply' }, 'incr', { clients: { name: 'worker-*' } });
  const [worker, other] = [await open(), await open()];
  worker.send(pipeline('incr n', 'client setname worker-1', 'incr n', 'incr n'));
  other.send(pipeline('client setname web', 'incr m', 'incr m'));
  await other.expect('+OK\r\n:1\r\n:2\r\n');
  await worker.expect(':1\r\n+OK\r\n');
  assert.is(await stored('get', 'n'), bulk('2'));
  assert.is(worker.received, '');
});

test('late answers keep their order and their distance, and come at once when the fault is over', async () => {
  const client = await open();
  set({ kind: 'delay', delayMs: 80 }, '');
  const startedAtMs = performance.now();
  client.send(pipeline('incr n', 'incr n'));
  await client.expect(':1\r\n:2\r\n');
  const elapsedMs = performance.now() - startedAtMs;
  assert.ok(elapsedMs >= 79, String(elapsedMs));
  list.heal();
  set({ kind: 'delay', delayMs: 3_600_000 }, 'incr', { next: 1 });
  client.send(pipeline('incr n', 'ping'));
  assert.is(await stored('get', 'n'), bulk('3'));
  assert.is(client.received, '');
  list.heal();
  spread();
  await client.expect(':3\r\n+PONG\r\n');
});

test('a slow line gives a reply bit by bit, and ends behind the last one', async () => {
  await stored('set', 'k', 'x'.repeat(100));
  set({ kind: 'slow', bytesPerSecond: 1000 }, '');
  const client = await open();
  client.send(pipeline('get k'));
  client.socket.end();
  await until('a first part', () => client.received.length > 0);
  assert.ok(client.received.length < 100, String(client.received.length));
  await until('the end', () => client.closed);
  assert.is(client.received, bulk('x'.repeat(100)));
});

test('in silence nothing begins and nothing arrives; afterwards all goes on in order', async () => {
  const client = await open();
  client.command('subscribe', 'news');
  await until('it listens', () => client.received.endsWith(':1\r\n'));
  client.received = '';
  const writer = await open();
  set({ kind: 'silence' }, '', { clients: { address: `127.0.0.1:${portOf(client)}` } });
  const silence = set({ kind: 'silence' }, 'set', { next: 1 });
  writer.send(pipeline('incr n', 'set k v', 'get k'));
  await writer.expect(':1\r\n');
  assert.is(await stored('publish', 'news', 'a'), ':1\r\n');
  assert.is(await stored('exists', 'k'), ':0\r\n');
  assert.is(client.received + writer.received, '');
  list.heal(silence);
  spread();
  await writer.expect(`+OK\r\n${bulk('v')}`);
  assert.is(client.received, '');
  list.heal();
  spread();
  await client.expect(`*3\r\n${bulk('message')}${bulk('news')}${bulk('a')}`);
});

test('what a client had sent before it gave up is executed when silence ends, as after a stall of the network', async () => {
  set({ kind: 'silence' }, '', { clients: { name: 'worker' } });
  const client = await open();
  client.send(pipeline('client setname worker', 'set late 1'));
  await until('it is held', () => server.gateway.clients.clients()[0]?.state === 'held');
  client.close();
  assert.is(await stored('exists', 'late'), ':0\r\n');
  list.heal();
  spread();
  await until('it has left', () => server.gateway.clientCount === clients.length - 1);
  assert.is(await stored('exists', 'late'), ':1\r\n');
});

const portOf = (client: RawClient): number => client.socket.localPort ?? 0;

test('a period ends a fault by itself', async () => {
  set({ kind: 'silence' }, '', { forMs: 50 });
  const client = await open();
  client.command('ping');
  await client.expect('+PONG\r\n');
  assert.equal(list.faults, []);
});

test('new connections are refused, and those that exist go on', async () => {
  const old = await open();
  old.command('ping');
  await old.expect('+PONG\r\n');
  set({ kind: 'no-connections' }, '', { next: 2 });
  const [first, second, third] = [await open(), await open(), await open()];
  await until('two are closed', () => first.closed && second.closed);
  for (const client of [old, third]) {
    client.command('ping');
    await client.expect('+PONG\r\n');
  }
});

test('the same seed strikes the same calls, whichever connections make them', async () => {
  const struckWith = async (seed: number): Promise<string> => {
    list = listWithSeed(seed);
    set({ kind: 'error', code: 'OOM' }, 'ping', { probability: 0.5 });
    const pair = [await open(), await open()];
    let struck = '';
    for (let call = 0; call < 24; call++) {
      const client = pair[call % 2];
      client?.command('ping');
      await until('an answer', () => client?.received.endsWith('\r\n') === true);
      struck += client?.received.startsWith('-OOM') === true ? 'x' : '.';
      if (client !== undefined) client.received = '';
    }
    return struck;
  };
  const first = await struckWith(1);
  assert.is(await struckWith(1), first);
  assert.is.not(await struckWith(2), first);
  assert.match(first, /x.*\.|\..*x/);
});

test('a gateway without faults looks at nothing: what is spent counts as none', async () => {
  set({ kind: 'error', code: 'OOM' }, 'ping', { next: 1 });
  const client = await open();
  client.send(pipeline('ping', 'ping'));
  await until('both answers', () => client.received.endsWith('+PONG\r\n'));
  assert.equal(
    server.gateway.clients.clients().map(({ faults }) => faults),
    [[]],
  );
});

test('every command that a client can send can be named in a fault', () => {
  const free = new Set(['chaos', 'quit']);
  const names = COMMAND_TABLE.all.map(({ command }) => command.name).filter(name => !free.has(name));
  assert.equal([...REDIS_COMMANDS].sort(), names.sort());
});

test.run();
