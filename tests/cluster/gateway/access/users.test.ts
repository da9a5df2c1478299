/**
 * Tests users and roles: which commands each role may run, and that a refused command has no effect.
 *
 * @module
 */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../../src/base/client/index.ts';
import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import { subcommandsOf } from '../../../../src/cluster/gateway/commands/subcommands.ts';
import { Users } from '../../../../src/cluster/gateway/config/users.ts';
import { accountOf } from '../../../helpers/accounts.ts';
import { HANG_MS } from '../../../helpers/hang-limit.ts';
import { bulk, encode, RawClient, startGateway, type TestGateway } from '../helpers.ts';

const test = suite('users');
let server: TestGateway;
const clients: RawClient[] = [];

test.before(async () => {
  server = await startGateway(
    {
      users: [
        accountOf('default', 'admin', 'root-secret'),
        accountOf('writer', 'read-write', 'writer-secret'),
        accountOf('reader', 'read-only', 'reader-secret'),
      ],
    },
    {
      execute: () => Promise.resolve({ kind: 'done', text: 'executed' }),
      status: () => Promise.reject(new Error('not asked for here')),
    },
  );
});
test.after(async () => {
  for (const client of clients) client.close();
  await server.gateway.close();
});

async function as(user: string): Promise<RawClient> {
  const client = await RawClient.open(server.port);
  clients.push(client);
  client.command('AUTH', user, user === 'default' ? 'root-secret' : `${user}-secret`);
  await client.expect('+OK\r\n');
  return client;
}

const refusal = (user: string, what: string): string =>
  `-NOPERM User ${user} has no permissions to run the '${what}' command\r\n`;

test('a reader reads and cannot write, in no way', async () => {
  const reader = await as('reader');
  reader.command('GET', 'k');
  await reader.expect('$-1\r\n');
  const attempts: readonly (readonly [readonly string[], string])[] = [
    [['SET', 'k', 'v'], 'set'],
    [['set', 'k', 'v'], 'set'],
    [['DEL', 'k'], 'del'],
    [['GETDEL', 'k'], 'getdel'],
    [['FLUSHALL'], 'flushall'],
    [['RAFT.SESSION'], 'raft.session'],
    [['RAFT.ONCE', '1', '1', 'SET', 'k', 'v'], 'raft.once'],
  ];
  for (const [args, what] of attempts) {
    reader.command(...args);
    await reader.expect(refusal('reader', what));
  }
  assert.is(server.engine.machine.keyCount, 0);
});

test('only an admin may download an RDB file', async () => {
  const writer = await as('writer');
  writer.command('REPLCONF', 'rdb-only', '1');
  await writer.expect(refusal('writer', 'replconf'));
  writer.command('SYNC');
  await writer.expect(refusal('writer', 'sync'));
});

test('a writer lists only its own connections, and turns on key events', async () => {
  await Promise.all([as('default'), as('writer')]);
  const reader = await as('reader');
  reader.command('CLIENT', 'LIST');
  await reader.expect(refusal('reader', 'client|list'));
  const login = { username: 'writer', password: 'writer-secret' };
  using writer = await connect({ host: '127.0.0.1', port: server.port, timeoutMs: HANG_MS, ...login });
  const users = String(plain(await writer.command(['CLIENT', 'LIST']))).match(/user=\w+/g) ?? [];
  assert.ok(users.length >= 2);
  assert.equal([...new Set(users)], ['user=writer']);
  assert.is(plain(await writer.command(['CONFIG', 'SET', 'notify-keyspace-events', ''])), 'OK');
});

test('a user logs in with each of two passwords, and not with that of another user', () => {
  const otherSha256 = [accountOf('ann', 'admin', 'new').passwordSha256];
  const users = new Users([
    { ...accountOf('ann', 'admin', 'old'), otherSha256 },
    accountOf('bob', 'admin', 'his'),
  ]);
  const accepted = (name: string) =>
    ['old', 'new', 'his', ''].filter(password => users.logIn(name, password) !== null);
  assert.equal(['ann', 'bob', 'eve'].map(accepted), [['old', 'new'], ['his'], []]);
});

test('a refused command makes a transaction abort', async () => {
  const reader = await as('reader');
  reader.send(['MULTI', 'GET k', 'SET k v', 'EXEC'].map(line => encode(line.split(' '))).join(''));
  await reader.expect(
    `+OK\r\n+QUEUED\r\n${refusal('reader', 'set')}-EXECABORT Transaction discarded because of previous errors.\r\n`,
  );
  assert.is(server.engine.machine.keyCount, 0);
});

