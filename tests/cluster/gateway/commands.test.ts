/**
 * Tests the gateway's own commands by the replies that a client reads.
 *
 * @module
 */
import { mock } from 'node:test';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect as connectClient, plain } from '../../../src/base/client/index.ts';
import { THIS_SYSTEM } from '../../../src/cluster/common/threads/this-system.ts';
import type { CommandResult } from '../../../src/cluster/control/handle.ts';
import { Gateway } from '../../../src/cluster/gateway/gateway.ts';
import type { GatewayAdmin } from '../../../src/cluster/gateway/gateway-command.ts';
import { accountOf } from '../../helpers/accounts.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { MemoryEngine } from '../../helpers/memory-engine.ts';
import { bulk, encode, RawClient, startGateway, type TestGateway, until } from './helpers.ts';

const test = suite('commands');

async function withGateway(
  run: (client: RawClient, server: TestGateway) => Promise<void>,
  options: Parameters<typeof startGateway>[0] = {},
  admin: GatewayAdmin | null = null,
): Promise<void> {
  const server = await startGateway(options, admin);
  const client = await RawClient.open(server.port);
  try {
    await run(client, server);
  } finally {
    client.close();
    await server.gateway.close();
  }
}

async function ask(client: RawClient, ...args: string[]): Promise<string> {
  client.received = '';
  client.command(...args);
  await until('a reply', () => client.received.endsWith('\r\n'));
  return client.received;
}

test('INFO counts what clients sent and were sent, also those that have left', () =>
  withGateway(async (client, server) => {
    const bytes = async (): Promise<readonly number[]> => {
      const text = await ask(client, 'INFO', 'stats');
      return ['input', 'output'].map(way => Number(new RegExp(`net_${way}_bytes:(\\d+)`).exec(text)?.[1]));
    };
    const [inputBefore = 0, outputBefore = 0] = await bytes();
    const asked = encode(['INFO', 'stats']).length;
    const answered = client.received.length;
    const other = await RawClient.open(server.port);
    const sent = encode(['ECHO', 'x'.repeat(5000)]).length;
    assert.is(await ask(other, 'ECHO', 'x'.repeat(5000)), bulk('x'.repeat(5000)));
    other.close();
    assert.equal(await bytes(), [
      inputBefore + sent + asked,
      outputBefore + bulk('x'.repeat(5000)).length + answered,
    ]);
  }));

test('INFO counts the keys that reads found, did not find, and that expired', () =>
  withGateway(async client => {
    const figures = async (): Promise<readonly number[]> => {
      const text = await ask(client, 'INFO', 'stats');
      return ['keyspace_hits', 'keyspace_misses', 'expired_keys'].map(name =>
        Number(new RegExp(`${name}:(\\d+)`).exec(text)?.[1]),
      );
    };
    await ask(client, 'MSET', 'a', '1', 'b', '2');
    for (let times = 0; times < 2; times++) await ask(client, 'HSET', 'h', 'f', 'v');
    assert.equal(await figures(), [0, 0, 0], 'writes look up keys too');
    await ask(client, 'GET', 'a');
    await ask(client, 'GET', 'none');
    await ask(client, 'MGET', 'a', 'b', 'none');
    assert.equal(await figures(), [3, 2, 0]);
    await ask(client, 'PEXPIRE', 'a', '1');
    // The key is removed with the first write after its expiry.
    while ((await figures())[2] === 0) await ask(client, 'SET', 'c', '3');
    assert.equal(await figures(), [3, 2, 1]);
  }));

