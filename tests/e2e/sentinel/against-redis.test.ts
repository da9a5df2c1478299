/**
 * Runs the same commands and faults against our sentinel port and against the sentinel of Redis 8, and compares replies and events.
 *
 * @module
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, type PlainReply, plain } from '../../../src/base/client/index.ts';
import { startCluster } from '../../../src/index.ts';
import { RawClient, until } from '../../cluster/gateway/helpers.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { eventually } from '../../helpers/serve.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';
import { serverOf } from '../../store/kv/redis-process.ts';

const test = suite('the sentinel port beside Redis');
const REDIS = serverOf(8);
const HOST = '127.0.0.1';
/** Node i has the first port + i, and its sentinel has this many more. Node 0 is the first master. */
const SENTINELS = 5;

interface Group extends AsyncDisposable {
  readonly port: number;
  /** Ends a node together with its sentinel. */
  kill(node: number): unknown;
  revive(node: number): unknown;
}

async function ourGroup(): Promise<Group> {
  const port = await freePorts(10);
  const config = {
    ...STABLE_ELECTIONS,
    servers: [HOST],
    portStart: port,
    controlPort: null,
    sentinelPort: port + SENTINELS,
    sentinelName: 'orders',
  };
  const cluster = await startCluster({ nodes: 3, config });
  await eventually(
    'node 0 to lead',
    async () => (await cluster.execute('transfer 0')).kind === 'done' || undefined,
  );
  await cluster.waitForConverged(PATIENTLY);
  return {
    port,
    kill: node => cluster.kill(node),
    revive: node => cluster.revive(node),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

async function redisGroup(): Promise<Group> {
  const port = await freePorts(10);
  const folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-sentinels-'));
  const children: ChildProcess[][] = [];
  const start = (...flags: readonly string[]) =>
    spawn(REDIS ?? '', flags, { cwd: folder.path, stdio: 'ignore' });
  const startData = (node: number): ChildProcess => {
    const follows = node === 0 ? [] : ['--replicaof', HOST, `${port}`];
    return start(
      '--port',
      `${port + node}`,
      '--bind',
      HOST,
      '--save',
      '',
      '--dbfilename',
      `${node}.rdb`,
      '--repl-diskless-sync-delay',
      '0',
      ...follows,
    );
  };
  const startSentinel = (node: number) => start(join(folder.path, `${node}.conf`), '--sentinel');
  for (const node of [0, 1, 2]) children[node] = [startData(node)];
  // A sentinel looks for replicas at its start, and then only every ten seconds.
  await eventually(
    'the replicas',
    async () => /connected_slaves:2/.test(String(await ask(port, 'INFO').catch(() => ''))) || undefined,
  );
  for (const node of [0, 1, 2]) {
    const lines = [
      `port ${port + SENTINELS + node}`,
      `bind ${HOST}`,
      `sentinel monitor orders ${HOST} ${port} 2`,
      'sentinel down-after-milliseconds orders 2000',
      'sentinel failover-timeout orders 3000',
    ];
    writeFileSync(join(folder.path, `${node}.conf`), `${lines.join('\n')}\n`);
    children[node]?.push(startSentinel(node));
  }
  const kill = (node: number): void => {
    for (const child of children[node] ?? []) child.kill('SIGKILL');
  };
  return {
    port,
    kill,
    revive: node => children.splice(node, 1, [startData(node), startSentinel(node)]),
    [Symbol.asyncDispose]: async () => {
      for (const node of children.keys()) kill(node);
      folder.remove();
    },
  };
}

async function ask(port: number, ...words: readonly string[]): Promise<PlainReply> {
  const client = await connect({ host: HOST, port, timeoutMs: HANG_MS });
  const outcome = await client.execute(words).finally(() => client.close());
  return outcome.kind === 'ok' ? plain(outcome.reply) : outcome.error.message;
}

/** These lines get the same bytes from both, in this order on one connection. */
const CONVERSATION = [
  'PING',
  'PING x',
  'PING x y',
  'ROLE',
  'AUTH x',
  'AUTH default x',
  'AUTH a b c',
  'HELLO 4',
  'HELLO x',
  'HELLO 2 WHAT',
  'CLIENT SETNAME a',
  'CLIENT SETNAME "a b"',
  'CLIENT SETNAME',
  'CLIENT SETINFO lib-name x',
  'CLIENT MAINT_NOTIFICATIONS ON',
  'GET k',
  'SELECT 1',
  'INFO replication',
  'SENTINEL',
  'SENTINEL WHAT',
  'SENTINEL MASTER',
  'SENTINEL MASTER other',
  'SENTINEL REPLICAS other',
  'SENTINEL SENTINELS other',
  'SENTINEL CKQUORUM other',
  'SENTINEL CKQUORUM orders',
  'SENTINEL GET-MASTER-ADDR-BY-NAME other',
  'SENTINEL get-master-addr-by-name orders',
  'UNSUBSCRIBE',
  'SUBSCRIBE a b',
  'PSUBSCRIBE p*',
  'PING',
  'ROLE',
  'UNSUBSCRIBE a b',
  'PUNSUBSCRIBE',
  'HELLO 2',
  'HELLO 3 AUTH default x SETNAME b',
  'CLIENT TRACKING ON OPTIN',
  'SENTINEL GET-MASTER-ADDR-BY-NAME other',
  'SUBSCRIBE a',
  'PING',
  'ROLE',
  'ECHO end',
];
const FIELDS =
  'name ip port runid flags role-reported num-slaves num-other-sentinels quorum master-host master-port slave-priority'.split(
    ' ',
  );
const CHANNELS = /^[-+](switch-master|slave|sdown|sentinel)$/;

/** Returns what a client of sentinel 1 sees, without the numbers that differ from run to run. */
async function observe(group: Group): Promise<Record<string, unknown>> {
  const at = group.port + SENTINELS + 1;
  const roles = ['first', 'second', 'third'];
  const neutral = (text: string): string =>
    text
      .replaceAll(',master_down', '')
      .replace(/\b[\da-f]{40}\b/g, 'ID')
      .replace(/\b\d{4,5}\b/g, digits => {
        const offset = Number(digits) - group.port;
        return (
          roles[offset] ??
          (offset >= SENTINELS && offset < 2 * SENTINELS ? `sentinel-${offset - SENTINELS}` : digits)
        );
      });
  const lists = async (): Promise<readonly string[]> => {
    const replies = await Promise.all(
      [['MASTERS'], ['REPLICAS', 'orders'], ['SENTINELS', 'orders']].map(words =>
        ask(at, 'SENTINEL', ...words),
      ),
    );
    return (replies as string[][][])
      .flat()
      .map(items => {
        const fields = new Map(
          items.flatMap((name, place) => (place % 2 === 0 ? [[name, items[place + 1]] as const] : [])),
        );
        const order = items.filter((_, place) => place < 10 && place % 2 === 0);
        // Redis keeps what a dead replica has last reported.
        const names = fields.has('s-down-time') ? FIELDS.slice(0, 3) : FIELDS;
        return neutral(
          `${order} ${names.map(name => fields.get(name))} ${fields.get('flags')} ${fields.has('s-down-time')}`,
        );
      })
      .sort();
  };
  const listsWith = (down: number) =>
    eventually(`${down} instances down`, async () => {
      const found = await lists().catch(() => []);
      const isSettled = found.every(
        line => line.endsWith('true') === line.includes('disconnected') && !line.includes('?'),
      );
      return found.length === 5 && isSettled && found.filter(line => line.endsWith('true')).length === down
        ? found
        : undefined;
    });
  const seen: Record<string, unknown> = { healthy: await listsWith(0) };
  using talker = await RawClient.open(at);
  talker.send(`${CONVERSATION.join('\r\n')}\r\n`);
  await until('the last reply', () => talker.received.includes("'end'"));
  seen.conversation = neutral(talker.received)
    .replace(/(version|id)\r\n(\$\d+\r\n)?.*/g, '$1')
    .split('\r\n');
  // Redis omits this error in a pipeline.
  seen.strangers = [await ask(at, 'AUTH', 'ada', 'x'), await ask(at, 'HELLO', '2', 'AUTH', 'ada', 'x')];
  seen.info = neutral(String(await ask(at, 'INFO'))).match(
    /^(redis_mode|run_id|tcp_port|sentinel_masters|sentinel_tilt|master0):.*/gm,
  );

  const listener = await connect({ host: HOST, port: at, timeoutMs: HANG_MS });
  const events: string[] = [];
  await listener.command(['PSUBSCRIBE', '*']);
  listener.listen(message => {
    const [, , channel = '', text] = plain(message) as string[];
    if (CHANNELS.test(channel)) events.push(`${channel} ${text}`);
  });
  const eventsAfter = async (fault: () => unknown, count: number): Promise<readonly string[]> => {
    events.length = 0;
    await fault();
    await until(`${count} events`, () => events.length >= count).catch(() =>
      assert.unreachable(events.join('\n')),
    );
    return events;
  };
  try {
    seen.replicaDies = (await eventsAfter(() => group.kill(2), 2)).map(neutral).sort();
    seen.withoutReplica = await listsWith(2);
    seen.replicaReturns = (await eventsAfter(() => group.revive(2), 2)).map(neutral).sort();
    await listsWith(0);
    const failover = await eventsAfter(() => group.kill(0), 6);
    const [, master] = (await ask(at, 'SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'orders')) as string[];
    roles.splice(1, 2, ...(Number(master) === group.port + 1 ? ['new', 'other'] : ['other', 'new']));
    // The sentinel of the dead master goes down before or after the switch.
    seen.masterDies = failover.map(text => neutral(text).replace(/^(\+sdown sentinel .*) @.*/, '$1')).sort();
    seen.afterFailover = await listsWith(2);
    await group.kill(2);
    seen.quorum = await eventually(
      'no quorum',
      async () => /^NOQUORUM 1 usable/.exec(String(await ask(at, 'SENTINEL', 'CKQUORUM', 'orders')))?.[0],
    );
  } finally {
    listener.close();
  }
  return seen;
}

if (REDIS === null) process.stdout.write('skipped: needs Redis 8\n');
(REDIS === null ? test.skip : test)('replies and events are those of redis-sentinel', async () => {
  await using ours = await ourGroup();
  await using theirs = await redisGroup();
  const [here, there] = await Promise.all([observe(ours), observe(theirs)]);
  assert.equal(here, there);
});

test.run();