test('CHAOS, RAFT, CONFIG SET and what concerns other clients is for admins', async () => {
  const attempts: readonly (readonly [readonly string[], string])[] = [
    [['CHAOS', 'kill', 'leader'], 'chaos'],
    [['RAFT', 'STATUS'], 'raft'],
    [['RAFT', 'TRANSFER', '1'], 'raft'],
    [['CONFIG', 'SET', 'maxclients', '1'], 'config|set'],
    [['CONFIG', 'SET', 'notify-keyspace-events', 'Ex', 'maxclients', '1'], 'config|set'],
    [['CLIENT', 'KILL', 'TYPE', 'normal'], 'client|kill'],
  ];
  for (const user of ['reader', 'writer']) {
    const client = await as(user);
    for (const [args, what] of attempts) {
      client.command(...args);
      await client.expect(refusal(user, what));
    }
    client.command('PING');
    await client.expect('+PONG\r\n');
  }
  const admin = await as('default');
  admin.command('CHAOS', 'kill', 'leader');
  await admin.expect(bulk('executed'));
});

test('a reader of settings learns no password that an admin has set', async () => {
  const [admin, reader] = [await as('default'), await as('reader')];
  admin.command('CONFIG', 'SET', 'masterauth', 'of-another-store');
  await admin.expect('+OK\r\n');
  reader.command('CONFIG', 'GET', 'masterauth');
  await reader.expect(`*2\r\n${bulk('masterauth')}${bulk('')}`);
});

test('what fails within a transaction fails alone: the writes beside it are acknowledged', async () => {
  const admin = await as('default');
  const commands = [['MULTI'], ['SET', 'beside', 'v'], ['RAFT', 'STATUS'], ['EXEC'], ['DEL', 'beside']];
  admin.send(commands.map(encode).join(''));
  await admin.expect('+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n+OK\r\n-ERR not asked for here\r\n:1\r\n');
});

test('a writer writes; another AUTH changes who it is, RESET makes it a stranger', async () => {
  const client = await as('writer');
  client.command('SET', 'k', 'v');
  await client.expect('+OK\r\n');
  client.command('AUTH', 'reader', 'reader-secret');
  await client.expect('+OK\r\n');
  client.command('SET', 'k', 'w');
  await client.expect(refusal('reader', 'set'));
  client.command('AUTH', 'writer', 'reader-secret');
  await client.expect('-WRONGPASS invalid username-password pair or user is disabled.\r\n');
  client.command('ACL', 'WHOAMI');
  await client.expect(bulk('reader'));
  client.command('RESET');
  await client.expect('+RESET\r\n');
  client.command('GET', 'k');
  await client.expect('-NOAUTH Authentication required.\r\n');
  client.command('QUIT');
  await client.expect('+OK\r\n');
});

test('who becomes a user that may not watch sees nothing more, and others may watch', async () => {
  const [watcher, admin, writer] = [await as('default'), await as('default'), await as('writer')];
  watcher.command('MONITOR');
  await watcher.expect('+OK\r\n');
  watcher.command('AUTH', 'reader', 'reader-secret');
  await watcher.expect('+OK\r\n');
  writer.command('SET', 'private', 'v');
  await writer.expect('+OK\r\n');
  watcher.command('PING');
  await watcher.expect('+PONG\r\n');
  admin.command('MONITOR');
  await admin.expect('+OK\r\n');
  admin.command('RESET');
  await admin.expect('+RESET\r\n');
});

test('what an admin has queued is not done for the reader that AUTH in the same transaction makes of it', async () => {
  const client = await as('default');
  const commands = [
    ['MULTI'],
    ['AUTH', 'reader', 'reader-secret'],
    ['CONFIG', 'SET', 'hz', '20'],
    ['RAFT', 'STATUS'],
    ['EXEC'],
  ];
  client.send(commands.map(encode).join(''));
  await client.expect(
    `+OK\r\n${'+QUEUED\r\n'.repeat(3)}*3\r\n+OK\r\n${refusal('reader', 'config|set')}${refusal('reader', 'raft')}`,
  );
});

test('a password is compared whole, whoever asks, and an unknown user is told what a wrong password is told', () => {
  const users = new Users([accountOf('ann', 'read-only', 'sécret')]);
  const bytes = Buffer.from('sécret').toString('latin1');
  assert.is(users.logIn('ann', bytes)?.role, 'read-only');
  for (const wrong of ['', 's', bytes.slice(0, -1), `${bytes}x`, 'sécret']) {
    assert.is(users.logIn('ann', wrong), null, JSON.stringify(wrong));
  }
  assert.is(users.logIn('bob', bytes), null);
  assert.is(users.logIn('default', bytes), null);
  assert.is(users.logIn('bob', '\0'.repeat(32)), null);
  assert.is(users.initial, null);
});

test('without the user default nobody is let in by a password alone', async () => {
  const closed = await startGateway({ users: [accountOf('ann', 'admin', 'x')] });
  const client = await RawClient.open(closed.port);
  client.command('AUTH', 'x');
  await client.expect('-WRONGPASS invalid username-password pair or user is disabled.\r\n');
  client.command('AUTH', 'ann', 'x');
  await client.expect('+OK\r\n');
  client.close();
  await closed.gateway.close();
});