test('HELLO switches protocols, in the middle of a pipeline too', () =>
  withGateway(async client => {
    client.send(
      [
        ['GET', 'x'],
        ['HELLO', '3'],
        ['GET', 'x'],
        ['HELLO', '2'],
        ['GET', 'x'],
      ]
        .map(encode)
        .join(''),
    );
    await until('five replies', () => client.received.endsWith('*0\r\n$-1\r\n'));
    assert.match(client.received, /^\$-1\r\n%7\r\n\$6\r\nserver\r\n\$5\r\nredis\r\n/);
    assert.match(client.received, /\r\n_\r\n\*14\r\n/);
    assert.is(await ask(client, 'HELLO', '4'), '-NOPROTO unsupported protocol version\r\n');
    assert.is(await ask(client, 'HELLO', 'x'), '-ERR Protocol version is not an integer or out of range\r\n');
    assert.is(await ask(client, 'HELLO', '3', 'NOPE'), "-ERR Syntax error in HELLO option 'NOPE'\r\n");
    await ask(client, 'HELLO', '2', 'SETNAME', 'named');
    assert.is(await ask(client, 'CLIENT', 'GETNAME'), bulk('named'));
  }));

test('without a password AUTH says so, in the words of Redis', () =>
  withGateway(async client => {
    assert.match(
      await ask(client, 'AUTH', 'x'),
      /^-ERR AUTH <password> called without any password configured/,
    );
    assert.is(await ask(client, 'AUTH', 'default', 'x'), '+OK\r\n');
    assert.match(await ask(client, 'AUTH', 'other', 'x'), /^-WRONGPASS /);
  }));

test('with a password nothing but AUTH, HELLO, QUIT and RESET is answered before it', () =>
  withGateway(
    async (client, server) => {
      const noAuth = '-NOAUTH Authentication required.\r\n';
      for (const args of [['GET', 'a'], ['PING'], ['NOSUCH'], ['CHAOS', 'kill', '0'], ['MULTI'], ['INFO']]) {
        assert.is(await ask(client, ...args), noAuth, args.join(' '));
      }
      assert.match(await ask(client, 'HELLO', '3'), /^-NOAUTH HELLO must be called/);
      assert.is(
        await ask(client, 'AUTH', 'wrong'),
        '-WRONGPASS invalid username-password pair or user is disabled.\r\n',
      );
      assert.is(
        await ask(client, 'AUTH', 'other', 'sécret'),
        '-WRONGPASS invalid username-password pair or user is disabled.\r\n',
      );
      assert.is(await ask(client, 'AUTH', Buffer.from('sécret').toString('latin1')), '+OK\r\n');
      assert.is(await ask(client, 'GET', 'a'), '$-1\r\n');
      assert.is(await ask(client, 'RESET'), '+RESET\r\n');
      assert.is(await ask(client, 'GET', 'a'), noAuth);
      const stranger = await RawClient.open(server.port);
      stranger.send(`*2\r\n$4\r\nAUTH\r\n$1000000\r\n`);
      await until('closed', () => stranger.closed);
      assert.match(stranger.received, /^-ERR Protocol error: invalid bulk length/);
      const hello = await RawClient.open(server.port);
      hello.command('HELLO', '2', 'AUTH', 'default', Buffer.from('sécret').toString('latin1'));
      await until('a greeting', () => hello.received.startsWith('*14\r\n'));
      hello.close();
    },
    { users: [accountOf('default', 'admin', 'sécret')] },
  ));

test('outside loopback a password is required', async () => {
  const options = { system: THIS_SYSTEM, node: 0, host: '0.0.0.0', port: 0, nodes: [] };
  const open = new Gateway(options, new MemoryEngine());
  const refused = await open.listen().then(
    () => null,
    (error: unknown) => error,
  );
  assert.is(refused instanceof Error && 'code' in refused ? refused.code : '', 'unprotected');
  const closed = new Gateway({ ...options, users: [accountOf('default', 'admin', 'x')] }, new MemoryEngine());
  await closed.listen();
  await closed.close();
});

test('a port in use is an error that names it', () =>
  withGateway(async (_client, { port }) => {
    const second = new Gateway(
      { system: THIS_SYSTEM, node: 1, host: '127.0.0.1', port, nodes: [] },
      new MemoryEngine(),
    );
    const error = await second.listen().then(
      () => null,
      (reason: unknown) => reason,
    );
    assert.ok(error instanceof Error && 'code' in error && error.code === 'port-in-use');
    assert.is(error.message, `port ${port} is in use`);
  }));

