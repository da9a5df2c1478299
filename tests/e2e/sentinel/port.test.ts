/**
 * Tests what the sentinel port keeps from strangers, and how it treats a crowd of them.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.ts';
import { DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { parseConfig } from '../../../src/base/config/parse-config.ts';
import { loadSentinelUsers } from '../../../src/base/config/users.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { RawClient, until } from '../../cluster/gateway/helpers.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { eventually, workspace } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';

const test = suite('the sentinel port');
const MASTER_PASSWORD = 'of-the-master';

interface Scene {
  readonly cluster: Cluster;
  readonly port: number;
  readonly sentinel: number;
}

async function withSentinels(
  more: (secret: string) => Partial<ClusterConfig>,
  use: (scene: Scene) => Promise<void>,
): Promise<void> {
  const port = await freePorts(10);
  using space = workspace(3, port);
  const [passwordFile, secret] = [join(space.folder, 'password'), join(space.folder, 'secret')];
  writeFileSync(passwordFile, MASTER_PASSWORD);
  writeFileSync(secret, 'of-the-sentinels');
  const config = {
    ...STABLE_ELECTIONS,
    portStart: port,
    controlPort: null,
    sentinelPort: port + 5,
    passwordFile,
    ...more(secret),
  };
  await using cluster = await startCluster({ nodes: 3, config });
  await use({ cluster, port, sentinel: port + 5 });
}

async function ask(port: number, line: string, password?: string): Promise<string> {
  const client = await connect({
    host: '127.0.0.1',
    port,
    timeoutMs: HANG_MS,
    ...(password && { password }),
  });
  const outcome = await client.execute(line.split(' ')).finally(() => client.close());
  return outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
}

const OFFERED =
  'auth client hello info ping psubscribe punsubscribe quit role sentinel subscribe unsubscribe'.split(' ');

test('without a password it offers only addresses, roles and health, also without a majority', () =>
  withSentinels(
    () => ({}),
    async ({ cluster, port, sentinel }) => {
      for (const { command } of COMMAND_TABLE.all.filter(each => !OFFERED.includes(each.command.name)))
        assert.match(await ask(sentinel, `${command.name} k`), /^ERR unknown command/, command.name);
      for (const line of [
        'CLIENT LIST',
        'CLIENT KILL ID 1',
        'CLIENT PAUSE 9',
        'SENTINEL FAILOVER mymaster',
        'SENTINEL RESET *',
        'CLIENT constructor',
      ])
        assert.match(await ask(sentinel, line), /^ERR unknown subcommand/, line);
      assert.equal((await ask(sentinel, 'INFO everything')).match(/^# .*/gm), ['# Server', '# Sentinel']);
      for (const login of ['AUTH', 'AUTH default'])
        assert.is(await ask(sentinel, `${login} ${MASTER_PASSWORD}`), await ask(sentinel, `${login} wrong`));

      using listener = await RawClient.open(sentinel);
      listener.command('PSUBSCRIBE', '*', '__key*', '__cluster*');
      await until('the subscriptions', () => listener.received.endsWith(':3\r\n'));
      assert.is(await ask(port, 'PUBLISH +sdown forged', MASTER_PASSWORD), '0');
      await ask(port, 'SET k v', MASTER_PASSWORD);
      await eventually(
        'node 1 to lead',
        async () => (await cluster.execute('transfer 1')).kind === 'done' || undefined,
      );
      await eventually(
        'the new master',
        async () =>
          (await ask(sentinel, 'SENTINEL GET-MASTER-ADDR-BY-NAME mymaster')).endsWith(`${port + 1}`) ||
          undefined,
      );
      await cluster.execute('kill 1,2');
      await until('+odown', () => listener.received.includes(`+odown\r\n`));
      assert.not.match(listener.received, /forged|__key(space|event)|__cluster__/);
      assert.match(await ask(sentinel, 'SENTINEL MASTER mymaster'), `port,${port + 1},`);
      assert.match(await ask(sentinel, 'SENTINEL MASTER mymaster'), 'flags,s_down,o_down,master');
      assert.match(await ask(sentinel, 'INFO sentinel'), 'status=odown');
      await cluster.revive(2);
      await cluster.waitForLeader(PATIENTLY);
      await eventually('the revived sentinel', () => ask(sentinel + 2, 'PING').catch(() => undefined));
    },
  ));

test('with a password it answers only after the login, and does not take the password of the master', () =>
  withSentinels(
    secret => ({ sentinelPasswordFile: secret }),
    async ({ sentinel }) => {
      for (const line of ['PING', 'ROLE', 'SUBSCRIBE a', 'SENTINEL MASTERS', 'HELLO 3'])
        assert.match(await ask(sentinel, line), /^NOAUTH/);
      for (let attempt = 0; attempt < 4; attempt++)
        assert.match(await ask(sentinel, `AUTH ${MASTER_PASSWORD}`), /^WRONGPASS/);
      assert.is(await ask(sentinel, 'PING', 'of-the-sentinels'), 'PONG');
    },
  ));

test('a crowd at the port locks out no client of a node or of a sentinel', () =>
  withSentinels(
    () => ({ maxClients: 50 }),
    async ({ port, sentinel }) => {
      using subscriber = await RawClient.open(sentinel);
      subscriber.command('SUBSCRIBE', '+switch-master');
      await until('the subscription', () => subscriber.received.endsWith(':1\r\n'));
      const sent = [
        '',
        '*3\r\n$9000\r\n',
        'SENTINEL REPLICAS mymaster\r\n'.repeat(500),
        'PING\r\n'.repeat(20_000),
        '*x\r\n',
      ];
      const crowd: RawClient[] = [];
      for (let count = 0; count < 300; count++) {
        const stranger = await RawClient.open(sentinel + (count % 3));
        stranger.send(sent[count % sent.length] ?? '');
        crowd.push(stranger);
      }
      await until('the limit', () => crowd.filter(({ closed }) => !closed).length <= 50);
      for (const node of [0, 1, 2])
        assert.is(await ask(port + node, 'INCR n', MASTER_PASSWORD), `${node + 1}`);
      assert.is(await ask(sentinel, 'PING'), 'PONG');
      assert.match(
        await ask(sentinel, `PSUBSCRIBE ${Array.from({ length: 33 }, (_, at) => at).join(' ')}`),
        'may have 32',
      );
      assert.not(subscriber.closed);
      for (const stranger of crowd) stranger.close();
    },
  ));

test('beyond loopback, the config must name a password file or none', () => {
  const usersOf = (...lines: readonly string[]) =>
    loadSentinelUsers(parseConfig(['sentinel_port: 26379', ...lines].join('\n'), 'c', DEFAULT_CONFIG));
  assert.equal(usersOf(), []);
  for (const line of ['servers: db.example', 'listen: 0.0.0.0']) {
    assert.throws(() => usersOf(line), /outside loopback.*sentinel_password_file/);
    assert.equal(usersOf(line, 'sentinel_password_file: none'), []);
  }
  assert.throws(() => usersOf('port_start: 26377'), /also uses 26379/);
  assert.throws(() => usersOf('sentinel_name: two words'), /expected a name/);
});

test.run();