/** Runs a test with one user, whose name is not ASCII, at a gateway of its own. */
async function withRole(
  role: 'read-only' | 'read-write',
  use: (ask: (...commands: string[][]) => Promise<string>, rules: string) => Promise<void>,
): Promise<void> {
  const { port, gateway } = await startGateway({
    users: [accountOf('ops', 'admin', 'pw'), accountOf('jörg', role, 'pw')],
  });
  const askAs = async (username: string, commands: string[][]): Promise<string> => {
    const client = await connect({ host: '127.0.0.1', port, timeoutMs: HANG_MS, username, password: 'pw' });
    const outcomes = await Promise.all(commands.map(command => client.execute(command)));
    client.close();
    return outcomes.map(each => (each.kind === 'ok' ? String(plain(each.reply)) : each.error.message)).join();
  };
  try {
    const [, rules = ''] = (await askAs('ops', [['ACL', 'LIST']])).split(/user jörg .* &\* /);
    await use((...commands) => askAs('jörg', commands), rules);
  } finally {
    await gateway.close();
  }
}

for (const role of ['read-only', 'read-write'] as const)
  test(`ACL LIST says of each command what the gateway enforces for ${role}`, () =>
    withRole(role, async (ask, rules) => {
      const rows = COMMAND_TABLE.all.flatMap(({ command: { name, arity } }) => [
        { name, arity },
        ...subcommandsOf(name).map(([sub, { arity }]) => ({ name: `${name}|${sub}`, arity })),
      ]);
      const ofStore = ['script|exists', 'script|load', 'script|flush', 'function|list', 'function|flush'];
      for (const { name, arity } of [...rows, ...ofStore.map(name => ({ name, arity: 2 }))]) {
        const words = name.split('|');
        const rule = rules.split(' ').findLast(each => ['@all', name, words[0]].includes(each.slice(1)));
        while (words.length < Math.abs(arity)) words.push('notify-keyspace-events');
        assert.is((await ask(words)).startsWith('NOPERM') ? '-' : '+', rule?.[0], name);
      }
    }));

test('a reader may inspect scripts and queue SELECT, and its scripts know that they cannot write', () =>
  withRole('read-only', async ask => {
    assert.is(
      await ask(['MULTI'], ['SELECT', '0'], ['SCRIPT', 'EXISTS', 'a'], ['EXEC']),
      'OK,QUEUED,QUEUED,OK,0',
    );
    assert.match(await ask(['SCRIPT', 'FLUSH']), /^NOPERM User jörg /);
    const check = (name: string) => ['EVAL_RO', `return redis.acl_check_cmd('${name}', 'k')`, '0'];
    assert.is(await ask(check('get'), check('del')), '1,null');
  }));

test('redis.acl_check_cmd allows a writer to write, also in a script with the flag no-writes', () =>
  withRole('read-write', async ask => {
    assert.is(await ask(['EVAL', "#!lua flags=no-writes\nreturn redis.acl_check_cmd('del', 'k')", '0']), '1');
  }));

test('redis.acl_check_cmd follows the role under each read-only command, also in a transaction', async () => {
  const open = (username: string, password: string) =>
    connect({ host: '127.0.0.1', port: server.port, timeoutMs: HANG_MS, username, password });
  const admin = await open('default', 'root-secret');
  const writer = await open('writer', 'writer-secret');
  const reader = await open('reader', 'reader-secret');
  const ask = async (client: typeof admin, ...words: string[]): Promise<string> => {
    const outcome = await client.execute(words);
    return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
  };
  try {
    const script = "return tostring(redis.acl_check_cmd('del', 'k'))";
    const library = `#!lua name=rights
      redis.register_function{function_name='check', callback=function() ${script} end, flags={'no-writes'}}`;
    await ask(admin, 'FUNCTION', 'LOAD', library);
    const calls = {
      EVAL_RO: script,
      EVALSHA_RO: await ask(admin, 'SCRIPT', 'LOAD', script),
      FCALL_RO: 'check',
    };
    for (const client of [admin, writer, reader]) {
      for (const call of Object.entries(calls)) {
        assert.is(await ask(client, ...call, '0'), String(client !== reader), call[0]);
        await ask(client, 'MULTI');
        await ask(client, ...call, '0');
        assert.is(await ask(client, 'EXEC'), String(client !== reader), call[0]);
      }
    }
    const stats = await ask(admin, 'INFO', 'commandstats');
    assert.is(stats.match(/cmdstat_fcall_ro:/g)?.length, 1);
  } finally {
    for (const client of [admin, writer, reader]) client.close();
  }
});

test.run();