test('CLIENT knows, names and ends connections', () =>
  withGateway(async (client, server) => {
    const other = await RawClient.open(server.port);
    const id = /^:(\d+)\r\n$/.exec(await ask(other, 'CLIENT', 'ID'))?.[1] ?? '';
    assert.is(await ask(other, 'CLIENT', 'SETNAME', 'other'), '+OK\r\n');
    assert.match(await ask(other, 'CLIENT', 'SETNAME', 'a b'), /^-ERR Client names cannot contain spaces/);
    assert.is(await ask(other, 'CLIENT', 'SETINFO', 'lib-name', 'lib'), '+OK\r\n');
    assert.match(
      await ask(client, 'CLIENT', 'LIST'),
      new RegExp(`\\nid=${id} .* name=other .* lib-name=lib `),
    );
    assert.match(await ask(client, 'CLIENT', 'LIST', 'ID', id), new RegExp(`^\\$\\d+\\r\\nid=${id} `));
    assert.is(await ask(client, 'CLIENT', 'KILL', 'ID', '999'), ':0\r\n');
    assert.is(await ask(client, 'CLIENT', 'KILL', 'ID', id), ':1\r\n');
    await until('ended', () => other.closed);
    assert.is(await ask(client, 'CLIENT', 'KILL', '1.2.3.4:5'), '-ERR No such client\r\n');
    assert.is(await ask(client, 'CLIENT', 'KILL', 'TYPE', 'normal', 'SKIPME', 'no'), ':1\r\n');
    await until('ended itself', () => client.closed);
  }));

test('CONFIG GET and SET change what is real, all or nothing', () =>
  withGateway(async client => {
    assert.is(
      await ask(client, 'CONFIG', 'GET', 'maxclients'),
      `*2\r\n${bulk('maxclients')}${bulk('10000')}`,
    );
    assert.match(
      await ask(client, 'CONFIG', 'SET', 'maxclients', '5', 'port', '1'),
      /^-ERR CONFIG SET failed .*'port'/,
    );
    assert.match(await ask(client, 'CONFIG', 'GET', 'max*'), /\$5\r\n10000\r\n/);
    assert.is(await ask(client, 'CONFIG', 'SET', 'maxclients', '5', 'redirect', 'yes'), '+OK\r\n');
    assert.match(
      await ask(client, 'CONFIG', 'GET', 'maxclients', 'redirect'),
      /\$1\r\n5\r\n.*\$3\r\nyes\r\n/s,
    );
    assert.match(await ask(client, 'CONFIG', 'SET', 'nope', '5'), /^-ERR Unknown option/);
  }));

test('CLUSTER shows the leader as master of all slots and the others as its replicas', async () => {
  const nodes = [0, 1, 2].map(node => ({ node, host: '127.0.0.1', port: 5001 + node, isUp: node !== 2 }));
  await withGateway(
    async (client, { engine }) => {
      engine.hint = { node: 1, host: '127.0.0.1', port: 5002 };
      const slots = await ask(client, 'CLUSTER', 'SLOTS');
      assert.match(slots, /^\*1\r\n\*4\r\n:0\r\n:16383\r\n\*4\r\n\$9\r\n127.0.0.1\r\n:5002\r\n/);
      const text = await ask(client, 'CLUSTER', 'NODES');
      assert.match(text, /127.0.0.1:5002@5002 master - 0 0 1 connected 0-16383\n/);
      assert.match(text, /127.0.0.1:5001@5001 myself,slave [0-9a-f]{40} 0 0 0 connected\n/);
      assert.match(await ask(client, 'CLUSTER', 'INFO'), /cluster_state:ok\r\n/);
      assert.match(await ask(client, 'CLUSTER', 'SHARDS'), /health/);
      assert.match(await ask(client, 'CLUSTER', 'MYID'), /^\$40\r\n[0-9a-f]{40}\r\n$/);
      assert.is(await ask(client, 'CLUSTER', 'KEYSLOT', 'foo'), ':12182\r\n');
      assert.is(await ask(client, 'CLUSTER', 'KEYSLOT', 'x{foo}y'), ':12182\r\n');
      assert.is(await ask(client, 'CLUSTER', 'KEYSLOT', '123456789'), ':12739\r\n');
      engine.hint = null;
      assert.match(await ask(client, 'CLUSTER', 'SLOTS'), /^-CLUSTERDOWN /);
      assert.match(
        await ask(client, 'CLUSTER', 'NODES'),
        /127.0.0.1:5003@5003 master,fail - 0 0 2 disconnected 0-16383\n.*myself,slave.*:5002@5002 slave /s,
        'a master is named at any time',
      );
      assert.match(await ask(client, 'CLUSTER', 'INFO'), /cluster_state:fail\r\n/);
      assert.match(await ask(client, 'CLUSTER', 'FAILOVER'), /^-ERR unknown subcommand 'FAILOVER'/);
    },
    { nodes },
  );
});

test('clients that ask what this is may use all databases and keys, and find the leader by CLUSTER all the same', async () => {
  await withGateway(async client => {
    assert.match(await ask(client, 'INFO', 'server'), /\r\nredis_mode:standalone\r\n/);
    assert.match(await ask(client, 'HELLO'), /\$4\r\nmode\r\n\$10\r\nstandalone\r\n/);
    assert.match(await ask(client, 'INFO', 'cluster'), /cluster_enabled:1\r\n/);
  });
  await withGateway(
    async client => {
      assert.match(await ask(client, 'INFO', 'server'), /\r\nredis_mode:cluster\r\n/);
      assert.match(await ask(client, 'HELLO'), /\$4\r\nmode\r\n\$7\r\ncluster\r\n/);
    },
    { redirect: true },
  );
});

test('without cluster support CLUSTER is refused in the words by which clients know a single Redis', () =>
  withGateway(
    async client => {
      const refused = '-ERR This instance has cluster support disabled\r\n';
      assert.is(await ask(client, 'CLUSTER', 'SLOTS'), refused);
      assert.is(await ask(client, 'CLUSTER', 'SHARDS'), refused);
      assert.match(await ask(client, 'INFO', 'cluster'), /cluster_enabled:0\r\n/);
      assert.is(await ask(client, 'CONFIG', 'SET', 'cluster-enabled', 'yes'), '+OK\r\n');
      assert.match(await ask(client, 'CLUSTER', 'MYID'), /^\$40\r\n/);
    },
    { cluster: false },
  ));

test('without cluster support every node is a master without replicas', () =>
  withGateway(
    async (client, { engine }) => {
      engine.hint = { node: 1, host: 'other', port: 5002 };
      assert.match(await ask(client, 'INFO', 'replication'), /role:master\r\nconnected_slaves:0\r\n/);
      assert.match(await ask(client, 'ROLE'), /^\*3\r\n\$6\r\nmaster\r\n:\d+\r\n\*0\r\n$/);
      assert.match(await ask(client, 'HELLO'), /\$4\r\nrole\r\n\$6\r\nmaster\r\n/);
      await ask(client, 'CONFIG', 'SET', 'cluster-enabled', 'yes');
      assert.match(await ask(client, 'INFO', 'replication'), /role:slave\r\nmaster_host:other\r\n/);
    },
    { cluster: false, nodes: [0, 1].map(node => ({ node, host: '127.0.0.1', port: 5001 + node })) },
  ));

test('who asks for modules is told that there are none', () =>
  withGateway(async client => {
    assert.is(await ask(client, 'MODULE', 'LIST'), '*0\r\n');
    assert.match(await ask(client, 'MODULE', 'LOAD', 'x.so'), /^-ERR unknown subcommand 'LOAD'/);
  }));

test('CLUSTER sends clients to no node that does not answer', async () => {
  const nodes = [0, 1, 2].map(node => ({ node, host: '127.0.0.1', port: 5001 + node, isUp: node !== 2 }));
  await withGateway(
    async (client, { engine }) => {
      engine.hint = { node: 1, host: '127.0.0.1', port: 5002 };
      const slots = await ask(client, 'CLUSTER', 'SLOTS');
      assert.match(slots, /:5001\r\n/);
      assert.not.match(slots, /:5003\r\n/);
      const text = await ask(client, 'CLUSTER', 'NODES');
      assert.match(text, /127.0.0.1:5003@5003 slave,fail [0-9a-f]{40} 0 0 2 disconnected\n/);
      assert.match(await ask(client, 'CLUSTER', 'SHARDS'), /:5003\r\n.*\$4\r\nfail\r\n/s);
    },
    { nodes },
  );
});

test('RAFT and CHAOS hand their lines to the one command language', async () => {
  const lines: string[] = [];
  const results = new Map<string, CommandResult>([
    ['kill 1', { kind: 'done', text: 'node 1 killed — ünd weg' }],
    ['kill 77', { kind: 'failed', text: 'no node 77', code: 'bad-node' }],
    ['kil 1', { kind: 'invalid', text: 'Invalid operation\nusage: kill NODE' }],
    ['heal', { kind: 'done', text: '' }],
    ['debug log 0', { kind: 'done', text: 'log', data: { log: [1, 2] } }],
    ['debug all 2', { kind: 'done', text: 'all', data: {} }],
    ['transfer 2', { kind: 'done', text: 'done' }],
    ['snapshot 0', { kind: 'done', text: 'index 7' }],
  ]);
  const admin: GatewayAdmin = {
    execute: async line => {
      lines.push(line);
      const result = results.get(line);
      if (result === undefined) throw new Error(`unexpected ${line}`);
      return result;
    },
    status: () => Promise.reject(new Error('status is down')),
  };
  await withGateway(
    async (client, { port }) => {
      const typed = await connectClient({ host: '127.0.0.1', port, timeoutMs: HANG_MS });
      assert.is(plain(await typed.command(['CHAOS', 'kill', '1'])), 'node 1 killed — ünd weg');
      typed.close();
      assert.is(await ask(client, 'chaos', 'kill', '77'), '-ERR no node 77\r\n');
      assert.is(await ask(client, 'CHAOS', 'kil 1'), '-ERR Invalid operation usage: kill NODE\r\n');
      assert.is(await ask(client, 'CHAOS', 'heal'), '+OK\r\n');
      assert.is(await ask(client, 'RAFT', 'DEBUG', 'log'), bulk('{"log":[1,2]}'));
      assert.is(await ask(client, 'RAFT', 'DEBUG', 'all', '2'), bulk('{}'));
      assert.is(await ask(client, 'RAFT', 'TRANSFER', '2'), bulk('done'));
      assert.is(await ask(client, 'RAFT', 'SNAPSHOT'), bulk('index 7'));
      assert.is(await ask(client, 'RAFT', 'STATUS'), '-ERR status is down\r\n');
      assert.is(await ask(client, 'CHAOS', 'oops'), '-ERR unexpected oops\r\n');
      assert.match(await ask(client, 'RAFT', 'LEADER'), /^\*3\r\n:0\r\n\$9\r\n127.0.0.1\r\n:\d+\r\n$/);
      assert.is(lines.length, results.size + 1);
    },
    {},
    admin,
  );
  await withGateway(async client => {
    assert.match(await ask(client, 'CHAOS', 'heal'), /^-ERR there is no cluster control/);
    assert.match(await ask(client, 'RAFT', 'STATUS'), /"term":1/);
  });
});

test('what follows a slow exclusive command waits for it, other connections do not', async () => {
  let finish: (result: CommandResult) => void = () => undefined;
  const admin: GatewayAdmin = {
    execute: () =>
      new Promise(resolve => {
        finish = resolve;
      }),
    status: () => Promise.reject(new Error('not here')),
  };
  await withGateway(
    async (client, { port }) => {
      client.send(encode(['SET', 'k', '1']) + encode(['CHAOS', 'pause', '1']) + encode(['INCR', 'k']));
      await client.expect('+OK\r\n');
      const other = await RawClient.open(port);
      other.command('GET', 'k');
      await other.expect(bulk('1'));
      finish({ kind: 'done', text: 'paused' });
      await client.expect(`${bulk('paused')}:2\r\n`);
      other.close();
    },
    {},
    admin,
  );
});

test('INFO answers with and without a quorum', () =>
  withGateway(async (client, { engine }) => {
    await ask(client, 'SET', 'a', '1');
    const all = await ask(client, 'INFO');
    for (const expected of [
      /redis_version:7/,
      /loading:0/,
      /# Raft\r\nraft_node:0/,
      /raft_term:1/,
      /db0:keys=1/,
    ]) {
      assert.match(all, expected);
    }
    assert.not.match(await ask(client, 'INFO', 'raft'), /redis_version/);
    engine.mode = { kind: 'refuse', code: 'no-quorum' };
    assert.match(await ask(client, 'INFO'), /# Keyspace\r\n/);
  }));

test('COMMAND describes every command that is answered', () =>
  withGateway(async client => {
    const count = Number(/^:(\d+)/.exec(await ask(client, 'COMMAND', 'COUNT'))?.[1]);
    const list = await ask(client, 'COMMAND', 'LIST');
    assert.is([...list.matchAll(/\r\n([^|\r$]+)(?=\r\n)/g)].length, count, 'subcommands are listed too');
    for (const name of ['get', 'exec', 'raft.once', 'chaos', 'hello', 'client|list'])
      assert.ok(list.includes(`\r\n${name}\r\n`), name);
    assert.match(
      await ask(client, 'COMMAND', 'INFO', 'mset', 'nope'),
      /^\*2\r\n\*10\r\n\$4\r\nmset\r\n:-3\r\n.*\$-1\r\n$/s,
    );
    assert.is(
      await ask(client, 'COMMAND', 'GETKEYS', 'MSET', 'a', '1', 'b', '2'),
      `*2\r\n${bulk('a')}${bulk('b')}`,
    );
    assert.is(await ask(client, 'COMMAND', 'GETKEYS', 'EVAL', 'return 1', '0'), '*0\r\n');
    assert.is(await ask(client, 'COMMAND', 'INFO', 'config|get|all'), '*1\r\n$-1\r\n');
    const flags = async (...words: string[]) =>
      (await ask(client, 'COMMAND', 'GETKEYSANDFLAGS', ...words))
        .split('\r\n')
        .filter(line => /^[+\w]/.test(line))
        .join(' ');
    assert.is(await flags('SET', 'a', '1', 'EX', '5'), 'a +OW +update');
    assert.is(await flags('SET', 'a', '1', 'GET'), 'a +RW +access +update');
    assert.is(await flags('LMOVE', 'a', 'b', 'LEFT', 'RIGHT'), 'a +RW +access +delete b +RW +insert');
    assert.is(await flags('SORT', 'a', 'STORE', 'b'), 'a +RO +access b +OW +update');
    assert.is(await flags('INCR', 'a'), 'a +RW +access +update');
    assert.match(await ask(client, 'COMMAND', 'DOCS', 'get'), /^\*2\r\n\$3\r\nget\r\n\*/);
  }));

test('CONFIG knows all settings of Redis 7.0, some by two names', () =>
  withGateway(async client => {
    const get = async (name: string) =>
      (await ask(client, 'CONFIG', 'GET', name)).split('\r\n').filter(line => !/^[*$]/.test(line))[1];
    const refused = (name: string, why: string) =>
      `-ERR CONFIG SET failed (possibly related to argument '${name}') - ${why}\r\n`;
    assert.is(await ask(client, 'CONFIG', 'SET', 'hash-max-ziplist-entries', '64'), '+OK\r\n');
    assert.is(await get('hash-max-listpack-entries'), '64');
    assert.is(await get('tcp-backlog'), '511');
    assert.is(await get('stop-writes-on-bgsave-error'), 'yes');
    assert.is(
      await ask(client, 'CONFIG', 'SET', 'daemonize', 'yes'),
      refused('daemonize', "can't set immutable config"),
    );
    assert.is(
      await ask(client, 'CONFIG', 'SET', 'timeout', '1', 'timeout', '2'),
      refused('timeout', 'duplicate parameter'),
    );
    assert.is(await get('timeout'), '0');
  }));

test('SAVE and its like are answered: everything is on disk as it is', () =>
  withGateway(async client => {
    assert.is(await ask(client, 'SAVE'), '+OK\r\n');
    assert.is(await ask(client, 'BGSAVE', 'SCHEDULE'), '+Background saving started\r\n');
    assert.is(await ask(client, 'BGSAVE', 'NOW'), '-ERR syntax error\r\n');
    assert.is(await ask(client, 'BGREWRITEAOF'), '+Background append only file rewriting started\r\n');
    const savedAt = Number((await ask(client, 'LASTSAVE')).slice(1));
    assert.ok(Math.abs(Date.now() / 1000 - savedAt) < 60);
  }));

test('in memory, INFO and LASTSAVE both give the start of the node as the last save', () =>
  withGateway(
    async client => {
      const laterMs = Date.now() + 5_000;
      const clock = mock.method(Date, 'now', () => laterMs);
      try {
        const savedAt = (await ask(client, 'LASTSAVE')).slice(1);
        assert.match(await ask(client, 'INFO', 'persistence'), `rdb_last_save_time:${savedAt}`);
      } finally {
        clock.mock.restore();
      }
    },
    { isDurable: false },
  ));

test('INFO replication and ROLE name the replicas of the leader, and how much of the log they have', async () => {
  const other = { node: 1, host: 'other', port: 5002 };
  const { gateway, engine, port } = await startGateway({
    nodes: [{ node: 0, host: '127.0.0.1', port: 0 }, other],
  });
  const progress = [{ node: 1, match: 5 }];
  engine.describe = () => ({ raft: { commit: 7, applied: 6, firstIndex: 3, progress } });
  const client = await RawClient.open(port);
  try {
    assert.match(
      await ask(client, 'INFO', 'replication'),
      /role:master\r\nconnected_slaves:1\r\nslave0:ip=other,port=5002,state=online,offset=5,lag=0\r\nmaster_repl_offset:7\r\n/,
    );
    assert.match(
      await ask(client, 'INFO', 'replication'),
      /repl_backlog_first_byte_offset:3\r\nrepl_backlog_histlen:5\r\n/,
    );
    assert.is(
      await ask(client, 'ROLE'),
      `*3\r\n${bulk('master')}:7\r\n*1\r\n*3\r\n${bulk('other')}${bulk('5002')}${bulk('5')}`,
    );
    engine.hint = other;
    assert.is(
      await ask(client, 'ROLE'),
      `*5\r\n${bulk('slave')}${bulk('other')}:5002\r\n${bulk('connected')}:6\r\n`,
    );
    assert.match(
      await ask(client, 'INFO', 'replication'),
      /role:slave\r\nmaster_host:other\r\nmaster_port:5002\r\nmaster_link_status:up\r\nmaster_last_io_seconds_ago:0\r\nmaster_sync_in_progress:0\r\nslave_repl_offset:6\r\n/,
    );
  } finally {
    client.close();
    await gateway.close();
  }
});

test('clients are told an address and not the name localhost, which some do not resolve', async () => {
  const nodes = [0, 1].map(node => ({ node, host: 'localhost', port: 5001 + node }));
  const { gateway, engine, port } = await startGateway({ nodes });
  const client = await RawClient.open(port);
  try {
    engine.hint = { node: 1, host: 'localhost', port: 5002 };
    for (const words of [
      ['SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster'],
      ['SENTINEL', 'REPLICAS', 'mymaster'],
      ['CLUSTER', 'SLOTS'],
      ['CLUSTER', 'NODES'],
      ['ROLE'],
      ['INFO', 'replication'],
    ]) {
      const answer = await ask(client, ...words);
      assert.match(answer, /127\.0\.0\.1/, words.join(' '));
      assert.not.match(answer, /localhost/, words.join(' '));
    }
  } finally {
    client.close();
    await gateway.close();
  }
});

test('INFO counts the calls of each command and the errors of each kind', () =>
  withGateway(async client => {
    const figures = async (section: string): Promise<ReadonlyMap<string, string>> =>
      new Map(
        (await ask(client, 'INFO', section)).split('\r\n').map(line => line.split(':') as [string, string]),
      );
    const figure = async (section: string, name: string) => (await figures(section)).get(name) ?? 'missing';
    await ask(client, 'SET', 'text', 'a');
    await ask(client, 'INCR', 'text');
    await ask(client, 'INCR', 'number');
    await ask(client, 'INCR');
    await ask(client, 'LPUSH', 'text', 'a');
    await ask(client, 'EVALSHA', 'unknown', '0');
    await ask(client, 'MULTI');
    await ask(client, 'GET', 'number');
    await ask(client, 'EXEC');
    await ask(client, 'CLIENT', 'GETNAME');
    await ask(client, 'LPUSH', 'list', 'a');
    await ask(client, 'BLPOP', 'list', '0');
    await ask(client, 'CONFIG', 'SET', 'port', '1');
    assert.match(
      await figure('commandstats', 'cmdstat_incr'),
      /^calls=2,.*,rejected_calls=1,failed_calls=1$/,
    );
    assert.match(await figure('commandstats', 'cmdstat_exec'), /^calls=1,/);
    assert.match(await figure('commandstats', 'cmdstat_multi'), /^calls=1,/);
    assert.match(await figure('commandstats', 'cmdstat_blpop'), /^calls=1,/);
    assert.match(await figure('commandstats', 'cmdstat_config|set'), /^calls=1,.*failed_calls=1$/);
    assert.match(await figure('commandstats', 'cmdstat_client|getname'), /^calls=1,/);
    assert.is(await figure('errorstats', 'errorstat_ERR'), 'count=3');
    assert.is(await figure('errorstats', 'errorstat_WRONGTYPE'), 'count=1');
    assert.is(await figure('errorstats', 'errorstat_NOSCRIPT'), 'count=1');
    assert.is(await figure('stats', 'total_error_replies'), '5');
    await ask(client, 'CONFIG', 'RESETSTAT');
    assert.not((await figures('errorstats')).has('errorstat_ERR'));
  }));

test('TIME, MEMORY USAGE, DEBUG, SELECT, RESET', () =>
  withGateway(async client => {
    assert.match(await ask(client, 'TIME'), /^\*2\r\n\$10\r\n\d{10}\r\n\$\d\r?/);
    await ask(client, 'RPUSH', 'l', 'a'.repeat(1000));
    assert.ok(Number(/^:(\d+)/.exec(await ask(client, 'MEMORY', 'USAGE', 'l'))?.[1]) > 1000);
    assert.is(await ask(client, 'MEMORY', 'USAGE', 'nothing'), '$-1\r\n');
    assert.match(await ask(client, 'DEBUG', 'SLEEP', '10'), /^-ERR DEBUG SLEEP is refused/);
    assert.is(await ask(client, 'SELECT', '0'), '+OK\r\n');
    assert.is(await ask(client, 'SELECT', '16'), '-ERR DB index is out of range\r\n');
    assert.is(await ask(client, 'MULTI'), '+OK\r\n');
    assert.is(await ask(client, 'RESET'), '+RESET\r\n');
    assert.is(await ask(client, 'EXEC'), '-ERR EXEC without MULTI\r\n');
  }));

test.run();
